package timeline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// A Summary describes the behavior of the servers and clients up to a violation. Package diagnosis uses it to choose
// hints, and to decide whether the run needed code that the student hasn't written yet.
type Summary struct {
	Seen       Parts   // the features of Raft that appeared in the run, such as voting
	Routes     []Route // without duplicates
	Operations []*Operation

	Started   bool // the test called Start
	Applied   bool // a server applied a command
	Restarted bool // a server restarted
	Faults    bool // a node crashed or a link was cut
	// LeaderRepeats is set if a leader sent a second request to the same server within its term, as heartbeats do.
	LeaderRepeats bool
	// Compacted is set if a server saved a snapshot, or if its saved state shrank to less than half, which suggests
	// that it trimmed its log.
	Compacted bool
	// LeftBehind is set if a server needs a snapshot to catch up. While that server was cut off or down, the leader
	// accepted an entry and compacted it into a snapshot, and the server still hasn't applied the entry.
	LeftBehind bool
}

// A Route is a combination of RPC method, sending group and receiving group that occurred in the run.
type Route struct {
	Method   string // such as "KVServer.Put"
	From, To int    // group numbers, or Clients
}

// Clients is the value of Route.From or Route.To for a client, which belongs to no group of servers.
const Clients = -1

// An Operation is a call that the test makes to a service: to a method of a clerk, a lock or a shard controller, or
// directly to a server's Submit.
type Operation struct {
	ID   uint64
	Node int
	Name string // such as "Put", "Join" or "Submit"
	// Key, Value and Version are the arguments of a Put, or the key and the results of a Get.
	Key, Value string
	Version    uint64
	Err        string
	Begin, End sim.Time // End is sim.Never if it has not returned
	// Interrupted is set if Node crashed or lost a link during the operation.
	Interrupted bool
	Tries       []*Try

	positions operation // the indexes of the call and the return in Timeline.events
}

// Returned reports whether the operation returned before the violation.
func (o *Operation) Returned() bool { return o.End != sim.Never }

// A Try is one RPC that a client sent during an Operation.
type Try struct {
	Method        string
	Server, Group int
	AtLeader      bool // the server was a leader when the request arrived
	Heard         bool // the reply reached the client

	positions exchange // the indexes of the RPC's events in Timeline.events
	reply     *event
	messages  *Messages
}

// Arrived reports whether the request reached the server.
func (t *Try) Arrived() bool { return t.positions.arrived >= 0 }

// Err returns the field Err of the reply, or "" if there is no such field or no reply.
func (t *Try) Err() string { return strings.Trim(t.Field("Err"), `"`) }

// Field returns the text of a field of the reply, or "" if there is no such field or no reply. A string is quoted, and
// may be shortened.
func (t *Try) Field(name string) string {
	if v := t.messages.decode(t.reply); v != nil {
		return payload.FieldNamed(v.Fields, name).Text
	}
	return ""
}

// FieldNames returns the names of the reply's fields.
func (t *Try) FieldNames() (names []string) {
	if v := t.messages.decode(t.reply); v != nil {
		for _, f := range v.Fields {
			names = append(names, f.Name)
		}
	}
	return names
}

// Summarize returns the summary of a failed run. m may be nil.
func (tl *Timeline) Summarize(v *check.Violation, m *Messages) *Summary {
	events := tl.events[:tl.endOf(v.Time)]
	s := &Summary{
		Seen: tl.Seen(), Operations: tl.summarizeOperations(events, m),
		Compacted: tl.savedSnapshot || tl.stateShrank, LeftBehind: tl.isAnyServerLeftBehind(events),
		LeaderRepeats: leaderRepeats(events),
	}

	known := map[Route]bool{}
	for i := range events {
		switch e := &events[i]; {
		case e.isCall():
			route := Route{e.name, tl.groupOf(e.node), tl.groupOf(e.peer)}
			if !known[route] {
				known[route] = true
				s.Routes = append(s.Routes, route)
			}
		case e.isTestRequest(request.Start):
			s.Started = true
		case e.kind == sim.RecApply:
			s.Applied = true
		case e.isolatesNode(), e.kind == sim.RecFreeze:
			s.Faults = true
		case e.isRestart() && e.node < tl.servers:
			s.Restarted = true
		}
	}
	return s
}

func (tl *Timeline) summarizeOperations(events []event, m *Messages) (list []*Operation) {
	open := map[int][]*Operation{} // pending operations by node; a client has at most one
	x := &explainer{Timeline: tl, events: events}
	calls := x.allExchanges(0, len(events), func(e *event) bool { return e.node >= tl.servers })

	for i := range events {
		e := &events[i]
		current := open[e.node]
		switch {
		case e.kind == sim.RecInvoke:
			o := newOperation(e, i)
			list = append(list, o)
			open[e.node] = append(current, o)
		case e.kind == sim.RecReturn:
			if k := slices.IndexFunc(current, func(o *Operation) bool { return o.ID == e.id }); k >= 0 {
				current[k].finish(e, i)
				open[e.node] = slices.Delete(current, k, k+1)
			}
		case e.isolatesNode():
			for _, o := range current {
				o.Interrupted = true
			}
			if e.kind == sim.RecCrash {
				delete(open, e.node)
			}
		case len(calls) > 0 && calls[0].sent == i:
			c := calls[0]
			calls = calls[1:]
			t := &Try{
				Method: e.name, Server: e.peer, Group: tl.groupOf(e.peer), AtLeader: x.reachesLeader(c), Heard: c.heard >= 0,
				positions: c, messages: m,
			}
			if c.replied >= 0 {
				t.reply = &events[c.replied]
			}
			if len(current) > 0 {
				current[0].Tries = append(current[0].Tries, t)
			}
		}
	}
	return list
}

// newOperation parses an invocation such as Put("k", "v", 3). The fields for missing arguments stay zero.
func newOperation(e *event, at int) *Operation {
	name, args, _ := strings.Cut(string(e.data), "(")
	o := &Operation{ID: e.id, Node: e.node, Name: name, Begin: e.t, End: sim.Never, positions: operation{at, -1}}
	_, _ = fmt.Sscanf(args, "%q, %q, %d", &o.Key, &o.Value, &o.Version)
	return o
}

func (o *Operation) finish(e *event, at int) {
	o.End = e.t
	o.positions.returned = at
	if o.Name == "Get" {
		_, _ = fmt.Sscanf(string(e.data), "%q, %d, %s", &o.Value, &o.Version, &o.Err)
		return
	}
	o.Err, _, _ = strings.Cut(string(e.data), ",")
}

// leaderRepeats computes Summary.LeaderRepeats.
func leaderRepeats(events []event) bool {
	called := map[int][]int{} // by node: the peers that it has called since its term or its role last changed
	for i := range events {
		switch e := &events[i]; {
		case e.kind == sim.RecObserve:
			delete(called, e.node)
		case e.isCall() && e.leads:
			if slices.Contains(called[e.node], e.peer) {
				return true
			}
			called[e.node] = append(called[e.node], e.peer)
		}
	}
	return false
}

// isAnyServerLeftBehind computes Summary.LeftBehind.
func (tl *Timeline) isAnyServerLeftBehind(events []event) bool {
	accepted := map[uint64]int{}             // by log index: the last event in which Start returned that index
	heard := make([]int, len(tl.nodes))      // by node: the last event in which it received a message
	isolated := make([]bool, len(tl.nodes))  // by node: whether it ever crashed or lost a link
	applied := make([]uint64, len(tl.nodes)) // by node: the last applied index
	missed := make([]uint64, len(tl.nodes))  // by node: a compacted index that it still lacks, or 0

	for i := range events {
		switch e := &events[i]; {
		case e.acceptsCommand():
			accepted[e.index] = i
		case e.kind == sim.RecReceive:
			heard[e.node] = i
		case e.usesApplyCh():
			applied[e.node] = e.index
			if e.index >= missed[e.node] {
				missed[e.node] = 0
			}
		case e.kind == sim.RecSave && e.flag && e.leads:
			// A leader saved a new snapshot (e.flag), which ends at its last applied entry. Find the servers that
			// received nothing since that entry was accepted. Skip those that never crashed or lost a link, because
			// the entry may still be on its way to them.
			for server := range tl.servers {
				if server != e.node && heard[server] < accepted[applied[e.node]] && isolated[server] {
					missed[server] = applied[e.node]
				}
			}
		case e.isolatesNode():
			isolated[e.node] = true
		}
	}
	return slices.Max(missed) > 0
}

// Follow returns the timeline events that show the operation o in a report: the call of the operation, and then the
// request and the reply of each RPC in `tries`.
func (tl *Timeline) Follow(v *check.Violation, m *Messages, o *Operation, tries ...*Try) []grader.TimelineEvent {
	x := &explainer{Timeline: tl, events: tl.events[:tl.endOf(v.Time)], violation: v, messages: m}
	x.addInvoke(o.positions)
	for _, t := range tries {
		x.addExchange(t.positions)
	}
	return x.sortedRows()
}
