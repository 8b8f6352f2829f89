package grader

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
)

// runAll runs the plan on several workers and adds the outcomes, except for those that are
// already known. An outcome may stay nil if the verdict doesn't depend on it. That run's error is
// ignored too, because with fewer workers the run might never start.
func (p *Program) runAll(ctx context.Context, pl *plan, outcomes []*Outcome, o Options) error {
	s := newSchedule(pl, outcomes, o)
	o.progress(Progress{Stage: StageTest, Done: s.done, Total: len(pl.runs)})
	inParallel(o.workers(), len(s.order), func(n int) error {
		needed, stop := context.WithCancel(ctx)
		defer stop()
		i := s.begin(n, stop)
		var out *Outcome
		var err error
		if needed.Err() == nil {
			t := pl.tests[pl.runs[i].test].Test
			out, err = p.run(needed, t, pl.runs[i].seed, runOptions{fuel: pl.spec.runFuel(t)})
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if needed.Err() != nil {
			out, err = nil, nil
		}
		s.end(i, out, err)
		return nil
	})
	return cmp.Or(ctx.Err(), s.firstError())
}

// A schedule hands runs to the workers, and stops those that the verdict turns out not to need.
// A run is an index in plan.runs, and a test one in plan.tests.
type schedule struct {
	plan    *plan
	options Options

	mu       sync.Mutex
	outcomes []*Outcome
	errs     []error        // by run
	order    []int          // the runs whose outcomes weren't known
	begun    int            // no run from order[begun] on has begun
	running  map[int]func() // stops a run
	done     int            // runs
	failed   map[int]bool   // by test
	lastRun  map[int]int    // by test: the first run that made the later ones pointless
	tests    int            // see plan.testsToRun
}

func newSchedule(pl *plan, outcomes []*Outcome, o Options) *schedule {
	order := slices.DeleteFunc(pl.order(), func(i int) bool { return outcomes[i] != nil })
	return &schedule{
		plan: pl, options: o, outcomes: outcomes, order: order, done: len(pl.runs) - len(order), tests: len(pl.tests),
		errs: make([]error, len(pl.runs)), running: map[int]func(){}, failed: map[int]bool{}, lastRun: map[int]int{},
	}
}

// begin returns the nth run. It calls stop as soon as that run is pointless, which may be at once.
func (s *schedule) begin(n int, stop func()) (run int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	run = s.order[n]
	s.begun = max(s.begun, n+1)
	s.running[run] = stop
	if s.isUnneeded(run) {
		stop()
	}
	return run
}

func (s *schedule) isUnneeded(run int) bool {
	test := s.plan.runs[run].test
	last, ended := s.lastRun[test]
	return test >= s.tests || (ended && run > last)
}

// end takes the outcome of a run or its error, or neither if it was stopped.
func (s *schedule) end(run int, out *Outcome, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, run)
	if err != nil {
		out = nil
	}
	s.outcomes[run] = out
	s.errs[run] = err
	s.done++
	progress := Progress{Stage: StageTest, Done: s.done, Total: len(s.plan.runs)}
	switch {
	case s.isUnneeded(run):
	case err != nil:
		s.lastRun[s.plan.runs[run].test] = run
	case out != nil && out.Failure != nil && out.Latent == nil: // with a latent mistake, the test may yet pass
		progress.Failed = s.noteFailure(run, out)
	}
	s.tests = min(s.plan.testsToRun(s.outcomes), s.testsUntilError())
	for other, stop := range s.running {
		if s.isUnneeded(other) {
			stop()
		}
	}
	s.options.progress(progress)
}

// testsUntilError returns the number of tests up to the first one that an error has left without a verdict.
func (s *schedule) testsUntilError() int {
	for i, t := range s.plan.tests {
		if _, ended := s.lastRun[i]; !ended {
			continue
		}
		if before, complete := s.plan.decisiveOutcomes(i, s.outcomes); !complete && s.errs[t.first+len(before)] != nil {
			return i + 1
		}
	}
	return len(s.plan.tests)
}

// firstError returns the first error, in the lab's order, of a run that the verdict needs.
func (s *schedule) firstError() error {
	for run, err := range s.errs {
		if err != nil && !s.isUnneeded(run) {
			return err
		}
	}
	return nil
}

// noteFailure notes a failing run. It returns its test, unless that has failed before.
func (s *schedule) noteFailure(run int, out *Outcome) *TestResult {
	test := s.plan.runs[run].test
	if s.plan.spec.skipsRest(out) {
		s.lastRun[test] = run
	}
	if s.failed[test] {
		return nil
	}
	if s.plan.spec.StopEarly && len(s.failed) == 0 {
		slices.Sort(s.order[s.begun:]) // only the lab's order can show where to stop
	}
	s.failed[test] = true
	res := s.plan.tests[test].result(Failed)
	res.Runs = []RunResult{out.Run}
	res.Failure = out.Failure
	return res
}

// The work in runaway runs after which Spec.StopEarly ends a failing grading, in loop iterations. All tests together
// take about half of it with our own Raft, and a third with our own services.
const (
	raftRunawayLimit    = 320_000_000
	serviceRunawayLimit = 960_000_000
)

func (l *Lab) runawayLimit() uint64 {
	if l.Service.Model != "" {
		return serviceRunawayLimit
	}
	return raftRunawayLimit
}

// testsToRun returns how many of the plan's tests a grading runs. That is all of them, until the outcomes so far
// show where Spec.StopEarly ends it. It looks at them in the lab's order, so the workers don't matter.
func (pl *plan) testsToRun(outcomes []*Outcome) int {
	if !pl.spec.StopEarly {
		return len(pl.tests)
	}
	failed, work := false, uint64(0)
	// The total is worth more than the time for the last few tests.
	for i, t := range pl.tests[:len(pl.tests)*3/4] {
		decisive, complete := pl.decisiveOutcomes(i, outcomes)
		if !complete {
			break
		}
		for _, out := range decisive {
			failed = failed || out.Failure != nil
			// Even the most wasteful correct solutions use only a quarter of the limit.
			if runaway := int64(out.Run.Fuel) > pl.spec.runFuel(t.Test)/4; runaway {
				work += out.Run.Fuel
			}
		}
		if failed && work > pl.runawayLimit {
			return i + 1
		}
	}
	return len(pl.tests)
}

// decisiveOutcomes returns the outcomes on which a test's verdict rests, and whether all of them are there. Whether
// further ones exist depends on the workers.
func (pl *plan) decisiveOutcomes(test int, outcomes []*Outcome) (decisive []*Outcome, complete bool) {
	t := pl.tests[test]
	own := outcomes[t.first : t.first+t.seeds]
	for k, out := range own {
		if out == nil {
			return own[:k], false
		}
		if pl.spec.skipsRest(out) {
			return own[:k+1], true
		}
	}
	return own, true
}

// inParallel calls do with 0 to n-1, up to workers of them at once. After an error
// it starts no later calls. It returns the error of the lowest number, which does
// not depend on the number of workers.
func inParallel(workers, n int, do func(i int) error) error {
	var (
		mu     sync.Mutex
		g      errgroup.Group
		failed = n
		first  error
	)
	g.SetLimit(max(workers, 1))
	for i := range n {
		g.Go(func() error {
			mu.Lock()
			skip := i > failed
			mu.Unlock()
			if skip {
				return nil
			}
			if err := do(i); err != nil {
				mu.Lock()
				defer mu.Unlock()
				if i < failed {
					failed, first = i, err
				}
			}
			return nil
		})
	}
	g.Wait()
	return first
}
