package student

// This file adds the runs of grade, watch, soak, race and hunt to the evidence for one version of the code (package
// evidence). searchsummary.go prints it. Points, exit codes and output for machines never depend on it.

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
)

// EvidenceScope is part of each key of the evidence. Only tests set it: they share one cache of compiled servers, but
// must not see each other's runs.
var EvidenceScope string

// evidenceStore returns the store for the runs of p. Seeds and selections of tests only choose among these runs, and
// the number of workers changes none. Any other setting that can change the outcome of a run must be in the key.
func (g *grading) evidenceStore(p *grader.Program) evidence.Store {
	if session.CacheDir() == "" || p.CacheKey() == "" {
		return evidence.Store{}
	}

	var enforced []string // the tests that fail for mere advice
	if g.course != nil {
		enforced = g.course.Tests.EnforceAdvice
	}
	key := fmt.Sprintf("%q %s %d %q", EvidenceScope, p.CacheKey(), cmp.Or(g.spec.Fuel, grader.DefaultFuel), enforced)
	if g.usesSecretSeed() {
		// Otherwise, a later command with other seeds would print the secret one in the command for a find.
		key += fmt.Sprint(" ", g.spec.Seed)
	}
	return evidence.Open(filepath.Join(session.CacheDir(), "evidence"), key)
}

// recordOf returns the runs of the visible result res.
func (g *grading) recordOf(res *grader.Result) (r evidence.Record) {
	for _, t := range g.searchedTests(res) {
		series := evidence.Series{Method: evidence.Seeds, Name: t.ID()}
		add := func(o evidence.Outcome, seed uint64) { r.Add(o, series, seed, seed) }
		if t.Status == grader.Failed && t.Failure != nil && t.Failure.Seed != 0 {
			add(evidence.Failed, t.Failure.Seed)
		}

		// If advice has failed the test, its runs are listed as passed, and only the first culprit is known.
		if t.Status != grader.Passed && g.enforcesAdvice() {
			continue
		}
		for _, run := range t.Runs {
			// A waived run has failed, but another test loses the points for it.
			isWaived := slices.ContainsFunc(t.WaivedRuns, func(w grader.RunResult) bool { return w.Seed == run.Seed })
			if run.Status == grader.Failed || isWaived {
				add(evidence.Failed, run.Seed)
			} else if run.Status == grader.Passed {
				add(evidence.Passed, run.Seed)
			}
		}
	}
	return r
}

// recordOfFailures returns the runs of the failures that an interrupted grading has announced.
func (g *grading) recordOfFailures(failed []*grader.TestResult) (r evidence.Record) {
	for _, t := range failed {
		shown, _ := g.visibleResult(explain.Alone(t))
		r.Merge(g.recordOf(shown))
	}
	return r
}

// recordOfSoak returns the runs of grade soak.
func (g *grading) recordOfSoak(res *grader.FailureRates) (r evidence.Record) {
	for _, t := range res.Tests {
		series := evidence.Series{Method: evidence.Seeds, Name: t.Part + "/" + t.Name}
		for _, seed := range t.Seeds {
			r.Add(evidence.Failed, series, seed, seed)
		}
		if g.enforcesAdvice() {
			continue // a soak ignores advice, so a grading might fail the other runs too
		}
		for i := range res.Seeds {
			seed := res.Seed + uint64(i)
			if _, hasFailed := slices.BinarySearch(t.Seeds, seed); !hasFailed {
				r.Add(evidence.Passed, series, seed, seed)
			}
		}
	}
	return r
}

// recordOfRaces returns the runs of grade race. If a test has failed in one of them, it repeats that run as a grading
// would, because a grading excuses some violations.
func (g *grading) recordOfRaces(ctx context.Context, p *grader.Program, runs []grader.RaceRun) (r evidence.Record) {
	isRepeated := map[string]bool{}
	for _, run := range runs {
		addRaceRun(&r, run)

		// A default grading also runs seed 1, so it reports a failure of that seed itself.
		test := run.TestID()
		if !run.Failed || run.Seed == 1 || isRepeated[test] {
			continue
		}
		isRepeated[test] = true
		spec := grader.Spec{Match: matchExactly([]string{test}), Seed: run.Seed, Seeds: 1, Fuel: g.spec.Fuel}
		if res, err := grader.Grade(ctx, p, spec, grader.Options{Workers: g.workers}); err == nil {
			shown, _ := g.visibleResult(res)
			r.Merge(g.recordOf(shown))
		}
	}
	return r
}

func addRaceRun(r *evidence.Record, run grader.RaceRun) {
	outcome := evidence.Passed
	switch {
	case len(run.Races) > 0:
		outcome = evidence.Failed
	case run.Cut || run.Failed: // a violation ends a run early too
		outcome = evidence.Cut
	}
	r.Add(outcome, evidence.Series{Method: evidence.Races, Name: run.TestID()}, run.Seed, run.Seed)
}

// addFailedScenario adds the find of a hunt. `file` is its script, or "" if that couldn't be saved.
func addFailedScenario(r *evidence.Record, seed uint64, scenario int, file string) {
	r.Add(evidence.Failed, evidence.HuntSeries(seed), uint64(scenario), uint64(scenario))
	if path, err := filepath.Abs(file); file != "" && err == nil {
		r.AddScript(huntFileName(seed, scenario), path)
	}
}

// record returns the run that has failed.
func (f *find) record() (r evidence.Record) {
	switch {
	case f.method != evidence.Hunt:
		r.Add(evidence.Failed, evidence.Series{Method: f.method, Name: f.test.ID()}, f.seed, f.seed)
	case !f.isRepeated || f.file != "": // in new code, only the script is known to fail, and not its scenario
		addFailedScenario(&r, f.huntSeed, f.scenario, f.file)
	}
	return r
}
