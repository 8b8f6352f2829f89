package grader

import (
	"context"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Rerun repeats a run whose result is known, only to observe it.
type Rerun struct {
	Test *script.Test
	Run  *RunResult
	// NeedsWholeRun raises the default work limit to the fuel that Run used, because a course may have allowed more.
	NeedsWholeRun bool

	// Wrap, if not nil, returns the factory to use instead of `servers`. `fuel` returns their work so far.
	Wrap func(servers sim.Factory, fuel func() int64) sim.Factory
	// Watch receives each simulator event.
	Watch func(*sim.Record)
	// Overflow, if not nil, receives the output for which the trace has no room, as records of the kind sim.RecPrint.
	Overflow func(*sim.Record)
	// Round, if not nil, receives the start of each round of the test (c.round in Starlark), which has no record.
	Round func(at sim.Time, number int)
	// Done ends the run by returning true. It is also called between events, because a server can compute for a long
	// time without producing one.
	Done func() bool
}

// Rerun performs r, and returns the fuel that the servers used.
func (p *Program) Rerun(ctx context.Context, r Rerun) int64 {
	t, run := r.Test, r.Run
	limit := defaultRunFuel(t)
	if r.NeedsWholeRun {
		limit = max(limit, int64(run.Fuel)+1)
	}
	factory, fuel := p.start(ctx, Run{t.Part.Name, t.Name, run.Seed}, limit)
	if r.Wrap != nil {
		factory = r.Wrap(factory, fuel)
	}

	config := script.RunConfig{
		Seed: run.Seed, Strike: run.Strike, NoHolds: run.NoHolds, OnlyRound: run.OnlyRound, KillAt: run.KillAt,
		Factory: factory, Watch: []sim.Watcher{&rerunWatcher{r}},
		Cancelled: func() bool { return r.Done() || ctx.Err() != nil },
	}
	if r.Round != nil {
		config.Recorder = &roundCounter{rerun: r}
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

func (w *rerunWatcher) WatchOverflow(r *sim.Record) {
	if w.rerun.Overflow != nil && !w.rerun.Done() {
		w.rerun.Overflow(r)
	}
}

// A roundCounter is a script.CallRecorder that reports the rounds which the run doesn't skip.
type roundCounter struct {
	rerun Rerun
	calls int
}

func (c *roundCounter) Begin(at sim.Time, method string) {
	if method != "round" {
		return
	}
	c.calls++
	if only := c.rerun.Run.OnlyRound; (only == 0 || only == c.calls) && !c.rerun.Done() {
		c.rerun.Round(at, c.calls)
	}
}

func (*roundCounter) Line(sim.Time, string) {}
func (*roundCounter) End(sim.Time)          {}
