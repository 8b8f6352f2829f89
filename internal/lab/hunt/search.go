package hunt

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Servers returns a factory for the servers of one run of t, and a function that returns the fuel they have used. Fuel
// is the sandbox's deterministic measure of CPU work, and its limit depends on t.
type Servers func(t *script.Test) (factory sim.Factory, fuelUsed func() uint64)

// Options configure a search.
type Options struct {
	Servers Servers
	Seed    uint64
	First   int // index of the first scenario
	// Scenarios and Time limit the number of scenarios and the wall-clock time. Zero means no limit. The search always
	// ends at the first violation.
	Scenarios int
	Time      time.Duration
	Workers   int // number of parallel runs, at least 1
	// NoSnapshots turns snapshots off in all scenarios. Set it for servers that do not implement snapshots.
	NoSnapshots bool
	Service     script.Service // the service on top of Raft; zero for plain Raft
	Habits      wire.Habits    // the habits of MIT's tester on which the servers may rely
	// OnlyHarm makes harmless violations only advice, and allows more time, as in the extra tests of a lab with
	// script.Lab.OnlyHarm.
	OnlyHarm bool
	// AllowIndex0 counts it among the harmless violations if a server applies the placeholder at index 0.
	AllowIndex0 bool
	// OwnPanic is passed on to script.RunConfig. It recognizes a watchdog that mistakes a pause for a deadlock.
	OwnPanic func(stack string) bool
	// Progress, if not nil, is called after each scenario with the number of finished scenarios. It is never called
	// concurrently.
	Progress func(scenarios int)
	// Passed is like Progress, but receives the index of each scenario that has finished without a violation.
	Passed func(index int)
}

// Found is a scenario with a violation.
type Found struct {
	Scenario  *Scenario
	Index     int // index of the scenario in the search, from 0; -1 for a scenario made from a test
	Violation *check.Violation
}

// SearchResult is the result of a search.
type SearchResult struct {
	Scenarios int      // number of finished scenarios
	Virtual   sim.Time // total virtual time
	Found     *Found   // nil if there was no violation
}

// ScenarioSeed derives the seed of one scenario from the seed of the whole search and the scenario's index.
func ScenarioSeed(seed uint64, index int) uint64 { return sim.NewRNG(seed, uint64(index)).Uint64() }

// Search runs random scenarios until a property is violated. Each scenario depends only on its seed, so the time limit
// affects only how many scenarios run. If several fail, Search returns the one with the lowest index.
func Search(ctx context.Context, o Options) (*SearchResult, error) {
	var (
		mu     sync.Mutex // guards next and s
		next   = o.First
		result = &SearchResult{}
		start  = time.Now()
	)
	g, groupCtx := errgroup.WithContext(ctx)
	g.SetLimit(max(o.Workers, 1))

	// The caller of isDone must hold mu.
	isDone := func() bool {
		return result.Found != nil || groupCtx.Err() != nil || (o.Scenarios > 0 && next-o.First >= o.Scenarios) ||
			(o.Time > 0 && time.Since(start) >= o.Time)
	}

	runCtx := groupCtx
	if o.Time > 0 {
		var cancel context.CancelFunc
		runCtx, cancel = context.WithTimeout(groupCtx, o.Time)
		defer cancel()
	}

	runNext := func() error {
		mu.Lock()
		if isDone() {
			mu.Unlock()
			return nil
		}
		// Indexes are handed out in order, so every scenario before a failing one also runs.
		i := next
		next++
		mu.Unlock()

		found, virtual, err := o.runIndex(runCtx, i)

		mu.Lock()
		defer mu.Unlock()
		if errors.Is(err, script.ErrCancelled) && groupCtx.Err() == nil {
			return nil // the time is up
		}
		if found != nil && (result.Found == nil || result.Found.Index > i) {
			result.Found = found
		}
		if found == nil && err == nil && runCtx.Err() == nil && o.Passed != nil {
			o.Passed(i)
		}
		result.Scenarios++
		result.Virtual += virtual
		if o.Progress != nil {
			o.Progress(result.Scenarios)
		}
		return err
	}

	for {
		mu.Lock()
		done := isDone()
		mu.Unlock()
		if done {
			break
		}
		g.Go(runNext)
	}
	err := g.Wait()
	return result, cmp.Or(ctx.Err(), err)
}

// runIndex runs the scenarios with the index i until one fails. It also returns their total virtual time.
func (o *Options) runIndex(ctx context.Context, i int) (found *Found, virtual sim.Time, err error) {
	for _, sc := range o.scenarios(i) {
		out, _ := sc.run(ctx, o.Servers, script.RunConfig{OwnPanic: o.OwnPanic})
		virtual += out.Virtual
		if out.Violation != nil && !exceedsRunLimit(out.Violation) {
			return &Found{Scenario: sc, Index: i, Violation: out.Violation}, virtual, out.Err
		}
		if out.Err != nil {
			return nil, virtual, out.Err
		}
	}
	return nil, virtual, nil
}

// exceedsRunLimit reports whether v only means that a whole run has computed or printed too much. These limits suit the
// lab's tests, but a random scenario can be much longer. For example, four clients that poll a lock during dozens of
// restarts use up the limit on work, although their code is correct.
func exceedsRunLimit(v *check.Violation) bool {
	return v.Property == check.Work || v.Property == check.Output
}

// scenarios returns the one or two scenarios with the index i. Users see them as one.
func (o *Options) scenarios(i int) []*Scenario {
	seed := ScenarioSeed(o.Seed, i)
	all := []*Scenario{Generate(seed, o.Service, !o.NoSnapshots)}
	if second := generateScheduling(seed, o.Service, !o.NoSnapshots); second != nil {
		all = append(all, second)
	}

	for _, sc := range all {
		sc.Habits = o.Habits
		sc.AllowIndex0 = o.AllowIndex0
		sc.WorkPerFollower = true // the generator draws up to nine servers, whatever the lab's tests use
		if o.OnlyHarm {
			sc.allowHarmless()
		}
	}
	return all
}

// stallLimit is the time that the extra tests of a lab with script.Lab.OnlyHarm allow for an election or a commit.
const stallLimit = 20 * sim.Second

// allowHarmless makes the scenario fail only for harm. The time limits have to be spelled out, because the default
// limits in a scenario file are the strict ones.
func (sc *Scenario) allowHarmless() {
	sc.OnlyHarm = true
	for i := range sc.Actions {
		switch a := &sc.Actions[i]; a.Op {
		case HasLeader, Commit:
			a.By = stallLimit
		case Stable, IdleTraffic:
			a.Advice = true
		case ShortLog:
			a.Advice = sc.Service.Model == "" // a service has to keep to its maxraftstate
		}
	}
}

// Run converts the scenario to Starlark source, and runs that source. So saving the source and replaying it later
// gives the same run.
func (sc *Scenario) Run(ctx context.Context, factory sim.Factory, watch ...sim.Watcher) *script.Outcome {
	out, _ := sc.run(ctx, unmetered(func() sim.Factory { return factory }), script.RunConfig{Watch: watch})
	return out
}

// run is like Run, and also returns the fuel that the servers have used.
func (sc *Scenario) run(ctx context.Context, servers Servers, c script.RunConfig) (*script.Outcome, uint64) {
	lab, test, err := script.LoadScenario("scenario.star", []byte(sc.Script("", "")))
	if err != nil {
		return &script.Outcome{Err: err}, 0
	}

	factory, fuelUsed := servers(test)
	c.Factory = factory
	c.Cancelled = func() bool { return ctx.Err() != nil }
	out := lab.Run(test, c)
	return out, fuelUsed()
}

// unmetered adapts servers that run outside the sandbox, and so use no fuel.
func unmetered(newFactory func() sim.Factory) Servers {
	return func(*script.Test) (sim.Factory, func() uint64) { return newFactory(), func() uint64 { return 0 } }
}
