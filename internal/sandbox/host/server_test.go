package host

// Most of these tests run the server in testdata/probe, whose Start method takes the name of a behavior, such as
// "timers". The driver in drive_test.go logs each effect of the server as a line such as "500: note hello", which
// starts with the virtual time in ns. Its method `want` matches a regular expression against that log.
//
// ServerConfig.Preempt selects what goroutines may do at a lock: continue (0), yield (1), or also sleep (2).

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

func TestTimersFireOnTime(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.now = 5 * sim.Second
	d.start("timers").run(10 * sim.Second)

	// Each reading of the clock takes 1 ns, so the notes come a few ns late.
	d.want(`530000\d{4}: note ticked twice\n540000\d{4}: note reset timer`)
	if strings.Contains(d.text(), "must not run") {
		t.Errorf("a stopped timer fired:\n%s", d.text())
	}
	if d.next != sim.Never {
		t.Errorf("a goroutine sleeps for centuries: want no deadline, got %d", d.next)
	}

	d.start("nested").run(10*sim.Second + 1000)
	if d.next != sim.Never || d.fault != nil {
		t.Errorf("sleeps of a few ns did not end: next %d, %v", d.next, d.fault)
	}
}

// d.next is the deadline: the time at which the server asks to be woken with a Tick event. A Tick at that time fires
// the server's timer, and a Tick one nanosecond earlier does not.
func TestDeadlineMatchesTimer(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	for early := range sim.Time(2) {
		d := drive(t, m, sim.BootInfo{}, 1).start("holdlock")
		d.now = d.next - early
		d.step(&sim.Event{Kind: sim.Tick})
		if fired := strings.Contains(d.text(), "respond"); fired != (early == 0) {
			t.Errorf("%d ns before the deadline: timer fired: %v", early, fired)
		}
	}
}

func TestClocksFollowVirtualTime(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	offset := 123*sim.Second + 456
	d := drive(t, m, sim.BootInfo{ClockOffset: offset}, 1)
	d.now = 7 * sim.Second
	d.start("clock").run(8 * sim.Second)

	var wall, delta, slept int64
	found := regexp.MustCompile(`note (\d+ \d+)`).FindString(d.text())
	if n, _ := fmt.Sscanf(found, "note %d %d", &wall, &delta); n != 2 {
		t.Fatal(d.text())
	}
	fmt.Sscanf(regexp.MustCompile(`note (\d+)\n`).FindString(d.text()), "note %d", &slept)

	if off := wall - epoch - int64(7*sim.Second+offset); off < 0 || off > 1000 {
		t.Errorf("the wall clock is %d ns off", off)
	}
	if delta < 1 || delta > 10 {
		t.Errorf("two readings are %d ns apart, want 1 or slightly more", delta)
	}
	if off := slept - int64(30*sim.Millisecond); off < 0 || off > 1000 {
		t.Errorf("a sleep of 30 ms took %d ns more", off)
	}
}

// printRunFlag is set when TestSameSeedGivesSameEffects runs the test binary again as a child process.
var printRunFlag = flag.Bool("print-run", false, "print the effects of a run")

// With the same seed, a server behaves the same, even if other servers run in parallel or if it runs in another
// process.
func TestSameSeedGivesSameEffects(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	run := func(seed uint64, preempt int) string {
		d := drive(t, m, sim.BootInfo{Config: wire.ServerConfig{Preempt: preempt}}, seed)
		d.start("random").start("locks").run(100 * sim.Millisecond)
		return d.text()
	}

	if *printRunFlag {
		fmt.Printf("<%x>", run(1, 2))
		return
	}

	want := run(1, 2)
	if run(1, 2) != want {
		t.Error("two servers with one seed differ")
	}
	if run(2, 2) == want {
		t.Error("two seeds give the same run")
	}

	results := make(chan string)
	for range 4 {
		go func() { results <- run(1, 2) }()
	}
	for range 4 {
		if <-results != want {
			t.Error("the server behaves differently while others run in parallel")
		}
	}

	if runtime.GOOS == "js" {
		return // there are no other processes
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(exe, "-test.run=^TestSameSeedGivesSameEffects$", "-print-run")
	c.Env = append(os.Environ(), "GOGC=20", "GOMAXPROCS=1")
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if !strings.Contains(string(out), fmt.Sprintf("<%x>", want)) {
		t.Error("another process gives different effects for the same seed")
	}
}

func TestPreemptionChangesOrderOfGoroutines(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	order := func(level int, seed uint64) (string, sim.Time) {
		d := drive(t, m, sim.BootInfo{Config: wire.ServerConfig{Preempt: level}}, seed).start("locks").run(sim.Second)
		var s string
		var last sim.Time
		for _, l := range d.log {
			var at sim.Time
			var who string
			if n, _ := fmt.Sscanf(l, "%d: note %s", &at, &who); n == 2 {
				s += who
				last = at
			}
		}
		if len(s) != 80 {
			t.Fatalf("level %d: want 80 notes, got %d\n%s", level, len(s), d.text())
		}
		return s, last
	}

	runs := func(s string) int { // number of switches between goroutines
		n := 0
		for i := 1; i < len(s); i++ {
			if s[i] != s[i-1] {
				n++
			}
		}
		return n
	}

	off, _ := order(0, 1)
	if runs(off) != 7 {
		t.Errorf("off: want each goroutine to run through, got %s", off)
	}
	yield, end := order(1, 1)
	if runs(yield) < 20 || end > 1000 {
		t.Errorf("yield: want many changes in no time, got %s at %d", yield, end)
	}
	sleep, end := order(2, 1)
	if runs(sleep) < 20 || end < sim.Microsecond {
		t.Errorf("sleep: want many changes and some time, got %s at %d", sleep, end)
	}
	if other, _ := order(1, 2); other == yield {
		t.Error("two seeds give the same order")
	}
}

// Virtual time passes during a loop that never blocks, and other goroutines get to run. A long busy loop is reported
// once.
func TestBusyLoopLetsTimePass(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	for level := 0; level <= 2; level++ {
		d := drive(t, m, sim.BootInfo{Config: wire.ServerConfig{Preempt: level}}, 1).start("pollock").run(sim.Second)
		d.want("note polled until it was done")
	}

	d := drive(t, m, sim.BootInfo{}, 1).start("pollforever").run(10 * sim.Second).want("busy .*probe.go:")
	if n := strings.Count(d.text(), "busy "); n != 1 || d.fault != nil {
		t.Errorf("want one busy loop and no fault, got %d and %v", n, d.fault)
	}
}

func TestOutputIsRecorded(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("output")
	d.want(`print false "to stdout\\nmore to stdout\\n"\n0: print true "to stderr\\nby println\\n"`)
}

func TestOutputIsLimited(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("flood")

	kept := 0
	for _, e := range d.last {
		if e.Kind == sim.Print {
			kept += len(e.Data)
		}
	}
	if kept != PrintKept+len(limits.OutputNotice) {
		t.Errorf("recorded %d bytes of output, want %d and a notice", kept, PrintKept)
	}
}

func TestServersCannotSeeTheMachine(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("files")
	d.want(`note read: open /etc/passwd: .*note create: <nil>.*note env \["GODEBUG=gcshrinkstackoff=1"\] args \[\]\n.*note stdin: 0 EOF`)
}

// The request "holdlock" keeps the server's lock for a while, which blocks GetState. A log line such as "observe 2 0"
// shows the term and the role that GetState returned.
func TestBlockedGetStateDoesNotStopServer(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("holdlock")
	if strings.Contains(d.text(), "observe 1") {
		t.Errorf("the term was read through a held lock:\n%s", d.text())
	}

	d.start(7) // other requests still work
	d.want("respond 2: 7 1 true")
	d.run(49 * sim.Millisecond)
	if strings.Contains(d.text(), "observe 1") || strings.Contains(d.text(), "observe 2") {
		t.Errorf("the term was read through a held lock:\n%s", d.text())
	}

	d.run(60 * sim.Millisecond).want(`5\d{7}: observe 2 0`)
	d.start("term").want(`observe 3 0`)
	if n := strings.Count(d.text(), "observe"); n != 3 {
		t.Errorf("want one observation at the start and one per change, got %d:\n%s", n, d.text())
	}
}

// When an event changes a server's term, the server must report the new term (sim.Observe) before it gets its next
// event. The test tries 200 times to cover a rare case: every 61st time, Go's scheduler picks a goroutine out of
// order.
func TestTermIsObservedInItsStep(t *testing.T) {
	for preempt := range 2 {
		d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{Config: wire.ServerConfig{Preempt: preempt}}, 1)
		late := 0
		for range 200 {
			d.start("term")
			if !slices.ContainsFunc(d.last, func(e sim.Effect) bool { return e.Kind == sim.Observe }) {
				late++
			}
		}
		if late > 0 {
			t.Errorf("preemption %d: %d of 200 steps did not report the new term", preempt, late)
		}
	}
}

func TestDumpShowsLockHolders(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("deadlock")
	d.now += 30 * sim.Millisecond
	d.request("dump", 0, nil)

	d.want("Mutex held since 30000 us by main.*" + lineOf(t, "probe/probe.go", "deadlock line"))
	d.want(`RWMutex \(reading\) held since 30000 us`)
	d.want(`sync.Mutex.Lock`)
	if text := Dump(d.last[0].Data); !strings.Contains(text, "probe.go:") || strings.Contains(text, "kit/guest") {
		t.Errorf("the dump for students:\n%s", text)
	}
}

func TestDumpForgetsReleasedLocks(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("term")
	d.request("dump", 0, nil)
	d.want("goroutine")
	if strings.Contains(d.text(), "held since") {
		t.Errorf("the dump has a lock that nobody holds:\n%s", d.text())
	}
}

func TestServiceAppliesAndTakesSnapshots(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	d := drive(t, m, sim.BootInfo{Config: wire.ServerConfig{SnapshotEvery: 3}}, 1)
	want := wire.NewDigest()
	for i := 1; i <= 3; i++ {
		d.start(i)
		want.Apply(wire.AppendCommand(nil, i))
	}
	snapshot := regexp.QuoteMeta(fmt.Sprintf("note snapshot 3 %q", want.Append(nil)))
	d.want(`apply 1 1\n.*apply 2 2\n.*apply 3 3\n.*` + snapshot)
	d.request("snapshot", 9, []byte("data")).want(`note snapshot 9 "data"`)

	d.request("pause", 0, nil).start(4).run(sim.Second)
	if strings.Contains(d.text(), "apply 4") {
		t.Errorf("a paused service applied:\n%s", d.text())
	}
	d.request("resume", 0, nil).want("apply 4 4")

	// After a restart, the service's state (a digest of the applied commands) continues from the snapshot on disk.
	d = drive(t, m, sim.BootInfo{Config: wire.ServerConfig{SnapshotEvery: 4},
		Disk: sim.Disk{Snapshot: want.Append(nil)}}, 1)
	want.Apply(wire.AppendCommand(nil, 4))
	d.start(4).want(regexp.QuoteMeta(fmt.Sprintf("note snapshot 4 %q", want.Append(nil))))

	d.start("closechannel").run(sim.Second)
	if d.fault != nil {
		t.Errorf("a closed channel: %s", d.text())
	}
}

func TestCallsReturnReplyOrFailure(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	d := drive(t, m, sim.BootInfo{}, 1)
	d.start("call").echo()
	d.want(`send 2 to 0: Raft.Echo`).want(`send 3 to 0: Raft.Echo`).want(`note call: true \{X:7 S:seven\}`) // 2 is sim.MsgCall, and 3 is sim.MsgReply

	d = drive(t, m, sim.BootInfo{}, 1)
	d.start("call")
	d.step(&sim.Event{Kind: sim.CallFailed, Msg: d.last[0].Msg})
	d.want(`note call: false \{X:0 S:\}`)
	// A second answer to the same call is ignored.
	d.step(&sim.Event{Kind: sim.CallFailed, Msg: sim.Message{Call: 1}})

	d = drive(t, m, sim.BootInfo{}, 1)
	d.start("badreply").echo().want("fault protocol .*@decode-reply.*probe.go:")
}

func TestPersisterSavesStateAndSnapshot(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1)
	d.start("save").want(`save "state" "snapshot"\n0: note "state" "snapshot" 8`)
}

func TestTypesDescribeRPCs(t *testing.T) {
	m := compileGuest(t, "raft", Options{})
	b, err := m.Types()
	if err != nil {
		t.Fatal(err)
	}

	var v struct {
		Methods map[string][2]string
		Types   json.RawMessage
	}
	if err := json.Unmarshal(b, &v); err != nil {
		t.Fatalf("%v\n%s", err, b)
	}
	if got := v.Methods["Raft.RequestVote"]; got != [2]string{"main.VoteArgs", "main.VoteReply"} {
		t.Errorf("got %v in\n%s", got, b)
	}
	if !strings.Contains(string(v.Types), "LastIndex") {
		t.Errorf("the types have no fields: %s", v.Types)
	}
}

func TestStoppedServersReleaseMemory(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	heap := func() uint64 {
		runtime.GC()
		var s runtime.MemStats
		runtime.ReadMemStats(&s)
		return s.HeapAlloc
	}

	n := 1000
	if testing.Short() {
		n = 100
	}
	boot := &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}
	var before uint64
	begin := time.Now()
	f := m.Factory(t.Context())
	for i := range n {
		if i == n/10 {
			before = heap()
		}
		s := f(0, 1, uint64(i))
		if fx, _ := s.Step(0, boot, nil); len(fx) != 1 || fx[0].Kind != sim.Observe {
			t.Fatalf("instance %d: %+v", i, fx)
		}
		s.Close()
	}

	after := heap()
	t.Logf("%d instances in %v; heap %d -> %d KiB", n, time.Since(begin), before>>10, after>>10)
	if after > before+4<<20 {
		t.Errorf("the heap grew from %d to %d KiB", before>>10, after>>10)
	}
}

func TestFuelIsDeterministic(t *testing.T) {
	a, b := fuelUsed(t), fuelUsed(t)
	if a != b || a == 0 {
		t.Errorf("the same run took %d and %d fuel", a, b)
	}
	t.Logf("fuel for boot and seven requests: %d", a)
}

// fuelUsed returns the fuel (roughly, the loop iterations) that a server uses for its boot and seven fixed requests.
func fuelUsed(t *testing.T) int64 {
	m := compileGuest(t, "probe", Options{})
	s := m.Factory(t.Context())(0, 1, 9).(*server)
	defer s.Close()
	s.Step(0, &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3, Config: wire.ServerConfig{Preempt: 2}}}, nil)
	for _, p := range []string{"random", "locks", "output", "term", "logfiles", "fillfiles", "manyfiles"} {
		request := &sim.Request{Op: "start", Data: wire.AppendCommand(nil, p)}
		s.Step(1, &sim.Event{Kind: sim.RequestOp, Req: request}, nil)
	}
	return m.options.RunFuel - *s.runFuel
}
