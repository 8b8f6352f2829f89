// Package timeline selects and describes the events of a failed run for its report. It reads only the simulator's
// records, so it needs neither a second run nor an instrumented program.
//
// A [Timeline] watches every run. After a violation, [Timeline.Log] returns the last events, [Timeline.Explain]
// returns the events that led to the violation, and [Timeline.Summarize] returns an overview of the run. Package
// diagnosis builds on these to find the cause in the student's code. No verdict may depend on either package.
//
// A wrong guess about the cause leads students away from their bug. So an explanation mostly shows the run as it
// happened, and draws a conclusion only in the few cases in traffic.go.
//
// Within the package, an event is identified by its position, which is its index in the Timeline's list of events. The
// position -1 means "none".
//
// # Adding a hint
//
// General hints are in the lab's hints.json, under the name of the violated property. Hints under a key "PART/TEST"
// come first when that test fails by exceeding a limit. Hints that depend on the events of a run are in advice.go;
// start reading at [Timeline.Explain]. Each statement that an explanation makes about a run also needs a check in
// grader/internal/acceptance/statements_test.go.
//
// If a property has too many causes for any hint to point to one, set "general" in its entry. A short report then shows
// its hints only on request.
package timeline

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Timeline is a sim.Watcher that keeps the events of a run. It is the source of a report's explanation, event log and
// printed output.
type Timeline struct {
	// GroupSize is the number of servers in each Raft group, or 0 if all servers form one group.
	GroupSize int
	// OnReference is set if the student's service runs on the grader's reference Raft instead of the student's.
	OnReference bool

	servers int // number of servers; the clients' node IDs start at this number
	nodes   []node
	events  []event
	records int // number of records seen so far
	// dropped is the number of old events that were removed to save memory. The event indexes in `sends` and
	// `violatedAt` still count these events, so subtract `dropped` before indexing `events`.
	dropped int
	sends   map[uint64]int    // by message ID: the index of the event that sent the message
	starts  map[uint64][]byte // by request ID: the command passed to Start
	// violatedAt is the number of events before the first violation, or -1 if there was no violation.
	violatedAt int
	pauses     []pause
	warnings   []grader.Print // labgob's warnings, without duplicates

	savedState, savedSnapshot bool // whether any server saved state or a snapshot
	stateShrank               bool // a server's saved state shrank to less than half its size
}

// node is the current state of a server or client.
type node struct {
	observed    bool // GetState has returned at least once since the node last booted
	applyPaused bool // the service stopped reading applyCh
	term        uint64
	leads       bool
	incarnation int // the number of times that the node has booted
	bootedAt    sim.Time
	clockOffset sim.Time
	prints      []outputChunk
	printed     int        // total size of `prints`, in bytes
	lastWords   *lastWords // nil unless the output looks like a crash
	state       []byte     // the last saved state
	snapshot    []byte     // the last saved snapshot
}

// An event is a copy of a sim.Record that can matter for an explanation, together with its node's state.
type event struct {
	t           sim.Time
	kind        sim.RecordKind
	msg         sim.MsgKind
	node, peer  int
	incarnation int
	record      int // index of the sim.Record among all records of the run
	id, call    uint64

	// These fields are copied from the sim.Record, except for a RecObserve (a result of GetState). There, `term` is
	// the node's new term. `index` is the term in which the node was leader until now, or 0 if it was not leader.
	index, term uint64
	name        string
	data        []byte

	// leads is set if the node considers itself leader. For a RecRespond (the return from Start), it is Start's result
	// isLeader. For other events, it is the latest result of GetState.
	leads bool

	// The meaning of flag depends on kind:
	//   - RecObserve: the node became leader.
	//   - RecCrash: the node crashed in the middle of handling a message, a timer or another input.
	//   - RecSend: the message was lost.
	//   - RecSave: the snapshot is new.
	flag bool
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

// For returns an empty Timeline for a run of a test.
func For(p *grader.Program, t *script.Test) *Timeline {
	tl := New(t.Servers, t.Clients)
	tl.GroupSize, tl.OnReference = t.Config.GroupSize, p.Raft().IsReference()
	return tl
}

// Watch adds a record to the timeline.
func (tl *Timeline) Watch(r *sim.Record) {
	e := event{
		t: r.T, kind: r.Kind, node: r.Node, peer: r.Peer, id: r.ID, call: r.Call,
		index: r.Index, term: r.Term, name: r.Name, data: r.Data, flag: r.Flag, record: tl.records,
	}
	tl.records++

	if r.Kind == sim.RecInvoke || r.Kind == sim.RecReturn {
		e.node, e.peer = r.Peer, -1 // these records store the client's ID in Peer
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
		*n = node{
			incarnation: int(r.ID), bootedAt: r.T, clockOffset: sim.Time(r.Index), prints: n.prints, printed: n.printed,
		}
	case sim.RecRequest:
		switch request.Op(r.Name) {
		case request.Start:
			tl.starts[r.ID] = r.Data
		case request.Pause, request.Resume:
			paused := request.Pause.Is(r.Name)
			if paused == n.applyPaused {
				return
			}
			n.applyPaused = paused
		case request.Snapshot:
		case request.Kill:
			if r.Index != wire.KillAndRespond {
				return
			}
		case request.Dump, request.BeginHolds, request.EndHolds:
			return
		default:
			return
		}
	case sim.RecRespond:
		start, ok := tl.starts[r.ID]
		if !ok {
			return
		}
		e.leads = r.Flag
		e.data = start
	case sim.RecSend:
		e.msg = r.MsgKind()
		tl.sends[r.ID] = tl.dropped + len(tl.events)
	case sim.RecDrop:
		if m := tl.sendEvent(r.ID); m != nil && r.Name != sim.DropStale {
			m.flag = true
		}
		return
	case sim.RecSave:
		tl.savedState = true
		tl.savedSnapshot = tl.savedSnapshot || len(r.More) > 0
		tl.stateShrank = tl.stateShrank || 2*len(r.Data) < len(n.state)
		e.flag = len(r.More) > 0 && !bytes.Equal(r.More, n.snapshot)
		n.state = r.Data
		n.snapshot = r.More
		e.data = nil // saves are too frequent and too large to keep
	case sim.RecObserve:
		if r.Status == nil {
			return // a malformed record from an untrusted trace file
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
	case sim.RecApply, sim.RecApplySnapshot, sim.RecWriteAhead, sim.RecTick, sim.RecReceive, sim.RecCallFailed,
		sim.RecCrash, sim.RecFault, sim.RecCut, sim.RecHeal, sim.RecInvoke, sim.RecReturn, sim.RecNote,
		sim.RecFreeze, sim.RecThaw:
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

	// Triple the capacity by hand. append grows a long slice by only a quarter, so it would copy the large events much
	// more often.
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

// RestartedSince reports whether a node has restarted at time t or later.
func (tl *Timeline) RestartedSince(node int, t sim.Time) bool {
	n := &tl.nodes[node]
	return n.incarnation > 1 && n.bootedAt >= t
}

// IsSnapshotSize reports whether a number of bytes is the size of a server's last snapshot.
func (tl *Timeline) IsSnapshotSize(size int) bool {
	return size > 0 && slices.ContainsFunc(tl.nodes, func(n node) bool { return len(n.snapshot) == size })
}

// Ended reports whether a server's program terminated, for example with a panic, since it was last started.
func (tl *Timeline) Ended(server int) bool {
	at := lastOn(tl.events, server, sim.RecBoot, sim.RecFault)
	return at >= 0 && tl.events[at].kind == sim.RecFault
}

// endOf returns the number of events that precede a violation at time t. The timeline can contain later events for two
// reasons. A server that violates a property still finishes handling its current message or timer. And after a
// liveness violation, the cluster keeps running so that the grader can find the stuck goroutines.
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

// stepStart finds the input, such as a message or a timer, that the node was handling when events[i] happened. It
// returns the index of the input's event, or -1 if there is none.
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

// findLast returns the index of the last event for which ok returns true, or -1.
func findLast(events []event, ok func(*event) bool) int {
	for i := len(events) - 1; i >= 0; i-- {
		if ok(&events[i]) {
			return i
		}
	}
	return -1
}

// lastOn returns the index of a node's last event of one of the given kinds, or -1.
func lastOn(events []event, node int, kinds ...sim.RecordKind) int {
	return findLast(events, func(e *event) bool { return e.isOn(node, kinds...) })
}

// FormatCommand returns a short form of a command.
func FormatCommand(b []byte) string { return shorten(wire.CommandText(b), 24) }

// shorten replaces the middle of t with an ellipsis if t is longer than limit characters.
func shorten(t string, limit int) string {
	if r := []rune(t); len(r) > limit {
		t = string(r[:limit/4]) + "…" + string(r[len(r)-limit*3/4:])
	}
	return t
}
