package student

// This file runs the tasks of a search (searchplan.go), and tries an earlier find on new code.

import (
	"cmp"
	"context"
	"errors"
	"io"
	"runtime"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// A finder looks for bugs in one version of the code. It prints nothing.
type finder struct {
	c       *Commands
	g       grading
	f       *gradeFlags
	program *grader.Program

	// onShrink is called while a failing scenario is shrunk, which can take a minute.
	onShrink func()
}

// searchWorkers returns the number of workers for a search, which leaves a core to the editor. `limit` is --workers.
func searchWorkers(limit int) int {
	spare := max(1, runtime.GOMAXPROCS(0)-1)
	return min(spare, cmp.Or(limit, spare))
}

// quietProgress returns a progress display without output.
func quietProgress() *report.LiveProgress {
	return report.New(io.Discard, report.Options{}).Start(io.Discard, false)
}

func (fd *finder) options() grader.Options { return grader.Options{Workers: fd.g.workers} }

// try runs a task up to its first find, and adds the runs before that find to `clean`. Later runs stay out, because it
// depends on the number of workers which of them have finished.
func (fd *finder) try(ctx context.Context, task searchTask, clean *evidence.Record) (*find, error) {
	switch task.method {
	case evidence.Races:
		return fd.tryRaces(ctx, task.names(), task.first, clean)
	case evidence.Seeds:
		return fd.trySeedsInOrder(ctx, task, clean)
	}

	series := evidence.Series{Method: evidence.Hunt, Name: task.series[0].name}
	passed, next := map[uint64]bool{}, task.first
	return fd.tryHunt(ctx, grader.HuntSpec{
		Seed: series.HuntSeed(), First: int(task.first), Scenarios: task.count,
		Passed: func(scenario int) {
			for passed[uint64(scenario)] = true; passed[next]; next++ {
				clean.Add(evidence.Passed, series, next, next)
			}
		},
	})
}

// retrySeeds is the number of seeds with which a find's test is tried again. Its own seed isn't enough, because an edit
// changes the timing.
const retrySeeds = 10

// retry looks for an earlier find in the current code. It returns nil if the find is gone.
func (fd *finder) retry(ctx context.Context, earlier *find) (again *find, err error) {
	tests := []string{earlier.test.ID()}
	switch earlier.method {
	case evidence.Races:
		again, err = fd.tryRaces(ctx, tests, earlier.seed, new(evidence.Record))
	case evidence.Seeds:
		again, err = fd.trySeeds(ctx, tests, earlier.seed, retrySeeds)
	case evidence.Hunt:
		again, err = fd.retryScript(ctx, earlier)
	}
	if again != nil {
		again.isRepeated = true
	}
	return again, err
}

// spec returns the student's selection, narrowed to some tests and seeds.
func (fd *finder) spec(tests []string, seed uint64, seeds int) grader.Spec {
	return grader.Spec{
		Parts: fd.g.spec.Parts, Match: matchExactly(tests), Seed: seed, Seeds: seeds, Fuel: fd.g.spec.Fuel,
		FailFast: true,
	}
}

// tryRaces returns the data races of the first test that has any, and adds the tests before it to `clean`.
func (fd *finder) tryRaces(ctx context.Context, tests []string, seed uint64, clean *evidence.Record) (*find, error) {
	runs, err := grader.CheckRaces(ctx, fd.program, fd.spec(tests, seed, 1), fd.options())
	for i, run := range runs {
		if run.TestID() != tests[i] {
			break // an earlier run was interrupted
		}
		if len(run.Races) > 0 {
			t := &grader.TestResult{Part: run.Part, Name: run.Test, Status: grader.Passed, Races: run.Races}
			return &find{method: evidence.Races, test: fd.visible(t), seed: seed}, nil
		}
		addRaceRun(clean, run)
	}
	return nil, err
}

// trySeedsInOrder returns a failure with the lowest failing seed of a task, and adds the earlier seeds to `clean`.
func (fd *finder) trySeedsInOrder(ctx context.Context, task searchTask, clean *evidence.Record) (*find, error) {
	// Running all seeds at once keeps the workers busy.
	failed, err := fd.runSeeds(ctx, task.names(), task.first, task.count)
	switch {
	case err != nil:
		return nil, err
	case failed == nil:
		for _, test := range task.names() {
			series := evidence.Series{Method: evidence.Seeds, Name: test}
			clean.Add(evidence.Passed, series, task.first, task.first+uint64(task.count-1))
		}
		return nil, nil
	case task.count == 1:
		return fd.explainSeeds(ctx, failed, task.first)
	}

	// Take one seed at a time, so that the reported failure doesn't depend on how the seeds are split into tasks.
	for i := range task.count {
		found, err := fd.trySeedsInOrder(ctx, searchTask{task.method, task.series, task.first + uint64(i), 1}, clean)
		if found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// trySeeds returns the failure to fix first among some runs.
func (fd *finder) trySeeds(ctx context.Context, tests []string, seed uint64, seeds int) (*find, error) {
	failed, err := fd.runSeeds(ctx, tests, seed, seeds)
	if failed == nil {
		return nil, err
	}
	return fd.explainSeeds(ctx, failed, seed)
}

// runSeeds returns the result of some runs if it has a failure that a grading would count, and otherwise nil.
func (fd *finder) runSeeds(ctx context.Context, tests []string, seed uint64, seeds int) (*grader.Result, error) {
	// These runs stay out of the cache of passed runs, which every grading of this code would have to read.
	res, err := grader.Grade(ctx, fd.program, fd.spec(tests, seed, seeds), fd.options())
	if err != nil {
		return nil, err
	}

	switch shown, _ := fd.g.visibleResult(res); {
	case shown.Status == grader.NotGraded:
		return nil, grader.ErrEngine // such a run has neither passed nor failed
	case report.FixFirst(shown) == nil:
		return nil, nil
	}
	return res, nil
}

// explainSeeds turns a result of runSeeds into a find. `seed` is its first seed.
func (fd *finder) explainSeeds(ctx context.Context, res *grader.Result, seed uint64) (*find, error) {
	g := &fd.g
	if err := g.explain(ctx, fd.program, res, fd.c.detailsFor(fd.f.show), quietProgress()); err != nil {
		return nil, err
	}
	shown, _ := g.visibleResult(res)
	t := report.FixFirst(shown)
	return &find{
		method: evidence.Seeds, test: t, seed: cmp.Or(t.Failure.Seed, seed), command: g.replayCommand(t, t.Failure.Seed),
	}, nil
}

// tryHunt returns the first failing scenario as a short script, which it saves like grade hunt.
func (fd *finder) tryHunt(ctx context.Context, h grader.HuntSpec) (*find, error) {
	o := fd.options()
	o.Progress = func(p grader.Progress) {
		if p.Stage == grader.StageShrink {
			fd.onShrink()
		}
	}
	res, err := grader.Hunt(ctx, fd.program, h, o)
	if res == nil || res.Found == nil || ctx.Err() != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}

	found := res.Found
	if found.Test.Failure == nil {
		return nil, errors.New("a failing scenario passed when it was repeated")
	}
	if err := explain.FindCounterexampleCause(ctx, fd.program, found); err != nil {
		return nil, err
	}
	if err := fd.g.explainSaved(ctx, fd.program, found.Test, found.Reproducer, fd.details()); err != nil {
		return nil, err
	}

	result := &find{
		method: evidence.Hunt, test: fd.visible(found.Test),
		huntSeed: res.Seed, scenario: found.Scenario, script: found.Reproducer,
	}
	file, err := fd.c.writeCounterexample(fd.f.save, huntFileName(res.Seed, found.Scenario), found)
	if err == nil {
		result.file = file
	}
	result.command = fd.scriptCommand(result)
	return result, nil
}

// retryScript runs the script of a hunt's find like grade replay: with its own seed, and then with others.
func (fd *finder) retryScript(ctx context.Context, earlier *find) (*find, error) {
	t, _, err := explain.Replay(ctx, fd.program, earlier.script)
	if err != nil {
		return nil, err
	}

	g := fd.g
	g.seed, g.seeds = 0, 0 // the flags select the seeds of tests, and not of scripts
	outcome := &replayOutcome{program: fd.program, test: t, failure: earlier.script}
	if t.Status == grader.Passed {
		if err := outcome.tryMoreSeeds(ctx, &g, quietProgress()); err != nil {
			return nil, err
		}
	}
	failure := outcome.test.Failure
	if failure == nil {
		return nil, nil
	}

	// A shrunk script may assume who leads. After an edit, it can miss a deadline although the code is correct. The
	// scenario that it came from assumes nothing.
	if failure.Kind != check.Safety && failure.Kind != check.Fault {
		fails, err := fd.scenarioFails(ctx, earlier)
		if !fails {
			return nil, err
		}
	}

	// The search for the point of no return reads these fields, which still describe the earlier failure.
	script := *outcome.failure
	script.Property, script.Time = failure.Property, failure.Time
	if err := g.explainSaved(ctx, fd.program, outcome.test, &script, fd.details()); err != nil {
		return nil, err
	}

	again := *earlier
	again.test, again.script = fd.visible(outcome.test), &script
	again.reseeded = earlier.reseeded || outcome.passedFirst != nil
	again.command = fd.scriptCommand(&again)
	return &again, nil
}

// scenarioFails reports whether the whole scenario of a hunt's find fails, without waiting for it to be shrunk.
func (fd *finder) scenarioFails(ctx context.Context, earlier *find) (bool, error) {
	untilShrinking, stop := context.WithCancel(ctx)
	defer stop()
	o := fd.options()
	o.Progress = func(p grader.Progress) {
		if p.Stage == grader.StageShrink {
			stop()
		}
	}

	scenario := grader.HuntSpec{Seed: earlier.huntSeed, First: earlier.scenario, Scenarios: 1}
	res, err := grader.Hunt(untilShrinking, fd.program, scenario, o)
	if res == nil {
		return false, err
	}
	return res.Found != nil, ctx.Err()
}

// scriptCommand returns the command that repeats a hunt's find.
func (fd *finder) scriptCommand(found *find) string {
	g := fd.g
	if found.file == "" { // for example, the folder is read-only
		return g.huntCommand(found.huntSeed, found.scenario)
	}

	g.seed, g.seeds = 0, 0
	if found.reseeded {
		g.seed, g.seeds = found.script.Seed, 1
	}
	var dirs []string
	if dir := cmp.Or(g.courseDir, g.dir); dir != "" {
		dirs = []string{dir}
	}
	return g.fileReplayCommand(found.file, dirs)(found.test, found.script.Seed)
}

func (fd *finder) details() explain.Options {
	o := fd.c.detailsFor(fd.f.show)
	o.Work = fd.options()
	return o
}

// visible returns t without the source lines that the course file hides.
func (fd *finder) visible(t *grader.TestResult) *grader.TestResult {
	if fd.g.hidesLines() {
		return view.WithoutLines(t)
	}
	return t
}
