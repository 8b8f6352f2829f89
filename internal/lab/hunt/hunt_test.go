package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/reference"
	"github.com/raftlab/raftlab/labs"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// digest is the state machine that the Raft lab's tests replicate: a hash of the applied commands.
type digest wire.Digest

func (d *digest) Apply(_ uint64, command []byte) { (*wire.Digest)(d).Apply(command) }
func (d *digest) Snapshot() []byte               { return (*wire.Digest)(d).Append(nil) }
func (d *digest) Restore(snapshot []byte) {
	if x, err := wire.ParseDigest(snapshot); err == nil {
		*d = digest(x)
	}
}

func referenceServers() sim.Factory {
	return reference.New(reference.Options{
		Config: reference.Lab(), Service: func(int) reference.Service { d := digest(wire.NewDigest()); return &d },
	})
}

// withoutDisk returns servers that do not save anything.
func withoutDisk() sim.Factory {
	whole := referenceServers()
	return func(node, life int, seed uint64) sim.Server { return diskless{whole(node, life, seed)} }
}

type diskless struct{ sim.Server }

func (d diskless) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	n := len(fx)
	fx, deadline := d.Server.Step(now, ev, fx)
	return append(fx[:n], slices.DeleteFunc(slices.Clone(fx[n:]), func(e sim.Effect) bool {
		return e.Kind == sim.Save || e.Kind == sim.WriteAhead
	})...), deadline
}

func TestGeneratedScenariosAreValid(t *testing.T) {
	for i := range 300 {
		sc := Generate(ScenarioSeed(5, i), script.Service{}, i%2 == 0)
		if !sc.valid() {
			t.Errorf("scenario %d asks for more than a correct server can do:\n%s", i, sc.Script("", ""))
		}
		if i%2 == 1 && sc.SnapshotEvery > 0 {
			t.Errorf("scenario %d takes snapshots", i)
		}

		_, test, err := script.LoadScenario("sc", []byte(sc.Script("two\nlines", check.Agreement)))
		if err != nil {
			t.Fatalf("scenario %d: %v\n%s", i, err, sc.Script("", ""))
		}
		type settings struct {
			Seed    uint64
			Breaks  check.Property
			Servers int
			Config  wire.ServerConfig
			Link    string
		}
		want := settings{sc.Seed, check.Agreement, sc.Servers, sc.ServerConfig, sc.Net.String()}
		got := settings{test.Scenario.Seed, test.Scenario.Breaks, test.Servers, test.Config, test.Link.String()}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("scenario %d, loaded from its file (-want +got):\n%s", i, d)
		}
	}
}

func TestScenarioDependsOnlyOnSeed(t *testing.T) {
	hash := func(seed uint64) string {
		rec := sim.NewRecorder(false)
		if out := Generate(seed, script.Service{}, true).Run(t.Context(), referenceServers(), rec); out.Err != nil {
			t.Fatal(out.Err)
		}
		return rec.Hash().String()
	}

	seen := map[string]bool{}
	for i := range 10 {
		h := hash(ScenarioSeed(1, i))
		if h != hash(ScenarioSeed(1, i)) {
			t.Errorf("scenario %d ran twice, and not the same", i)
		}
		seen[h] = true
	}
	if len(seen) != 10 {
		t.Errorf("10 seeds gave %d different runs", len(seen))
	}
}

func TestResultDoesNotDependOnWorkers(t *testing.T) {
	var scripts []string
	for _, workers := range []int{1, 3} {
		s, err := Search(t.Context(), Options{Servers: unmetered(withoutDisk), Seed: 1, Scenarios: 200, Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		if s.Found == nil {
			t.Fatalf("no violation in %d scenarios of servers without a disk", s.Scenarios)
		}

		sh := Shrinker{Servers: unmetered(withoutDisk), Correct: referenceServers, Property: s.Found.Violation.Property,
			Workers: workers}
		small, runs, err := sh.Shrink(t.Context(), s.Found.Scenario)
		if err != nil {
			t.Fatal(err)
		}

		if small.Size() > 8 {
			t.Errorf("%d of %d actions are left after %d runs:\n%s",
				small.Size(), s.Found.Scenario.Size(), runs, small.Script("", ""))
		}
		if out := small.Run(t.Context(), withoutDisk()); out.Violation == nil ||
			out.Violation.Property != s.Found.Violation.Property {
			t.Errorf("the small scenario violates %v, expected %s", out.Violation, s.Found.Violation.Property)
		}
		if out := small.Run(t.Context(), referenceServers()); out.Violation != nil {
			t.Errorf("the reference fails the small scenario: %v", out.Violation)
		}
		scripts = append(scripts, small.Script("", ""))
	}

	if scripts[0] != scripts[1] {
		t.Errorf("one worker:\n%s\nthree:\n%s", scripts[0], scripts[1])
	}
}

// The limit on fuel (CPU work) stops the Shrinker even in the middle of a batch of parallel runs. The result must be
// the same for any number of workers.
func TestShrinkingStopsAtFuelLimit(t *testing.T) {
	found, err := Search(t.Context(), Options{Servers: unmetered(withoutDisk), Seed: 1, Scenarios: 200, Workers: 1})
	if err != nil || found.Found == nil {
		t.Fatalf("nothing found in servers without a disk: %v", err)
	}

	var scripts []string
	for _, workers := range []int{1, 4} {
		sh := Shrinker{Property: found.Found.Violation.Property, Workers: workers,
			Servers: func(*script.Test) (sim.Factory, func() uint64) {
				return withoutDisk(), func() uint64 { return maxFuel / 10 }
			}}
		// Each run uses a tenth of maxFuel, and the first run is not counted. So there are at most 11 runs.
		small, runs, err := sh.Shrink(t.Context(), found.Found.Scenario)
		if err != nil || runs > 11 {
			t.Errorf("%d workers: %d runs, expected 11 at most: %v", workers, runs, err)
		}
		scripts = append(scripts, fmt.Sprint(runs, small.Script("", "")))
	}
	if scripts[0] != scripts[1] {
		t.Errorf("one worker:\n%s\nfour:\n%s", scripts[0], scripts[1])
	}
}

func TestRecordedRunFailsInTheSameWay(t *testing.T) {
	sc := &Scenario{Seed: 7, Servers: 3, Net: sim.Link{Min: sim.Millisecond, Max: 9 * sim.Millisecond}}
	for i := range 12 {
		sc.Actions = append(sc.Actions,
			Action{Op: FindLeader, Pause: 333*sim.Millisecond + 7},
			Action{Op: CrashOn, A: leaderPlus(1), What: "reply"},
			Action{Op: Start, A: leader, Value: i + 1, Count: 1},
			Action{Op: Restart, A: leader, Pause: 61 * sim.Millisecond},
			Action{Op: Revive, A: leaderPlus(1), Pause: 17 * sim.Millisecond})
	}

	lab, test, err := script.LoadScenario("sc", []byte(sc.Script("", "")))
	if err != nil {
		t.Fatal(err)
	}
	var log CallLog
	out := lab.Run(test, script.RunConfig{Factory: withoutDisk(), Recorder: &log})
	if out.Violation == nil {
		t.Fatal("servers without a disk pass")
	}

	again := log.Scenarios(test, 0, out.Violation)[0].Run(t.Context(), withoutDisk())
	v, want := again.Violation, out.Violation
	if v == nil {
		t.Fatalf("the scenario has no Violation (error %v), want the test's: %v", again.Err, want)
	}
	got := check.Violation{Property: v.Property, Time: v.Time}
	if d := cmp.Diff(check.Violation{Property: want.Property, Time: want.Time}, got); d != "" {
		t.Errorf("the scenario's violation (-want +got):\n%s", d)
	}
}

func TestShrinkRejectsOtherViolation(t *testing.T) {
	sh := Shrinker{Servers: unmetered(referenceServers), Property: check.ElectionSafety, Workers: 1}
	sc := Generate(1, script.Service{}, true)
	if got, _, err := sh.Shrink(t.Context(), sc); err != ErrOtherViolation || got != sc {
		t.Errorf("got %v, want ErrOtherViolation", err)
	}
}

// event holds the fields of a sim.Record that must stay the same when a lab's test is recorded and replayed.
type event struct {
	T          sim.Time
	Kind       sim.RecordKind
	Node, Peer int
	Name, Data string
}

type events []event

func (s *events) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecLine, sim.RecNote, sim.RecPhase:
	default:
		*s = append(*s, event{r.T, r.Kind, r.Node, r.Peer, r.Name, string(r.Data)})
	}
}

// overlapLog is a CallLog that also notes whether the test starts a thread, or makes a call inside another one.
type overlapLog struct {
	CallLog
	overlaps bool
}

func (l *overlapLog) Begin(at sim.Time, method string) {
	if l.inCall || method == "spawn" {
		l.overlaps = true
	}
	l.CallLog.Begin(at, method)
}

// The lab's tests often act at the very moment when a message arrives. A scenario that repeats the recorded actions at
// their recorded times must still give exactly the same run.
func TestRecordedLabTestsGiveTheSameRun(t *testing.T) {
	lab, err := script.Load(labs.Raft(), labs.Named)
	if err != nil {
		t.Fatal(err)
	}

	n, exact := 0, 0
	for _, p := range lab.Parts {
		for _, test := range p.Tests {
			if test.Clients > 0 {
				continue
			}

			n++
			var log overlapLog
			var want events
			out := lab.Run(test, script.RunConfig{Seed: 1, Factory: referenceServers(), Recorder: &log, Watch: []sim.Watcher{&want}})
			if out.Err != nil || out.Violation != nil {
				t.Fatalf("%s/%s: the core fails: %v %v", p.Name, test.Name, out.Err, out.Violation)
			}

			// The CallLog builds scenarios that end at a violation. This run passed, so invent a violation at its end.
			end := &check.Violation{Property: check.ElectionSafety, Time: out.Virtual}
			scenarios := map[string]*Scenario{"moment by moment": log.Scenarios(test, 1, end)[0]}
			if sc := log.exactScenario(test, 1, end); sc != nil {
				scenarios["call by call"] = sc
				exact++
			} else if !log.overlaps {
				t.Errorf("%s/%s makes one call at a time, but can't be repeated call by call", p.Name, test.Name)
			}

			for how, sc := range scenarios {
				var got events
				again := sc.Run(t.Context(), referenceServers(), &got)
				if again.Err != nil {
					t.Errorf("%s/%s: %s, its run is no scenario: %v", p.Name, test.Name, how, again.Err)
					continue
				}
				for i, sc := range want {
					if i == len(got) || got[i] != sc {
						t.Errorf("%s/%s: %s, record %d of %d: expected %+v, found %+v",
							p.Name, test.Name, how, i, len(want), sc, got[min(i, len(got)-1)])
						break
					}
				}
			}
		}
	}

	t.Logf("%d tests, %d of them call by call", n, exact)
	if exact == 0 {
		t.Error("no test can be repeated call by call")
	}
}

// Consecutive appends of a client are merged into one action, which still appends a different value each time.
func TestAppendsAreMerged(t *testing.T) {
	ask := func(client int, what, text string) Action {
		return Action{Op: ClientCall, A: NodeRef{N: client}, What: what, Text: text}
	}
	sc := &Scenario{Servers: 3, Service: script.Service{Lab: "kv", Model: "kv"}, Clients: 2, Actions: []Action{
		ask(0, "append", `"a", "<1>"`), ask(0, "append", `"b", "<2>"`), ask(0, "append", `"a", "<3>"`),
		ask(1, "append", `"a", "<4>"`), ask(1, "get", `"a"`), ask(1, "append", `"a", "5%d"`),
	}}

	if n := sc.endOfSeries(0); n != 3 {
		t.Fatalf("the first series ends at %d, expected 3", n)
	}
	for i, end := range map[int]int{3: 4, 4: 5, 5: 6} {
		if n := sc.endOfSeries(i); n != end {
			t.Errorf("the series from %d ends at %d, expected %d", i, n, end)
		}
	}

	const line = `[c.append(0, "a", "<1.%d>" % i, wait = False) for i in range(3)]`
	m := sc.merged(0, 3, true)
	if got := m.Actions[0].lines(3); len(m.Actions) != 4 || got[0] != line {
		t.Errorf("%d actions, the first %v, expected 4 and %s", len(m.Actions), got, line)
	}

	m.Actions = slices.Insert(m.Actions, 1, ask(0, "append", `"a", "<9>"`))
	if got := m.merged(0, 2, false).Actions[0].lines(3)[0]; got != strings.Replace(line, "range(3)", "range(4)", 1) {
		t.Errorf("a series and another became %s", got)
	}
}

func TestALimitOnTheLogNeedsSnapshots(t *testing.T) {
	sc := &Scenario{Servers: 3, Actions: []Action{{Op: EndFaults}, {Op: ShortLog, Value: 2100}}}
	for maxState, want := range map[int]bool{0: false, minLogLimit: true} {
		sc.MaxRaftState = maxState
		if got := sc.valid(); got != want {
			t.Errorf("with max_state = %d: valid is %t, want %t", maxState, got, want)
		}
	}
}

// idle is a server or a client that does nothing.
type idle struct{}

func (idle) Close() {}

func (idle) Step(_ sim.Time, _ *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	return fx, sim.Never
}

// Once a release is removed, even a correct service makes the next client wait for the lease.
func TestAShrunkScenarioLeavesTimeForALease(t *testing.T) {
	servers := func() sim.Factory { return func(int, int, uint64) sim.Server { return idle{} } }
	sc := &Scenario{
		Servers: 3, Clients: 1, Net: sim.Reliable, Service: script.Service{Lab: "lock", Model: "lock"},
		Actions: []Action{{Op: EndFaults}, {Op: ClientResult, What: "acquire", Text: `"a"`, By: sim.Second}},
	}
	out := sc.Run(t.Context(), servers())
	if out.Violation == nil {
		t.Fatalf("an idle service passes (error: %v)", out.Err)
	}

	sh := Shrinker{Servers: unmetered(servers), Property: out.Violation.Property, Workers: 1}
	small, _, err := sh.Shrink(t.Context(), sc)
	if text := small.Script("", ""); err != nil || !strings.Contains(text, script.DurationText(clientDeadline)) {
		t.Errorf("want a longer deadline, got the error %v and:%s", err, text)
	}
}
