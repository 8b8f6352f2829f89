package grader

// This file repeats a saved failure with other seeds. An edit that changes what a server does, unlike an added print,
// also changes the timing of a run. So the saved seed can pass although the bug is still there.

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// WithSeed returns a copy of r that runs the same test or scenario with another seed. The copy is not meant to be
// saved, because its other fields still describe the original failure.
func (r *Reproducer) WithSeed(seed uint64) *Reproducer {
	other := *r
	other.Seed = seed
	other.reseeded = true
	return &other
}

// ReplaySeeds continues after [Replay] has returned the run `passed`. It runs the test or scenario of r with the seeds
// of s, and returns the other runs up to the first that fails. If s.Seeds is 0, it chooses as many seeds as take about
// as long as grading the test's part, or less. It returns the same kinds of errors as [Grade].
//
// A scenario's script may assume what happens with its own seed, such as who leads. For example, it gives a command to
// server 2 and waits until that is applied, which a correct Raft never does if server 2 is a follower. So the runs end
// before one that stops the script, or misses a deadline or a limit. Some scripts get no other runs at all.
func ReplaySeeds(
	ctx context.Context, p *Program, r *Reproducer, passed RunResult, s Spec, o Options,
) ([]RunResult, error) {
	p, t, err := r.resolveTest(p)
	if err != nil {
		return nil, err
	}

	if t.Scenario != nil {
		// A script without "breaks" is no saved failure, and may be meant to pass.
		canFindItsBug := t.Scenario.Breaks != "" && isWrongInAnyScenario(t.Scenario.Breaks)
		if ownSafetyCheck.Match(r.Scenario()) || (s.Seeds == 0 && !canFindItsBug) {
			return nil, nil
		}
	}

	s = Spec{Seed: cmp.Or(s.Seed, 1), Seeds: cmp.Or(s.Seeds, affordableSeeds(t, passed)), FailFast: true}
	pl := &plan{spec: s, reseeds: true}
	pl.add(t, 0)
	outcomes := make([]*Outcome, len(pl.runs))
	if i := slices.Index(pl.runs, plannedRun{seed: passed.Seed}); i >= 0 {
		outcomes[i] = &Outcome{Run: passed}
	}

	err = p.runAll(ctx, pl, outcomes, o)
	_, scriptStopped := errors.AsType[*script.Error](err)
	if err != nil && (!scriptStopped || t.Scenario == nil) {
		return nil, err
	}

	var runs []RunResult
	decisive, _ := pl.decisiveOutcomes(0, outcomes)
	for _, out := range decisive {
		if out.Run.Seed != passed.Seed && countsForOtherSeed(t, out) {
			runs = append(runs, out.Run)
		}
	}
	return runs, nil
}

// countsForOtherSeed reports whether a run of t with a new seed tells anything about the program.
func countsForOtherSeed(t *script.Test, out *Outcome) bool {
	if t.Scenario == nil || !out.hasViolation() {
		return out.Run.Status != NotGraded
	}
	return isWrongInAnyScenario(check.Property(out.Failure.Property))
}

// ownSafetyCheck matches the calls with which a script itself declares a run unsafe. They rely on its seed: an entry
// must not be applied only if the server that the script has cut off is the leader.
var ownSafetyCheck = regexp.MustCompile(`\.(not_applied|no_leader|expect|fail)\(`)

// isWrongInAnyScenario reports whether no faults and no settings excuse a violation of the property. In contrast, a
// deadline or a limit is fair only in the scenario that it was chosen for.
func isWrongInAnyScenario(property check.Property) bool {
	kind := check.KindOf(property)
	return kind == check.Safety || kind == check.Fault
}

const (
	// typicalSteps is a low estimate for the steps of a run. Our solution averages 400 to 520 in the parts of the Raft
	// lab, and a service needs more.
	typicalSteps = 290
	// scenarioRuns stands in for the part that a scenario lacks. The smallest part of the Raft lab has as many runs.
	scenarioRuns = 20
)

// affordableSeeds returns the number of runs like `passed` that cost no more than all runs of t's part. It counts steps
// instead of time, so that every machine tries the same seeds.
func affordableSeeds(t *script.Test, passed RunResult) int {
	runs := 0
	for _, other := range t.Part.Tests {
		runs += other.Seeds
	}
	if t.Scenario != nil {
		runs = scenarioRuns
	}

	// Even a long test gets the seeds of a plain grading, and at least one seed other than the saved one.
	return max(runs*typicalSteps/max(int(passed.Steps), typicalSteps), t.Seeds, 2)
}
