package student

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
)

// smallPlan has a course's test p/a and an extra test p/b. Their first seed is 5.
func smallPlan(scenarios, seeds int) searchPlan {
	a, b := searchSeries{"p/a", 1}, searchSeries{"p/b", 1}
	return searchPlan{
		hunt:        searchTask{evidence.Hunt, []searchSeries{{"1", 1}}, 0, scenarios},
		races:       searchTask{evidence.Races, []searchSeries{a, b}, 5, 1},
		courseTests: searchTask{evidence.Seeds, []searchSeries{a}, 5, seeds},
		otherTests:  searchTask{evidence.Seeds, []searchSeries{b}, 5, seeds / 4},
	}
}

// A fakeRun is one run of a fakeFinder.
type fakeRun struct {
	series evidence.Series
	n      uint64
}

// A fakeFinder passes all runs that aren't in `fails`.
type fakeFinder struct {
	fails  map[fakeRun]bool
	errs   map[evidence.Method]error
	passes map[fakeRun]int // how often each run has passed
	after  func()          // is called after each run, unless it is nil
}

func (f *fakeFinder) try(ctx context.Context, task searchTask, clean *evidence.Record) (*find, error) {
	if err := f.errs[task.method]; err != nil {
		return nil, err
	}
	for i := range task.count {
		for _, name := range task.names() {
			run := fakeRun{evidence.Series{Method: task.method, Name: name}, task.first + uint64(i)}
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			if f.fails[run] {
				return fakeFind(run), nil
			}

			clean.Add(evidence.Passed, run.series, run.n, run.n)
			f.passes[run]++
			if f.after != nil {
				f.after()
			}
		}
	}
	return nil, nil
}

func fakeFind(run fakeRun) *find {
	return &find{
		method: run.series.Method, test: &grader.TestResult{Part: "p", Name: run.series.Name[len(run.series.Name)-1:]},
		seed: run.n, huntSeed: 1, scenario: int(run.n), command: fmt.Sprint(run),
	}
}

func (f *fakeFinder) search(plan searchPlan, store evidence.Store) *search {
	if f.passes == nil {
		f.passes = map[fakeRun]int{}
	}
	return &search{plan: plan, try: f.try, store: store}
}

func ignoreProgress(searchProgress) {}

func TestSearchTakesTurnsAndHuntsFirst(t *testing.T) {
	var got []string
	for _, task := range smallPlan(50*searchRounds, 2*searchRounds).tasks(0)[:7] {
		got = append(got, fmt.Sprint(task.method, " ", task.names(), " ", task.first, "+", task.count))
	}
	want := []string{
		"hunt [1] 0+50", "races [p/a p/b] 5+1", "seeds [p/a] 5+2", "seeds [p/b] 5+1",
		"hunt [1] 50+50", "seeds [p/a] 7+2",
		"hunt [1] 100+50",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

func TestCostlyCodeGetsFewerRuns(t *testing.T) {
	for _, c := range []struct {
		work             float64 // of each run
		scenarios, seeds int
	}{{1e3, 18_000_000, maxSearchSeeds}, {1e8, 180, 140}, {2e8, 90, 70}, {1e12, 1, 1}} {
		plan := smallPlan(0, 0)
		for _, task := range []searchTask{plan.hunt, plan.courseTests, plan.otherTests} {
			task.series[0].work = c.work
		}
		plan.divide(searchWork)
		if plan.hunt.count != c.scenarios || plan.courseTests.count != c.seeds {
			t.Errorf("runs that cost %g get %d scenarios and %d seeds, want %d and %d",
				c.work, plan.hunt.count, plan.courseTests.count, c.scenarios, c.seeds)
		}
	}
}

func TestSearchSkipsCountedRunsAndContinues(t *testing.T) {
	a, b := evidence.Series{Method: evidence.Seeds, Name: "p/a"}, evidence.Series{Method: evidence.Seeds, Name: "p/b"}
	var soaked evidence.Record
	soaked.Add(evidence.Passed, a, 7, 9)
	store := evidence.Open(t.TempDir(), "key")
	store.Add(soaked)

	f := new(fakeFinder)
	s := f.search(smallPlan(30, 20), store)
	s.run(t.Context(), 0, ignoreProgress)
	s.run(t.Context(), s.nextLap(0), ignoreProgress)

	r := store.Read()
	got := []evidence.Set{r.Set(evidence.Passed, evidence.HuntSeries(1)), r.Set(evidence.Passed, a), r.Set(evidence.Passed, b)}
	if d := cmp.Diff([]evidence.Set{{{First: 0, Last: 59}}, {{First: 5, Last: 44}}, {{First: 5, Last: 14}}}, got); d != "" {
		t.Errorf("after two laps:\n%s", d)
	}
	if n := f.passes[fakeRun{a, 8}]; n != 0 {
		t.Errorf("a counted run was repeated %d times", n)
	}

	later := f.search(s.plan, store)
	later.run(t.Context(), 0, func(searchProgress) { t.Error("a finished search has work left") })
	if lap := later.nextLap(0); lap != 2 {
		t.Errorf("a later command continues with lap %d, want 2", lap)
	}
}

func TestSearchGivesUpOnlyTheMethodThatFails(t *testing.T) {
	f := &fakeFinder{errs: map[evidence.Method]error{evidence.Races: errors.New("no detector")}}
	s := f.search(smallPlan(30, 20), evidence.Store{}) // as with a read-only cache
	s.run(t.Context(), 0, ignoreProgress)
	if len(f.passes) != 30+20+5 || len(s.errs) != 1 || s.errs[evidence.Races] == nil {
		t.Errorf("got %d runs and the errors %v, want 55 runs and the detector's error", len(f.passes), s.errs)
	}
}

func TestTenInterruptedSearchesEqualAWholeOne(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		plan := smallPlan(1+rng.IntN(60), 4+rng.IntN(40))
		fails := map[fakeRun]bool{
			{evidence.HuntSeries(1), rng.Uint64N(200)}:                                   true,
			{evidence.Series{Method: evidence.Seeds, Name: "p/a"}, 5 + rng.Uint64N(150)}: true,
		}

		whole := evidence.Open(t.TempDir(), "key")
		want := (&fakeFinder{fails: fails}).search(plan, whole).run(t.Context(), 0, ignoreProgress)

		f, pieces := &fakeFinder{fails: fails}, evidence.Open(t.TempDir(), "key")
		for range 10 {
			ctx, cancel := context.WithCancel(t.Context())
			f.after = func() {
				if rng.IntN(6) == 0 {
					cancel()
				}
			}
			f.search(plan, pieces).run(ctx, 0, ignoreProgress)
			cancel()
		}
		f.after = nil
		got := f.search(plan, pieces).run(t.Context(), 0, ignoreProgress)

		if (got == nil) != (want == nil) || (got != nil && got.command != want.command) {
			t.Errorf("seed %d: the interrupted searches find %+v, and the whole one %+v", seed, got, want)
		}
		if d := cmp.Diff(whole.Read(), pieces.Read()); d != "" {
			t.Errorf("seed %d: the counts differ (-whole +interrupted):\n%s", seed, d)
		}
		for run, n := range f.passes {
			if n > 1 {
				t.Errorf("seed %d: %v ran %d times", seed, run, n)
			}
		}
	}
}
