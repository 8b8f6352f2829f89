package schema

import (
	"bytes"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// A Call is one delivery of an RPC request, together with its reply. If the network duplicates a request, each copy
// gets a separate Call.
type Call struct {
	ID       uint64 // the request's message ID
	From, To int
	Method   string // without the receiver type, such as "RequestVote"
	// These fields tell when the request was sent and arrived, and when the reply was sent (Answered) and arrived
	// (Returned). Each is an index into the simulator's list of events, or 0 if the event hasn't happened yet.
	Sent, Arrived, Answered, Returned int

	request *lazyRequest
	reply   *Reply
}

// A lazyRequest is a request that is decoded on first use, because many requests never arrive.
type lazyRequest struct {
	calls   *Calls
	method  string
	body    []byte
	decoded *Request
}

// Request returns the decoded request. It never returns nil.
func (c *Call) Request() *Request {
	l := c.request
	if l.decoded == nil {
		l.decoded = l.calls.readRequest(l.method, l.body)
		l.body = nil
	}
	return l.decoded
}

// Reply returns the decoded reply. If no reply was sent yet, all fields of the result are unknown.
func (c *Call) Reply() *Reply {
	if c.reply == nil {
		return new(Reply)
	}
	return c.reply
}

// Readable reports whether the grader understands the call: it knows the kind of request, such as a request for a
// vote, and whether the reply means yes or no.
func (c *Call) Readable() bool { return c.Request().Kind != Unknown && c.Reply().Answer != Unclear }

// Refused reports whether the reply is known to be negative.
func (c *Call) Refused() bool { return c.Reply().Answer == No }

// Accepted reports whether the reply is known to be positive. It is less strict than the methods Granted and
// Confirmed: a granted pre-vote counts too, and so does a reply that might accept only some of the entries.
func (c *Call) Accepted() bool { return c.Reply().Answer == Yes }

// SaysYes reports whether the handler has explicitly accepted the whole request, whatever the reply's term. A value
// such as Conflict = false doesn't count, because a handler that returns early leaves it behind too.
func (c *Call) SaysYes() bool { return c.Accepted() && c.reply.yesIsTrue && !c.reply.Qualified }

// Granted reports whether the reply grants a real vote, as opposed to a pre-vote.
func (c *Call) Granted() bool { return c.isBinding() && c.Request().Kind == Vote }

// Confirmed reports whether the reply confirms all entries of the request, or a whole snapshot.
func (c *Call) Confirmed() bool {
	return c.isBinding() && c.Request().Kind.FromLeader() && !c.Request().Chunk
}

// isBinding reports whether the reply accepts the whole request. A reply with a higher term doesn't count, because it
// only makes the caller step down.
func (c *Call) isBinding() bool {
	return c.Accepted() && !c.reply.Qualified && !c.reply.Term.Above(c.Request().Term.value)
}

// Calls pairs the requests of a run with their replies.
type Calls struct {
	schema   *Schema
	sent     map[uint64]*Call   // by the message ID of the request or the reply
	handling map[uint64][]*Call // the delivered but unanswered calls, by the request's message ID

	// These maps cache decoded messages, because most short messages repeat earlier ones.
	requests map[requestKey]*Request
	replies  map[replyKey]*Reply
	// lastLong is the last request that was too long for the map. A leader repeats it until its followers answer.
	lastLong lazyRequest
}

type (
	requestKey struct{ method, body string }
	replyKey   struct {
		request *Request
		body    string
	}
)

// maxCachedSize is the size in bytes of the largest message in the maps. Longer messages carry log entries, and
// repeat only for a short time.
const maxCachedSize = 256

// NewCalls returns an empty Calls for one run. v describes how to decode the program's RPCs, and may be nil.
func NewCalls(v *Schema) *Calls {
	return &Calls{
		schema: v, sent: map[uint64]*Call{}, handling: map[uint64][]*Call{},
		requests: map[requestKey]*Request{}, replies: map[replyKey]*Reply{},
	}
}

// Watch processes the simulator's next event r, and returns the call that r belongs to, or nil. `at` is the index of r
// in the run, and must be positive. Watch stores it in one of the call's fields Sent, Arrived, Answered and Returned.
// For example, c.Arrived == at means that the request just arrived.
//
// The Call that Watch returns for the arrival of a request is later updated with the reply. All other returned Calls
// never change.
func (all *Calls) Watch(r *sim.Record, at int) *Call {
	switch {
	case r.Kind == sim.RecReceive:
		return all.onReceive(r, at)
	case r.Kind != sim.RecSend:
		return nil
	case sim.MsgKind(r.Term) == sim.MsgReply: // a RecSend record stores the kind of message in Term
		return all.onReplySent(r, at)
	}

	_, method, _ := strings.Cut(r.Name, ".")
	c := &Call{
		ID: r.ID, From: r.Node, To: r.Peer, Method: method, Sent: at,
		request: &lazyRequest{calls: all, method: r.Name, body: r.Data},
	}
	all.sent[r.ID] = c
	return c
}

// Of returns the call that contains the request or reply with this message ID, or nil. The result describes the call
// at the time when that message was sent.
func (all *Calls) Of(id uint64) *Call { return all.sent[id] }

// onReceive handles the arrival of a request or a reply. It copies the Call, because the message may arrive again.
func (all *Calls) onReceive(r *sim.Record, at int) *Call {
	if all.sent[r.ID] == nil {
		return nil
	}

	c := *all.sent[r.ID]
	if c.reply != nil {
		c.Returned = at
	} else {
		c.Arrived = at
		all.handling[r.ID] = append(all.handling[r.ID], &c)
	}
	return &c
}

// onReplySent attaches a reply to the oldest unanswered delivery of its request.
func (all *Calls) onReplySent(r *sim.Record, at int) *Call {
	waiting := all.handling[r.Call]
	if len(waiting) == 0 {
		return nil
	}

	c := waiting[0]
	if len(waiting) == 1 {
		delete(all.handling, r.Call)
	} else {
		// The network duplicated the request, and the handlers of the copies may finish in any order. The next reply
		// could thus answer the copy that arrived first, so record that earlier arrival for the next reply too.
		waiting[1].Arrived = c.Arrived
		all.handling[r.Call] = waiting[1:]
	}

	c.reply = all.readReply(c.Request(), r.Data)
	c.Answered = at
	all.sent[r.ID] = c
	return c
}

func (all *Calls) readRequest(method string, body []byte) *Request {
	if len(body) > maxCachedSize {
		if method != all.lastLong.method || !bytes.Equal(body, all.lastLong.body) {
			all.lastLong = lazyRequest{method: method, body: body, decoded: all.schema.Request(method, body)}
		}
		return all.lastLong.decoded
	}
	q := all.requests[requestKey{method, string(body)}]
	if q == nil {
		q = all.schema.Request(method, body)
		all.requests[requestKey{method, string(body)}] = q
	}
	return q
}

func (all *Calls) readReply(q *Request, body []byte) *Reply {
	if len(body) > maxCachedSize || !q.Empty {
		return all.schema.Reply(q, body)
	}
	r := all.replies[replyKey{q, string(body)}]
	if r == nil {
		r = all.schema.Reply(q, body)
		all.replies[replyKey{q, string(body)}] = r
	}
	return r
}
