package exectrace

// This file records the way of a command through a service: the call of Start, the ApplyMsg, and the channel that takes
// the result to the handler. It reads them from the arguments of Start and of the runtime's channel functions, so it
// doesn't depend on the names in the student's service.

import (
	"reflect"
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A Log lists what passes between the services and their Rafts. Each list is in execution order.
type Log struct {
	Starts     []*Start
	Deliveries []*Delivery
	Sends      []*Send
}

// A Start is a call of Raft's Start, on a leader or on a follower.
type Start struct {
	At       int      // the position of the goroutine's last statement before the call
	Command  *Value   // nil if it can't be read
	Channels []uint64 // the addresses of the channels from which the goroutine then tries to receive

	// Index, Term and IsLeader are the results, if the call has returned.
	Returned    bool
	Index, Term int64
	IsLeader    bool

	depth uint64 // the size of the goroutine's stack when Start begins
}

// A Delivery is a message that a service receives from applyCh.
type Delivery struct {
	Server    int
	Goroutine int32
	At        int // the position of the first statement after the receive
	Done      int // the position at which the service turns to applyCh again, or -1

	Index    int64  // of the command or the snapshot
	Command  *Value // as it was at the delivery; nil if there is none, or if it can't be read
	Snapshot string

	// Takeover is set if the receiver has passed the command's ApplyMsg on to another goroutine. See takeovers.go.
	Takeover *Takeover
}

// A Send is a service's attempt to send on a channel.
type Send struct {
	At       int // the position of the goroutine's last statement before the attempt
	Channel  uint64
	IsSignal bool // the element is too simple to be a result, such as a bool
}

// Byte offsets in the structs of Go's runtime.
const (
	channelElem = 40 // in a channel: the type of its elements
	stackTop    = 8  // in a goroutine: the upper end of its stack, which follows the lower end
)

// Byte offsets from the stack pointer at the beginning of Start. The results follow the arguments.
const (
	startCommand = 2 * wordSize
	startIndex   = 4 * wordSize
	startTerm    = 5 * wordSize
	startLeader  = 6 * wordSize
)

// A logWatcher fills the Log for one server until it crashes. Its maps by goroutine use the goroutine's address.
type logWatcher struct {
	types    map[uint64]*goType
	messages map[uint64]map[string]goField // by type: the fields of an ApplyMsg, or nil for any other type
	inUse    map[uint32]bool               // the goroutines that have run the service's code
	starts   map[uint32]*Start             // by goroutine: its last call
	receives map[uint32][]receive          // by goroutine: the receives of an ApplyMsg that are in progress

	// applyCh is the first channel that delivers an ApplyMsg. A service may pass the message on through other channels.
	applyCh  uint64
	current  *Delivery // the message that the service is busy with, or nil
	readings int       // stateWatcher.readings when that message arrived

	receiver int32                   // the goroutine that received the last message
	untaken  map[messageID]*Delivery // the commands that only their receiver has looked at
	unpacks  map[uint32]bool         // by goroutine: whether its last block has looked into an ApplyMsg
}

// A receive tells where an ApplyMsg will arrive. Stacks move, so a place on a stack is relative to its top.
type receive struct {
	channel, at uint64
	onStack     bool
}

func newLogWatcher() logWatcher {
	return logWatcher{
		types: map[uint64]*goType{}, messages: map[uint64]map[string]goField{}, inUse: map[uint32]bool{},
		starts: map[uint32]*Start{}, receives: map[uint32][]receive{},
		untaken: map[messageID]*Delivery{}, unpacks: map[uint32]bool{},
	}
}

// watchCall handles the probe at the beginning of Start or of a channel operation in the goroutine g.
func (s *tracedServer) watchCall(m memory, number int, g uint32, sp uint64) {
	if !s.log.inUse[g] {
		return
	}

	arg := func(i uint64) uint64 { return m.word(sp + wordSize*(i+1)) }
	switch number {
	case instrument.ProbeStart:
		s.beginStart(m, g, sp)
	case instrument.ProbeSend:
		s.beginSend(m, g, arg(0))
	case instrument.ProbeReceive:
		s.beginReceive(m, g, arg(0), arg(1))
	case instrument.ProbeSelect:
		// Each case has a channel and the address of an element. The sends come first.
		cases, sends, receives := arg(0), arg(3), arg(4)
		for i := range min(sends+receives, maxParts) {
			if c := cases + 2*wordSize*i; i < sends {
				s.beginSend(m, g, m.word(c))
			} else {
				s.beginReceive(m, g, m.word(c), m.word(c+wordSize))
			}
		}
	}
}

// afterStatement queues an update of the Log, which gets the position of the last statement of the goroutine g.
func (s *tracedServer) afterStatement(g uint32, update func(log *Log, at int)) {
	id := s.goroutines[g]
	s.markUpdate(func(t *Trace) {
		if at := t.Goroutine(id).Last; at >= 0 {
			update(&t.Log, at)
		}
	})
}

// markUpdate queues an update of the trace. Like any pending mark, it is dropped if the server crashes first.
func (s *tracedServer) markUpdate(update func(*Trace)) {
	s.mark(updated, int32(len(s.r.updates)))
	s.r.updates = append(s.r.updates, update)
}

func (s *tracedServer) beginStart(m memory, g uint32, sp uint64) {
	start := &Start{Command: s.readCommand(m, sp+startCommand), depth: m.word(uint64(g)+stackTop) - sp}
	s.log.starts[g] = start
	s.afterStatement(g, func(log *Log, at int) {
		start.At = at
		if n := len(log.Starts); n > 0 && log.Starts[n-1].At == at {
			log.Starts = log.Starts[:n-1] // one Start wraps another
		}
		log.Starts = append(log.Starts, start)
	})
}

func (s *tracedServer) beginSend(m memory, g uint32, channel uint64) {
	send := &Send{Channel: channel}
	if channel != 0 {
		t := m.word(channel + channelElem)
		send.IsSignal = m.word(t) == 0 || m.kind(t) <= reflect.Uint64
	}
	s.afterStatement(g, func(log *Log, at int) {
		send.At = at
		log.Sends = append(log.Sends, send)
	})
}

// beginReceive notes that g begins to receive from a channel into the address `to`, which is 0 if it drops the value.
func (s *tracedServer) beginReceive(m memory, g uint32, channel, to uint64) {
	w := &s.log
	if channel == 0 {
		return
	}
	if start := w.starts[g]; start != nil && len(start.Channels) < maxParts && !slices.Contains(start.Channels, channel) {
		start.Channels = append(start.Channels, channel)
	}
	if (w.applyCh != 0 && channel != w.applyCh) || w.messageFields(m, channel) == nil {
		return
	}

	s.finishDelivery(m)
	r := receive{channel: channel, at: to}
	if top := m.word(uint64(g) + stackTop); m.word(uint64(g)) <= to && to < top {
		r.at, r.onStack = top-to, true
	}
	if to != 0 && !slices.Contains(w.receives[g], r) {
		w.receives[g] = append(w.receives[g], r)
	}
}

func (s *tracedServer) finishDelivery(m memory) {
	d := s.log.current
	if d == nil {
		return
	}
	if s.state.roots != nil && s.state.readings == s.log.readings {
		// The line table can hide a small assignment. The next goroutine that stores something would seem to make it.
		s.readState(m, false)
	}
	s.log.current = nil
	s.markUpdate(func(t *Trace) { d.Done = len(t.Marks) - 1 })
}

// messageFields returns the fields of a channel's element type by name, or nil if that type isn't an ApplyMsg.
func (w *logWatcher) messageFields(m memory, channel uint64) map[string]goField {
	t := m.word(channel + channelElem)
	fields, known := w.messages[t]
	if known || m.kind(t) != reflect.Struct {
		return fields
	}

	fields = map[string]goField{}
	for i := range min(m.word(t+typeList+wordSize), maxCells) {
		f := m.word(t+typeList) + fieldSize*i
		fields[m.name(m.word(f))] = goField{t: m.word(f + wordSize), offset: m.word(f + 2*wordSize)}
	}
	if fields["CommandValid"].t == 0 || fields["CommandIndex"].t == 0 || m.kind(fields["Command"].t) != reflect.Interface {
		fields = nil
	}
	w.messages[t] = fields
	return fields
}

// resume is called before each basic block of the goroutine g. It records what g has just got from Start or from applyCh.
func (s *tracedServer) resume(m memory, g uint32, sp uint64) {
	w := &s.log
	w.inUse[g] = true
	if start := w.starts[g]; start != nil && !start.Returned {
		// Start can call code with probes, such as a Persister or a command's String method, long before it returns.
		if entry := m.word(uint64(g)+stackTop) - start.depth; sp >= entry {
			start.Returned = true
			start.Index, start.Term = int64(m.word(entry+startIndex)), int64(m.word(entry+startTerm))
			start.IsLeader = m.integer(entry+startLeader, 1) != 0
		}
	}

	for _, r := range w.receives[g] {
		if r.onStack {
			r.at = m.word(uint64(g)+stackTop) - r.at
		}
		// The message is zero if the channel is closed, or if a select statement has chosen another case.
		size := m.word(m.word(r.channel + channelElem))
		arrived := slices.ContainsFunc(m.readBytes(r.at, size), func(b byte) bool { return b != 0 })
		if arrived && (w.applyCh == 0 || w.applyCh == r.channel) {
			w.applyCh = r.channel
			s.beginDelivery(m, r.at)
		}
	}
	delete(w.receives, g)
}

func (s *tracedServer) beginDelivery(m memory, message uint64) {
	fields := s.log.messageFields(m, s.log.applyCh)
	number := func(name string) int64 { return m.integer(message+fields[name].offset, m.word(fields[name].t)) }

	d := &Delivery{Server: s.node, Goroutine: s.goroutine, Done: -1}
	if number("CommandValid") != 0 {
		d.Index, d.Command = number("CommandIndex"), s.readCommand(m, message+fields["Command"].offset)
		s.log.untaken[messageID{m.word(message + fields["Command"].offset + wordSize), d.Index}] = d
	} else if f, ok := fields["Snapshot"]; ok && m.kind(f.t) == reflect.Slice {
		d.Index = number("SnapshotIndex")
		d.Snapshot = string(m.readBytes(m.word(message+f.offset), m.word(message+f.offset+wordSize)))
		s.r.spend(len(d.Snapshot) / bytesPerCost)
	}

	s.log.current, s.log.readings, s.log.receiver = d, s.state.readings, d.Goroutine
	s.markUpdate(func(t *Trace) { s.r.arriving[d.Goroutine] = d })
}

// forget is called when the goroutine g ends. The runtime reuses its address.
func (w *logWatcher) forget(g uint32) {
	delete(w.inUse, g)
	delete(w.starts, g)
	delete(w.receives, g)
	delete(w.unpacks, g)
}

func (s *tracedServer) readCommand(m memory, at uint64) *Value {
	r := stateReader{memory: m, types: s.log.types}
	v := r.readInterface(&goType{}, at, nil, 0)
	s.r.spend(r.work/visitsPerCost + r.copied/bytesPerCost)
	if r.work > maxStateWork {
		return nil
	}
	return v
}
