package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

func TestShowsVariablesPredictsTheReport(t *testing.T) {
	for _, c := range []struct {
		name       string
		unfinished bool
		show       report.Options
		want       bool
	}{
		{"an unknown cause", false, report.Options{}, true},
		{"unwritten code", true, report.Options{}, false},
		{"unwritten code with --state", true, report.Options{State: true}, true},
		{"unwritten code with -v", true, report.Options{Verbose: true}, true},
	} {
		f := &grader.Failure{Explanation: grader.Explanation{Unfinished: c.unfinished}}
		res := &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{{Tests: []grader.TestResult{
			{Name: "a", Status: grader.Failed, Failure: f}, {Name: "b", Status: grader.Passed},
		}}}}
		var b strings.Builder
		r := report.New(&b, c.show)
		if got := r.ShowsVariables(res, &res.Parts[0].Tests[0]); got != c.want {
			t.Errorf("%s: ShowsVariables is %t, want %t", c.name, got, c.want)
		}
		if r.ShowsVariables(res, &grader.TestResult{Name: "hidden", Failure: f}) {
			t.Errorf("%s: ShowsVariables is true for a test that the result lacks", c.name)
		}

		f.State = []grader.StateRow{{Field: "x", Values: []string{"0"}, Names: map[string]string{"0": "follower"}, Relevant: true}}
		r.Result(res)
		if got := strings.Contains(b.String(), "x  follower"); got != c.want {
			t.Errorf("%s: the report names the value: %t, want %t", c.name, got, c.want)
		}
		if got := strings.Contains(b.String(), "Your variables"); got != c.want {
			t.Errorf("%s: the report has variables: %t, want %t", c.name, got, c.want)
		}
	}
}

func TestOfSeveralBusyLoopsNoneIsBlamed(t *testing.T) {
	for want, loops := range map[string][]string{
		"Busy loop: a.go:1. It runs":                 {"a.go:1"},
		"Busy loop: at least one of a.go:1, b.go:2.": {"a.go:1", "b.go:2"},
	} {
		test := grader.TestResult{Name: "a", Status: grader.Passed, Runs: []grader.RunResult{{BusyLoops: loops}}}
		var b strings.Builder
		report.New(&b, report.Options{}).Result(&grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{test}}}})
		if !strings.Contains(b.String(), want) {
			t.Errorf("want %q in the report:\n%s", want, &b)
		}
	}
}
