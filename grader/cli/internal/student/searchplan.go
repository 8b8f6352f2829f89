package student

// This file decides which runs grade watch tries after a passing grading, and in which order. The plan depends only on
// the code and the selected tests, so every computer gets the same answer. searchrun.go carries it out.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/internal/sim"
)

// Work is measured in the servers' loop iterations (fuel), which are the same on every computer. A core does 40 to 100
// million a second. The work of a run is estimated from the grading's first run of the same test. So code that computes
// twice as much gets half as many runs.
const (
	searchWork = 40e9  // the work of one search, without the race detector's
	setupWork  = 300e3 // what the simulator adds to each run
	raceFactor = 4     // the race detector makes a run this many times as costly

	// A scenario costs about as much as this long a piece of the tests.
	scenarioLength = 18 * sim.Second
)

// These are the shares of searchWork. The hunt gets most, because each scenario is a new combination of faults, whereas
// a new seed repeats the faults that a test has just passed. The course's tests get more than their share of the seeds,
// because they decide the student's grade. If the plan has no use for a share, the others grow.
const (
	huntShare        = 45
	courseTestsShare = 35
	otherTestsShare  = 20
)

const (
	// A search has rounds, each with a piece of every method. So a search that stops early has tried all of them.
	searchRounds = 40

	// maxSearchSeeds ends the search of a few cheap tests early.
	maxSearchSeeds = 2000

	// raceTaskWork is the work after which a task of the race detector ends. Each task has to prepare the detector again.
	raceTaskWork = 400e6
)

// A searchTask is some consecutive runs of one or more series: the seeds of tests, or the scenarios of a hunt.
type searchTask struct {
	method evidence.Method
	series []searchSeries
	first  uint64 // the first seed or scenario
	count  int
}

// A searchSeries is a test or a hunt.
type searchSeries struct {
	name string  // evidence.Series.Name
	work float64 // of one run
}

func (t searchTask) names() (names []string) {
	for _, s := range t.series {
		names = append(names, s.name)
	}
	return names
}

func (t searchTask) work() (sum float64) {
	for _, s := range t.series {
		sum += s.work
	}
	return sum * float64(t.count)
}

// without returns the parts of t that r doesn't count yet.
func (t searchTask) without(r *evidence.Record) (parts []searchTask) {
	for i := range t.count {
		n := t.first + uint64(i)
		missing := slices.DeleteFunc(slices.Clone(t.series), func(s searchSeries) bool {
			return r.IsClean(evidence.Series{Method: t.method, Name: s.name}, n)
		})
		if len(missing) == 0 {
			continue
		}

		if len(parts) > 0 {
			last := &parts[len(parts)-1]
			if last.first+uint64(last.count) == n && slices.Equal(last.series, missing) {
				last.count++
				continue
			}
		}
		parts = append(parts, searchTask{t.method, missing, n, 1})
	}
	return parts
}

// A searchPlan determines the tasks of a search. Each of its tasks has all the work of one kind, and may be empty.
type searchPlan struct {
	hunt, races, courseTests, otherTests searchTask
}

// tasks returns the tasks of one lap. Lap 0 is the search itself. Each later lap continues it for as long again.
func (p searchPlan) tasks(lap int) (tasks []searchTask) {
	var races []searchTask
	if lap == 0 {
		races = p.raceTasks()
	}

	for round := lap * searchRounds; round < (lap+1)*searchRounds; round++ {
		tasks = append(tasks, p.hunt.piece(round))
		if len(races) > 0 {
			tasks, races = append(tasks, races[0]), races[1:]
		}
		tasks = append(tasks, p.courseTests.piece(round), p.otherTests.piece(round))
	}
	return slices.DeleteFunc(append(tasks, races...), func(t searchTask) bool { return t.work() == 0 })
}

// piece returns a round's part of t. The pieces of later laps follow t's end.
func (t searchTask) piece(round int) searchTask {
	before := func(round int) int { return (t.count*round + searchRounds - 1) / searchRounds }
	return searchTask{t.method, t.series, t.first + uint64(before(round)), before(round+1) - before(round)}
}

func (p searchPlan) raceTasks() (tasks []searchTask) {
	for _, test := range p.races.series {
		if len(tasks) == 0 || tasks[len(tasks)-1].work() >= raceTaskWork {
			tasks = append(tasks, searchTask{evidence.Races, nil, p.races.first, 1})
		}
		last := &tasks[len(tasks)-1]
		last.series = append(last.series, test)
	}
	return tasks
}

// planSearch returns the plan for the given amount of work. It follows the passing result res, which has only the
// tests that the student may see. ok is false if no such test has run.
func (g *grading) planSearch(p *grader.Program, res *grader.Result, work float64) (plan searchPlan, ok bool) {
	tests := g.searchedTests(res)
	if len(tests) == 0 {
		return plan, false
	}

	seed := max(g.spec.Seed, 1)
	plan = searchPlan{
		hunt:        searchTask{method: evidence.Hunt},
		races:       searchTask{method: evidence.Races, first: seed, count: 1},
		courseTests: searchTask{method: evidence.Seeds, first: seed},
		otherTests:  searchTask{method: evidence.Seeds, first: seed},
	}

	// The student has yet to fix the races in the report, and the detector would only find them again.
	checksRaces := len(res.Races()) == 0
	testsWork, testsLength := 0.0, sim.Second // never 0
	for _, t := range tests {
		test := searchSeries{t.ID(), float64(t.Runs[0].Fuel) + setupWork}
		testsWork += test.work
		testsLength += t.Runs[0].Virtual

		group := &plan.courseTests
		if isExtraTest(t) {
			group = &plan.otherTests
		}
		group.series = append(group.series, test)
		if checksRaces && !p.Lab().HasUnitTests(t.Part) {
			plan.races.series = append(plan.races.series, searchSeries{test.name, raceFactor * test.work})
		}
	}

	if g.hunts(p, res) {
		scenarioWork := testsWork * float64(scenarioLength) / float64(testsLength)
		plan.hunt.series = []searchSeries{{evidence.HuntSeries(1).Name, scenarioWork}}
	}
	plan.divide(work)
	return plan, true
}

// divide sets the numbers of seeds and scenarios.
func (p *searchPlan) divide(work float64) {
	tasks := []*searchTask{&p.hunt, &p.courseTests, &p.otherTests}
	shares := []float64{huntShare, courseTestsShare, otherTestsShare}
	if p.otherTests.series == nil {
		shares[1] += otherTestsShare // the hunt's share is the same with and without a course
	}

	sum := 0.0
	for i, t := range tasks {
		if t.series != nil {
			sum += shares[i]
		}
	}
	for i, t := range tasks {
		if t.series == nil {
			continue
		}
		t.count = 1
		t.count = roundDown(max(1, int(work*shares[i]/sum/t.work())))
		if t.method == evidence.Seeds {
			t.count = min(t.count, maxSearchSeeds)
		}
	}
}

// roundDown keeps the first two digits of n.
func roundDown(n int) int {
	unit := 1
	for n/unit >= 100 {
		unit *= 10
	}
	return n / unit * unit
}

// searchedTests returns the tests of the visible result res that a search repeats. It leaves out the tests that can't
// fail, because the course file gives them full marks.
func (g *grading) searchedTests(res *grader.Result) (tests []*grader.TestResult) {
	// Applying a course file takes milliseconds, so ask it about all tests at once.
	allFailed := &grader.Result{Status: grader.Failed}
	for _, part := range res.Parts {
		part.Tests = slices.Clone(part.Tests)
		for i := range part.Tests {
			part.Tests[i].Status, part.Tests[i].Failure = grader.Failed, new(grader.Failure)
		}
		allFailed.Parts = append(allFailed.Parts, part)
	}
	allFailed, _ = g.visibleResult(allFailed)

	canFail := map[string]bool{}
	for _, part := range allFailed.Parts {
		for _, t := range part.Tests {
			canFail[t.ID()] = t.Status == grader.Failed
		}
	}

	for _, part := range res.Parts {
		for i := range part.Tests {
			if t := &part.Tests[i]; len(t.Runs) > 0 && canFail[t.ID()] {
				tests = append(tests, t)
			}
		}
	}
	return tests
}

// isExtraTest reports whether the code comes from MIT's course, and that course lacks the test.
func isExtraTest(t *grader.TestResult) bool { return t.InCourse != nil && !*t.InCourse }

// hunts reports whether random scenarios suit the code that has the passing result res.
func (g *grading) hunts(p *grader.Program, res *grader.Result) bool {
	// A hunt has the default work limit, so it would accuse code that needs the course's higher one.
	return g.spec.Match == nil && g.spec.Fuel <= grader.DefaultFuel && p.CheckHuntable() == nil && coversHunt(p, res)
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
