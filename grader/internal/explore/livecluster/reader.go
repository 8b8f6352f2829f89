package livecluster

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A ServerStep is what a server did after one event.
type ServerStep struct {
	Message uint64 `json:"message,omitempty"` // the ID of the message that it handled
	// Handler is the code that got the event. For a fault or a busy loop, it is the line where that happened.
	Handler *Span `json:"handler,omitempty"`
	// Ran has the lines that ran, by file.
	Ran     map[string][]int `json:"ran,omitempty"`
	Changes []Assignment     `json:"changes,omitempty"`
	// Saved has the values that a Save has put on the disk, by variable.
	Saved map[string]string `json:"saved,omitempty"`
}

// An Assignment is a new value of a variable. Before is "" for the first value that was seen.
type Assignment struct {
	Field  string `json:"field"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Line has made it. It is nil if no statement of the step names the variable.
	Line *Span `json:"line,omitempty"`
}

// A stateReader follows a run. While it is on, it keeps the records and reads the variables after every
// step. What it shows doesn't depend on when it was turned on.
type stateReader struct {
	cluster   *Stage
	recording bool
	readFrom  sim.Time // variables aren't read before this time
	servers   []serverState
	messages  []inFlightMessage // oldest first
	commands  knownCommands
	dumps     map[uint64]bool // requests for stacks, which are no part of the story

	records []sim.Record
	steps   map[int]*ServerStep
}

// serverState is what is known about a server.
type serverState struct {
	program          host.Inspector // nil while it is down
	live             *exectrace.Live
	status           sim.Status // what GetState says, and what it has applied
	fields           []host.Field
	view             serverView
	lastStepTime     sim.Time // when it last took a step
	placeholderKnown bool     // placeholder is known
	// These two survive a crash.
	hasPlaceholder bool // its log began with an entry that stands for index 0
	hasSnapshot    bool // it has saved one
}

type inFlightMessage struct {
	id               uint64
	from, to, copies int
}

func newStateReader(s *Stage, servers int) *stateReader {
	return &stateReader{
		cluster: s, servers: make([]serverState, servers),
		commands: knownCommands{map[uint64]string{}, map[int64][]byte{}},
		dumps:    map[uint64]bool{}, steps: map[int]*ServerStep{},
	}
}

// startRecording begins to record. The viewer already has what the servers hold now.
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

// findInFlight returns the link of a message, and which one it is there, from 1. k is 0 if the message
// is not in flight.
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
		c.messages = append(c.messages, inFlightMessage{r.ID, r.Node, r.Peer, 1})
	case sim.RecDup:
		c.addCopies(r.ID, 1)
	case sim.RecReceive, sim.RecDrop:
		c.addCopies(r.ID, -1)
	case sim.RecCrash, sim.RecFault:
		if r.Node < len(c.servers) {
			c.servers[r.Node].program = nil
		}
	case sim.RecObserve: // film has shown it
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
		c.records[len(c.records)-1].Flag = true // it need not be the election timer
	}
}

func (c *stateReader) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= len(c.servers) {
			return s
		}
		return &observedServer{c.cluster.host.Code.Live(s, exectrace.Variable(c.cluster.layout.log)), c, node, incarnation}
	}
}

// observedServer is a server whose steps a camera sees.
type observedServer struct {
	*exectrace.Live
	reader            *stateReader
	node, incarnation int
}

func (f *observedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	c, before := f.reader, len(fx)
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
			s.status.Applied, c.commands.applied[e.Index] = e.Index, wire.CommandText(e.Data)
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

// recordStep records what a step has changed in a server.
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
	// The request for a dump has left no record to which the step could belong.
	if n := len(c.records) - 1; n < 0 || c.records[n].Node != node || c.steps[n] != nil {
		c.records = append(c.records, sim.Record{T: now, Kind: sim.RecTick, Flag: true, Node: node, Peer: -1})
	}
	c.steps[len(c.records)-1] = step
}

// changesSince returns the records that turn an older picture of a server into p.
func (p serverView) changesSince(old serverView) (records []sim.Record) {
	same := 0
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
