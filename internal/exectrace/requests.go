package exectrace

// This file builds one record for each request from the simulator's events.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// A Request is the record of an RPC, or of a request of the test, such as a call of Start or a client's Get.
//
// Its trace positions are -1 for events that never happened, or that happened on a node which isn't traced. The records
// of two goroutines have the statements at both ends: Trace.GoroutineAt(Sent) is the caller, and HandlerOf the callee.
type Request struct {
	From, To int // node IDs; From is -1 for the test
	Fate     Fate

	// During is the test's request that the sender was working on when it sent this RPC, or nil. A client works on one
	// at a time, such as a Get, although any of its goroutines may send the RPCs.
	During *Request

	// The network can duplicate a request. Arrived is then the arrival of its first copy. Answered is the reply that
	// reached the caller, or else the first reply.
	Sent, Arrived, Answered, Returned int

	Crash int // the crash or the panic of one of the two nodes that made Fate Crashed

	arrivals []arrival
	copies   int // how many copies of the request and of its reply are in the network
	handlers int // how many copies have arrived, and are not answered yet
}

// An arrival is one copy of a request that has reached the callee.
type arrival struct {
	at      int
	handler int32 // 0 until a goroutine begins to handle it
}

// HandlerOf returns the ID of the goroutine that got the copy of q which arrived at a trace position, or 0.
func (q *Request) HandlerOf(arrived int) int32 {
	if i := slices.IndexFunc(q.arrivals, func(a arrival) bool { return a.at == arrived }); i >= 0 {
		return q.arrivals[i].handler
	}
	return 0
}

func (q *Request) arrive(at int) {
	q.handlers++
	q.arrivals = append(q.arrivals, arrival{at: at})
	if q.Arrived < 0 {
		q.Arrived = at
	}
}

// A Fate is the outcome of a request when the trace ends.
type Fate uint8

// The fates of a request. The last three apply to the request or to its reply, and to the copy that was lost last.
const (
	InFlight Fate = iota // the request or its reply is on its way, or the handler is still working
	Answered             // the reply reached the caller
	Dropped              // the network lost it
	CutOff               // the test had cut the link
	Crashed              // one of the two nodes crashed, or was down
)

// IsLost reports whether the caller can no longer get a reply.
func (f Fate) IsLost() bool { return f != InFlight && f != Answered }

// A requestID identifies a request. The simulator numbers the messages and the test's requests separately.
type requestID struct {
	number uint64
	ofTest bool
}

// RPC returns the record of the RPC whose request has the given message ID, or nil.
func (t *Trace) RPC(message uint64) *Request { return t.requestsByID[requestID{number: message}] }

// IsCut reports whether the link between two nodes is cut in either direction when the trace ends.
func (t *Trace) IsCut(a, b int) bool { return t.cut[[2]int{a, b}] || t.cut[[2]int{b, a}] }

// A reply is one of the replies to a request. It was sent at the trace position `at`.
type reply struct {
	request *Request
	at      int
}

// A requestTracker fills Trace.Requests.
type requestTracker struct {
	replies map[uint64]reply   // by message ID
	begun   map[int][]*Request // by node: the test's requests that it has begun to handle, and may not have finished
}

func newRequestTracker() requestTracker {
	return requestTracker{replies: map[uint64]reply{}, begun: map[int][]*Request{}}
}

// current returns the last request of the test that a node is still working on, or nil. A client's operation goes on
// while the client answers another request, for example for a dump of its goroutines.
func (w *requestTracker) current(node int) *Request {
	open := slices.DeleteFunc(w.begun[node], func(q *Request) bool { return q.Fate != InFlight })
	w.begun[node] = open
	if len(open) == 0 {
		return nil
	}
	return open[len(open)-1]
}

// watch updates the requests with a simulator event. `at` is its position in t, or -1 if t omits the event.
func (w *requestTracker) watch(t *Trace, rec *sim.Record, at int) {
	switch rec.Kind {
	case sim.RecRequest:
		if at >= 0 {
			t.addRequest(requestID{rec.ID, true}, -1, rec.Node, at).arrive(at)
		}
	case sim.RecRespond:
		if q := t.requestsByID[requestID{rec.ID, true}]; q != nil {
			q.answer(t, at)
			q.Returned, q.Fate = at, Answered
		}
	case sim.RecSend:
		w.watchSend(t, rec, at)
	case sim.RecReceive, sim.RecDup, sim.RecDrop:
		w.watchCopy(t, rec, at)
	case sim.RecCrash, sim.RecFault:
		for _, q := range t.Requests {
			q.watchCrash(rec.Node, at)
		}
	case sim.RecCut, sim.RecHeal:
		t.cut[[2]int{rec.Node, rec.Peer}] = rec.Kind == sim.RecCut
	}
}

func (t *Trace) addRequest(id requestID, from, to, at int) *Request {
	q := &Request{From: from, To: to, Sent: at, Arrived: -1, Answered: -1, Returned: -1, Crash: -1}
	t.requestsByID[id] = q
	t.Requests = append(t.Requests, q)
	return q
}

// beginHandler records that the goroutine `handler` begins to handle a request. Its ID was `previous` until now.
func (w *requestTracker) beginHandler(t *Trace, handler, previous int32, id requestID) {
	q := t.requestsByID[id]
	if q == nil {
		return
	}

	t.editGoroutine(handler).Request = q
	// The probe repeats if the goroutine first has to grow its stack. The previous ID has then done nothing.
	var replaced int32
	if g := t.Goroutine(previous); g.Request == q && g.First < 0 && g.Answered < 0 {
		replaced = previous
	}
	if i := slices.IndexFunc(q.arrivals, func(a arrival) bool { return a.handler == replaced }); i >= 0 {
		q.arrivals[i].handler = handler
	}
	if id.ofTest {
		w.begun[q.To] = append(w.begun[q.To], q)
	}
}

// IsReply reports whether a RecSend record is for a reply. Such a record stores the kind of message in the field Term.
// The record may be nil.
func IsReply(send *sim.Record) bool { return send != nil && send.MsgKind() == sim.MsgReply }

func (w *requestTracker) watchSend(t *Trace, rec *sim.Record, at int) {
	if !IsReply(rec) {
		if at >= 0 {
			q := t.addRequest(requestID{number: rec.ID}, rec.Node, rec.Peer, at)
			q.copies, q.During = 1, w.current(rec.Node)
		}
	} else if q := t.RPC(rec.Call); q != nil {
		q.answer(t, at)
		q.copies++
		w.replies[rec.ID] = reply{q, at}
	}
}

// watchCopy handles the arrival, the duplication or the loss of a message.
func (w *requestTracker) watchCopy(t *Trace, rec *sim.Record, at int) {
	q := t.RPC(rec.ID)
	reply, isReply := w.replies[rec.ID]
	if isReply {
		q = reply.request
	}

	switch {
	case q == nil:
	case rec.Kind == sim.RecDup:
		// The simulator may drop the original before it adds the copy.
		q.copies++
		if q.Fate == Dropped {
			q.Fate = InFlight
		}
	case rec.Kind == sim.RecDrop:
		q.copies--
		q.lose(fateOfDrop(rec.Name))
	case isReply:
		q.copies--
		if q.Returned < 0 { // the call ends with the first copy of a reply
			q.Answered, q.Returned, q.Fate = reply.at, at, Answered
		}
	default:
		q.copies--
		q.arrive(at)
	}
}

func fateOfDrop(reason string) Fate {
	switch reason {
	case sim.DropCut:
		return CutOff
	case sim.DropDown:
		return Crashed
	}
	return Dropped
}

// answer records that a handler answers q at a trace position, and so ends.
func (q *Request) answer(t *Trace, at int) {
	q.handlers--
	if q.Answered < 0 {
		q.Answered = at
	}
	if t.GoroutineAt(at).Request == q {
		id := t.Marks[at].Goroutine
		t.editGoroutine(id).Answered = at
		t.Exited[id] = true
	}
}

// lose sets the fate of q if its last copy is gone.
func (q *Request) lose(fate Fate) {
	if q.Fate == InFlight && q.copies+q.handlers <= 0 {
		q.Fate = fate
	}
}

func (q *Request) watchCrash(node, at int) {
	switch {
	case q.Fate != InFlight:
		return
	case q.From == node:
		q.Fate = Crashed
	case q.To == node:
		q.handlers = 0
		q.arrivals = slices.DeleteFunc(q.arrivals, func(a arrival) bool { return a.handler == 0 })
		q.lose(Crashed)
	}
	if q.Fate == Crashed {
		q.Crash = at
	}
}
