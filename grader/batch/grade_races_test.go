package batch

import (
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
)

// withRace returns a passing result in which one test has a data race.
func withRace(lab *grader.Lab, test string) *grader.Result {
	res := resultFailing(lab)
	for _, p := range res.Parts {
		for i, t := range p.Tests {
			if t.ID() == test {
				p.Tests[i].Races = []grader.Race{{Variable: "rf.role", Test: test, Seed: 1}}
			}
		}
	}
	return res
}

// applyCourseFile returns res as a student sees it. file is the text of the course file.
func applyCourseFile(t *testing.T, file string, lab *grader.Lab, res *grader.Result) *grader.Result {
	t.Helper()
	c, err := ParseCourse("grade.toml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	shown, _ := c.Apply(lab, res, time.Time{})
	return shown
}

func labForRaces(t *testing.T) *grader.Lab {
	t.Helper()
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// With the course file enforceAll, a test fails if it produces any "advice". Advice is a remark, for example about a
// data race, that normally costs no points.
const enforceAll = `tests.enforce_advice = ["*"]`

func TestEnforcedRaceTriggersNoCap(t *testing.T) {
	lab := labForRaces(t)
	res := withRace(lab, "election/duels")
	plain := applyCourseFile(t, enforceAll, lab, res)
	if plain.Points >= plain.Max {
		t.Fatal("the race costs no points")
	}

	for _, limit := range []string{"safety.part_cap = 50", "safety.total_cap = 50"} {
		if got := applyCourseFile(t, enforceAll+"\n"+limit, lab, res).Points; got != plain.Points {
			t.Errorf("%s: expected %g points, found %g", limit, plain.Points, got)
		}
	}
}

// When all tests run, the grader looks for data races only in the tests that lab.Races lists. If it lists none for a
// part of the lab, the grader checks that part's first test, such as election/initial. A race in any other test must
// cost no points, because it is found only if a subset of the tests runs.
func TestRacesCountOnlyWhereAFullGradingLooks(t *testing.T) {
	lab := labForRaces(t)
	for _, c := range []struct {
		listed, racy string
		want         grader.Status
	}{
		{"election/duels", "election/duels", grader.Failed},
		{"election/duels", "election/initial", grader.Passed},
		{"election", "election/duels", grader.Failed},
		{"agreement", "election/initial", grader.Failed},
		{"agreement", "election/duels", grader.Passed},
	} {
		lab.Races = []string{c.listed}
		if got := applyCourseFile(t, enforceAll, lab, withRace(lab, c.racy)).Status; got != c.want {
			t.Errorf("%+v: found %v", c, got)
		}
	}
}

// Students see the findings of "grade vet" only if all tests pass. Tests that the instructor dropped are ignored for
// this.
func TestFindingsOfVetFollowTheShownStatus(t *testing.T) {
	lab := labForRaces(t)
	res := resultFailing(lab, "election/duels")
	res.Vet = []grader.VetFinding{{Check: "sharedlog"}}
	for file, want := range map[string]int{"": 0, `tests.drop = ["election/duels"]`: 1} {
		if got := applyCourseFile(t, file, lab, res).Vet; len(got) != want {
			t.Errorf("%q: expected %d findings, found %v", file, want, got)
		}
	}
}
