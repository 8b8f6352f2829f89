package view

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
)

func TestLoopIterationsGetNoRemark(t *testing.T) {
	for property, want := range map[check.Property]int{check.Work: 0, check.RPCBudget: 1} {
		run := grader.RunResult{Status: grader.Passed, Budgets: []script.Measurement{{Used: 2, Limit: 1, Advice: property}}}
		test := &grader.TestResult{Status: grader.Passed, Runs: []grader.RunResult{run}}
		if got := FindAdvice(test).remarks; len(got) != want {
			t.Errorf("%s: got the remarks %v, want %d", property, got, want)
		}
	}
}
