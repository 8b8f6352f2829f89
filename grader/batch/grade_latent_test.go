package batch

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
)

// A mistake that shows up in several tests costs points only once. In each case, the tests p/a, p/b and p/c show the
// same mistake, so the grader failed p/a and let the other two pass. If the course file keeps p/a from costing points,
// for example by dropping it, a later test must fail instead.
func TestACourseChargesALatentMistakeOnce(t *testing.T) {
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
		failure := &grader.Failure{Property: "Apply Order"}
		spared := &grader.TestResult{Status: grader.Passed, SameMistakeAs: "p/a", Waived: failure}
		results := map[string]*grader.TestResult{"p/a": {Status: grader.Failed, Failure: failure}, "p/b": spared, "p/c": spared}
		c.course.chargeLatentMistakes(lab, results)

		second := results["p/b"]
		third := results["p/c"]
		got := fmt.Sprintf("%s %s, %s %s", second.Status, second.SameMistakeAs, third.Status, third.SameMistakeAs)
		if got != c.want || spared.Status != grader.Passed {
			t.Errorf("%s: got %q, want %q. The stored result has %s", c.name, got, c.want, spared.Status)
		}
	}
}
