package student

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

func useEmptyCache(t *testing.T) {
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(variable, t.TempDir())
	}
}

func TestFailuresAreRememberedUntilTheyPass(t *testing.T) {
	useEmptyCache(t)
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	passed := func(name string, seed uint64) grader.TestResult {
		return grader.TestResult{Name: name, Status: grader.Passed, Runs: []grader.RunResult{{Seed: seed}}}
	}
	failed := func(name string, seed uint64) grader.TestResult {
		return grader.TestResult{Name: name, Status: grader.Failed, Failure: &grader.Failure{
			Violation: grader.Violation{Seed: seed},
		}}
	}

	for i, step := range []struct {
		dir   string
		tests []grader.TestResult
		want  []string
	}{
		{"lab", []grader.TestResult{failed("a", 2), failed("b", 1), passed("c", 1)}, []string{"a", "b"}},
		{"./lab/", []grader.TestResult{failed("b", 1)}, []string{"b", "a"}},
		{"other", nil, nil},
		{"lab", []grader.TestResult{passed("a", 1), passed("b", 1)}, []string{"a"}},
		{"lab", []grader.TestResult{passed("a", 2)}, nil},
	} {
		g := &grading{lab: lab, source: submission.Source{Dir: step.dir}}
		g.rememberFailures(&grader.Result{Parts: []grader.PartResult{{Tests: step.tests}}})
		var got []string
		for _, run := range g.lastFailures() {
			got = append(got, run.Test)
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("grading %d: remembered %v, want %v", i, got, step.want)
		}
	}
}
