package grader

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// explainedRuns is the Watcher of all simulations of a program. It lists the ones that it is asked to explain.
type explainedRuns struct {
	seeds       []uint64
	simulations []*Simulation
}

func (e *explainedRuns) watch(p *Program) *Program {
	return p.WithWatcher(func(*Program, *script.Test) Watcher { return e })
}

func (e *explainedRuns) Watch(*sim.Record) {}

func (e *explainedRuns) Explain(run *RunResult, f *Failure, s *Simulation) {
	if f != nil {
		e.seeds, e.simulations = append(e.seeds, run.Seed), append(e.simulations, s)
	}
}

// Each seed fails twice: in the whole test, and in the round alone. The result describes only one of these six runs.
func TestOnlyTheFailureInTheResultIsExplained(t *testing.T) {
	p, _ := firstRunOf(t, strings.Replace(threeRounds, "FAILS", "n == 2", 1))
	explained := new(explainedRuns)
	res, err := Grade(t.Context(), explained.watch(p), Spec{Seed: 4, Seeds: 3}, Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}

	test := res.Parts[0].Tests[0]
	if len(test.Runs) != 3 {
		t.Fatalf("got %d runs, want 3", len(test.Runs))
	}
	if diff := cmp.Diff([]uint64{4}, explained.seeds); diff != "" {
		t.Errorf("the explained seeds (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(&Failure{Violation: test.Failure.Violation}, test.Failure); diff != "" {
		t.Errorf("the grader wrote more than the violation (-want +got):\n%s", diff)
	}
}
