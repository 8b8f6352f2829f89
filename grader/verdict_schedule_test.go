package grader

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// referenceWithFuel returns a variant of the reference Raft whose runs all claim to have used `work` loop iterations
// (fuel). In the tests listed in `broken`, the servers do nothing, so those tests fail.
func referenceWithFuel(lab *Lab, work int64, broken ...string) *Program {
	p := Reference(lab)
	start := p.start
	p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
		factory, _ := start(ctx, r, limit)
		if slices.Contains(broken, r.Test) {
			factory = func(int, int, uint64) sim.Server { return silentServer{} }
		}
		return factory, func() int64 { return work }
	}
	return p
}

// StopEarly must only skip the last tests of a grading. The earlier tests must get the same verdicts as in a complete
// grading, for any number of workers.
func TestStopEarlyKeepsTheFirstTestsOfAWholeGrading(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	grade := func(p *Program, stop bool, workers int) *Result {
		res, err := Grade(t.Context(), p, Spec{Parts: []string{"election"}, StopEarly: stop}, Options{Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		res.Timing = Timing{}
		return res
	}

	random := rand.New(rand.NewPCG(1, 2))
	tests := lab.Parts[0].Tests
	stopped := 0
	for range 12 {
		work := random.Int64N(raftRunawayLimit / 2)
		broken := []string{}
		for range random.IntN(3) {
			broken = append(broken, tests[random.IntN(len(tests))].Name)
		}

		p := referenceWithFuel(lab, work, broken...)
		whole := grade(p, false, 2)
		short := grade(p, true, 1)
		if d := cmp.Diff(string(short.JSON()), string(grade(p, true, 8).JSON())); d != "" {
			t.Errorf("work %d, broken %v: the result depends on the workers:\n%s", work, broken, d)
		}
		if short.Status != whole.Status || short.Max != whole.Max {
			t.Errorf("work %d, broken %v: %s of %g points, expected %s of %g", work, broken, short.Status, short.Max, whole.Status, whole.Max)
		}

		// Derive from the complete grading where StopEarly should stop, and compare test by test. It stops once a test
		// has failed and the expensive runs together exceed raftRunawayLimit, unless the remaining tests look
		// cheap. A run is expensive if it uses more than a quarter of its allowed loop iterations.
		failed := false
		over := false
		runs := int64(0)
		var used []uint64
		for i, want := range whole.Parts[0].Tests {
			over = over || (failed && runs*work > raftRunawayLimit && remainingWork(used, len(tests)-i) > finishLimit)
			if over {
				want = TestResult{Status: Skipped}
				stopped++
			}
			got := short.Parts[0].Tests[i]
			if got.Status != want.Status || got.Points != want.Points || len(got.Runs) != len(want.Runs) {
				t.Errorf("work %d, broken %v: %s has %s with %d runs, expected %s with %d",
					work, broken, got.Name, got.Status, len(got.Runs), want.Status, len(want.Runs))
			}
			failed = failed || want.Status == Failed
			used = append(used, uint64(len(want.Runs))*uint64(work))
			if work > (Spec{}).runFuel(tests[i])/4 {
				runs += int64(len(want.Runs))
			}
		}
	}

	if stopped == 0 {
		t.Error("no grading has stopped early")
	}
}

// The runs that a caller asks for start first. The result stays the same, even if the grading stops early.
func TestOrderOfRunsNeverChangesTheResult(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 0))
		spec := Spec{Parts: []string{"election"}, StopEarly: true, FailFast: seed%2 == 0}
		runs, err := Reference(lab).Runs(spec)
		if err != nil {
			t.Fatal(err)
		}
		var order []Run
		for _, i := range random.Perm(len(runs)) {
			order = append(order, runs[i])
		}

		p := referenceWithFuel(lab, random.Int64N(raftRunawayLimit/2), order[1].Test, order[5].Test)
		var started []Run
		start := p.start
		p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
			started = append(started, r)
			return start(ctx, r, limit)
		}
		grade := func(first []Run) string {
			res, err := Grade(t.Context(), p, spec, Options{Workers: 1, First: first})
			if err != nil {
				t.Fatal(err)
			}
			res.Timing = Timing{}
			return string(res.JSON())
		}

		if d := cmp.Diff(grade(order), grade(nil)); d != "" {
			t.Errorf("seed %d: the result depends on the order:\n%s", seed, d)
		}
		if started[0] != order[0] {
			t.Errorf("seed %d: started with %v, want %v", seed, started[0], order[0])
		}
	}
}

// A caller that follows a Schedule gets the result of Grade, in whatever order its workers finish. With one worker, it
// also executes the same runs in the same order.
func TestScheduleDecidesLikeGrade(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	skipped := false
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 1))
		spec := Spec{Parts: []string{"election"}, StopEarly: seed%3 > 0, FailFast: seed%2 == 0}
		runs, err := Reference(lab).Runs(spec)
		if err != nil {
			t.Fatal(err)
		}
		o := Options{Workers: 1, First: []Run{runs[random.IntN(len(runs))], {Test: "unknown"}}}
		p := referenceWithFuel(lab, random.Int64N(raftRunawayLimit/2), o.First[0].Test, runs[random.IntN(8)].Test)
		var started []Run
		start := p.start
		p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
			started = append(started, r)
			return start(ctx, r, limit)
		}
		want, err := Grade(t.Context(), p, spec, o)
		if err != nil {
			t.Fatal(err)
		}
		want.Timing = Timing{}
		wantStarted := slices.Compact(started)

		for _, workers := range []int{1, 6} {
			started = nil
			s, err := p.Schedule(spec, o)
			if err != nil {
				t.Fatal(err)
			}
			outcomes := make([]*Outcome, len(runs))
			for pending := s.Pending(); len(pending) > 0; pending = s.Pending() {
				i := pending[random.IntN(min(workers, len(pending)))]
				outcomes[i], err = p.Run(t.Context(), runs[i])
				if err != nil {
					t.Fatal(err)
				}
				s.Finish(i, outcomes[i])
			}
			skipped = skipped || slices.Contains(outcomes, nil)

			got, err := p.Verdict(spec, outcomes)
			if err != nil {
				t.Fatalf("seed %d, %d workers: %v", seed, workers, err)
			}
			if d := cmp.Diff(string(want.JSON()), string(got.JSON())); d != "" {
				t.Errorf("seed %d, %d workers: the results differ:\n%s", seed, workers, d)
			}
			if d := cmp.Diff(wantStarted, slices.Compact(started)); workers == 1 && d != "" {
				t.Errorf("seed %d: the runs differ:\n%s", seed, d)
			}
		}
	}
	if !skipped {
		t.Error("no schedule has skipped a run")
	}
}

// A batch sets FailFast, which skips runs but no tests. Its results must still get the check for data races.
func TestOnlyStopEarlySkipsTests(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	p := referenceWithFuel(lab, raftRunawayLimit/2, "initial")
	for _, stop := range []bool{false, true} {
		spec := Spec{Parts: []string{"election", "agreement"}, Seeds: 2, FailFast: true, StopEarly: stop}
		res, err := Grade(t.Context(), p, spec, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if res.stoppedEarly() != stop || res.Status != Failed {
			t.Errorf("StopEarly is %t: stopped is %t, and the status is %s", stop, res.stoppedEarly(), res.Status)
		}
		if last := res.Parts[1]; stop && (last.Status != Skipped || last.Points != 0) {
			t.Errorf("a part that didn't run is %s with %g points", last.Status, last.Points)
		}
	}
}

func TestNormalWorkNeverStopsEarly(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	spec := Spec{Parts: []string{"election"}, StopEarly: true}
	res, err := Grade(t.Context(), referenceWithFuel(lab, spec.groupFuel()/4, "initial"), spec, Options{})
	if err != nil {
		t.Fatal(err)
	}

	for _, test := range res.Parts[0].Tests[1:] {
		if test.Status != Passed {
			t.Errorf("%s is %s", test.Name, test.Status)
		}
	}
}

func TestInParallelReturnsFirstErrorInOrder(t *testing.T) {
	early := errors.New("early")
	late := errors.New("late")
	lateFailed := make(chan struct{})
	err := inParallel(2, 5, func(i int) error {
		switch i {
		case 3:
			<-lateFailed
			return early
		case 4:
			defer close(lateFailed)
			return late
		}
		return nil
	})
	if err != early {
		t.Errorf("got %v, want %v", err, early)
	}
}

func TestInParallelStopsAfterError(t *testing.T) {
	calls := 0
	err := inParallel(1, 100, func(i int) error {
		calls++
		if i == 3 {
			return errors.New("failed")
		}
		return nil
	})
	if err == nil || calls != 4 {
		t.Errorf("got error %v after %d calls, want one after 4", err, calls)
	}
}

// StopEarly ends a grading only if several tests have stalled, and their stalls were expensive.
func TestRepeatedStallsStopEarly(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name      string
		stopEarly bool
		stalls    int
		fuel      uint64
		want      int // the number of tests to run, or 0 for all
	}{
		{"expensive stalls", true, 5, stalledLimit / 2, minStalledTests},
		{"cheaper stalls", true, 5, stalledLimit/4 + 1, 4},
		{"cheap stalls", true, 5, 1000, 0},
		{"few stalls", true, minStalledTests - 1, stalledLimit/2 + 1, 0},
		{"a whole grading", false, 5, stalledLimit / 2, 0},
	} {
		pl, err := Reference(lab).plan(Spec{Seeds: 1, StopEarly: c.stopEarly})
		if err != nil {
			t.Fatal(err)
		}
		pl.runawayLimit = serviceRunawayLimit

		outcomes := make([]*Outcome, len(pl.runs))
		for i := range outcomes {
			outcomes[i] = &Outcome{}
			if i < c.stalls {
				outcomes[i].Run = RunResult{Virtual: 20 * sim.Second, Fuel: c.fuel}
				outcomes[i].Failure = &Failure{Violation: Violation{Property: string(check.ClientProgress)}}
			}
		}
		if c.want == 0 {
			c.want = len(pl.tests)
		}
		if got := pl.testsToRun(outcomes); got != c.want {
			t.Errorf("%s: %d tests run, expected %d", c.name, got, c.want)
		}
	}
}

// Stalls in the last part stop a grading too, unless the remaining tests would cost little.
func TestLateStallsStopEarly(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	pl, err := Reference(lab).plan(Spec{Seeds: 1, StopEarly: true})
	if err != nil {
		t.Fatal(err)
	}
	pl.runawayLimit = serviceRunawayLimit

	for _, c := range []struct {
		name    string
		stalls  int // the last tests stall
		fuel    uint64
		skipped int
	}{
		{"eight busy stalls", 8, 100_000_000, 5},
		{"five busy stalls", 5, 100_000_000, 2},
		{"only one test is left", 4, 100_000_000, 0},
		{"two cheaper tests are left", 5, 50_000_000, 0},
	} {
		outcomes := make([]*Outcome, len(pl.runs))
		for i := range outcomes {
			outcomes[i] = &Outcome{}
			if i >= len(outcomes)-c.stalls {
				outcomes[i].Run = RunResult{Virtual: 20 * sim.Second, Fuel: c.fuel}
				outcomes[i].Failure = &Failure{Violation: Violation{Property: string(check.ClientProgress)}}
			}
		}
		if got := len(pl.tests) - pl.testsToRun(outcomes); got != c.skipped {
			t.Errorf("%s: %d tests are skipped, expected %d", c.name, got, c.skipped)
		}
	}
}

func TestEndlessLoopsCountAsStalls(t *testing.T) {
	spinning := RunResult{BusyLoops: []string{"raft/raft.go:1"}}
	for _, c := range []struct {
		name string
		out  Outcome
		want bool
	}{
		{"a loop that blocks the server", Outcome{Failure: &Failure{
			Violation: Violation{Property: string(check.NoBusyLoop)},
		}}, true},
		{"a loop and a missed deadline", Outcome{Run: spinning, Failure: &Failure{
			Violation: Violation{Kind: check.Liveness},
		}}, true},
		{"a loop that uses up the fuel", Outcome{Failure: &Failure{Violation: Violation{Property: string(check.Work)}}}, true},
		{"only a missed deadline", Outcome{Failure: &Failure{Violation: Violation{Kind: check.Liveness}}}, false},
		{"a loop and an unrelated bug", Outcome{Run: spinning, Failure: &Failure{
			Violation: Violation{Kind: check.Safety},
		}}, false},
		{"a harmless loop", Outcome{Run: spinning}, false},
	} {
		if got := c.out.stalled(); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
