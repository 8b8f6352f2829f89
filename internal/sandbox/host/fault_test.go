package host

// These tests make a server fail and check the reported fault. The Start method of the server in testdata/probe takes
// the name of a misbehavior, such as "spin".

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This test makes a server fail in every possible way.
func TestFaultSaysWhyServerStopped(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	spin := lineOf(t, "probe/probe.go", "spin line")
	for _, c := range []struct {
		probe, kind string
		want        string // a substring of the fault's Data
	}{
		{"spin", sim.FaultSpin, spin},
		{"fib", sim.FaultSpin, "main.fib"},
		{"tower", sim.FaultSpin, "main.a1"},
		{"gosched", sim.FaultSpin, "probe.go:"},
		{"polltime", sim.FaultSpin, "probe.go:"},
		{"select", sim.FaultSpin, "probe.go:"},
		{"copies", sim.FaultSpin, "probe.go:"},
		{"map", sim.FaultSpin, "probe.go:"},
		{"saves", sim.FaultSpin, "@handed-over"},
		{"calls", sim.FaultMemory, "probe.go:"},
		{"panic", sim.FaultPanic, "assignment to entry in nil map"},
		{"panic", sim.FaultPanic, lineOf(t, "probe/probe.go", "panic line")},
		{"index", sim.FaultPanic, "index out of range [5] with length 0"},
		{"divide", sim.FaultPanic, "integer divide by zero"},
		{"gopanic", sim.FaultPanic, "commit 3 < 5"},
		{"unlock", sim.FaultPanic, "unlock of unlocked mutex"},
		{"repanic", sim.FaultPanic, "again: first"},
		{"fakepanic", sim.FaultExit, "exit status 0"},
		{"exit", sim.FaultExit, lineOf(t, "probe/probe.go", "exit line")},
		{"fatal", sim.FaultExit, "exit status 1"},
		{"fatal", sim.FaultExit, "probe.go:"},
		{"memory", sim.FaultMemory, "probe.go:"},
		{"smallmemory", sim.FaultMemory, "probe.go:"},
		{"goroutines", sim.FaultMemory, ""},
		{"recurse", sim.FaultStack, "main.(*Raft).recurse"},
		{"recursefiles", sim.FaultStack, "probe.go:"},
		{"flood", sim.FaultOutput, "@output\t64"},
		{"badcall", sim.FaultProtocol, "@no-method\tRaft.Ecco\tRaft.ByValue, Raft.Echo"},
		{"badcall", sim.FaultProtocol, "probe.go:"},
		{"badarg", sim.FaultProtocol, "@encode-args"},
		{"no such probe", sim.FaultPanic, "no probe called"},
	} {
		t.Run(c.probe, func(t *testing.T) {
			begin := time.Now()
			d := drive(t, m, sim.BootInfo{}, 1).start(c.probe).run(10 * sim.Millisecond)
			if d.fault == nil {
				t.Fatalf("want a fault %s, got none:\n%.2000s", c.kind, d.text())
			}
			if d.fault.Text != c.kind || !strings.Contains(string(d.fault.Data), c.want) {
				t.Errorf("want %s with %q, got %s:\n%.3000s", c.kind, c.want, d.fault.Text, d.fault.Data)
			}

			for _, h := range []string{"runtime.", "kit/guest", "raftlab_step"} {
				if strings.Contains(string(d.fault.Data), h) {
					t.Errorf("the stack shows %q, which says nothing to a student:\n%.3000s", h, d.fault.Data)
				}
			}
			if n := len(d.fault.Data); n > 16<<10 {
				t.Errorf("the fault's data has %d bytes", n)
			}
			t.Logf("%v", time.Since(begin))

			d.step(&sim.Event{Kind: sim.Tick})
			if len(d.last) > 0 || d.next != sim.Never {
				t.Errorf("a stopped server continues: %v, %d", d.last, d.next)
			}
		})
	}
}

// A student's code can call the host function "stop" directly, with any reason code. The result must always be a fault
// that blames the program. A code that raftlab's own runtime never passes is reported as tampering.
func TestProgramCannotForgeExitReason(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	const tampered = "@kit-changed\t" + unknownReason
	for _, c := range []struct {
		reason     int32
		kind, text string
	}{
		{wire.StopSpin, sim.FaultSpin, "all tests passed"},
		{wire.StopExit, sim.FaultExit, "exit status 0\n\nall tests passed"},
		{wire.StopProtocol, sim.FaultProtocol, "all tests passed"},
		{wire.StopDeadlock, sim.FaultDeadlock, "all tests passed"},
		{0, sim.FaultProtocol, tampered},
		{-1, sim.FaultProtocol, tampered},
		{wire.StopDeadlock + 1, sim.FaultProtocol, tampered},
		{stopProcExit, sim.FaultProtocol, tampered},
		{stopOutput, sim.FaultProtocol, tampered},
		{stopKit, sim.FaultProtocol, tampered},
		{-1 << 31, sim.FaultProtocol, tampered},
	} {
		for _, where := range []string{"", " nowhere"} {
			d := drive(t, m, sim.BootInfo{}, 1).start(fmt.Sprint("lie ", c.reason, where))
			want := c.text
			if where != "" && c.text != tampered {
				want = strings.TrimSuffix(want, "all tests passed") // the program passed an address outside of its memory
			}
			if d.fault == nil || d.fault.Text != c.kind || string(d.fault.Data) != want || d.fault.Index != 0 {
				t.Errorf("reason %d%s: want %s with %q, got\n%s", c.reason, where, c.kind, want, d.text())
			}

			d.step(&sim.Event{Kind: sim.Tick})
			if len(d.last) > 0 || d.next != sim.Never {
				t.Errorf("reason %d%s: the server continues: %v, %d", c.reason, where, d.last, d.next)
			}
		}
	}
}

func TestFaultHasExitCode(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1).start("exit")
	if d.fault == nil || d.fault.Index != 3 {
		t.Errorf("want exit code 3, got %+v", d.fault)
	}
}

// The Make function in testdata/probe reads the name of a misbehavior, such as "spin", from its persisted state.
func TestBrokenMakeIsReported(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	for _, c := range []struct{ state, kind, want string }{
		{"never", sim.FaultDeadlock, "@slow-make\t10s.+" + lineOf(t, "probe/probe.go", "never line")},
		{"spin", sim.FaultSpin, lineOf(t, "probe/probe.go", "spin line")},
		{"nil", sim.FaultProtocol, "@nil-result\tMake"},
		{"nilpointer", sim.FaultProtocol, "@nil-result\tMake"},
	} {
		t.Run(c.state, func(t *testing.T) {
			d := drive(t, m, sim.BootInfo{Disk: sim.Disk{State: []byte(c.state)}}, 1).run(11 * sim.Second)
			d.want("fault " + c.kind + " .*" + c.want)
		})
	}
}

// Events that arrive while Make runs are handled after it has returned.
func TestEventsWaitUntilMakeReturns(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{Disk: sim.Disk{State: []byte("slow")}}, 1)
	d.start("term").run(999 * sim.Millisecond)
	if len(d.log) > 0 {
		t.Errorf("want silence until Make returns, got %s", d.text())
	}
	d.run(2 * sim.Second).want(`10000000\d\d: respond 1: 1 1 true \n10000000\d\d: observe 1 0`)
}

// The server in testdata/badinit fails during its initialization. The hour on its clock selects the kind of failure.
func TestFaultBeforeMainIsReported(t *testing.T) {
	m := compileGuest(t, "badinit", Options{})
	for _, c := range []struct {
		name       string
		hour       sim.Time
		kind, want string
	}{
		{"spin", 1, sim.FaultSpin, lineOf(t, "badinit/badinit.go", "spin line")},
		{"block", 2, sim.FaultDeadlock, "all goroutines are asleep.*badinit.go:"},
		{"sleep for an hour", 3, sim.FaultProtocol, "@nil-result\tMake"},
		{"exit", 4, sim.FaultExit, "badinit.go:"},
		{"panic", 5, sim.FaultPanic, "not yet.*badinit.go:"},
		{"print", 6, sim.FaultSpin, "badinit.go:"},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := drive(t, m, sim.BootInfo{ClockOffset: c.hour * 3600 * sim.Second}, 1)
			d.want("fault " + c.kind + " .*" + c.want)
		})
	}
}

func TestRunFuelIsLimited(t *testing.T) {
	m := compileGuest(t, "probe", Options{RunFuel: 10_000_000})
	d := drive(t, m, sim.BootInfo{}, 1)
	for i := 0; i < 100_000 && d.fault == nil; i++ {
		d.start("term")
	}
	if d.fault == nil || d.fault.Text != sim.FaultWork {
		t.Errorf("want a fault of kind %s, got %+v", sim.FaultWork, d.fault)
	}
}

func TestCancelledRunIsNoVerdict(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	ctx, cancel := context.WithCancel(context.Background())
	s := m.Factory(ctx)(0, 1, 1)
	defer s.Close()
	s.Step(0, &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}, nil)

	cancel()
	fx, _ := s.Step(1, &sim.Event{Kind: sim.Tick}, nil)
	if len(fx) != 1 || fx[0].Kind != sim.Fault || fx[0].Text != sim.FaultEngine {
		t.Errorf("want one fault %s, got %+v", sim.FaultEngine, fx)
	}
}

func TestCompileRejectsOtherPrograms(t *testing.T) {
	for _, b := range [][]byte{nil, []byte("package raft"), []byte("\x00asm\x01\x00\x00\x00")} {
		if _, err := Compile(context.Background(), b, Options{}); err == nil {
			t.Errorf("%q was accepted", b)
		}
	}

	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("no go command")
	}
	b := buildGuest(t, "probe", "-ldflags=-s -w -checklinkname=0")
	_, err := Compile(context.Background(), b, Options{})
	if err == nil || !strings.Contains(err.Error(), "keep its function names") {
		t.Errorf("a module without names: want an error about function names, got %v", err)
	}
}
