package explain

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

func TestVariablesAreWantedOnlyIfShown(t *testing.T) {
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
		o := Options{Variables: true, Report: func() string {
			var b strings.Builder
			report.New(&b, c.show).Result(res)
			return b.String()
		}}
		if got := o.wantsVariables(f); got != c.want || f.State != nil {
			t.Errorf("%s: got %t and the variables %v, want %t and none", c.name, got, f.State, c.want)
		}
	}
}
