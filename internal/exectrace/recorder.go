package exectrace

import (
	"maps"
	"reflect"
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Recorder builds the execution trace of one run from two sources. Its method Watch receives the simulator's events.
// Its method Wrap creates servers that report each probe that they execute. A probe is a callback that the grader
// inserted into the compiled code, for example before each basic block.
type Recorder struct {
	// OtherCost, if not nil, returns the cost of running the servers so far. It is included in Cost.
	OtherCost func() int
	// Service makes the Recorder trace the whole state of a service instead of the server's Variables. Trace.States
	// returns the result.
	Service bool
	// Log makes the Recorder fill Trace.Log. The traced code must be that of a service, without its Raft.
	Log bool
	// Only, if not nil, restricts the trace to the listed nodes and the messages sent to them.
	Only []int
	// Follows, if not nil, chooses the variables to trace from Trace.Variables, whenever a server starts. Reading the
	// variables after each basic block is the main cost of a trace.
	Follows func(*Trace) []Variable
	// Stacks requests the stacks of all goroutines at the end of the trace, and the records of locks. The stacks are
	// not collected if the cost limit is reached first.
	Stacks bool

	trace           Trace
	until           sim.Time
	limit           int
	cost, otherCost int
	recordsSeen     int
	ended           bool
	running         map[int]sim.Server // the servers that are up, by node ID

	// pending holds the trace entries (marks) for the event that a server is handling. They are not in the trace yet,
	// because a crash may still cancel them.
	//
	// The server's code handles the whole event first. Then the simulator carries out the effects, such as sends and
	// saves, and may crash the server between two of them. So each effect has a placeholder of kind Recorded in this
	// list. The marks before a placeholder move to the trace only when the effect really happens.
	pending         []Mark
	writes          []write        // the values for the pending marks of kind Wrote
	updates         []func(*Trace) // for the pending marks of kind updated
	lastGoroutineID int32
	statements      statementCounter

	requests requestTracker
	arriving map[int32]*Delivery // by goroutine: a delivery that gets the position of its next statement
}

// A write is a new version of a variable. Its position is unknown until it moves to the trace.
type write struct {
	name Variable
	Version
}

// Costs, in the units of Recorder.Cost.
const (
	recordCost   = 16 // the cost of keeping one simulator event
	bytesPerCost = 32 // the number of stored bytes that cost 1
)

// NewRecorder returns a Recorder that stops at the first violation, when the virtual time passes `until`, or when its
// Cost exceeds `limit`.
func NewRecorder(code *Code, servers int, until sim.Time, limit int) *Recorder {
	t := Trace{
		Code: code, Servers: servers, Stacks: map[int]string{}, Exited: map[int32]bool{}, ServerTypes: map[int]string{},
		history: map[variableKey][]Version{}, kinds: map[Variable]reflect.Kind{}, optional: map[Variable]bool{},
		isText: map[Variable]bool{}, requestsByID: map[requestID]*Request{}, cut: map[[2]int]bool{},
		locks: map[int]*lockTable{},
	}
	return &Recorder{
		trace: t, until: until, limit: limit, running: map[int]sim.Server{},
		requests: newRequestTracker(), arriving: map[int32]*Delivery{},
	}
}

// Cost estimates the work spent on tracing so far. One unit is roughly the time that it takes to trace one basic
// block.
func (r *Recorder) Cost() int { return r.cost + r.otherCost }

// Full reports whether recording stopped because Cost exceeded the limit that was passed to NewRecorder.
func (r *Recorder) Full() bool { return r.trace.Full }

// Ended reports whether recording has stopped, for any reason.
func (r *Recorder) Ended() bool { return r.ended }

// Trace returns the execution trace. Call it after the run.
func (r *Recorder) Trace() *Trace {
	r.trace.isOfService = r.Log
	return &r.trace
}

// Wrap returns a factory whose servers report the code that they execute to r. The given factory must use a
// WebAssembly module that was instrumented for tracing.
func (r *Recorder) Wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := &tracedServer{Server: factory(node, incarnation, seed), r: r, node: node, goroutines: map[uint32]int32{}}
		s.log = newLogWatcher()
		s.program = s.Server.(host.Probed)
		s.program.SetProbe(s.probe)
		r.running[node] = s.Server
		if !r.ended { // the run can go on, and restart the server, after the trace has ended
			r.trace.locks[node] = newLockTable()
		}
		return s
	}
}

// Watch implements sim.Watcher.
func (r *Recorder) Watch(rec *sim.Record) {
	r.recordsSeen++
	if r.ended {
		return
	}

	at := r.add(rec)
	if !r.ended || at >= 0 {
		r.requests.watch(&r.trace, rec, at)
	}
}

// add adds a simulator event to the trace. It returns the event's position, or -1 if Trace.Marks omits the event.
func (r *Recorder) add(rec *sim.Record) (at int) {
	t := &r.trace
	mark := Mark{Kind: Recorded, Server: uint8(rec.Node), index: int32(len(r.trace.records))}
	t.End = min(rec.T, r.until)
	t.trackFreezes(rec)
	if rec.Kind == sim.RecCrash || rec.Kind == sim.RecFault {
		delete(r.running, rec.Node)
	}

	switch {
	case rec.Kind == sim.RecViolation || rec.T > r.until:
		r.flush()
		r.ended = true
		t.violated = rec.Kind == sim.RecViolation
		r.collectStacks()
		return -1
	case rec.Kind == sim.RecInvoke || rec.Kind == sim.RecReturn:
		t.Operations = append(t.Operations, *rec)
		return -1
	case rec.Node < 0 || rec.Node >= t.Servers || rec.Kind > sim.RecCrash:
		return -1
	case !r.tracesNode(rec.Node) && (rec.Kind != sim.RecSend || !r.tracesNode(rec.Peer)):
		return -1
	case rec.Kind == sim.RecObserve && rec.Status == nil, rec.Kind == sim.RecSend && rec.Peer < 0:
		// The record is malformed. Records can come from a trace file, which is untrusted.
		return -1
	case rec.Kind == sim.RecPrint:
		t.Prints = append(t.Prints, *rec)
		return -1
	case rec.Kind == sim.RecCrash && rec.Flag:
		// The server crashed during a step, so the rest of that step never happened.
		r.pending = nil
	default:
		mark.Goroutine = r.flush()
	}

	kept := record{Record: *rec, at: len(t.Marks), number: r.recordsSeen - 1}
	if rec.Status != nil {
		kept.Status = new(*rec.Status)
	}
	t.Marks = append(t.Marks, mark)
	t.records = append(t.records, kept)
	r.statements = statementCounter{}

	if r.OtherCost != nil {
		r.otherCost = r.OtherCost()
	}
	r.spend(recordCost + (len(rec.Data)+len(rec.More))/bytesPerCost)
	return kept.at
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

// Write adds a step in which a server sets the given variables. Tests use it to build traces by hand.
func (r *Recorder) Write(node int, values map[Variable][]int64) {
	s := &tracedServer{r: r, node: node, goroutine: 1}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s.declare(name)
		r.trace.kinds[name] = reflect.Int
		s.markWrite(&cell{name: name, value: values[name]})
	}
	s.mark(Idle, 0)
	r.flush()
}

// Execute adds the statements on the given lines of a file, each in its own basic block. Like Write, it is for tests.
func (r *Recorder) Execute(node int, file string, lines ...int) {
	s := &tracedServer{r: r, node: node, goroutine: 1}
	for _, line := range lines {
		s.mark(Ran, r.trace.At(file, line).number)
	}
	r.flush()
}

// ExecuteBlock is like Execute, but puts all statements into one basic block.
func (r *Recorder) ExecuteBlock(node int, file string, lines ...int) {
	first := len(r.trace.Marks)
	r.Execute(node, file, lines...)
	for at := first + 1; at < len(r.trace.Marks); at++ {
		r.trace.Marks[at].InBlock = true
	}
}

func (r *Recorder) spend(cost int) {
	r.cost += cost
	if r.Cost() > r.limit {
		r.trace.Full = true
		r.ended = true
	}
}

// flush moves entries from r.pending to the trace, until it reaches the server's next effect, such as a send or a
// save. It returns the ID of the goroutine that caused that effect, or 0 if no effect is pending.
func (r *Recorder) flush() (goroutine int32) {
	t := &r.trace
	for i, m := range r.pending {
		switch m.Kind {
		case Recorded:
			r.pending = r.pending[i+1:]
			return m.Goroutine
		case updated:
			r.updates[m.index](t)
			continue
		case Ran:
			r.noteStatement(m.Goroutine)
		case Wrote:
			w := r.writes[m.index]
			key := variableKey{int(m.Server), w.name}
			w.At = len(t.Marks)
			t.history[key] = append(t.history[key], w.Version)
		}
		m.nth = r.statements.count(m)
		t.Marks = append(t.Marks, m)
	}

	r.pending = r.pending[:0]
	r.writes = r.writes[:0]
	r.updates = r.updates[:0]
	return 0
}

// A tracedServer wraps a server from its start to its crash. It turns the callbacks (probes) from the server's code
// into entries of the execution trace.
type tracedServer struct {
	sim.Server
	program host.Probed // the same server
	r       *Recorder
	node    int

	address    uint64  // address of the server struct
	cells      []*cell // the location and latest value of each traced variable
	state      stateWatcher
	log        logWatcher
	goroutines map[uint32]int32 // maps the address of a goroutine to its ID
	goroutine  int32            // ID of the goroutine that hit the last probe
	printed    uint64           // the size of the program's output when its latest basic block began
	cellsStale bool             // the student's code ran after the cells were last read
}

func (s *tracedServer) isTraced() bool { return !s.r.ended && s.r.tracesNode(s.node) }

func (s *tracedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	for _, c := range s.cells {
		c.isProvisional = false // the writes of earlier steps are in the trace, and can no longer be corrected
	}

	fx, next := s.Server.Step(now, ev, fx)
	if s.isTraced() && !ev.More {
		s.mark(Idle, 0)
	}
	return fx, next
}

func (s *tracedServer) mark(kind Kind, index int32) {
	s.r.pending = append(s.r.pending, Mark{Kind: kind, Server: uint8(s.node), Goroutine: s.goroutine, index: index})
}

// markBlock adds a trace entry for each statement of a basic block. A statement that continues from the previous block
// gets no second entry.
func (s *tracedServer) markBlock(block int) {
	for i, statement := range s.r.trace.blocks[block] {
		n := len(s.r.pending)
		for n > 0 && s.r.pending[n-1].Kind == updated {
			n--
		}
		if n > 0 {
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

// probe is called whenever the server's code reaches one of the inserted callbacks (probes). The parameters are the
// server's memory, the probe's number, the address of the running goroutine, and that goroutine's stack pointer.
func (s *tracedServer) probe(from host.Memory, number int, goroutine, sp uint32) {
	if !s.isTraced() {
		return
	}

	m := memory{from}
	switch {
	case number == instrument.ProbeGo:
		s.watchGo(m, uint64(sp))
		return
	case number == instrument.ProbeServeCall, number == instrument.ProbeServeTest:
		s.beginHandler(goroutine, requestID{m.word(uint64(sp) + 2*wordSize), number == instrument.ProbeServeTest})
		return
	case instrument.ProbeLock <= number && number <= instrument.ProbeUnlock:
		s.watchLock(m, number, goroutine, uint64(sp))
		return
	case instrument.ProbeStart <= number && number < instrument.ProbeBlock:
		s.watchCall(m, number, goroutine, uint64(sp))
		return
	}

	// Look for changed variables before updating s.goroutine. Any change was made by the previous basic block, and
	// must be attributed to the goroutine that ran that block.
	r := s.r
	block := number - instrument.ProbeBlock
	isBlock := 0 <= block && block < len(r.trace.blocks)
	inAssignment := isBlock && r.trace.inAssignment[block]
	if r.Service {
		s.watchState(m, number, sp, inAssignment)
	} else if s.cellsStale {
		s.readCells(m, inAssignment)
	}

	s.goroutine = s.goroutines[goroutine]
	if s.goroutine == 0 {
		s.goroutine = s.newGoroutine(goroutine)
	}

	switch {
	case number == instrument.ProbeEffect:
		s.mark(Recorded, 0)
	case number == instrument.ProbeExit:
		r.trace.Exited[s.goroutine] = true
		delete(s.goroutines, goroutine)
		s.log.forget(goroutine)
	case number == instrument.ProbeServer && !r.Service:
		s.findCells(m, uint64(sp)+wordSize)
	case isBlock:
		if r.Log {
			s.resume(m, goroutine, uint64(sp))
			s.watchTakeover(m, block, goroutine, uint64(sp))
		}
		s.markBlock(block)
		s.printed = s.program.Printed()
		s.cellsStale = true
		r.spend(1 + len(r.trace.blocks[block])/4)
	}
}

// findCells locates the server's variables and records their initial values. The parameter `at` is the address of an
// interface value that holds the server.
func (s *tracedServer) findCells(m memory, at uint64) {
	address, cells := m.findCells(at)
	name := s.r.trace.findDeclaringStruct(cells)
	if s.r.Only != nil && name == "" {
		// The struct isn't declared in the traced code. This happens for the Raft underneath a service.
		return
	}

	s.address = address
	s.cells = cells
	s.r.trace.ServerTypes[s.node] = name
	for _, c := range s.cells {
		s.declare(c.name)
		s.r.trace.kinds[c.name] = c.kind
		s.r.trace.optional[c.name] = c.optional
		s.r.trace.isText[c.name] = c.isText
	}

	if s.r.Follows != nil {
		followed := s.r.Follows(&s.r.trace)
		s.cells = slices.DeleteFunc(s.cells, func(c *cell) bool { return !slices.Contains(followed, c.name) })
	}
	for _, c := range s.cells {
		c.update(m, s.address)
		s.markWrite(c)
	}
}

func (s *tracedServer) declare(v Variable) {
	if t := &s.r.trace; !slices.Contains(t.Variables, v) {
		t.Variables = append(t.Variables, v)
	}
}

func (s *tracedServer) readCells(m memory, inAssignment bool) {
	s.cellsStale = false
	for _, c := range s.cells {
		s.readCell(m, c, inAssignment)
		s.r.cost += len(c.raw) >> 13 // comparing a slice with its old bytes costs 1 per 8 KiB
	}
}

func (s *tracedServer) markWrite(c *cell) {
	s.mark(Wrote, int32(len(s.r.writes)))
	s.r.writes = append(s.r.writes, s.writeOf(c))
}

func (s *tracedServer) writeOf(c *cell) write {
	return write{c.name, Version{Value: c.value, Printed: s.printed, text: c.text, isAbsent: c.isAbsent}}
}
