package grader

// This file executes the runs of a grading in parallel. A failure can make later runs unnecessary, and those are
// cancelled. All such decisions follow the lab's order of tests and seeds, so the verdict doesn't depend on the number
// of workers.

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// runAll executes each run pl.runs[i] for which outcomes[i] is nil, and stores its outcome there. An entry may stay
// nil if the verdict doesn't need the run. An error in an unneeded run is ignored, because with fewer workers the run
// might never have started.
func (p *Program) runAll(ctx context.Context, pl *plan, outcomes []*Outcome, o Options) error {
	s := newSchedule(pl, outcomes, o)
	o.progress(s.progress())

	inParallel(o.workers(), len(s.order), func(n int) error {
		needed, stop := context.WithCancel(ctx)
		defer stop()
		i := s.begin(n, stop)

		var out *Outcome
		var err error
		if needed.Err() == nil {
			t := pl.testOf(pl.runs[i])
			out, err = p.runForVerdict(needed, t, pl.runs[i].seed, runOptions{fuel: pl.spec.runFuel(t)})
		}

		if ctx.Err() != nil {
			return ctx.Err()
		}
		if needed.Err() != nil {
			out, err = nil, nil
		}
		// A result describes only the first failure of each test.
		if !s.followsFailure(i) {
			out.explain()
		}
		s.end(i, out.forgetSimulation(), err)
		return nil
	})
	return cmp.Or(ctx.Err(), s.firstError())
}

// A Schedule makes the decisions of [Grade] for callers that execute the runs themselves, such as the website. It
// identifies runs by their indexes in the result of [Program.Runs].
type Schedule struct{ state *schedule }

// Schedule returns the schedule of a grading in which no run has finished. It ignores o.Workers and o.PassedDir.
func (p *Program) Schedule(s Spec, o Options) (*Schedule, error) {
	pl, err := p.plan(s)
	if err != nil {
		return nil, err
	}
	return &Schedule{newSchedule(pl, make([]*Outcome, len(pl.runs)), o)}, nil
}

// Finish records the outcome of a run. Runs may finish in any order, but each only once.
func (s *Schedule) Finish(run int, out *Outcome) { s.state.end(run, out, nil) }

// Pending returns the unfinished runs that the verdict needs, in the order in which to start them. A run that has left
// the list never returns to it. Once the list is empty, [Program.Verdict] accepts the outcomes.
func (s *Schedule) Pending() []int {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.state.order), func(run int) bool {
		return s.state.outcomes[run] != nil || s.state.isUnneeded(run)
	})
}

// A schedule hands runs to the workers, and cancels the runs that the verdict turns out not to need. It identifies
// runs and tests by their indexes in plan.runs and plan.tests.
type schedule struct {
	plan    *plan
	options Options
	counted []int // the tests that the progress counts

	mu       sync.Mutex
	outcomes []*Outcome     // indexed by run
	errs     []error        // indexed by run
	order    []int          // runs to execute, in their starting order
	begun    int            // the runs in order[begun:] have not started yet
	running  map[int]func() // cancel function of each run in progress
	done     int            // number of finished runs, including cached runs
	runsLeft []int          // indexed by test: the number of its runs that have not finished
	failed   map[int]bool   // set of tests with a failed run
	lastRun  map[int]int    // maps a test to its last needed run, if a failure or an error ended the test
	tests    int            // the verdict needs only plan.tests[:tests]
}

func newSchedule(pl *plan, outcomes []*Outcome, o Options) *schedule {
	order := slices.DeleteFunc(pl.order(), func(i int) bool { return outcomes[i] != nil })
	runsLeft := make([]int, len(pl.tests))
	for _, run := range order {
		runsLeft[pl.runs[run].test]++
	}

	var counted []int
	for i, t := range pl.tests {
		if !t.isUnbuilt() && (o.CountsTest == nil || o.CountsTest(t.result(Passed))) {
			counted = append(counted, i)
		}
	}

	s := &schedule{
		plan: pl, options: o, outcomes: outcomes, order: order, done: len(pl.runs) - len(order), tests: len(pl.tests),
		errs: make([]error, len(pl.runs)), running: map[int]func(){}, failed: map[int]bool{}, lastRun: map[int]int{},
		runsLeft: runsLeft, counted: counted,
	}
	s.startWith(o.First)
	return s
}

// startWith moves the given runs to the front of s.order.
func (s *schedule) startWith(first []Run) {
	ranks := make(map[Run]int) // negative, so that all other runs come later
	for i, run := range first {
		ranks[run] = i - len(first)
	}
	rank := func(run int) int {
		t := s.plan.tests[s.plan.runs[run].test]
		return ranks[Run{Part: t.Part.Name, Test: t.Name, Seed: s.plan.runs[run].seed}]
	}
	slices.SortStableFunc(s.order, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
}

// begin marks the run s.order[n] as started, and returns that run. The schedule calls the function `stop` as soon as
// the run is no longer needed, which may be immediately.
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

// end stores the outcome or the error of a run, and cancels the runs that are no longer needed. Both out and err are
// nil if the run was cancelled.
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
	s.runsLeft[s.plan.runs[run].test]--

	var failed *TestResult
	switch {
	case s.isUnneeded(run):
	case err != nil:
		s.lastRun[s.plan.runs[run].test] = run
	case out != nil && s.plan.failsForCertain(out):
		// Other failures are not announced yet, because their tests may still keep their points.
		failed = s.noteFailure(run, out)
	}

	s.tests = min(s.plan.testsToRun(s.outcomes), s.testsUntilError())
	for other, stop := range s.running {
		if s.isUnneeded(other) {
			stop()
		}
	}

	progress := s.progress()
	if failed != nil {
		progress.Failed = failed
		progress.FailedIndex = s.plan.runs[run].test
	}
	s.options.progress(progress)
}

// progress counts the finished runs and tests.
func (s *schedule) progress() Progress {
	p := Progress{Stage: StageTest, Done: s.done, Total: len(s.plan.runs), Tests: len(s.counted)}
	for _, test := range s.counted {
		if s.runsLeft[test] == 0 || s.failed[test] {
			p.TestsDone++
		}
	}
	return p
}

// testsUntilError finds the first test that can't get a verdict because one of its runs returned an error. It returns
// that test's index plus one, or the number of all tests if there is no such test.
func (s *schedule) testsUntilError() int {
	for i, t := range s.plan.tests {
		if _, ended := s.lastRun[i]; !ended {
			continue
		}
		before, complete := s.plan.decisiveOutcomes(i, s.outcomes)
		if !complete && s.errs[t.first+len(before)] != nil {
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

// followsFailure reports whether the run's test has already failed with an earlier seed. A latent mistake doesn't count,
// because Progress.Failed then announces a later failure.
func (s *schedule) followsFailure(run int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	earlier := s.outcomes[s.plan.tests[s.plan.runs[run].test].first:run]
	return slices.ContainsFunc(earlier, func(o *Outcome) bool { return o != nil && s.plan.failsForCertain(o) })
}

// noteFailure records a failed run. It returns a result for Progress.Failed, or nil if the test already failed before.
func (s *schedule) noteFailure(run int, out *Outcome) *TestResult {
	test := s.plan.runs[run].test
	if s.plan.skipsRest(out) {
		s.lastRun[test] = run
	}
	if s.failed[test] {
		return nil
	}

	if s.plan.spec.StopEarly && len(s.failed) == 0 {
		// This is the first failure, so the grading may now stop early. testsToRun decides where to stop, and needs
		// the outcomes of the first tests for that. So start the remaining runs in the lab's order.
		slices.Sort(s.order[s.begun:])
	}
	s.failed[test] = true
	res := s.plan.tests[test].result(Failed)
	res.Runs = []RunResult{out.Run}
	res.Failure = out.Failure
	return res
}

// A "runaway" run uses more than a quarter of the loop iterations (fuel) that a run may use. With Spec.StopEarly, a
// failing grading ends when its runaway runs together use more iterations than these constants allow. For comparison,
// a whole grading of our own solution uses about half of raftRunawayLimit for Raft, and a third of serviceRunawayLimit
// for a service.
const (
	raftRunawayLimit    = 320_000_000
	serviceRunawayLimit = 960_000_000
)

// A run stalls if a service never answers, or if a server never leaves a loop or uses up its fuel. It is simulated
// up to a limit, which costs several times as much as a passing run. One bug often stalls most tests. With
// Spec.StopEarly, a grading therefore also ends when at least minStalledTests tests have stalled, and their stalled
// runs have together used more than stalledLimit loop iterations.
const (
	minStalledTests = 3
	stalledLimit    = 120_000_000
)

// A complete score is worth a short wait. So a grading doesn't stop early if its remaining tests are expected to use at
// most finishLimit loop iterations. The estimate is the average of the last recentTests tests, because a bug often
// affects only the later parts, such as those with snapshots.
const (
	finishLimit = 120_000_000
	recentTests = 3
)

// remainingWork estimates the loop iterations of the next `left` tests. `used` has those of each test so far.
func remainingWork(used []uint64, left int) uint64 {
	recent := used[max(0, len(used)-recentTests):]
	sum := uint64(0)
	for _, n := range recent {
		sum += n
	}
	return sum / uint64(len(recent)) * uint64(left)
}

func (l *Lab) runawayLimit() uint64 {
	if l.Service.Model != "" {
		return serviceRunawayLimit
	}
	return raftRunawayLimit
}

// testsToRun returns the number of tests, from the start of the plan, that the grading must run. That is all tests,
// unless the outcomes so far trigger Spec.StopEarly. It reads the outcomes in the lab's order, so the final answer
// doesn't depend on the number of workers.
func (pl *plan) testsToRun(outcomes []*Outcome) int {
	if !pl.spec.StopEarly {
		return len(pl.tests)
	}

	failed := false
	work := uint64(0) // total loop iterations of the runaway runs
	stalledTests := 0
	stalledWork := uint64(0)
	var used []uint64 // loop iterations of each test

	// The tests that can't run cost nothing, and say nothing about the others.
	left := len(slices.DeleteFunc(slices.Clone(pl.tests), plannedTest.isUnbuilt))
	for i, t := range pl.tests {
		if t.isUnbuilt() {
			continue
		}
		decisive, complete := pl.decisiveOutcomes(i, outcomes)
		if !complete {
			break
		}
		left--
		used = append(used, 0)
		for _, out := range decisive {
			used[len(used)-1] += out.Run.Fuel
			failed = failed || out.hasViolation()
			if limits.IsRunaway(out.Run.Fuel, pl.spec.runFuel(t.Test)) {
				work += out.Run.Fuel
			}
			if out.stalled() {
				stalledWork += out.Run.Fuel
			}
		}
		if slices.ContainsFunc(decisive, (*Outcome).stalled) {
			stalledTests++
		}

		isSlow := (failed && work > pl.runawayLimit) || (stalledTests >= minStalledTests && stalledWork > stalledLimit)
		if isSlow && remainingWork(used, left) > finishLimit {
			return i + 1
		}
	}
	return len(pl.tests)
}

// stalled reports whether the run failed in an endless loop, at its limit of fuel, or after a long wait for an
// operation of a service.
func (o *Outcome) stalled() bool {
	if o.Failure == nil {
		return false
	}
	property := check.Property(o.Failure.Property)
	// A loop that allocates, prints or locks lets other goroutines run. The run then goes on until it misses a deadline.
	spins := property == check.NoBusyLoop || (o.Failure.Kind == check.Liveness && len(o.Run.BusyLoops) > 0)
	return spins || o.ranOutOfFuel() || (property == check.ClientProgress && o.Run.Virtual >= slowFailure)
}

// decisiveOutcomes returns the outcomes that determine a test's verdict, in the order of their seeds, and reports
// whether all of them are available yet. The list ends at a failure that makes the test's remaining runs unnecessary.
// Later outcomes are ignored, because whether they exist depends on the number of workers.
func (pl *plan) decisiveOutcomes(test int, outcomes []*Outcome) (decisive []*Outcome, complete bool) {
	t := pl.tests[test]
	own := outcomes[t.first : t.first+t.seeds]
	for k, out := range own {
		if out == nil {
			return own[:k], false
		}
		if pl.skipsRest(out) {
			return own[:k+1], true
		}
	}
	return own, true
}

// inParallel calls do(0) to do(n-1), using the given number of workers. After do(i) fails, it starts no call with a
// higher index. It returns the error with the lowest index, so the result doesn't depend on the number of workers.
func inParallel(workers, n int, do func(i int) error) error {
	var (
		mu     sync.Mutex
		g      errgroup.Group
		failed = n // lowest index that failed so far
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
