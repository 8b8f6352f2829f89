package grader

// This file is the interface for code that explains runs. A Watcher sees each simulation of a grading, so that no run
// has to be repeated for its events. Program.Rerun repeats a run for any detail beyond them.

import (
	"context"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Watcher follows one simulation in order to explain it. Package explain has the implementation.
type Watcher interface {
	sim.Watcher

	// Explain is called after the simulation, unless the grader discards its outcome. It may set the Facts and the
	// Explanation of a failure, and the causes of advice, but nothing else.
	Explain(*Outcome, *Simulation)
}

// A Simulation holds what the grader knows about a run beyond its Outcome.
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

// explain lets the watcher of o's simulation explain it, and returns o. o may be nil.
func (o *Outcome) explain() *Outcome {
	if o != nil && o.watcher != nil {
		o.watcher.Explain(o, o.simulation)
	}
	return o.forgetSimulation()
}

// forgetSimulation frees the events of o's simulation, which can take many megabytes, and returns o. o may be nil.
func (o *Outcome) forgetSimulation() *Outcome {
	if o != nil {
		o.watcher, o.simulation = nil, nil
	}
	return o
}

// A Rerun repeats a run whose result is known, only to observe it.
type Rerun struct {
	Test *script.Test
	Run  *RunResult

	// Wrap, if not nil, returns the factory to use instead of `servers`. `fuel` returns their work so far.
	Wrap func(servers sim.Factory, fuel func() int64) sim.Factory
	// Watch receives each simulator event.
	Watch func(*sim.Record)
	// Done ends the run by returning true. It is also called between events, because a server can compute for a long
	// time without producing one.
	Done func() bool
}

// Rerun performs r, and returns the fuel that the servers used.
func (p *Program) Rerun(ctx context.Context, r Rerun) int64 {
	t, run := r.Test, r.Run
	factory, fuel := p.start(ctx, Run{t.Part.Name, t.Name, run.Seed}, defaultRunFuel(t))
	if r.Wrap != nil {
		factory = r.Wrap(factory, fuel)
	}

	config := script.RunConfig{
		Seed: run.Seed, Strike: run.Strike, NoHolds: run.NoHolds, OnlyRound: run.OnlyRound, KillAt: run.KillAt,
		Factory: factory, Watch: []sim.Watcher{&rerunWatcher{r}},
		Cancelled: func() bool { return r.Done() || ctx.Err() != nil },
	}
	// A run that passed, or failed only for Kill, may have continued past violations that the course's tester cannot see.
	if run.Status == Passed || run.KillAt != 0 {
		config.Tolerate = p.unseenChecks(t)
	}
	p.runTest(t, config)
	return fuel()
}

type rerunWatcher struct{ rerun Rerun }

func (w *rerunWatcher) Watch(r *sim.Record) {
	if !w.rerun.Done() {
		w.rerun.Watch(r)
	}
}
