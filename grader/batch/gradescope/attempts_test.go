package gradescope

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
)

// These tests send a series of submissions to a mock of Gradescope, and check how earlier ones affect the score. The
// "code" of a submission is just the names of the parts that it passes, such as "one two", or a constant such as
// noBuild. For example, g.expect(25, 0, 1) expects 25 points, and a warning about submissions 0 and 1.

var partNames = []string{"one", "two", "three", "four"}

// fourParts returns a lab with four parts, each of which has one test worth 25 points.
func fourParts(t *testing.T) *grader.Lab {
	files := fstest.MapFS{"lab.star": {Data: []byte(
		`lab(name = "raft", title = "Raft", parts = ["one.star", "two.star", "three.star", "four.star"])`)}}
	for _, name := range partNames {
		files[name+".star"] = &fstest.MapFile{Data: fmt.Appendf(nil, `part(%q, title = "A part", points = 25)
def leader(c):
    """A leader is elected."""
    c.wait_leader()
test(leader, title = "a leader", servers = 3, seeds = 1)
`, name)}
	}

	lab, err := grader.ReadLab(files)
	must(t, err)
	return lab
}

// fourDeadlines is a course file in which a part is due every two weeks, and each late day costs 20%.
const fourDeadlines = `late.per_day = 20
deadlines = {one = 2026-10-01T12:00:00Z, two = 2026-10-15T12:00:00Z, three = 2026-10-29T12:00:00Z, four = 2026-11-12T12:00:00Z}
`

// warnedAbout returns the indexes of the submissions that the output of s warns about.
func (g *mock) warnedAbout(s *submission) (all []int) {
	for i, p := range g.submissions {
		if strings.Contains(s.output, p.at.Add(-7*time.Hour).Format(time.DateTime)+" -07:00") {
			all = append(all, i)
		}
	}
	return all
}

// expect checks the score of the last submission, and the indexes of the earlier submissions that it warns about.
func (g *mock) expect(score float64, warned ...int) {
	g.t.Helper()
	s := g.submissions[len(g.submissions)-1]
	if s.results == nil || s.score != score || !slices.Equal(g.warnedAbout(s), warned) ||
		strings.Contains(s.output, "may be wrong") != (len(warned) > 0) {
		g.t.Errorf("score %g, expected %g and a warning about %v. Output:\n%s", s.score, score, warned, s.output)
	}
}

func TestOnTimeSubmissionsKeepEarlierParts(t *testing.T) {
	g := newMock(t, fourParts(t), fourDeadlines)
	for i := range partNames {
		g.submit(october(1+14*i), strings.Join(partNames[:i+1], " "))
		g.expect(float64(25 * (i + 1)))
	}
}

func TestBestAttemptCanBeAnyEarlierOne(t *testing.T) {
	g := newMock(t, fourParts(t), "attempts = 'best'")
	for i, code := range []string{"one two three", "one", "two", "one two"} {
		g.submit(october(1+i), code)
		g.expect(75)
	}
}

func TestSubmissionThatIsNotTestedPassesEarlierOnesOn(t *testing.T) {
	for code, says := range map[string]string{
		noBuild:       "could not be tested",
		refused:       "could not be tested",
		unknownLayout: "can't find your lab's code",
		graderError:   "not graded, because the autograder failed",
	} {
		t.Run(code, func(t *testing.T) {
			g := newMock(t, fourParts(t), fourDeadlines)
			g.submit(october(1), "one")
			if s := g.submit(october(14), code); !strings.Contains(s.output, says) {
				t.Errorf("the output doesn't say %q:\n%s", says, s.output)
			}
			g.expect(25)

			g.submit(october(15), "one two")
			if code == graderError {
				g.expect(50, 1)
			} else {
				g.expect(50)
			}
		})
	}
}

func TestScriptBugSetsNoScore(t *testing.T) {
	if s := newMock(t, fourParts(t), "").submit(october(1), breaksScript); !s.failed {
		t.Errorf("got a result:\n%s", s.results)
	}

	g := newMock(t, fourParts(t), "tests.drop = ['four/*']")
	g.submit(october(1), breaksScript)
	g.expect(75)

	g = newMock(t, fourParts(t), "attempts = 'best'")
	g.submit(october(1), "one")
	s := g.submit(october(2), breaksScript)
	g.expect(25)
	for _, want := range []string{"This submission was not graded", "four was not graded", "25/25"} {
		if !strings.Contains(s.output, want) {
			t.Errorf("the output doesn't say %q:\n%s", want, s.output)
		}
	}
	g.submit(october(3), "one two")
	g.expect(50, 1)
}

func TestEarlierAttemptKeepsTheTestsOfItsYear(t *testing.T) {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "raft", parts = ["one.star"])`)},
		"one.star": {Data: []byte(`part("one", points = 25)
def leader(c): c.wait_leader()
test(leader, name = "old", until = 2024)
test(leader, name = "new", since = 2025)
`)},
	})
	must(t, err)

	g := newMock(t, lab, "attempts = 'best'")
	g.submit(october(1), "one")
	g.submit(october(2), noBuild)
	g.expect(25)
}

func TestUngradedSubmissionGetsNoZero(t *testing.T) {
	for _, c := range []struct{ course, before string }{{fourDeadlines, noBuild}, {"attempts = 'last'", "one"}} {
		g := newMock(t, fourParts(t), c.course)
		for i, code := range []string{unknownLayout, c.before, graderError} {
			if s := g.submit(october(1+i), code); s.failed != (code != c.before) {
				t.Errorf("%s: a submission that %s has the results %q", c.course, code, s.results)
			}
		}
	}
}

func TestLostAttemptsAreNamedUntilARerun(t *testing.T) {
	for _, code := range []string{crashes, timesOut, stillRunning} {
		t.Run(code, func(t *testing.T) {
			g := newMock(t, fourParts(t), fourDeadlines)
			g.submit(october(1), "one")
			lost := g.submit(october(14), code)
			g.submit(october(15), "one two")
			g.expect(25, 0, 1)
			g.submit(october(29), "one two three")
			g.expect(50, 0, 1)

			lost.code = "one"
			g.rerunAll()
			g.expect(75)
		})
	}
}

func TestResultsOfOtherAutograders(t *testing.T) {
	// An old version of the grader (commit 47a1d1d5) wrote this results.json for a student's second submission, which
	// passes two parts. The file says nothing about the first submission.
	released, err := os.ReadFile("testdata/results-47a1d1d5.json")
	must(t, err)
	corrupted := strings.Replace(string(released), `"attempt":`, `"earlier": "AAAA", "attempt":`, 1)

	for _, c := range []struct {
		name, results string
		score         float64
		warned        []int
	}{
		{"47a1d1d5", string(released), 50, []int{0}},
		{"earlier releases", `{"score": 50, "extra_data": {"grader": "b0086f2"}, "tests": []}`, 25, []int{0, 1}},
		{"corrupted history", corrupted, 50, []int{0}},
		{"other extra_data", `{"score": 50, "extra_data": {"attempt": 2}}`, 25, []int{0, 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newMock(t, fourParts(t), fourDeadlines)
			g.submissions = []*submission{
				{at: october(1), code: "one", score: 25},
				{at: october(15), code: "one two", score: 50, results: []byte(c.results)},
			}
			g.submit(october(29), "one two three")
			g.expect(c.score, c.warned...)

			g.rerunAll()
			g.expect(75)
		})
	}
}

func TestAttemptWithoutNewTestsIsNamed(t *testing.T) {
	g := newMock(t, fourParts(t), "attempts = 'best'\nparts = ['one', 'two']")
	g.submit(october(1), "one two three")

	g.course = "attempts = 'best'\nparts = ['one']"
	g.submit(october(2), noBuild)
	g.expect(25)

	g.course = "attempts = 'best'"
	g.submit(october(3), "one")
	g.expect(50, 0)

	g.rerunAll()
	g.expect(75)
}

func TestLaterExtensionAppliesToEarlierAttempt(t *testing.T) {
	g := newMock(t, fourParts(t), fourDeadlines)
	g.submit(october(8), "one")
	g.submit(october(15), "two")
	last := g.submit(october(29), "three")
	g.expect(50)

	g.course += "students.'Ana Arden' = {deadlines.one = 2026-10-09T12:00:00Z, reason = 'ill'}"
	g.run(last)
	g.expect(75)
}

func TestOnlyListedSubmissionsCount(t *testing.T) {
	g := newMock(t, fourParts(t), "attempts = 'best'")
	g.submit(october(1), "one two three")
	g.submit(october(2), "one")

	g.submissions = g.submissions[1:]
	g.submit(october(3), "one two")
	g.expect(50)
}

func TestWarningIsInTheCourseLanguage(t *testing.T) {
	g := newMock(t, fourParts(t), fourDeadlines+"feedback.lang = 'zh'")
	g.submit(october(1), crashes)
	if s := g.submit(october(2), "one"); !strings.HasPrefix(s.output, "警告") || len(g.warnedAbout(s)) != 1 {
		t.Errorf("output:\n%s", s.output)
	}
}

func TestSubmissionWithoutTimeIsUnknown(t *testing.T) {
	var m metadata
	must(t, json.Unmarshal([]byte(`{"created_at": "2026-10-02T10:00:00Z",
		"previous_submissions": [{"results": {"extra_data": {"attempt": {"verdict": "graded"}}}}]}`), &m))
	if h := m.history(); len(h) != 1 || h[0].Outcome != nil {
		t.Errorf("history %v, expected one unknown attempt", h)
	}
}

// A policy holds the deadlines and late penalties for a lab with four parts. It computes the expected grades
// independently of package batch.
type policy struct {
	best                  bool        // the best attempt counts, instead of the last
	due                   []time.Time // the deadline of each part
	perDay, maxDays, free int         // daily penalty in percent; most late days allowed (0: no limit); free late days
}

// randomPolicy returns a random policy, and the text of a course file with the same settings.
func randomPolicy(r *rand.Rand) (c policy, file string) {
	c = policy{best: r.IntN(2) == 0, perDay: 10 * r.IntN(4), maxDays: 2 * r.IntN(3), free: r.IntN(3)}
	file = fmt.Sprintf("late = {per_day = %d, max_days = %d, free_days = %d}\n", c.perDay, c.maxDays, c.free)
	if c.best {
		file += "attempts = 'best'\n"
	}

	gap := 3 * r.IntN(2) // days between deadlines
	for i, name := range partNames {
		c.due = append(c.due, time.Date(2026, 10, 3+gap*i, 12, 0, 0, 0, time.UTC))
		if gap > 0 || !c.best {
			file += fmt.Sprintf("deadlines.%s = %s\n", name, c.due[i].Format(time.RFC3339))
		}
	}
	return c, file + "due = " + c.due[3].Format(time.RFC3339)
}

// grade returns the highest total for partNames[first:], with the given number of free late days left. It tries each
// attempt with each number of free days.
func (c policy) grade(attempts []*submission, first, free int) (most float64) {
	if first == len(partNames) {
		return 0
	}

	due, next := c.due[first], first
	for next < len(partNames) && c.due[next].Equal(due) {
		next++
	}

	for i, a := range attempts {
		if !c.best && i+1 < len(attempts) && !attempts[i+1].at.After(due) {
			continue // a later attempt that is still on time replaces this one
		}

		points := 0.0
		for _, name := range partNames[first:next] {
			if slices.Contains(strings.Fields(a.code), name) {
				points += 25
			}
		}
		for used := range free + 1 {
			days := max(0, int(math.Ceil(a.at.Sub(due).Hours()/24))-used)
			percent := max(0, 100-days*c.perDay)
			if c.maxDays > 0 && days > c.maxDays {
				percent = 0
			}
			most = max(most, points*float64(percent)/100+c.grade(attempts, next, free-used))
		}
	}
	return most
}

func randomCode(r *rand.Rand) string {
	if r.IntN(3) == 0 {
		return []string{noBuild, refused, unknownLayout, graderError, crashes, timesOut, stillRunning}[r.IntN(7)]
	}
	return strings.Join(slices.DeleteFunc(slices.Clone(partNames), func(string) bool { return r.IntN(2) == 0 }), " ")
}

// If a submission produces no results.json, the outcomes of all submissions up to that one are lost. So each score
// must count exactly the submissions after the last loss, and must warn about the lost ones. After the instructor
// reruns all submissions, oldest first, the score must count all of them.
func TestRandomSubmissionsGetTheirGrade(t *testing.T) {
	lab := fourParts(t)
	seeds := uint64(20)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			c, file := randomPolicy(r)
			g := newMock(t, lab, file)
			g.shuffle, g.listsAll = r.Shuffle, r.IntN(2) == 0
			t.Log(file)

			at := october(1)
			for i := range 3 + r.IntN(6) {
				at = at.Add(time.Duration(1+r.IntN(90)) * time.Hour)
				s := g.submit(at, randomCode(r))
				t.Logf("%d: %s %q", i, at.Format(time.DateTime), s.code)
				checkGrade(g, c, i)
			}

			// Rerunning a random submission must give the same grade. Skip this check if the mock also shows later
			// submissions to the rerun (listsAll), and one of them has no results. The earlier outcomes are then lost.
			if i := r.IntN(len(g.submissions)); !g.listsAll || !slices.ContainsFunc(g.submissions[i:], noResults) {
				g.run(g.submissions[i])
				checkGrade(g, c, i)
			}

			// Replace the code on which the autograder didn't finish, and rerun all submissions.
			for _, s := range g.submissions {
				if noResults(s) || s.code == graderError {
					s.code = "one three"
				}
			}
			g.listsAll = false
			g.rerunAll()
			tested := slices.DeleteFunc(slices.Clone(g.submissions), func(s *submission) bool { return s.code == unknownLayout })
			g.expect(c.grade(tested, 0, c.free))
		})
	}
}

func noResults(s *submission) bool { return s.results == nil }

// checkGrade checks the score and the warnings of submission n against the policy.
func checkGrade(g *mock, c policy, n int) {
	g.t.Helper()
	s := g.submissions[n]
	var known []*submission
	var unknown []int
	for i, p := range g.submissions[:n+1] {
		switch {
		case i < n && (p.code == graderError || slices.ContainsFunc(g.submissions[i:n], noResults)):
			unknown = append(unknown, i)
		case !slices.Contains([]string{unknownLayout, graderError, crashes, timesOut, stillRunning}, p.code):
			known = append(known, p)
		}
	}

	scored := slices.Contains(known, s)
	if s.code == unknownLayout || s.code == graderError {
		scored = slices.ContainsFunc(known, func(p *submission) bool { return p.code != noBuild && p.code != refused })
	}
	if scored == noResults(s) {
		g.t.Fatalf("submission %d has the results %q", n, s.results)
	}
	if want := c.grade(known, 0, c.free); scored && (s.score != want || !slices.Equal(g.warnedAbout(s), unknown)) {
		g.t.Fatalf("submission %d: score %g, expected %g and a warning about %v. Output:\n%s", n, s.score, want, unknown, s.output)
	}
}

// An instructor can choose to deduct points for advice, a finding such as a data race that normally costs nothing. So
// the method shorten must keep the advice of an earlier attempt. Otherwise a student would get these points back by
// submitting again.
func TestEarlierAttemptsKeepTheirAdvice(t *testing.T) {
	const secret = 4711
	o := outcome{Parts: []grader.PartResult{{Tests: []grader.TestResult{
		{Status: grader.Passed, Runs: []grader.RunResult{{Seed: secret, Harmless: []grader.HarmlessViolation{{Property: "Recovery"}}}}},
		{Status: grader.Passed, Races: []grader.Race{{Variable: "rf.log", Seed: secret}}},
	}}}}
	o.shorten(math.MaxUint64 - secret + 1) // subtracts secret, because the addition wraps around

	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	for i, test := range o.Parts[0].Tests {
		if f := lab.EnforceAdvice(&test).Failure; f == nil || f.Seed != 0 {
			t.Errorf("test %d: expected a failure without the secret seed, found %+v", i, f)
		}
	}
}
