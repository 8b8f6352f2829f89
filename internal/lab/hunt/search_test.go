package hunt

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// Saved scripts name the command that found them, such as "grade hunt --seed 14, in scenario 14".
func TestANumberNamesTheSameFaultsAsInRelease013(t *testing.T) {
	timeLimit := regexp.MustCompile(`within = [^)]*`)
	released := map[string]string{"": "373a2762f0e5aefb", "kv": "5582a2f9e2bbf22e", "lock": "587479a6ea3c033a"}
	for model, want := range released {
		hash := sha256.New()
		for i := range 200 {
			sc := Generate(ScenarioSeed(14, i), script.Service{Lab: model, Model: model}, true)
			fmt.Fprint(hash, timeLimit.ReplaceAllString(sc.Script("", ""), ""))
		}
		if got := fmt.Sprintf("%x", hash.Sum(nil)[:8]); got != want {
			t.Errorf("the scenarios for the model %q have the hash %s, want %s", model, got, want)
		}
	}
}

func TestSchedulingFaultsEndBeforeEachAssertion(t *testing.T) {
	drawn := map[Op]bool{}
	for _, service := range []script.Service{{}, {Lab: "kvraft", Model: "kv", CourseNetwork: true}} {
		o := Options{Seed: 5, Service: service, OnlyHarm: true}
		for i := range 300 {
			for _, sc := range o.scenarios(i) {
				text := sc.Script("", "")
				if _, _, err := script.LoadScenario("sc", []byte(text)); err != nil || !sc.valid() {
					t.Fatalf("scenario %d is invalid (error: %v):\n%s", i, err, text)
				}

				held := false
				for _, a := range sc.Actions {
					drawn[a.Op] = true
					held = a.Op == HoldGoroutines || (held && a.Op != ReleaseGoroutines)
					if held && a.isAssertion() {
						t.Fatalf("scenario %d has an assertion during pauses:\n%s", i, text)
					}
				}
			}
		}
	}
	if !drawn[Freeze] || !drawn[HoldGoroutines] {
		t.Errorf("the scenarios have only the actions %v", drawn)
	}
}

func TestTheReferencePassesSchedulingFaults(t *testing.T) {
	s, err := Search(t.Context(), Options{Servers: unmetered(referenceServers), Seed: 3, Scenarios: 40, OnlyHarm: true})
	if err != nil {
		t.Fatal(err)
	}
	if s.Found != nil {
		t.Errorf("scenario %d fails: %v\n%s", s.Found.Index, s.Found.Violation, s.Found.Scenario.Script("", ""))
	}
}

func TestAScenarioAllowsAsMuchTimeAsAnExtraTest(t *testing.T) {
	idleServers := func(int, int, uint64) sim.Server { return idle{} }
	lab, err := script.Load(labs.Raft(), labs.Named)
	if err != nil {
		t.Fatal(err)
	}
	tests := lab.Parts[0].Tests
	extra := tests[slices.IndexFunc(tests, func(t *script.Test) bool { return t.CourseTest == "" })]
	want := lab.Run(extra, script.RunConfig{Seed: 1, Factory: idleServers}).Violation

	sc := &Scenario{Servers: 3, Net: sim.Reliable, Actions: []Action{{Op: EndFaults}, {Op: HasLeader, By: sim.Second}}}
	sc.allowHarmless()
	got := sc.Run(t.Context(), idleServers).Violation
	if got == nil || want == nil || got.Time/sim.Second != want.Time/sim.Second {
		t.Errorf("the scenario fails with %+v, but the test %s with %+v", got, extra.Name, want)
	}
}

func TestTheLimitOnWorkGrowsWithTheCluster(t *testing.T) {
	limits := map[int]int64{}
	servers := func(test *script.Test) (sim.Factory, func() uint64) {
		limits[test.Servers] = test.WorkLimit(100)
		return unmetered(referenceServers)(test)
	}
	if _, err := Search(t.Context(), Options{Servers: servers, Seed: 3, Scenarios: 40}); err != nil {
		t.Fatal(err)
	}

	want := map[int]int64{3: 100, 4: 150, 5: 200, 7: 300, 9: 400}
	if diff := cmp.Diff(want, limits); diff != "" {
		t.Errorf("the limits for each number of servers (-want +got):\n%s", diff)
	}
}

// faulty is a server whose first step ends with a fault of the given kind.
type faulty string

func (faulty) Close() {}

func (f faulty) Step(_ sim.Time, _ *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	return append(fx, sim.Effect{Kind: sim.Fault, Text: string(f)}), sim.Never
}

func TestASearchIgnoresTheLimitsOfAWholeRun(t *testing.T) {
	for kind, wantsFind := range map[string]bool{sim.FaultWork: false, sim.FaultOutput: false, sim.FaultSpin: true} {
		servers := func() sim.Factory { return func(int, int, uint64) sim.Server { return faulty(kind) } }
		s, err := Search(t.Context(), Options{Servers: unmetered(servers), Seed: 1, Scenarios: 3})
		if err != nil {
			t.Fatal(err)
		}
		if found := s.Found != nil; found != wantsFind {
			t.Errorf("the fault %q: found = %v, want %v", kind, found, wantsFind)
		}
	}
}

// The servers fail because they lose their state in a restart, so the scheduling faults are irrelevant.
func TestSchedulingFaultsShrink(t *testing.T) {
	sc := &Scenario{Seed: 1, Servers: 3, Net: sim.Reliable, Actions: []Action{
		{Op: FindLeader, Pause: 2 * sim.Second},
		{Op: HoldGoroutines},
		{Op: Freeze, A: leader, By: 5 * sim.Millisecond},
		{Op: Start, A: leader, Value: 1, Count: 64, NoWait: true},
		{Op: ReleaseGoroutines, Pause: sim.Second},
		{Op: Restart, A: leader}, {Op: Restart, A: leaderPlus(1)}, {Op: Restart, A: leaderPlus(2)},
		{Op: EndFaults},
		{Op: Commit, Value: 9001, By: stallLimit},
	}}
	v := sc.Run(t.Context(), withoutDisk()).Violation
	if v == nil {
		t.Fatal("servers without a disk pass")
	}

	sh := Shrinker{Servers: unmetered(withoutDisk), Correct: referenceServers, Property: v.Property, Workers: 1}
	small, _, err := sh.Shrink(t.Context(), sc)
	isLeft := func(a Action) bool {
		return slices.Contains([]Op{Freeze, HoldGoroutines, ReleaseGoroutines}, a.Op) || a.Count > 1
	}
	if err != nil || slices.ContainsFunc(small.Actions, isLeft) {
		t.Errorf("want no scheduling fault, got the error %v and:%s", err, small.Script("", ""))
	}
}
