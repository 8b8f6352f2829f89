package student

// This file decides what grade watch tries after a passing grading, and when it stops. A finder (searchfinder.go) does
// the work, and watchsearch.go shows the progress.

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
)

// searchTime limits a search. It affects only how far the search gets, and not what it tries next.
const searchTime = 5 * time.Minute

// A search goes in rounds, so that no method can use up the time of the others. For a typical Raft, these sizes give
// the hunt over half of each round, because it finds most of the bugs that the tests miss.
const (
	raceTestsPerRound = 40
	scenariosPerRound = 50
)

// A searchMethod is one way to look for a bug.
type searchMethod int

const (
	byRaces searchMethod = iota // run tests under the race detector, like grade race
	bySeeds                     // run tests with another seed, like grade --seed
	byHunt                      // run random scenarios, like grade hunt
)

// A searchTask is the work of one method in one round.
type searchTask struct {
	method searchMethod

	tests []string // the tests to run, as "part/test"; not for a hunt
	seed  uint64   // their seed

	firstScenario int // only for a hunt

	// reaches is the total after this task: the tests checked for races, the seeds of each test, or the scenarios.
	reaches int
}

// A searchPlan determines the tasks of a search.
type searchPlan struct {
	tests     []passedTest // at least one
	firstSeed uint64       // the grading's first seed

	checksRaces, hunts bool
}

// A passedTest is a test of the grading that the search follows.
type passedTest struct {
	name  string // "part/test"
	seeds int    // the number of consecutive seeds that it has passed
}

// tasks returns the endless sequence of tasks.
func (p searchPlan) tasks() iter.Seq[searchTask] {
	return func(yield func(searchTask) bool) {
		for round := 0; ; round++ {
			for _, task := range p.round(round) {
				if !yield(task) {
					return
				}
			}
		}
	}
}

func (p searchPlan) round(n int) (tasks []searchTask) {
	from := n * raceTestsPerRound
	if p.checksRaces && from < len(p.tests) {
		races := searchTask{method: byRaces, seed: p.firstSeed, reaches: min(from+raceTestsPerRound, len(p.tests))}
		for _, t := range p.tests[from:races.reaches] {
			races.tests = append(races.tests, t.name)
		}
		tasks = append(tasks, races)
	}

	// The grading gave some tests more seeds than others. Those tests join when the others have caught up.
	done := n + slices.MinFunc(p.tests, func(a, b passedTest) int { return a.seeds - b.seeds }).seeds
	seeds := searchTask{method: bySeeds, seed: p.firstSeed + uint64(done), reaches: done + 1}
	for _, t := range p.tests {
		if t.seeds <= done {
			seeds.tests = append(seeds.tests, t.name)
		}
	}
	tasks = append(tasks, seeds)

	if p.hunts {
		first := n * scenariosPerRound
		tasks = append(tasks, searchTask{method: byHunt, firstScenario: first, reaches: first + scenariosPerRound})
	}
	return tasks
}

// A searchProgress tells what a search has tried without finding anything. Its arrays are indexed by searchMethod.
type searchProgress struct {
	reached [byHunt + 1]int   // searchTask.reaches of the last finished task
	errs    [byHunt + 1]error // the reason why the search gave up a method, or nil
}

// search runs the tasks until one finds something, searchTime is over, all methods have failed, or ctx ends. It calls
// `show` after each task.
//
// The function `try` runs a task. Its context ends with the search, and it may still return a find after that.
func (p searchPlan) search(
	ctx context.Context, try func(context.Context, searchTask) (*find, error), show func(searchProgress),
) (*find, searchProgress) {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()

	var progress searchProgress
	for task := range p.tasks() {
		if !p.hasWork(progress) {
			break
		}
		if progress.errs[task.method] != nil {
			continue
		}

		found, err := try(ctx, task)
		if found != nil || ctx.Err() != nil {
			return found, progress
		}
		if err == nil {
			progress.reached[task.method] = task.reaches
		}
		progress.errs[task.method] = err
		show(progress)
	}
	return nil, progress
}

// hasWork reports whether a method is left that has neither failed nor finished.
func (p searchPlan) hasWork(progress searchProgress) bool {
	hasRaceTests := p.checksRaces && progress.reached[byRaces] < len(p.tests)
	return (hasRaceTests && progress.errs[byRaces] == nil) ||
		progress.errs[bySeeds] == nil ||
		(p.hunts && progress.errs[byHunt] == nil)
}

// hasFailed reports whether a method that should have worked ended with an error. Some labs have no hunt.
func (s searchProgress) hasFailed(m searchMethod) bool {
	return s.errs[m] != nil && !errors.Is(s.errs[m], grader.ErrNoTests)
}

// planSearch returns the plan that follows the passing result res, which has only the tests that the student may see.
// ok is false if no such test has run.
func (g *grading) planSearch(p *grader.Program, res *grader.Result) (plan searchPlan, ok bool) {
	plan = searchPlan{
		firstSeed: max(g.spec.Seed, 1),
		// The student has yet to fix the races in the report, and the detector would only find them again.
		checksRaces: len(res.Races()) == 0,
		// A hunt has the default work limit, so it would accuse code that needs the course's higher one.
		hunts: g.spec.Match == nil && g.spec.Fuel <= grader.DefaultFuel && coversHunt(p, res),
	}
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			if len(t.Runs) > 0 {
				plan.tests = append(plan.tests, passedTest{part.Name + "/" + t.Name, len(t.Runs)})
			}
		}
	}
	return plan, plan.tests != nil
}

// coversHunt reports whether res has tests of every part of the built-in lab whose scenarios a hunt runs. A scenario
// needs all features, such as snapshots. It would accuse a student who is still at an earlier part, or whose instructor
// has left a part out.
func coversHunt(p *grader.Program, res *grader.Result) bool {
	builtIn, err := grader.OpenLab(p.Lab().Service.Lab)
	if err != nil {
		return false
	}
	needed, err := grader.NewProgram(builtIn, p.Module().Edition, nil).Tests(grader.Spec{})
	return err == nil && !slices.ContainsFunc(needed, func(t grader.TestResult) bool {
		hasPart := func(part grader.PartResult) bool { return part.Name == t.Part && len(part.Tests) > 0 }
		return !slices.ContainsFunc(res.Parts, hasPart)
	})
}
