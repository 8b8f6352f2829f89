package batch

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

func TestFeedbackNamesTheVisibleFailedTests(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	part := grader.PartResult{Name: "election"}
	for _, name := range []string{"initial", "reelection", "many"} {
		part.Tests = append(part.Tests,
			grader.TestResult{Part: part.Name, Name: name, Status: grader.Failed, Failure: &grader.Failure{}})
	}
	record := &Record{Verdict: verdict.Graded, Result: &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{part}}}

	first := []string{"election/initial"}
	for _, c := range []struct {
		course Course
		want   string
	}{
		{Course{}, "election/initial, election/reelection, election/many"},
		{Course{Tests: TestRules{Drop: first}}, "election/reelection, election/many"},
		{Course{Feedback: FeedbackRules{Hidden: first}}, "election/reelection, election/many"},
	} {
		text := string(c.course.assignmentFor(lab).score(lab, Entry{}, record).feedbackText(visibility{lang: "en", hideTests: true}))
		_, rest, _ := strings.Cut(text, "Tests: ")
		if got, _, _ := strings.Cut(rest, "\n"); got != c.want {
			t.Errorf("the failed tests are %q, want %q:\n%s", got, c.want, text)
		}
	}
}

// The score at the top includes the hidden tests, but the results below it don't. The feedback must say so.
func TestFeedbackExplainsHiddenTests(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	part := grader.PartResult{Name: "election", Tests: []grader.TestResult{
		{Part: "election", Name: "initial", Status: grader.Passed},
		{Part: "election", Name: "reelection", Status: grader.Passed},
		{Part: "election", Name: "many", Status: grader.Failed, Failure: &grader.Failure{}},
	}}
	record := &Record{Verdict: verdict.Graded, Result: &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{part}}}

	for _, c := range []struct {
		lang   string
		hidden []string
		want   string
	}{
		{"en", []string{"election/many"}, "1 test is hidden until submissions close. " +
			"The table and the verdict above cover only the visible tests.\nThe score at the top also includes the hidden tests."},
		{"en", []string{"election/initial", "election/reelection"}, "2 tests are hidden until submissions close. The verdict above"},
		{"zh", []string{"election/many"}, "上面的表格和结论只统计可见的测试。\n开头的总分还包含隐藏的测试。"},
	} {
		course := Course{Feedback: FeedbackRules{Hidden: c.hidden}}
		text := string(course.assignmentFor(lab).score(lab, Entry{}, record).feedbackText(visibility{lang: c.lang, hideTests: true}))
		if !strings.Contains(text, c.want) {
			t.Errorf("want %q:\n%s", c.want, text)
		}
	}
}
