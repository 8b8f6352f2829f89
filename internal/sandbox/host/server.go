package host

import (
	"context"
	"fmt"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// server runs a student's server in the sandbox, from one boot until the next crash. It implements sim.Server.
type server struct {
	ctx          context.Context
	module       *Module
	process      process
	instance     instance // nil before the boot and after Close
	runFuel      *int64   // the remaining budget for computation, shared by all servers in the simulation
	counters     CounterCopy
	dead         bool
	encodedState []byte // the student's variables, as reported in the last call of server.inspect
	buf          []byte // reused for encoding events
}

func newServer(ctx context.Context, m *Module, seed uint64, runFuel *int64, shared *Counters) *server {
	s := &server{
		ctx: ctx, module: m, runFuel: runFuel, counters: CounterCopy{Shared: shared},
		process: process{seed: seed, random: newRandom(seed)},
	}
	if m.options.Probed {
		s.SetProbe(func(Memory, int, uint32, uint32) {})
	}
	return s
}

// Close implements sim.Server.
func (s *server) Close() {
	s.dead = true
	if s.instance != nil {
		s.instance.close()
		s.instance = nil
	}
}

// detachedFuel is the budget of a server after Detach. It is small, because many programs spin after Kill.
const detachedFuel = 500_000

// Detach gives the server its own budget and counters, so that its further steps can't affect its simulation.
func (s *server) Detach() {
	s.runFuel = new(int64(detachedFuel))
	s.counters.Shared = new(*s.counters.Shared)
}

// Step implements sim.Server.
func (s *server) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch {
	case ev.Kind == sim.Tick && !ev.Thawed:
		return s.run(now, nil, fx)
	case ev.Kind == sim.Boot:
		return s.boot(now, ev.Boot, fx)
	}

	f := Frame(ev, s.process.seed)
	if f.Kind == 0 {
		return s.fail(fx, sim.FaultEngine, "unknown event", 0)
	}
	return s.deliver(now, f, fx)
}

// Frame converts a simulator event to the message ("frame") that is passed into the sandboxed program. seed is the
// server's seed. The result's Kind is 0 for events that need no message, such as a timer firing. Package wire explains
// what the fields A, B and so on mean for each Kind.
func Frame(ev *sim.Event, seed uint64) wire.Frame {
	var more byte
	if ev.More {
		more = 1
	}

	switch ev.Kind {
	case sim.Tick:
		if ev.Thawed {
			return wire.Frame{Kind: wire.EvThaw}
		}

	case sim.Boot:
		b := ev.Boot
		config, _ := b.Config.(wire.ServerConfig)
		flag := byte(config.Preempt)
		if config.SlowPolls {
			flag |= wire.BootSlowPolls
		}
		return wire.Frame{
			Kind: wire.EvBoot, Flag: flag, A: uint64(b.Me),
			B: uint64(b.Servers) | uint64(config.GroupSize)<<32 | uint64(config.Habits)<<48,
			C: uint64(max(config.SnapshotEvery, config.MaxRaftState)), Name: config.Component,
			D: sim.NewRNG(seed, streamPreempt).Uint64(), X: b.Disk.State, Y: b.Disk.Snapshot,
		}

	case sim.Receive:
		f := wire.Frame{Kind: wire.EvCall, A: ev.Msg.Call, B: uint64(ev.From), Name: ev.Msg.Method, X: ev.Msg.Body}
		if ev.Msg.Kind == sim.MsgReply {
			f.Kind = wire.EvReply
		}
		f.Flag = more
		return f

	case sim.CallFailed:
		return wire.Frame{Kind: wire.EvFailed, Flag: more, A: ev.Msg.Call}

	case sim.RequestOp:
		f := wire.Frame{Kind: requestKinds[request.Op(ev.Req.Op)], A: ev.Req.ID, B: ev.Req.Index, X: ev.Req.Data}
		// Any request that is not in requestKinds is an operation for a client, such as Get.
		if f.Kind == 0 {
			f.Kind = wire.EvInvoke
			f.Name = ev.Req.Op
		}
		f.Flag = more
		return f
	}
	return wire.Frame{}
}

var requestKinds = map[request.Op]byte{
	request.Start: wire.EvStart, request.Snapshot: wire.EvSnapshot,
	request.Pause: wire.EvPause, request.Resume: wire.EvResume, request.Dump: wire.EvDump, request.Kill: wire.EvKill,
	request.BeginHolds: wire.EvBeginHolds, request.EndHolds: wire.EvEndHolds,
}

var typesRequest = wire.Frame{Kind: wire.EvTypes}

// deliver encodes the event f, and lets the program handle it.
func (s *server) deliver(now sim.Time, f wire.Frame, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	s.buf = f.Append(s.buf[:0])
	return s.run(now, s.buf, fx)
}

// boot creates the WebAssembly instance, initializes the program, and delivers the boot event.
func (s *server) boot(now sim.Time, b *sim.BootInfo, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if s.instance != nil || s.dead {
		return s.fail(fx, sim.FaultEngine, "the server has booted before", 0)
	}

	s.process.beginStep(now, nil, fx)
	s.process.clockOffset = int64(b.ClockOffset)
	s.process.servers = b.Servers
	s.counters.Client = b.Me >= b.Servers

	var err error
	s.instance, err = s.module.engine.instantiate(&s.process)
	if err != nil {
		return s.fail(fx, sim.FaultEngine, "could not create an instance: "+err.Error(), 0)
	}
	s.process.instance = s.instance

	if fx, ok := s.runCode(s.instance.initialize); !ok {
		return fx, sim.Never
	}
	return s.deliver(now, Frame(&sim.Event{Kind: sim.Boot, Boot: b}, s.process.seed), s.process.fx)
}

// run lets the program handle one encoded event. `frame` is empty if a timer fired. run appends the program's actions,
// such as messages and saves, to fx. It also returns the time at which the next timer fires.
func (s *server) run(now sim.Time, frame []byte, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if s.dead {
		return fx, sim.Never
	}
	if s.instance == nil {
		return s.fail(fx, sim.FaultEngine, "got an event before the boot", 0)
	}
	if err := s.ctx.Err(); err != nil {
		return s.fail(fx, sim.FaultEngine, "the run was cancelled: "+err.Error(), 0)
	}

	frame = s.counters.Before(frame)
	s.process.beginStep(now, frame, fx)
	fx, ok := s.runCode(func() error { return s.instance.step(int32(len(frame)), int64(now)) })
	s.process.fx = nil
	if !ok {
		return fx, sim.Never
	}
	return s.counters.After(fx), s.process.deadline
}

// runCode calls into the program, with a budget for computation ("fuel"). There is one budget for each event and one
// for the whole run, and the smaller applies. runCode returns the program's actions, and whether the program is still
// running.
func (s *server) runCode(code func() error) ([]sim.Effect, bool) {
	fuel := min(s.module.options.StepFuel, *s.runFuel)
	s.instance.setFuel(fuel)
	s.process.hostWork = 0
	err := code()

	left := s.instance.fuel()
	*s.runFuel -= fuel - left

	if err == nil && left >= 0 {
		return s.process.fx, true
	}

	kind, text, exitCode := s.process.diagnose(err, left, s.instance.exitCode())
	if kind == sim.FaultSpin {
		switch {
		case fuel < s.module.options.StepFuel && *s.runFuel <= 0:
			// The program got a smaller budget than usual for this event, because the whole run's budget was almost
			// used up. So it is not necessarily in an endless loop.
			kind = sim.FaultWork
		case s.process.hostWork > fuel/2:
			// The program spent most of its budget on writing to the disk, the network or its output. Report the
			// amount in MiB.
			text = wire.Cause("handed-over", fmt.Sprint(s.process.hostWork>>20)) + "\n" + text
		}
	}
	fx, _ := s.fail(s.process.fx, kind, text, exitCode)
	return fx, false
}

// fail stops the server, and appends the reason to fx. kind is a constant such as sim.FaultPanic, and `code` is the
// exit code, if any.
func (s *server) fail(fx []sim.Effect, kind, text string, code int64) ([]sim.Effect, sim.Time) {
	s.Close()
	return append(fx, sim.Effect{Kind: sim.Fault, Text: kind, Data: []byte(text), Index: uint64(code)}), sim.Never
}
