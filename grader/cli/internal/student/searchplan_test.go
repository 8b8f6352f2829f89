package student

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
)

// smallPlan follows a grading that ran p/a with the seed 5, and p/b with the seeds 5 and 6.
func smallPlan() searchPlan {
	return searchPlan{tests: []passedTest{{"p/a", 1}, {"p/b", 2}}, firstSeed: 5, checksRaces: true, hunts: true}
}

func describeTask(task searchTask) string {
	switch task.method {
	case byRaces:
		return fmt.Sprint("races ", task.tests)
	case bySeeds:
		return fmt.Sprint("seed ", task.seed, " ", task.tests)
	}
	return fmt.Sprint("hunt from ", task.firstScenario)
}

// runSearch runs smallPlan on a fake clock. Each task takes 40 s, and then has the outcome that `try` gives it.
func runSearch(t *testing.T, try func(searchTask) (*find, error)) (tried []string, found *find, p searchProgress) {
	synctest.Test(t, func(t *testing.T) {
		slowly := func(ctx context.Context, task searchTask) (*find, error) {
			select {
			case <-time.After(40 * time.Second):
			case <-ctx.Done():
				return nil, ctx.Err()
			}
			tried = append(tried, describeTask(task))
			return try(task)
		}
		found, p = smallPlan().search(t.Context(), slowly, func(searchProgress) {})
	})
	return tried, found, p
}

func TestSearchTakesTurnsUntilItsTimeIsOver(t *testing.T) {
	tried, found, progress := runSearch(t, func(searchTask) (*find, error) { return nil, nil })
	want := []string{
		"races [p/a p/b]", "seed 6 [p/a]", "hunt from 0",
		"seed 7 [p/a p/b]", "hunt from 50",
		"seed 8 [p/a p/b]", "hunt from 100",
	}
	if d := cmp.Diff(want, tried); d != "" {
		t.Error(d)
	}
	// The task that the time limit interrupts counts neither as tried nor as an error.
	wantProgress := searchProgress{reached: [...]int{byRaces: 2, bySeeds: 4, byHunt: 150}}
	if found != nil || progress != wantProgress {
		t.Errorf("got the find %v after %+v, want none after %+v", found, progress, wantProgress)
	}
}

func TestSearchStopsAtItsFirstFind(t *testing.T) {
	want := new(find)
	tried, found, _ := runSearch(t, func(task searchTask) (*find, error) {
		if task.method == byHunt {
			return want, nil
		}
		return nil, nil
	})
	if found != want || len(tried) != 3 {
		t.Errorf("got the find %v after %q, want that of the first hunt", found, tried)
	}
}

func TestSearchGivesUpOnlyTheMethodThatFails(t *testing.T) {
	errs := map[searchMethod]error{byRaces: errors.New("no detector"), byHunt: grader.ErrNoTests}
	tried, _, progress := runSearch(t, func(task searchTask) (*find, error) { return nil, errs[task.method] })
	want := []string{"seed 7 [p/a p/b]", "seed 8 [p/a p/b]", "seed 9 [p/a p/b]", "seed 10 [p/a p/b]"}
	if d := cmp.Diff(want, tried[3:]); d != "" {
		t.Error(d)
	}
	if !progress.hasFailed(byRaces) || progress.hasFailed(byHunt) {
		t.Errorf("want a failed race check, and no failure for a lab without a hunt: %+v", progress)
	}

	errs[bySeeds] = grader.ErrEngine
	tried, _, _ = runSearch(t, func(task searchTask) (*find, error) { return nil, errs[task.method] })
	if len(tried) != 3 {
		t.Errorf("tried %q, want each method once", tried)
	}
}

func TestSearchNeitherSkipsNorRepeatsWork(t *testing.T) {
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		plan := searchPlan{firstSeed: 1 + rng.Uint64N(9), checksRaces: true, hunts: true}
		var names []string
		seeds := map[string]int{} // how many each test has had
		for i := range 1 + rng.IntN(150) {
			test := passedTest{fmt.Sprint("p/", i), 1 + rng.IntN(10)}
			plan.tests, names = append(plan.tests, test), append(names, test.name)
			seeds[test.name] = test.seeds
		}

		var checked []string
		scenarios := 0
		for task := range plan.tasks() {
			switch task.method {
			case byRaces:
				checked = append(checked, task.tests...)
			case bySeeds:
				for _, name := range task.tests {
					if want := plan.firstSeed + uint64(seeds[name]); task.seed != want {
						t.Fatalf("seed %d: %s gets the seed %d, want %d", seed, name, task.seed, want)
					}
					seeds[name]++
				}
				if slices.ContainsFunc(names, func(name string) bool { return seeds[name] < task.reaches }) {
					t.Fatalf("seed %d: the search claims %d seeds, but has run %v", seed, task.reaches, seeds)
				}
			case byHunt:
				if task.firstScenario != scenarios {
					t.Fatalf("seed %d: a hunt starts at %d, want %d", seed, task.firstScenario, scenarios)
				}
				scenarios += scenariosPerRound
			}
			if scenarios > 1000 {
				break
			}
		}
		if d := cmp.Diff(names, checked); d != "" {
			t.Fatalf("seed %d: the tests that were checked for races:\n%s", seed, d)
		}
	}
}
