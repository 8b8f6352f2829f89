package grader

// This file is the interface for code that explains runs. A Watcher sees each simulation of a grading, so that no run
// has to be repeated for its events. Program.Rerun repeats a run for any detail beyond them.

import (
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Watcher follows one simulation in order to explain it. Package explain has the implementation.
type Watcher interface {
	sim.Watcher

	// Explain is called after the simulation, unless the grader discards its outcome. The failure is nil if the run
	// passed. Explain may set its Facts and its Explanation, and the causes of the run's advice, but nothing else.
	Explain(*RunResult, *Failure, *Simulation)
}

// A Simulation holds what the grader knows about a run beyond its result.
type Simulation struct {
	*script.Outcome

	// Consequence is set if the course's tester cannot see the violation, but the run fails even without that check.
	// It is that later failure.
	Consequence *Violation
	// PassesAlone is set if the failing round of a test passes on a fresh cluster.
	PassesAlone bool
}

// WithWatcher returns a copy of p that calls newWatcher before each simulation of a test. With nil, the copy has no
// watchers, and its failures have only a Violation.
func (p *Program) WithWatcher(newWatcher func(*Program, *script.Test) Watcher) *Program {
	q := *p
	q.newWatcher = newWatcher
	return &q
}
