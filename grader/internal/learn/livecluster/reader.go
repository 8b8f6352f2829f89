package livecluster

// This file collects the simulator's events ("records") for the website. A student's server does not report its vote
// or its log. So each time a server has handled a message or a timer (a "step"), a stateReader reads the server's
// variables, and adds records that describe the changes.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A ServerStep describes how a server handled one event.
type ServerStep struct {
	Message uint64 `json:"message,omitempty"` // the ID of the received message, or 0 for other events
	// Handler is the code that handled the event. For a fault, such as a panic, or for a busy loop, it is the line
	// where the server stopped.
	Handler *Span `json:"handler,omitempty"`
	// Ran contains the numbers of the executed lines, by file.
	Ran     map[string][]int `json:"ran,omitempty"`
	Changes []Assignment     `json:"changes,omitempty"`
	// Saved contains the values that the server wrote to its disk, by variable name.
	Saved map[string]string `json:"saved,omitempty"`
}

// An Assignment is a change of a variable's value. Before is "" when the variable is read for the first time.
type Assignment struct {
	Field  string `json:"field"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Line is the statement that changed the variable. It is nil if none of the executed statements names the
	// variable.
	Line *Span `json:"line,omitempty"`
}

// A stateReader observes one run. After startRecording, it keeps the simulator's events, and reads a server's
// variables each time that the server has run. Before that, it only tracks the state that it will need later, such as
// the messages in flight.
type stateReader struct {
	cluster   *Cluster
	recording bool
	readFrom  sim.Time          // variables aren't read before this time
	servers   []serverState     // indexed by node ID
	messages  []inFlightMessage // oldest first
	commands  knownCommands
	dumps     map[uint64]bool // the IDs of requests for goroutine stacks, which are hidden from the learner

	// The output since the last call of Cluster.Take. steps[i], if present, describes the student's code behind
	// records[i].
	records []sim.Record
	steps   map[int]*ServerStep
}

// serverState is the stateReader's knowledge about one server.
type serverState struct {
	program          host.Inspector  // reads the variables; nil while the server is down
	live             *exectrace.Live // reports the statements that ran for the latest event
	status           sim.Status      // the term and role from GetState, and the last applied index
	fields           []host.Field    // the variables as they were last read
	view             serverView      // the server's state as reported to the website so far
	lastStepTime     sim.Time
	placeholderKnown bool // whether hasPlaceholder was already determined since the server last started

	// The following fields keep their values when the server restarts.
	hasPlaceholder bool // the initial log contained a dummy entry for index 0
	hasSnapshot    bool // the server saved a snapshot
}

// An inFlightMessage is a message that is still in the network. copies exceeds 1 if the message was duplicated.
type inFlightMessage struct {
	id               uint64
	from, to, copies int
}

func newStateReader(cluster *Cluster, servers int) *stateReader {
	return &stateReader{
		cluster: cluster, servers: make([]serverState, servers),
		commands: knownCommands{applied: map[uint64]string{}, started: map[int64][]byte{}},
		dumps:    map[uint64]bool{}, steps: map[int]*ServerStep{},
	}
}

// startRecording starts to collect events for the website. It takes the servers' current state as known to the
// website, so only later changes are reported.
func (c *stateReader) startRecording() {
	c.recording = true
	for n := range c.servers {
		if s := &c.servers[n]; s.program != nil {
			if s.lastStepTime >= c.readFrom {
				s.fields = s.program.State()
			}
			s.view = c.cluster.layout.buildView(s, c.commands)
		}
	}
}

// findInFlight returns the sender and the receiver of a message. Among the messages in flight from that sender to that
// receiver, it is the k-th oldest, counting from 1. k is 0 if the message is not in flight.
func (c *stateReader) findInFlight(id uint64) (from, to, k int) {
	i := slices.IndexFunc(c.messages, func(f inFlightMessage) bool { return f.id == id })
	for _, f := range c.messages[:i+1] {
		from = c.messages[i].from
		to = c.messages[i].to
		if f.from == from && f.to == to {
			k++
		}
	}
	return from, to, k
}

// addCopies adds n, which may be negative, to the number of copies of a message that are in flight. When that number
// reaches 0, the message is removed from c.messages.
func (c *stateReader) addCopies(id uint64, n int) {
	if i := slices.IndexFunc(c.messages, func(f inFlightMessage) bool { return f.id == id }); i >= 0 {
		c.messages[i].copies += n
		if c.messages[i].copies == 0 {
			c.messages = slices.Delete(c.messages, i, i+1)
		}
	}
}

// Watch implements sim.Watcher.
func (c *stateReader) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecSend:
		c.messages = append(c.messages, inFlightMessage{id: r.ID, from: r.Node, to: r.Peer, copies: 1})
	case sim.RecDup:
		c.addCopies(r.ID, 1)
	case sim.RecReceive, sim.RecDrop:
		c.addCopies(r.ID, -1)
	case sim.RecCrash, sim.RecFault:
		if r.Node < len(c.servers) {
			c.servers[r.Node].program = nil
		}
	case sim.RecObserve:
		// recordStep already generated a more complete record of the server's status.
		return
	case sim.RecRequest, sim.RecRespond:
		if request.Dump.Is(r.Name) || c.dumps[r.ID] {
			c.dumps[r.ID] = true
			return
		}
	}
	if !c.recording {
		return
	}

	switch r.Kind {
	case sim.RecFault, sim.RecBusy:
		c.steps[len(c.records)] = &ServerStep{Handler: spanAt(c.cluster.host.Place(string(r.Data)))}
	case sim.RecSave:
		if r.T >= c.readFrom {
			c.steps[len(c.records)] = &ServerStep{Saved: c.cluster.host.Saved(r.Data)}
		}
	}

	c.records = append(c.records, *r)
	if r.Kind == sim.RecTick {
		// The flag tells the website that any of the program's timers may have fired, not only the election timer.
		c.records[len(c.records)-1].Flag = true
	}
}

// wrap returns a factory whose servers update the stateReader after each event. Clients are not observed.
func (c *stateReader) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= len(c.servers) {
			return s
		}
		live := c.cluster.host.Code.Live(s, exectrace.Variable(c.cluster.layout.log))
		return &observedServer{Live: live, reader: c, node: node, incarnation: incarnation}
	}
}

// An observedServer is a server that updates a stateReader each time that it has handled an event.
type observedServer struct {
	*exectrace.Live
	reader            *stateReader
	node, incarnation int
}

func (f *observedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	c := f.reader
	before := len(fx)
	fx, next := f.Live.Step(now, ev, fx)

	s := &c.servers[f.node]
	if ev.Kind == sim.Boot {
		*s = serverState{live: f.Live, hasPlaceholder: s.hasPlaceholder, hasSnapshot: s.hasSnapshot}
		s.program, _ = f.Server.(host.Inspector)
	}
	s.lastStepTime = now
	if ev.Kind == sim.RequestOp && request.Start.Is(ev.Req.Op) {
		c.commands.addStarted(ev.Req.Data)
	}

	// If the log is not empty right after the server's very first start, it must contain a dummy entry for index 0.
	if f.incarnation == 1 && s.program != nil && !s.placeholderKnown {
		fields := s.program.State() // nil until Make has returned
		s.hasPlaceholder = c.cluster.layout.hasEntries(fields)
		s.placeholderKnown = fields != nil
	}

	for _, e := range fx[before:] {
		switch e.Kind {
		case sim.Observe:
			s.status.Term = e.Status.Term
			s.status.Role = e.Status.Role
		case sim.Apply:
			s.status.Applied = e.Index
			c.commands.applied[e.Index] = wire.CommandText(e.Data)
		case sim.ApplySnapshot:
			s.status.Applied = e.Index
		case sim.Save:
			s.hasSnapshot = s.hasSnapshot || len(e.More) > 0
		case sim.Fault:
			return fx, next
		}
	}

	if c.recording {
		c.recordStep(now, f.node, ev)
	}
	return fx, next
}

// recordStep reads a server's variables after it handled ev. It adds records for the changes of the status and the
// log, and a ServerStep for the changed variables.
func (c *stateReader) recordStep(now sim.Time, node int, ev *sim.Event) {
	s := &c.servers[node]
	layout := c.cluster.layout
	before := *s
	if now >= c.readFrom && s.program != nil {
		if fields := s.program.State(); fields != nil {
			s.fields = fields
		}
	}

	s.view = layout.buildView(s, c.commands)
	for _, r := range s.view.changesSince(before.view) {
		r.T = now
		r.Node = node
		r.Peer = -1
		c.records = append(c.records, r)
	}

	step := c.cluster.stepOf(ev, s.live.Ran)
	for _, f := range s.fields {
		if old := valueOf(before.fields, f.Name); old != f.Value {
			a := Assignment{Field: f.Name, Before: layout.formatValue(f.Name, old), After: layout.formatValue(f.Name, f.Value)}
			a.Line = c.cluster.lineOf(s.live.Setter(exectrace.Variable(f.Name)))
			step.Changes = append(step.Changes, a)
		}
	}
	if step.Message == 0 && len(step.Changes) == 0 {
		return
	}

	// Attach `step` to the last element of c.records. That element must belong to this server, and must have nothing
	// attached yet. Otherwise, append a timer event just to carry `step`. This happens, for example, if ev was a
	// request for goroutine stacks, which is left out of c.records.
	if n := len(c.records) - 1; n < 0 || c.records[n].Node != node || c.steps[n] != nil {
		c.records = append(c.records, sim.Record{T: now, Kind: sim.RecTick, Flag: true, Node: node, Peer: -1})
	}
	c.steps[len(c.records)-1] = step
}

// changesSince returns the events that turn the server state `old` into p.
func (p serverView) changesSince(old serverView) (records []sim.Record) {
	same := 0 // the length of the common prefix of both logs
	if p.base != old.base {
		records = append(records, sim.Record{Kind: sim.RecLogCompact, Index: p.base})
	} else {
		for same < min(len(p.log), len(old.log)) && p.log[same].Term == old.log[same].Term &&
			bytes.Equal(p.log[same].Data, old.log[same].Data) {
			same++
		}
	}

	if same < max(len(p.log), len(old.log)) {
		records = append(records, sim.Record{Kind: sim.RecLogWrite, Index: p.base + uint64(same) + 1, Entries: p.log[same:]})
	}
	if p.status != old.status {
		records = append(records, sim.Record{Kind: sim.RecObserve, Status: &p.status})
	}
	return records
}
