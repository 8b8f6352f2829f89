package batch

import (
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
)

// floorProgram returns the reference Raft with a lab of eight tests, at one point each. Its two course tests pass, and
// its six extra tests fail.
func floorProgram(t *testing.T, settings string) *grader.Program {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"], ` + settings + `)`)},
		"p.star": {Data: []byte(`part("p", points = 8)
def passes(c):
    pass
def fails(c):
    c.fail("Agreement", "x")
test(passes, name = "a", like = "TestBasicAgreeB", seeds = 1)
test(passes, name = "b", like = "TestBackupB", seeds = 1)
[test(fails, name = n, seeds = 1) for n in "cdefgh".elems()]
`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return explain.Watch(grader.Reference(lab))
}

func mustGrade(t *testing.T, p *grader.Program, s grader.Spec) *grader.Result {
	res, err := grader.Grade(t.Context(), p, s, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// beforeTheFloor returns res as a release without the floor would have stored it.
func beforeTheFloor(res *grader.Result) *grader.Result {
	old := withFloorsOf(new(grader.Result), res)
	for i := range old.Parts[0].Tests {
		old.Parts[0].Tests[i].SetsFloor = false
	}
	return old
}

func TestTheFloorNeedsAWholePartOfALabWithOnlyHarm(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	res := mustGrade(t, p, grader.Spec{})
	if tally := report.Tally(res, "en"); res.Points != 6 || !strings.Contains(tally, "adds 4 points to p") {
		t.Errorf("want 6 points and a sentence about them, got %g and %q", res.Points, tally)
	}
	if some := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("p/[a-g]")}); some.Points != 2 {
		t.Errorf("seven of the tests earn %g points, want 2", some.Points)
	}
	if strict := mustGrade(t, floorProgram(t, ""), grader.Spec{}); strict.Points != 2 {
		t.Errorf("without only_harm, the part earns %g points, want 2", strict.Points)
	}
}

func TestTheFloorFollowsTheCourseFile(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	res := mustGrade(t, p, grader.Spec{})
	earlier := *res
	earlier.Rules = 0
	for _, c := range []struct {
		name   string
		course Course
		result *grader.Result
		want   float64
	}{
		{"no settings", Course{}, res, 6},
		{"points for the part", Course{Points: map[string]float64{"p": 80}}, res, 60},
		{"points for a test", Course{Points: map[string]float64{"p/a": 1}}, res, 6},
		{"points for a test, under the earlier rules", Course{Points: map[string]float64{"p/a": 1}}, &earlier, 2},
		{"dropped tests", Course{Tests: TestRules{Drop: []string{"p/a", "p/c", "p/d", "p/e"}}}, res, 3},
		{"a hidden test", Course{Due: Time{time.Unix(1, 0)}, Feedback: FeedbackRules{Hidden: []string{"p/a"}}}, res, 1},
		{"a result of an earlier release", Course{}, beforeTheFloor(res), 2},
	} {
		if got, _ := c.course.Apply(p.Lab(), c.result, time.Time{}); got.Points != c.want {
			t.Errorf("%s: got %g points, want %g", c.name, got.Points, c.want)
		}
	}
}

func TestFullMarksEarnNoFloor(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	res := beforeTheFloor(mustGrade(t, p, grader.Spec{}))
	for i := range 2 {
		failed := &res.Parts[0].Tests[i]
		failed.SetsFloor = true
		failed.Status = grader.Failed
		failed.Points = 0
	}

	course := Course{Tests: TestRules{FullMarks: []string{"p/a", "p/b"}}}
	if got, _ := course.Apply(p.Lab(), res, time.Time{}); got.Points != 2 {
		t.Errorf("got %g points, want 2", got.Points)
	}
}

func TestVerifyChecksTheFloor(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	forged := mustGrade(t, p, grader.Spec{})
	forged.Parts[0].Tests[2].Points = 1
	forged.Parts[0].Tests[2].FloorPoints = 1
	course := Course{Tests: TestRules{Drop: []string{"p/a", "p/c", "p/d", "p/e"}}}
	dropped, _ := course.Apply(p.Lab(), mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("p/[bfgh]")}), time.Time{})

	for _, c := range []struct {
		name   string
		result *grader.Result
		same   bool
	}{
		{"the whole part", mustGrade(t, p, grader.Spec{}), true},
		{"some tests", mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("p/[a-d]")}), true},
		{"a course that drops tests", dropped, true},
		{"an earlier release", beforeTheFloor(mustGrade(t, p, grader.Spec{})), true},
		{"a raised floor", forged, false},
	} {
		v, err := VerifyResult(t.Context(), p, c.result)
		if err != nil {
			t.Fatal(err)
		}
		if v.Same != c.same {
			t.Errorf("%s: the differences are %q", c.name, v.Differences)
		}
	}
}
