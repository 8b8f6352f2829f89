package grader

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// failingWithSeeds returns a variant of the reference Raft whose servers do nothing in the runs with the given seeds.
func failingWithSeeds(lab *Lab, seeds ...uint64) *Program {
	p := Reference(lab)
	start := p.start
	p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
		factory, fuel := start(ctx, r, limit)
		if slices.Contains(seeds, r.Seed) {
			factory = func(int, int, uint64) sim.Server { return silentServer{} }
		}
		return factory, fuel
	}
	return p
}

var onlyInitial = regexp.MustCompile("^election/initial$")

func TestReplaySeedsStopsAtTheFirstFailure(t *testing.T) {
	lab := mustOpen(t, "raft")
	before := failingWithSeeds(lab, 2)
	res, err := Grade(t.Context(), before, Spec{Match: onlyInitial, Seeds: 2}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := before.Reproducer(&res.Parts[0].Tests[0])
	if err != nil {
		t.Fatal(err)
	}

	edited := failingWithSeeds(lab, 4, 5)
	for _, workers := range []int{1, 8} {
		runs, err := ReplaySeeds(t.Context(), edited, r, RunResult{Seed: 2, Status: Passed}, Spec{}, Options{Workers: workers})
		if err != nil || len(runs) != 3 || runs[2].Seed != 4 || runs[2].Status != Failed {
			t.Errorf("%d workers: got %v and %+v, want the seeds 1 and 3, and a failure of 4", workers, err, runs)
		}
	}
}

func TestOtherSeedsOfAScenario(t *testing.T) {
	p := Reference(mustOpen(t, "raft"))
	replay := func(body string) (*Reproducer, []RunResult) {
		src := "def run(c):\n    " + body + "\nscenario(run, seed = 99, breaks = 'Agreement')\n"
		r, err := ReadScenario("s.star", []byte(src))
		if err != nil {
			t.Fatal(err)
		}
		runs, err := ReplaySeeds(t.Context(), p, r, RunResult{Seed: 99}, Spec{Seeds: 2}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		return r, runs
	}

	r, runs := replay("c.sleep(1000 * ms)")
	if len(runs) != 2 || runs[0].Hash == runs[1].Hash {
		t.Fatalf("want two different runs, got %+v", runs)
	}
	again, _, err := Replay(t.Context(), p, r.WithSeed(2))
	if err != nil || again.Runs[0].Hash != runs[1].Hash {
		t.Errorf("WithSeed doesn't repeat the run (error: %v)", err)
	}

	// A correct Raft fails each of these scripts, as it would if another seed had chosen another leader.
	for _, body := range []string{
		"c.crash(c.leader())",
		"c.start((c.wait_leader() + 1) % 3, 7); c.wait_applied(2)",
		"c.start(c.wait_leader(), 7); c.not_applied(1)",
	} {
		if _, runs := replay(body); len(runs) > 0 {
			t.Errorf("%s: a script's wrong assumption must not count, got %+v", body, runs)
		}
	}
}

func TestALongRunGetsFewerSeeds(t *testing.T) {
	test := labWith(t, "def a(c): pass\ndef b(c): pass\ntest(a, seeds = 3)\ntest(b, seeds = 37)").Parts[0].Tests[0]
	for steps, want := range map[uint64]int{1: 40, 4 * typicalSteps: 10, 100 * typicalSteps: 3} {
		if got := affordableSeeds(test, RunResult{Steps: steps}); got != want {
			t.Errorf("%d steps: got %d seeds, want %d", steps, got, want)
		}
	}
}

// Among several tests, the later seeds decide which test fails for a latent mistake.
func TestALatentMistakeStopsOnlyALoneTest(t *testing.T) {
	latent := &Outcome{Run: RunResult{Status: Failed}, Failure: &Failure{}, Latent: &LatentMistake{}}
	for tests, want := range map[int]bool{1: true, 2: false} {
		pl := &plan{spec: Spec{FailFast: true}, tests: make([]plannedTest, tests)}
		if got := pl.skipsRest(latent); got != want {
			t.Errorf("with %d tests: got %t, want %t", tests, got, want)
		}
	}
}

func TestAnInterruptedSoakKeepsItsFailure(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Workers: 1, Progress: func(p Progress) {
		if p.Failed != nil {
			cancel()
		}
	}}

	res, err := Soak(ctx, referenceWithFuel(mustOpen(t, "raft"), 0, "initial"), Spec{Parts: []string{"election"}}, o)
	if !errors.Is(err, context.Canceled) || res.Seeds != 0 || res.Next != 1 || res.Tests[0].Failed != 1 {
		t.Errorf("got %v and %+v, want a failure in an incomplete first seed", err, res)
	}
}

func TestAnInterruptedHuntKeepsItsFailure(t *testing.T) {
	p := Reference(mustOpen(t, "raft"))
	p.start = func(context.Context, Run, int64) (sim.Factory, func() int64) {
		return func(int, int, uint64) sim.Server { return silentServer{} }, func() int64 { return 0 }
	}

	for _, stage := range []string{StageHunt, StageShrink} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		res, err := Hunt(ctx, p, HuntSpec{Scenarios: 1}, Options{Workers: 1, Progress: func(p Progress) {
			if p.Stage == stage {
				cancel()
			}
		}})
		if !errors.Is(err, context.Canceled) || res == nil || res.Found.Test.Failure == nil {
			t.Errorf("in the stage %s: got %v and %+v, want a failing script", stage, err, res)
		}
	}
}

func TestAHuntKeepsTheScenarioOfAServicesLimit(t *testing.T) {
	if p := Reference(mustOpen(t, "kv")); p.canShrink(check.LogSize) || !p.canShrink(check.NoPanic) {
		t.Error("a service's panic may be shrunk, but not the size of its log")
	}
}
