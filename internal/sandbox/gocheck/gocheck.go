// Package gocheck checks that the sandbox works with the installed Go release. The sandbox depends on private parts of
// Go's runtime, which any release can change. So before the grader uses a new release, it compiles the small server in
// grader/build/internal/selftest and passes the module to the check from [Using].
package gocheck

import (
	"context"
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Using returns the check. It stores its machine code in cacheDir, unless that is "". Most of that code is Go's
// runtime, which then needn't be compiled again for the student's server.
func Using(cacheDir string) func(ctx context.Context, wasm []byte) error {
	return func(ctx context.Context, wasm []byte) error { return run(ctx, wasm, host.Options{CacheDir: cacheDir}) }
}

// run returns an error if `wasm`, the compiled server from grader/build/internal/selftest, misbehaves in the sandbox.
// It checks that the server returns control when all its goroutines are blocked, that sleeping takes as long as it
// should, and that endless loops and endless recursion are stopped. It runs the checks twice, and expects identical
// results.
func run(ctx context.Context, wasm []byte, o host.Options) error {
	m, err := host.Compile(ctx, wasm, o)
	if err != nil {
		return err
	}
	defer m.Close()

	first, err := runChecks(m.Factory(ctx))
	if err != nil {
		return err
	}
	second, err := runChecks(m.Factory(ctx))
	if err != nil {
		return err
	}

	if first != second {
		return fmt.Errorf("expected the same effects from the same seed, found\n%s\nand\n%s", first, second)
	}
	return nil
}

// runChecks runs each check on a new server, and returns a log of the servers' outputs and timers.
func runChecks(factory sim.Factory) (string, error) {
	var log strings.Builder
	for _, check := range []func(*testServer) error{checkIdle, checkClock, checkBusy, checkSpin, checkStack} {
		s := &testServer{server: factory(0, 1, 1), log: &log} // node 0, first start, seed 1
		err := check(s)
		s.server.Close()
		if err != nil {
			return "", err
		}
	}
	return log.String(), nil
}

// A testServer sends events directly to the server of grader/build/internal/selftest, without a simulation. That server
// runs a timer every 10 ms, and its Start method takes commands such as "spin".
type testServer struct {
	server   sim.Server
	now      sim.Time
	deadline sim.Time // when the server's next timer fires
	log      *strings.Builder
}

func (s *testServer) step(ev sim.Event) []sim.Effect {
	var fx []sim.Effect
	fx, s.deadline = s.server.Step(s.now, &ev, nil)
	fmt.Fprintf(s.log, "%d: next %d\n", s.now, s.deadline)
	for _, e := range fx {
		fmt.Fprintf(s.log, "\t%+v\n", e)
	}
	return fx
}

func (s *testServer) boot() error {
	s.now = 5 * sim.Millisecond
	fx := s.step(sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 1}})
	return s.expectDeadline(fx, 10*sim.Millisecond)
}

func (s *testServer) start(command string) []sim.Effect {
	req := &sim.Request{ID: 1, Op: string(request.Start), Data: wire.AppendCommand(nil, command)}
	return s.step(sim.Event{Kind: sim.RequestOp, Req: req})
}

func (s *testServer) tick() []sim.Effect {
	s.now = s.deadline
	return s.step(sim.Event{Kind: sim.Tick})
}

// clockSlack is the tolerance for measured times. A server's clock advances by 1 ns whenever it is read.
const clockSlack = sim.Microsecond

// expectDeadline checks that the server handled the latest event without crashing, and that its next timer is due
// after the given duration. fx is the server's output for that event.
func (s *testServer) expectDeadline(fx []sim.Effect, after sim.Time) error {
	if e := findEffect(fx, sim.Fault); e != nil {
		return fmt.Errorf("expected the server to wait, found a fault: %s: %s", e.Text, e.Data)
	}
	if d := s.deadline - s.now; d < after || d > after+clockSlack {
		return fmt.Errorf("expected a step to end with a deadline %d ns later, found %d", after, d)
	}
	return nil
}

func findEffect(fx []sim.Effect, kind sim.EffectKind) *sim.Effect {
	for i := range fx {
		if fx[i].Kind == kind {
			return &fx[i]
		}
	}
	return nil
}

// describeResponse formats the index that Start returned, for an error message. e is nil if Start did not return.
func describeResponse(e *sim.Effect) string {
	if e == nil {
		return "no answer"
	}
	return fmt.Sprintf("the answer %d", e.Index)
}

// checkIdle checks that an idle server returns control after each timer, and reports when its next timer is due.
func checkIdle(s *testServer) error {
	if err := s.boot(); err != nil {
		return err
	}

	const ticks = 50
	for range ticks {
		if err := s.expectDeadline(s.tick(), 10*sim.Millisecond); err != nil {
			return err
		}
	}

	e := findEffect(s.start("ticks"), sim.Respond)
	if e == nil || e.Index != ticks {
		return fmt.Errorf("expected the server to report that its timer fired %d times, found %s", ticks, describeResponse(e))
	}
	return nil
}

// checkClock checks that a sleep of 25 ms takes 25 ms, also by the server's own clock.
func checkClock(s *testServer) error { return s.expectDuration("clock", clockSlack) }

// checkBusy checks that time passes in a loop that never waits.
func checkBusy(s *testServer) error { return s.expectDuration("busy", 2*sim.Millisecond) }

// expectDuration checks that a command takes between 25 ms and 25 ms + slack, both in simulated time and by the
// server's own measurement. The server's Start method returns that measurement, in ns, instead of a log index.
func (s *testServer) expectDuration(command string, slack sim.Time) error {
	if err := s.boot(); err != nil {
		return err
	}

	begin := s.now
	e := findEffect(s.start(command), sim.Respond)
	for range 50 {
		if e != nil || s.deadline == sim.Never {
			break
		}
		e = findEffect(s.tick(), sim.Respond)
	}

	const want = 25 * sim.Millisecond
	elapsed := s.now - begin
	onTime := elapsed >= want && elapsed <= want+slack
	measuredOnTime := e != nil && sim.Time(e.Index) >= want-clockSlack && sim.Time(e.Index) <= want+slack
	if !onTime || !measuredOnTime {
		return fmt.Errorf("expected the command %q to take %d ns, found %s after %d ns",
			command, want, describeResponse(e), elapsed)
	}
	return nil
}

// checkSpin checks that an endless loop is stopped, and that the stack trace names the looping function.
func checkSpin(s *testServer) error { return s.expectFault("spin", sim.FaultSpin, "(*Raft).Start") }

// checkStack checks that endless recursion is stopped.
func checkStack(s *testServer) error { return s.expectFault("stack", sim.FaultStack, "") }

// expectFault checks that a command stops the server with the given kind of fault, and that the stack trace contains
// the given function name.
func (s *testServer) expectFault(command, fault, function string) error {
	if err := s.boot(); err != nil {
		return err
	}

	fx := s.start(command)
	e := findEffect(fx, sim.Fault)
	if e == nil {
		return fmt.Errorf("expected the command %q to stop the server, but it is still running", command)
	}
	if e.Text != fault || !strings.Contains(string(e.Data), function) {
		return fmt.Errorf("expected the command %q to end the server with the fault %q in %s, found %q:\n%s",
			command, fault, function, e.Text, e.Data)
	}
	return nil
}
