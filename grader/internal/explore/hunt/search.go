package hunt

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// Options configure a search.
type Options struct {
	// Factory returns a factory for the servers of one scenario.
	Factory func() sim.Factory
	Seed    uint64
	First   int // index of the first scenario
	// The search ends at the first violation. It also ends after this number of scenarios, or
	// when Time has passed, if they are not 0.
	Scenarios int
	Time      time.Duration
	Workers   int // number of parallel runs, at least 1
	// NoSnapshots prevents the service from taking snapshots, for servers that do not support
	// them.
	NoSnapshots bool
	Service     script.Service // what clients are offered; zero for Raft without a service
	// Progress, if not nil, is called after each scenario, but never concurrently.
	Progress func(scenarios int)
}

// Found is a scenario with a violation.
type Found struct {
	Scenario  *Scenario
	Index     int // index in the search, starting at 0, or -1 if it comes from a test
	Violation *check.Violation
}

// SearchResult is the result of a search.
type SearchResult struct {
	Scenarios int      // number of finished scenarios
	Virtual   sim.Time // total virtual time
	Found     *Found   // nil if there was no violation
}

// ScenarioSeed returns the seed from which the scenario with an index is generated.
func ScenarioSeed(seed uint64, index int) uint64 { return sim.NewRNG(seed, uint64(index)).Uint64() }

// Search runs random scenarios until a property is violated. Scenarios depend only on their
// seeds, so the time only affects how many of them run. If several fail, Search returns the one
// with the lowest index.
func Search(ctx context.Context, o Options) (*SearchResult, error) {
	var (
		mu    sync.Mutex
		next  = o.First
		s     = &SearchResult{}
		start = time.Now()
	)
	g, groupCtx := errgroup.WithContext(ctx)
	g.SetLimit(max(o.Workers, 1))
	isDone := func() bool {
		return s.Found != nil || groupCtx.Err() != nil || (o.Scenarios > 0 && next-o.First >= o.Scenarios) ||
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
		i := next // taken under the lock, so that all scenarios before the one found run
		next++
		mu.Unlock()
		sc := Generate(ScenarioSeed(o.Seed, i), o.Service, !o.NoSnapshots)
		out := sc.Run(runCtx, o.Factory())
		mu.Lock()
		defer mu.Unlock()
		if errors.Is(out.Err, script.ErrCancelled) && groupCtx.Err() == nil {
			return nil // the time is up
		}
		if out.Violation != nil && (s.Found == nil || s.Found.Index > i) {
			s.Found = &Found{Scenario: sc, Index: i, Violation: out.Violation}
		}
		s.Scenarios++
		s.Virtual += out.Virtual
		if o.Progress != nil {
			o.Progress(s.Scenarios)
		}
		return out.Err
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
	return s, cmp.Or(ctx.Err(), err)
}

// Run runs the scenario. It loads the scenario's file, so running that file gives the same run.
func (sc *Scenario) Run(ctx context.Context, servers sim.Factory, watch ...sim.Watcher) *script.Outcome {
	return sc.run(ctx, script.RunConfig{Factory: servers, Watch: watch})
}

func (sc *Scenario) run(ctx context.Context, c script.RunConfig) *script.Outcome {
	lab, test, err := script.LoadScenario("scenario.star", []byte(sc.Script("", "")))
	if err != nil {
		return &script.Outcome{Err: err}
	}
	c.Cancelled = func() bool { return ctx.Err() != nil }
	return lab.Run(test, c)
}
