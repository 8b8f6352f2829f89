package batch

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/lab/score"
)

// A mistake that shows up in several tests costs points only once. In each case, the tests p/a, p/b and p/c show the
// same mistake, so the grader failed p/a and let the other two pass. If the course file keeps p/a from costing points,
// for example by dropping it, a later test must fail instead.
func TestAnEarlierResultChargesALatentMistakeOnce(t *testing.T) {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"])`)},
		"p.star":   {Data: []byte("part(\"p\", points = 3)\ndef t(c):\n    pass\n[test(t, name = n) for n in \"abc\".elems()]")},
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name   string
		course Course
		want   string // Status and SameMistakeAs of p/b and p/c
	}{
		{"the payer counts", Course{}, "passed p/a, passed p/a"},
		{"it is dropped", Course{Tests: TestRules{Drop: []string{"p/a"}}}, "failed , passed p/b"},
		{"everyone gets its points", Course{Tests: TestRules{FullMarks: []string{"p/a", "p/b"}}}, "passed , failed "},
		{"it has no points", Course{Points: map[string]float64{"p/a": 0}}, "failed , passed p/b"},
		{"it is hidden", Course{Tests: TestRules{FullMarks: []string{"p/c"}}, Feedback: FeedbackRules{Hidden: []string{"p/a"}}}, "passed , passed "},
	} {
		failure := &grader.Failure{Violation: grader.Violation{Property: "Apply Order"}}
		stored := []grader.TestResult{
			{Part: "p", Name: "a", Status: grader.Failed, Failure: failure},
			{Part: "p", Name: "b", Status: grader.Passed, SameMistakeAs: "p/a", Waived: failure},
			{Part: "p", Name: "c", Status: grader.Passed, SameMistakeAs: "p/a", Waived: failure},
		}
		res, _ := c.course.Apply(lab, &grader.Result{Parts: []grader.PartResult{{Name: "p", Tests: stored}}}, time.Time{})

		tests := testsOf(res)
		second, third, spared := tests[len(tests)-2], tests[len(tests)-1], stored[1]
		got := fmt.Sprintf("%s %s, %s %s", second.Status, second.SameMistakeAs, third.Status, third.SameMistakeAs)
		if got != c.want || spared.Status != grader.Passed {
			t.Errorf("%s: got %q, want %q. The stored result has %s", c.name, got, c.want, spared.Status)
		}
	}
}

// In 2024, 3C has seven tests in "persistence" (20 points) and one in "partition" (15 points).
func TestOnlyANewClassHasEqualWeights(t *testing.T) {
	for _, c := range []struct {
		rules    int
		settings string
		want     float64 // the points of "partition"
	}{
		{0, "", 15},
		{0, "3C = 7", 3},
		{score.Rules, "", 4.375},
		{score.Rules, "3C = 8", 1},
		{score.Rules, "partition = 10", 10},
	} {
		course, lab, err := adviceCourse(t, of2024, "[points]\n"+c.settings)
		if err != nil {
			t.Fatal(err)
		}
		late := resultFailing(lab)
		late.Rules = score.Rules // a submission that was added after an upgrade
		g := course.assignmentFor(lab).score(lab, Entry{}, &Record{Result: late, Spec: Spec{Rules: c.rules, Parts: []string{"partition"}}})
		if g.Points != c.want {
			t.Errorf("%+v: got %g points", c, g.Points)
		}
	}
}

func TestAClassWithMixedRulesGetsAWarning(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	student := func(specRules, resultRules int) *Grade {
		res := mustGrade(t, p, grader.Spec{})
		res.Rules = resultRules
		return gradeOf(new(Course), p.Lab(), Entry{}, &Record{Verdict: verdict.Graded, Result: res, Spec: Spec{Rules: specRules}})
	}
	stored, late, regraded := student(0, 0), student(0, score.Rules), student(score.Rules, score.Rules)

	for _, a := range []*Grade{stored, late, regraded} {
		for _, b := range []*Grade{stored, late, regraded} {
			book := &GradeBook{Students: []*Grade{a, b}, folder: &folder{Roster: new(roster.Roster), course: new(Course)}}
			r := book.newReview()
			r.checkRules()
			if warns := len(r.Unresolved) > 0; warns != (a != b) {
				t.Errorf("the same rules: %v, but the warnings are %q", a == b, r.Unresolved)
			}
		}
	}
}
