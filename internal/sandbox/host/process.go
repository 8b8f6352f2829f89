package host

import (
	"bytes"
	"errors"

	"github.com/raftlab/raftlab/internal/sandbox/datafile"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A process is the operating system as a sandboxed program sees it: clocks, random numbers, two output streams, and a
// file system in memory. All host functions, the functions that the program imports, operate on a process.
//
// The program runs in steps. In each step, it handles one event, such as a timer, and produces effects, such as
// messages.
type process struct {
	instance    instance
	servers     int // number of servers in the cluster
	seed        uint64
	random      random
	clockOffset int64 // added to this server's wall clock, in ns

	// clock is this server's time in virtual ns. It is never behind the simulation. Each reading advances it by one
	// nanosecond. lastReading is the value that the program read last.
	clock, lastReading int64

	event    []byte       // the encoded event of this step
	fx       []sim.Effect // the effects of this step so far
	deadline sim.Time     // when the program's next timer fires, or sim.Never

	printedBytes  uint64
	wholeOutput   bool // keep all overflow (output beyond PrintKept), and not only the end of each step's
	overflowBytes int  // the size of this step's overflow in fx
	firstOverflow int  // if this step has overflow: an index into fx before which it has none

	hostWork      int64 // fuel charged in this step for data passed to the host
	files         files
	onRequest     func(datafile.Request) // set by WithMonitor, or nil
	types         []byte                 // the program's description of its RPC types, as JSON
	state         []byte                 // the program's encoded fields, which it reports during an inspection
	internedNames map[string]string

	probe       Probe
	probeMemory memory // the program's memory when it last called the callback `probe`

	stopped      stopReason
	runtimeError []byte // the message that Go's runtime prints when a program dies
	midLine      bool   // standard error is in the middle of a line
}

// A stopReason records why a host function stopped the program.
type stopReason struct {
	reason int32 // a constant such as wire.StopSpin or stopOutput; 0 if the program was not stopped
	text   []byte
}

// Reasons for which the host stops a program. The kit, which is our code inside the student's program, can also ask
// for a stop. Package wire defines the kit's reasons.
const (
	stopProcExit = 100 + iota // the program called WASI's proc_exit
	stopOutput                // the program printed more than PrintMax bytes
	stopKit                   // the program sent something that the kit never sends
)

// unknownReason is the message for a program that passes an invalid reason to the host function "stop".
const unknownReason = "unknown exit reason"

// Node numbers in messages must be less than maxNodes.
const maxNodes = 1 << 16

// errStopped is the panic value with which host functions stop the program.
var errStopped = errors.New("the host stopped the program")

func (p *process) beginStep(now sim.Time, event []byte, fx []sim.Effect) {
	p.clock = max(p.clock, int64(now))
	p.event = event
	p.fx = fx
	p.overflowBytes = 0
	p.deadline = sim.Never
	p.runtimeError = p.runtimeError[:0]
}

// stop records why the program must stop, and aborts it by panicking with errStopped.
func (p *process) stop(reason int32, text []byte) {
	// The program controls the length of the text. If it is too long, keep the message at its start and the stack
	// trace at its end.
	if len(text) > maxErrorText {
		text = bytes.Join([][]byte{text[:maxErrorText/8], text[len(text)-maxErrorText/2:]}, []byte(" [...] "))
	}
	p.stopped = stopReason{reason, text}
	panic(errStopped)
}

// burn subtracts n from the program's budget of computation (its fuel), for work that the host does on its behalf.
// Otherwise a program could keep the host busy forever.
func (p *process) burn(n uint32) {
	p.instance.setFuel(p.instance.fuel() - int64(n))
	p.hostWork += int64(n)
}

func (p *process) readClock() int64 {
	p.lastReading = p.clock
	p.clock++
	return p.lastReading
}

// intern converts b to a string. It avoids an allocation for recurring names, such as those of RPC methods.
func (p *process) intern(b []byte) string {
	if s, ok := p.internedNames[string(b)]; ok {
		return s
	}

	s := string(b)
	if p.internedNames == nil {
		p.internedNames = map[string]string{}
	}
	if len(p.internedNames) < 256 && len(s) < 256 {
		p.internedNames[s] = s
	}
	return s
}

// emit decodes and records an effect, such as a message or a save. The kit, which is our code inside the student's
// program, reports each effect as an encoded wire.Frame.
func (p *process) emit(b []byte) {
	var f wire.Frame
	if err := f.Parse(bytes.Clone(b), p.intern); err != nil {
		p.stop(stopKit, []byte(err.Error()))
	}

	switch f.Kind {
	case wire.FxTypes:
		p.types = f.X
		return
	case wire.FxState:
		p.state = f.X
		return
	}

	e, err := Effect(&f, p.servers)
	if err != nil {
		p.stop(stopKit, []byte(err.Error()))
	}
	p.fx = append(p.fx, e)
}

// Effect converts a frame that the sandboxed program sent to an action for the simulator, such as sending a message.
// `servers` is the size of the cluster. Effect handles all kinds of frames except FxTypes and FxState. Package wire
// documents what the fields A, B, C, X and Y mean for each kind.
func Effect(f *wire.Frame, servers int) (sim.Effect, error) {
	e := sim.Effect{Flag: f.Flag != 0}
	switch f.Kind {
	case wire.FxCall, wire.FxReply:
		// A call must go to a server. A reply may also go to a client, whose node ID is higher than those of the
		// servers. The simulation checks that the client exists.
		if f.B >= uint64(servers) && (f.Kind == wire.FxCall || f.B >= maxNodes) {
			return e, errors.New("a message to a server that does not exist")
		}
		e.Kind = sim.Send
		e.To = int(f.B)
		e.Flag = false
		e.Msg = sim.Message{Kind: sim.MsgCall, Call: f.A, Method: f.Name, Body: nilIfEmpty(f.X)}
		if f.Kind == wire.FxReply {
			e.Msg.Kind = sim.MsgReply
		}
	case wire.FxSave:
		e.Kind = sim.Save
		e.Index = f.A
		e.Term = f.B
		e.Data = nilIfEmpty(f.X)
		e.More = nilIfEmpty(f.Y)
	case wire.FxApply:
		e.Kind = sim.Apply
		e.Index = f.A
		e.Data = f.X
	case wire.FxApplySnapshot:
		e.Kind = sim.ApplySnapshot
		e.Index = f.A
		e.Term = f.B
		e.Data = nilIfEmpty(f.X)
	case wire.FxRespond:
		e.Kind = sim.Respond
		e.ID = f.A
		e.Index = f.B
		e.Term = f.C
		e.Data = nilIfEmpty(f.X)
	case wire.FxObserve:
		e.Kind = sim.Observe
		e.Status.Term = f.A
		if e.Flag {
			e.Status.Role = sim.Leader
		}
		e.Flag = false
	case wire.FxNote:
		e.Kind = sim.Note
		e.Text = f.Name
		e.Data = nilIfEmpty(f.X)
	case wire.FxBusy:
		e.Kind = sim.Busy
		e.Text = f.Name
		e.Data = []byte(TrimStack(string(f.X)))
	default:
		return e, errors.New("an effect of an unknown kind")
	}
	return e, nil
}

// nilIfEmpty returns nil instead of an empty slice.
func nilIfEmpty(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	return b
}

// maxErrorText limits the stored message and stack trace of a stopped program, in bytes.
const maxErrorText = 32 << 10

// captureRuntimeError collects the message that Go's runtime prints when a program dies. The message is recognized by
// a write that starts a line with "panic: " or "fatal error: ". The runtime never splits these prefixes across writes.
func (p *process) captureRuntimeError(b []byte) {
	if !p.midLine && (bytes.HasPrefix(b, []byte("panic: ")) || bytes.HasPrefix(b, []byte("fatal error: "))) {
		p.runtimeError = append(p.runtimeError[:0], b...)
	} else if n := maxErrorText - len(p.runtimeError); len(p.runtimeError) > 0 && n > 0 {
		p.runtimeError = append(p.runtimeError, b[:min(n, len(b))]...)
	}
	if len(b) > 0 {
		p.midLine = b[len(b)-1] != '\n'
	}
}
