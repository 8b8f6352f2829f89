package exectrace

import (
	"maps"
	"reflect"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Recorder writes the Tape of one run. It is a sim.Watcher.
type Recorder struct {
	// OtherCost, unless it is nil, returns what the run itself has cost so far.
	OtherCost func() int
	// Maps makes it follow the maps of a service instead of the Variables. See Tape.Changes.
	Maps bool
	// Only, unless it is nil, restricts the tape to these nodes and the messages to them.
	Only []int
	// Stacks makes it collect the stacks of all goroutines at the end, unless the tape is full by then.
	Stacks bool

	trace           Trace
	until           sim.Time
	limit           int
	cost, otherCost int
	recordsSeen     int // records
	ended           bool
	running         map[int]sim.Server

	// A server finishes a step before the simulation carries out its effects, and a crash can come between
	// two of them. So the marks of a step wait here.
	pending         []Mark
	writes          []write
	lastGoroutineID int32
}

type write struct {
	name  Variable
	value []int64
}

const (
	recordCost   = 16
	bytesPerCost = 32
)

// NewRecorder returns a Recorder that stops at a violation, after a time, or at a limit for its Cost.
func NewRecorder(code *Code, servers int, until sim.Time, limit int) *Recorder {
	t := Trace{
		Code: code, Servers: servers, Stacks: map[int]string{}, Exited: map[int32]bool{}, ServerTypes: map[int]string{},
		history: map[variableKey][]Version{}, kinds: map[Variable]reflect.Kind{}, optional: map[Variable]bool{},
	}
	return &Recorder{trace: t, until: until, limit: limit, running: map[int]sim.Server{}}
}

// Cost counts probes, records and data, in units that each take about as long as a probe.
func (r *Recorder) Cost() int { return r.cost + r.otherCost }

// Full reports whether the Recorder has reached its limit.
func (r *Recorder) Full() bool { return r.trace.Full }

// Tape returns the tape after the run.
func (r *Recorder) Tape() *Trace { return &r.trace }

// Wrap returns the factory for the run. factory must be for a module with probes.
func (r *Recorder) Wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := &tracedServer{Server: factory(node, incarnation, seed), r: r, node: node, goroutines: map[uint32]int32{}}
		s.Server.(host.Probed).SetProbe(s.probe)
		r.running[node] = s.Server
		return s
	}
}

// Watch implements sim.Watcher.
func (r *Recorder) Watch(rec *sim.Record) {
	r.recordsSeen++
	if r.ended {
		return
	}
	t := &r.trace
	mark := Mark{Kind: Recorded, Server: uint8(rec.Node), index: int32(len(r.trace.records))}
	t.End = min(rec.T, r.until)
	if rec.Kind == sim.RecCrash || rec.Kind == sim.RecFault {
		delete(r.running, rec.Node)
	}
	switch {
	case rec.Kind == sim.RecViolation || rec.T > r.until:
		r.flush()
		r.ended = true
		t.violated = rec.Kind == sim.RecViolation
		r.collectStacks()
		return
	case rec.Node < 0 || rec.Node >= t.Servers || rec.Kind > sim.RecCrash:
		return
	case !r.tracesNode(rec.Node) && (rec.Kind != sim.RecSend || !r.tracesNode(rec.Peer)):
		return
	case rec.Kind == sim.RecObserve && rec.Status == nil, rec.Kind == sim.RecSend && rec.Peer < 0:
		return // a trace may come from anybody
	case rec.Kind == sim.RecPrint:
		t.Prints = append(t.Prints, *rec)
		return
	case rec.Kind == sim.RecCrash && rec.Flag:
		r.pending = nil
	default:
		mark.Goroutine = r.flush()
	}
	kept := record{*rec, len(t.Marks), r.recordsSeen - 1}
	if rec.Status != nil {
		kept.Status = new(*rec.Status)
	}
	t.Marks = append(t.Marks, mark)
	t.records = append(t.records, kept)
	if r.OtherCost != nil {
		r.otherCost = r.OtherCost()
	}
	r.spend(recordCost + (len(rec.Data)+len(rec.More))/bytesPerCost)
}

func (r *Recorder) tracesNode(node int) bool {
	return node < r.trace.Servers && (r.Only == nil || slices.Contains(r.Only, node))
}

func (r *Recorder) collectStacks() {
	for node := range r.trace.Servers {
		if s, ok := r.running[node].(host.Inspector); ok && r.Stacks && r.tracesNode(node) {
			r.trace.Stacks[node] = s.Goroutines()
		}
	}
}

// Write adds a step in which a server changes some variables. It is for tapes that tests write by hand.
func (r *Recorder) Write(node int, values map[Variable][]int64) {
	s := &tracedServer{r: r, node: node, goroutine: 1}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s.declare(name)
		s.markWrite(&cell{name: name, value: values[name]})
	}
	s.mark(Idle, 0)
	r.flush()
}

func (r *Recorder) spend(cost int) {
	r.cost += cost
	if r.Cost() > r.limit {
		r.trace.Full = true
		r.ended = true
	}
}

// flush moves the pending marks before the next effect to the tape. It returns the effect's goroutine.
func (r *Recorder) flush() (goroutine int32) {
	t := &r.trace
	for i, m := range r.pending {
		switch m.Kind {
		case Recorded:
			r.pending = r.pending[i+1:]
			return m.Goroutine
		case Wrote:
			w := r.writes[m.index]
			key := variableKey{int(m.Server), w.name}
			t.history[key] = append(t.history[key], Version{len(t.Marks), w.value})
		}
		t.Marks = append(t.Marks, m)
	}
	r.pending = r.pending[:0]
	r.writes = r.writes[:0]
	return 0
}

// tracedServer watches one incarnation of a server.
type tracedServer struct {
	sim.Server
	r    *Recorder
	node int

	address    uint64
	cells      []*cell
	maps       mapWatcher
	goroutines map[uint32]int32 // by address
	goroutine  int32            // at the last probe
	cellsStale bool             // the student's code has run since the cells were read
}

func (s *tracedServer) isTraced() bool { return !s.r.ended && s.r.tracesNode(s.node) }

func (s *tracedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	fx, next := s.Server.Step(now, ev, fx)
	if s.isTraced() && !ev.More {
		s.mark(Idle, 0)
	}
	return fx, next
}

func (s *tracedServer) mark(kind Kind, index int32) {
	s.r.pending = append(s.r.pending, Mark{Kind: kind, Server: uint8(s.node), Goroutine: s.goroutine, index: index})
}

// markBlock adds the statements of a block. A statement that continues from the block before keeps its one mark.
func (s *tracedServer) markBlock(block int) {
	for i, statement := range s.r.trace.blocks[block] {
		if n := len(s.r.pending); n > 0 {
			last := s.r.pending[n-1]
			if last.Kind == Ran && last.Goroutine == s.goroutine && last.index == statement.number {
				continue
			}
		}
		s.mark(Ran, statement.number)
		added := &s.r.pending[len(s.r.pending)-1]
		added.InBlock = i > 0
		added.RunsInParent = s.r.trace.runsInParent(block, statement)
	}
}

func (s *tracedServer) probe(from host.Memory, number int, goroutine, sp uint32) {
	if !s.isTraced() {
		return
	}
	m, r := memory{from}, s.r
	if r.Maps {
		s.watchMaps(m, number, sp)
	} else if s.cellsStale {
		s.readCells(m)
	}
	s.goroutine = s.goroutines[goroutine]
	if s.goroutine == 0 {
		r.lastGoroutineID++
		s.goroutine, s.goroutines[goroutine] = r.lastGoroutineID, r.lastGoroutineID
	}
	switch block := number - instrument.ProbeBlock; {
	case number == instrument.ProbeEffect:
		s.mark(Recorded, 0)
	case number == instrument.ProbeExit:
		r.trace.Exited[s.goroutine] = true
		delete(s.goroutines, goroutine)
	case number == instrument.ProbeServer && !r.Maps:
		s.findCells(m, uint64(sp)+wordSize)
	case 0 <= block && block < len(r.trace.blocks):
		s.markBlock(block)
		s.cellsStale = true
		r.spend(1 + len(r.trace.blocks[block])/4)
	}
}

// findCells finds the variables of the server in the interface at an address.
func (s *tracedServer) findCells(m memory, at uint64) {
	address, cells := m.findCells(at)
	name := s.r.trace.findDeclaringStruct(cells)
	if s.r.Only != nil && name == "" { // the Raft below a service, whose code has no probes
		return
	}

	s.address = address
	s.cells = cells
	s.r.trace.ServerTypes[s.node] = name
	for _, c := range s.cells {
		s.declare(c.name)
		s.r.trace.kinds[c.name] = c.kind
		s.r.trace.optional[c.name] = c.optional
		c.update(m, s.address)
		s.markWrite(c)
	}
}

func (s *tracedServer) declare(v Variable) {
	if t := &s.r.trace; !slices.Contains(t.Variables, v) {
		t.Variables = append(t.Variables, v)
	}
}

func (s *tracedServer) readCells(m memory) {
	s.cellsStale = false
	for _, c := range s.cells {
		changed, numbers := c.update(m, s.address)
		if changed {
			s.markWrite(c)
			s.r.spend(1 + numbers*wordSize/bytesPerCost)
		}
		s.r.cost += len(c.raw) >> 13 // for comparing them
	}
}

func (s *tracedServer) markWrite(c *cell) {
	s.mark(Wrote, int32(len(s.r.writes)))
	s.r.writes = append(s.r.writes, write{c.name, c.value})
}
