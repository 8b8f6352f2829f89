package batch

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

func TestFeedbackSaysThatThePartsFirstGradedTestFailed(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	part := grader.PartResult{Name: "election"}
	for _, name := range []string{"initial", "reelection", "many"} {
		part.Tests = append(part.Tests,
			grader.TestResult{Part: part.Name, Name: name, Status: grader.Failed, Failure: &grader.Failure{}})
	}
	record := &Record{Verdict: Graded, Result: &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{part}}}

	first := []string{"election/initial"}
	for _, c := range []struct {
		course Course
		want   string
	}{
		{Course{}, "election/initial"},
		{Course{Tests: TestRules{Drop: first}}, "election/reelection"},
		{Course{Feedback: FeedbackRules{Hidden: first}}, ""},
	} {
		text := string(c.course.score(lab, Entry{}, record).feedbackText(view{lang: "en", hideTests: true}))
		_, rest, _ := strings.Cut(text, "first graded test, ")
		if got, _, _ := strings.Cut(rest, "\n"); got != c.want {
			t.Errorf("the first graded test is %q, want %q:\n%s", got, c.want, text)
		}
	}
}
