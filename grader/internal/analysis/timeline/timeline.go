// Package timeline says what has happened in a run. It reads only the records, and needs no probes.
//
// A [Timeline] watches each run. It gives the event log, and [Timeline.Explain] the events that led to a violation.
// Package diagnosis says why they happened. No verdict may depend on either.
package timeline

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Timeline records what happens in a run. Explanations, the event log and the list of prints are
// made from it. It is a sim.Watcher.
type Timeline struct {
	// GroupSize divides the servers into groups with a Raft each; 0: one group.
	GroupSize int
	// OnReference is set if a service runs on the reference Raft.
	OnReference bool

	servers int // the nodes after them are clients
	nodes   []node
	events  []event
	records int // so far
	// dropped is the number of events that were removed to save memory. The positions in sends
	// count from the start of the run, so they include dropped events.
	dropped int
	sends   map[uint64]int    // message -> the position of its Send
	starts  map[uint64][]byte // request -> the command given to Start
	// violatedAt is the position of the first violation, or -1.
	violatedAt int
	printed    uint64 // bytes, by all nodes
	pauses     []pause
	warnings   []Print

	savedState, savedSnapshot bool // by any server
	stateShrank               bool // a server has saved less than half as much as before
}

// node is the current state of a server or client.
type node struct {
	observed    bool // GetState has answered since it started
	applyPaused bool // its service doesn't read applyCh
	term        uint64
	leads       bool
	incarnation int
	prints      []outputChunk
	printed     int    // bytes in prints
	stateSize   int    // bytes in the state that it has saved last
	snapshot    []byte // that it has saved last
}

// event is a record that can matter for an explanation.
type event struct {
	t           sim.Time
	kind        sim.RecordKind
	msg         sim.MsgKind
	node, peer  int
	incarnation int
	record      int // its number in the trace
	id, call    uint64
	index, term uint64
	name        string
	data        []byte
	// leads means that the node leads its term. For a Respond it is the returned isLeader. For
	// other events it is the last result of GetState.
	leads bool
	// flag depends on kind. For Observe, the node became leader. For Crash, it happened during a
	// step. For Send, the message was lost. The index of an Observe is the term that the node led
	// before, or 0. For Save, the flag means that the snapshot is new.
	flag bool
}

// isCall reports whether the event sends a request.
func (e *event) isCall() bool { return e.kind == sim.RecSend && e.msg == sim.MsgCall }

// showsLeader reports whether the event shows that the node leads the event's term.
func (e *event) showsLeader() bool {
	return (e.kind == sim.RecObserve && e.flag) || (e.kind == sim.RecRespond && e.leads)
}

// maxEvents limits the memory that a run takes. When it is reached, the older half of the events
// is dropped. No test of the built-in labs reaches it.
const maxEvents = 400_000

// New returns an empty Timeline for a cluster.
func New(servers, clients int) *Timeline {
	return &Timeline{
		servers: servers, nodes: make([]node, servers+clients),
		sends: map[uint64]int{}, starts: map[uint64][]byte{}, violatedAt: -1,
	}
}

// Printed returns the number of bytes that all nodes have printed.
func (tl *Timeline) Printed() uint64 { return tl.printed }

// Watch adds a record to the timeline.
func (tl *Timeline) Watch(r *sim.Record) {
	e := event{
		t: r.T, kind: r.Kind, node: r.Node, peer: r.Peer, id: r.ID, call: r.Call,
		index: r.Index, term: r.Term, name: r.Name, data: r.Data, flag: r.Flag, record: tl.records,
	}
	tl.records++
	if r.Kind == sim.RecInvoke || r.Kind == sim.RecReturn {
		e.node, e.peer = r.Peer, -1 // the client
	}
	if e.node >= len(tl.nodes) || tl.watchPauses(r) {
		return
	}
	if r.Kind == sim.RecViolation && tl.violatedAt < 0 {
		tl.violatedAt = tl.dropped + len(tl.events)
	}
	if e.node < 0 {
		if r.Kind == sim.RecNote {
			tl.add(e)
		}
		return
	}

	n := &tl.nodes[e.node]
	switch r.Kind {
	case sim.RecBoot:
		*n = node{incarnation: int(r.ID), prints: n.prints, printed: n.printed}
	case sim.RecRequest:
		switch request.Op(r.Name) {
		case request.Start:
			tl.starts[r.ID] = r.Data
		case request.Pause, request.Resume:
			if pause := request.Pause.Is(r.Name); pause != n.applyPaused {
				n.applyPaused = pause
				break
			}
			return
		case request.Snapshot:
		case request.Dump, request.Kill, request.BeginHolds, request.EndHolds:
			return
		default:
			return
		}
	case sim.RecRespond:
		start, ok := tl.starts[r.ID]
		if !ok {
			return
		}
		e.leads, e.data = r.Flag, start
	case sim.RecSend:
		e.msg = sim.MsgKind(r.Term)
		tl.sends[r.ID] = tl.dropped + len(tl.events)
	case sim.RecDrop:
		if m := tl.sendEvent(r.ID); m != nil && r.Name != sim.DropStale {
			m.flag = true
		}
		return
	case sim.RecSave:
		tl.savedState = true
		tl.savedSnapshot = tl.savedSnapshot || len(r.More) > 0
		tl.stateShrank = tl.stateShrank || 2*len(r.Data) < n.stateSize
		e.flag = len(r.More) > 0 && !bytes.Equal(r.More, n.snapshot)
		n.stateSize = len(r.Data)
		n.snapshot = r.More
		e.data = nil // there are many, and they are large
	case sim.RecObserve:
		if r.Status == nil {
			return // a trace may come from anybody
		}
		leads := r.Status.Role == sim.Leader
		if n.observed && r.Status.Term == n.term && leads == n.leads {
			return
		}
		n.observed = true
		e.term = r.Status.Term
		e.flag = leads
		if n.leads {
			e.index = n.term
		}
		n.term = r.Status.Term
		n.leads = leads
	case sim.RecPrint:
		tl.watchPrint(r)
		return
	case sim.RecApply, sim.RecApplySnapshot, sim.RecWriteAhead, sim.RecTick, sim.RecReceive, sim.RecCallFailed, sim.RecCrash, sim.RecFault, sim.RecCut, sim.RecHeal,
		sim.RecInvoke, sim.RecReturn, sim.RecNote:
	default:
		return
	}
	e.incarnation = n.incarnation
	if r.Kind != sim.RecRespond {
		e.leads = n.leads
	}
	tl.add(e)
}

func (tl *Timeline) add(e event) {
	if len(tl.events) == maxEvents {
		half := maxEvents / 2
		tl.dropped += half
		tl.events = append(tl.events[:0], tl.events[half:]...)
		for id, at := range tl.sends {
			if at < tl.dropped {
				delete(tl.sends, id)
			}
		}
	}
	// Events are large, and append would grow a long list by only a quarter, which copies them much more often.
	if n := len(tl.events); n == cap(tl.events) {
		room := min(max(3*n, 1024), maxEvents)
		tl.events = append(make([]event, 0, room), tl.events...)
	}
	tl.events = append(tl.events, e)
}

// sendEvent returns the Send event of a message, or nil.
func (tl *Timeline) sendEvent(id uint64) *event {
	if at, ok := tl.sends[id]; ok && at >= tl.dropped {
		return &tl.events[at-tl.dropped]
	}
	return nil
}

// Restarted reports whether any node has restarted.
func (tl *Timeline) Restarted() bool {
	return slices.ContainsFunc(tl.nodes, func(n node) bool { return n.incarnation > 1 })
}

// Ended reports whether a server's program has ended since its last start.
func (tl *Timeline) Ended(server int) bool {
	at := findLast(tl.events, func(e *event) bool { return e.node == server && (e.kind == sim.RecBoot || e.kind == sim.RecFault) })
	return at >= 0 && tl.events[at].kind == sim.RecFault
}

// endOf returns the number of events that can have contributed to a violation at time t. Later
// events of the same step do not count. Neither do those of the time in which the cluster
// continues to run after a liveness violation, to find out which goroutines are stuck.
func (tl *Timeline) endOf(t sim.Time) int {
	end := len(tl.events)
	if at := tl.violatedAt - tl.dropped; tl.violatedAt >= 0 && at >= 0 {
		end = min(end, at)
	}
	for end > 0 && tl.events[end-1].t > t {
		end--
	}
	return end
}

// stepStart returns the position of the event that started the step of event i, or -1.
func stepStart(events []event, i int) int {
	for k := i; k >= 0 && events[k].t == events[i].t; k-- {
		if e := &events[k]; e.node == events[i].node {
			switch e.kind {
			case sim.RecReceive, sim.RecTick, sim.RecRequest, sim.RecCallFailed, sim.RecBoot:
				return k
			}
		}
	}
	return -1
}

// findLast returns the position of the last event for which ok returns true, or -1.
func findLast(events []event, ok func(*event) bool) int {
	for i := len(events) - 1; i >= 0; i-- {
		if ok(&events[i]) {
			return i
		}
	}
	return -1
}

// formatCommand returns a short form of a command.
func formatCommand(b []byte) string { return shorten(wire.CommandText(b), 24) }

// shorten removes the middle of a text that is longer than most characters.
func shorten(t string, limit int) string {
	if r := []rune(t); len(r) > limit {
		t = string(r[:limit/4]) + "…" + string(r[len(r)-limit*3/4:])
	}
	return t
}
