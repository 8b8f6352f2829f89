package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/internal/check"
)

// The first few of these deadlocks use up the budget of a search. A course file can make any of the tests the only one
// that fails, even those with only a remark about a slow Start.
func TestABatchNamesTheLockHolderInEveryTest(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "bugs/lock-held-while-applying")}.mustBuild(t)
	tests := regexp.MustCompile(`/(unread|slow_service)$|^compaction/(basic|install.*|interleaved|held)$`)
	res := mustGrade(t, p, grader.Spec{Match: tests, Seeds: 1})
	if err := explain.Failures(t.Context(), p, res, explain.Options{Causes: true, Batch: new(explain.Batch)}); err != nil {
		t.Fatal(err)
	}

	count := map[check.Property]int{}
	expectHolder := func(test grader.TestResult, broken check.Property, c *grader.Cause) {
		count[broken]++
		if c == nil || c.Rule != "deadlock" {
			t.Errorf("%s/%s: %s has the cause %+v, want the rule deadlock", test.Part, test.Name, broken, c)
		}
	}
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			if f := test.Failure; f != nil {
				expectHolder(test, check.Property(f.Property), f.Cause)
			}
			for _, v := range test.Runs[0].Harmless {
				expectHolder(test, v.Property, v.Cause)
			}
		}
	}
	if count[check.NoDeadlock] < 6 || count[check.StartReturns] < 2 {
		t.Errorf("expected at least 6 deadlocks and 2 slow Starts, found %v", count)
	}
}
