package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
)

// Shrinker simplifies a failing scenario (a sequence of faults and requests). It keeps each simplification after which
// the servers still violate the same property.
type Shrinker struct {
	Servers  Servers
	Property check.Property
	Workers  int // number of parallel runs, at least 1
	Runs     int // maximum number of runs; default 600
	// Deadline is the time at which Shrink stops and returns its best scenario so far. Zero means no deadline.
	Deadline time.Time
	// Correct, if not nil, returns a factory for correct servers. A scenario in which they fail
	// is invalid and therefore rejected.
	Correct func() sim.Factory
	// OwnPanic is passed on to script.RunConfig. It recognizes a panic that the student's program raises on purpose,
	// as a watchdog does after a timeout. Without it, a scenario with a real panic could shrink to one that merely
	// triggers the watchdog.
	OwnPanic func(stack string) bool
	// Progress, if not nil, is called whenever a simpler failing scenario is found.
	Progress func(actions, runs int)

	ctx  context.Context
	best *Scenario // the simplest failing scenario so far
	runs int       // the number of scenarios tried
	work work      // the total cost of those runs
	err  error     // an error that ends the shrinking
}

// work is the cost of one or more runs: the number of events that the servers handled, and the fuel they used.
type work struct{ steps, fuel uint64 }

func (w *work) add(o work) {
	w.steps += o.steps
	w.fuel += o.fuel
}

// ErrOtherViolation means that the scenario does not violate the expected property.
var ErrOtherViolation = errors.New("the scenario does not violate this property")

// Shrink returns the smallest failing scenario that it finds, and the number of runs it took. The results do not
// depend on s.Workers. If ctx ends, Shrink returns the smallest scenario so far and an error. If sc itself does not
// violate s.Property, Shrink returns sc and ErrOtherViolation.
func (s *Shrinker) Shrink(ctx context.Context, sc *Scenario) (*Scenario, int, error) {
	s.ctx = ctx
	s.best = sc
	s.runs = 1
	s.err = nil
	if s.Runs == 0 {
		s.Runs = 600
	}

	out, _ := sc.run(ctx, s.Servers, script.RunConfig{OwnPanic: s.OwnPanic})
	switch {
	case out.Err != nil:
		return sc, s.runs, out.Err
	case out.Violation == nil || out.Violation.Property != s.Property:
		return sc, s.runs, ErrOtherViolation
	}
	s.truncate(out)
	if s.Correct == nil {
		s.relaxDeadlines()
	}

	// Repeat all simplifications until none of them succeeds.
	for s.hasBudget() {
		before := s.best
		s.simplifySettings()
		s.simplifyCommands()
		s.mergeAll() // removing hundreds of commands one by one would take too many runs
		s.removeActions()
		s.merge()
		if sc := s.best.WithPauses(); sc.hasTimes() != s.best.hasTimes() {
			s.try(withOtherSeeds(sc))
		}
		s.shortenPauses()
		s.simplifyActions()
		if s.best == before {
			break
		}
	}

	return s.best, s.runs, cmp.Or(s.err, ctx.Err())
}

// maxSteps and maxFuel limit the work of all runs to one or two minutes of CPU time. Services that
// keep sending requests without success reach these limits.
const (
	maxSteps = 1_000_000
	maxFuel  = 5_000_000_000
)

// hasBudget reports whether shrinking may continue: no error occurred, and no limit is reached.
func (s *Shrinker) hasBudget() bool {
	return s.err == nil && s.runs < s.Runs && !s.work.reachedLimit() && s.ctx.Err() == nil && !s.isPastDeadline()
}

func (s *Shrinker) isPastDeadline() bool { return !s.Deadline.IsZero() && time.Now().After(s.Deadline) }

func (w *work) reachedLimit() bool { return w.steps >= maxSteps || w.fuel >= maxFuel }

// try runs the given scenarios in parallel. The first one in the list that still violates s.Property becomes s.best.
// try returns the index of that scenario, or -1. The number of workers does not affect the result.
func (s *Shrinker) try(candidates []*Scenario) int {
	candidates = candidates[:max(min(len(candidates), s.Runs-s.runs), 0)]
	var (
		mu    sync.Mutex
		g     errgroup.Group
		next  int
		found = -1
		costs = make([]work, len(candidates))
		total = s.work // s.work plus the cost of the candidates that finished so far
	)

	g.SetLimit(max(s.Workers, 1))
	for range candidates {
		g.Go(func() error {
			mu.Lock()
			if found >= 0 || s.err != nil || total.reachedLimit() || s.isPastDeadline() {
				mu.Unlock()
				return nil
			}
			// Indexes are handed out in order, so every candidate before a failing one also runs.
			i := next
			next++
			mu.Unlock()

			fails, cost, err := s.fails(candidates[i])

			mu.Lock()
			defer mu.Unlock()
			costs[i] = cost
			total.add(cost)
			switch {
			case err != nil:
				s.err = err
			case fails && (found < 0 || i < found):
				found = i
			}
			return nil
		})
	}
	g.Wait()

	// Count only the runs that a single worker would have needed.
	for i := range candidates {
		if s.work.reachedLimit() {
			return -1
		}
		s.runs++
		s.work.add(costs[i])
		if i == found {
			break
		}
	}

	if found < 0 {
		return -1
	}
	s.best = candidates[found]
	if s.Progress != nil {
		s.Progress(len(s.best.Actions), s.runs)
	}
	return found
}

// fails reports whether the servers under test violate s.Property in sc while correct servers pass sc. It also returns
// the cost of the runs.
func (s *Shrinker) fails(sc *Scenario) (bool, work, error) {
	var cost work
	run := func(servers Servers) (check.Property, error) {
		out, fuel := sc.run(s.ctx, servers, script.RunConfig{OwnPanic: s.OwnPanic})
		cost.add(work{steps: out.Steps, fuel: fuel})

		// A simplified scenario can have a script error, for example if it waits for something that can no longer
		// happen. Such a run counts as passed.
		var invalid *script.Error
		switch {
		case errors.As(out.Err, &invalid) || (out.Err == nil && out.Violation == nil):
			return "", nil
		case out.Err != nil:
			return "", out.Err
		}
		return out.Violation.Property, nil
	}

	p, err := run(s.Servers)
	if err != nil || p != s.Property {
		return false, cost, err
	}

	if s.Correct != nil {
		if p, err := run(unmetered(s.Correct)); err != nil || p != "" {
			return false, cost, err
		}
	}
	return true, cost, nil
}

// seedsPerCandidate is the number of seeds with which a smaller scenario is tried. Removing an action shifts all later
// random numbers, so the failure may disappear by chance with the original seed.
const seedsPerCandidate = 3

// withOtherSeeds returns sc followed by copies with different seeds, or nil if sc is invalid.
func withOtherSeeds(sc *Scenario) []*Scenario {
	if !sc.valid() {
		return nil
	}
	candidates := []*Scenario{sc}
	for k := 1; k < seedsPerCandidate; k++ {
		o := sc.clone()
		o.Seed = sim.NewRNG(sc.Seed, uint64(k)).Uint64() >> 1
		candidates = append(candidates, o)
	}
	return candidates
}

// truncate tries to remove the actions that come after the violation. out is the outcome of running s.best.
func (s *Shrinker) truncate(out *script.Outcome) {
	at, paused := s.best.actionAt(out.Line)
	if at < 0 {
		return
	}

	sc := s.best.clone()
	switch a := sc.Actions[at]; {
	case paused:
		sc.Actions = append(sc.Actions[:at], Action{Op: Wait, Pause: a.Pause, At: a.At})
	case a.isAssertion():
		sc.Actions = sc.Actions[:at+1]
	default:
		sc.Actions = append(sc.Actions[:at+1], Action{Op: Wait, Pause: 3 * sim.Second})
	}
	if sc.valid() {
		s.try([]*Scenario{sc})
	}
}

// relaxDeadlines tries to give every client enough time to wait for a lease. A shorter deadline is fair only after
// all locks were released, and shrinking may remove a release.
func (s *Shrinker) relaxDeadlines() {
	sc := s.best.clone()
	changed := false
	for i := range sc.Actions {
		if a := &sc.Actions[i]; a.Op == ClientResult && a.By < clientDeadline {
			a.By = clientDeadline
			changed = true
		}
	}
	if changed {
		s.try([]*Scenario{sc})
	}
}

// removeActions tries to remove chunks of consecutive actions. The chunk size starts at half of the scenario and is
// halved down to a single action.
func (s *Shrinker) removeActions() {
	for size := max(len(s.best.Actions)/2, 1); ; size /= 2 {
		at := 0
		for s.hasBudget() {
			var candidates []*Scenario
			var starts []int // for each candidate, the index of the removed chunk
			end := s.best.fixedTailStart()
			for k := at; k < end; k += size {
				for _, sc := range withOtherSeeds(s.best.without(k, min(k+size, end))) {
					candidates = append(candidates, sc)
					starts = append(starts, k)
				}
			}

			k := s.try(candidates)
			if k < 0 {
				break
			}
			at = starts[k]
		}
		if size == 1 || !s.hasBudget() {
			break
		}
	}

	// The loop above never removes the checks at the end of the scenario (from fixedTailStart on). The client
	// operations among them can still be removed, because the other checks don't depend on these operations.
	for i := len(s.best.Actions) - 1; i >= s.best.fixedTailStart() && s.hasBudget(); i-- {
		if op := s.best.Actions[i].Op; op == ClientCall || op == ClientResult {
			s.try(withOtherSeeds(s.best.without(i, i+1)))
		}
	}
}

// simplifySettings tries fewer servers and clients, a better network, no preemption, and either no snapshots or
// earlier ones.
func (s *Shrinker) simplifySettings() {
	// Each function modifies a copy of s.best and reports whether that made a difference.
	for _, change := range []func(*Scenario) bool{
		func(sc *Scenario) bool { return sc.limitServers(3) },
		func(sc *Scenario) bool { return sc.limitServers(5) },
		func(sc *Scenario) bool { return sc.limitClients(1) },
		func(sc *Scenario) bool { return sc.limitClients(2) },
		func(sc *Scenario) bool { return sc.limitClients(3) },
		func(sc *Scenario) bool { sc.Net = sim.Reliable; return s.best.Net != sim.Reliable },
		func(sc *Scenario) bool { sc.Net.Loss = 0; return s.best.Net.Loss > 0 },
		func(sc *Scenario) bool { sc.Net.Dup = 0; return s.best.Net.Dup > 0 },
		func(sc *Scenario) bool {
			sc.Net.Late = 0
			sc.Net.LateMin = 0
			sc.Net.LateMax = 0
			sc.Net.LateReplies = false
			return s.best.Net.Late > 0
		},
		func(sc *Scenario) bool {
			sc.SnapshotEvery = 0
			sc.MaxRaftState = 0
			return s.best.SnapshotEvery+s.best.MaxRaftState > 0
		},
		func(sc *Scenario) bool { sc.Preempt = 0; return s.best.Preempt > 0 },
	} {
		if !s.hasBudget() {
			continue
		}
		sc := s.best.clone()
		changed := change(sc)
		if changed {
			s.try(withOtherSeeds(sc))
		}
	}

	for s.hasBudget() {
		sc := s.best.clone()
		changed := s.snapshotSooner(sc)
		if !changed || s.try(withOtherSeeds(sc)) < 0 {
			break
		}
	}
}

// minStateLimit is the lowest value of maxraftstate that the shrinker tries, in bytes.
const minStateLimit = 100

// snapshotSooner halves the interval between snapshots in sc, so that fewer commands are needed to reach a snapshot.
// It reports whether it changed sc.
//
// For a service on top of Raft, it halves maxraftstate. Even a correct service may be slow if it takes many snapshots,
// so this is done only if the failure is a safety violation or a crash such as a panic.
func (s *Shrinker) snapshotSooner(sc *Scenario) bool {
	every := &sc.SnapshotEvery
	least := 1
	if sc.Service.Model != "" {
		every = &sc.MaxRaftState
		least = minStateLimit
		if kind := check.KindOf(s.Property); kind != check.Safety && kind != check.Fault {
			return false
		}
	}

	if *every/2 < least {
		return false
	}
	*every /= 2
	return true
}

// shortenPauses tries to drop, halve or round down the waiting time before each action.
func (s *Shrinker) shortenPauses() {
	for i := 0; i < s.best.fixedTailStart() && s.hasBudget(); i++ {
		for s.hasBudget() {
			a := s.best.Actions[i]
			if a.Pause == 0 || a.At > 0 {
				break
			}

			var candidates []*Scenario
			round := 10 * sim.Millisecond
			if a.Pause < 2*round {
				round = sim.Millisecond
			}
			for _, p := range []sim.Time{0, a.Pause / 2 / round * round, a.Pause / round * round} {
				if sc := s.best.clone(); p < a.Pause {
					sc.Actions[i].Pause = p
					candidates = append(candidates, sc)
				}
			}

			if s.try(candidates) < 0 || s.best.Actions[i].Pause == 0 {
				break
			}
		}
	}
}

// simplifyCommands tries to replace all string commands by numbers.
func (s *Shrinker) simplifyCommands() {
	sc := s.best.clone()
	texts := false
	for i := range sc.Actions {
		if a := &sc.Actions[i]; a.Op == Start && len(a.Text)+a.Size > 0 {
			a.Text = ""
			a.Size = 0
			texts = true
		}
	}
	if texts {
		s.try(withOtherSeeds(sc))
	}
}

// simplifyActions tries simpler versions of each action: for example, one command instead of five, or an immediate
// crash instead of a crash at the next save.
func (s *Shrinker) simplifyActions() {
	for i := 0; i < s.best.fixedTailStart() && s.hasBudget(); i++ {
		var candidates []*Scenario
		change := func(f func(*Action)) {
			sc := s.best.clone()
			f(&sc.Actions[i])
			if sc.valid() {
				candidates = append(candidates, sc)
			}
		}

		switch a := s.best.Actions[i]; a.Op {
		case FindLeader:
			for leaderID := range s.best.Servers {
				if sc := s.best.withFixedLeader(i, leaderID); sc.valid() {
					candidates = append(candidates, sc)
				}
			}
		case Start, ClientCall:
			if a.Count > 1 {
				change(func(a *Action) { a.Count = 1 })
				change(func(a *Action) { a.Count = (a.Count + 1) / 2 })
				change(func(a *Action) { a.Count-- })
			}
			if a.By > 0 {
				change(func(a *Action) { a.By = 0 })
			}
			key, _, _ := strings.Cut(a.Text, ",")
			if a.Op == ClientCall && a.What != "append" && !history.HasLocks(s.best.Service.Model) {
				change(func(a *Action) {
					a.What = "append"
					a.Text = fmt.Sprintf(`%s, "<%d>"`, key, s.best.unusedNumber())
				})
			}
		case CrashOn:
			change(func(a *Action) { *a = Action{Pause: a.Pause, At: a.At, Op: Crash, A: a.A} })
			if a.Skip > 0 {
				change(func(a *Action) { a.Skip = 0 })
			}
		case AwaitElection, KeepRunning:
			change(func(a *Action) { *a = Action{Pause: a.Pause + a.By, At: a.At, Op: Wait} })
			change(func(a *Action) { a.By = a.By / 2 / (10 * sim.Millisecond) * (10 * sim.Millisecond) })
		case Freeze:
			if half := a.By / 2 / sim.Millisecond * sim.Millisecond; half > 0 {
				change(func(a *Action) { a.By = half })
			}
		case DelayNext:
			if a.Skip > 0 {
				change(func(a *Action) { a.Skip = 0 })
			}
			if a.Count > 1 {
				change(func(a *Action) { a.Count = 1 })
			}
		case Revive, ReplaceLeader:
			change(func(a *Action) { a.Op = Restart })
		case Restart:
			change(func(a *Action) { a.Op = Crash })
		case Partition:
			if len(a.Group) == 1 {
				change(func(a *Action) { *a = Action{Pause: a.Pause, At: a.At, Op: Isolate, A: a.Group[0]} })
			}
		}

		if len(candidates) > 0 {
			s.try(candidates)
		}
	}
}

// ShortScenario is the number of actions that a reader can grasp easily. CallLog.Scenarios offers several scenarios
// for one failure. If shrinking one of them leaves more actions than this, the caller should also try the next.
const ShortScenario = 15

// Size returns the number of actions.
func (sc *Scenario) Size() int { return len(sc.Actions) }
