package schema

import (
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

// A Call is one delivery of a request, with its reply. A request that arrives twice has two.
type Call struct {
	ID       uint64 // of the request
	From, To int
	Method   string // without the type, such as "RequestVote"
	// The positions at which the request left and arrived, and those at which the reply did; 0 before that.
	Sent, Arrived, Answered, Returned int

	request *lazyRequest
	reply   *Reply
}

// A lazyRequest is a request that is read only on demand, because many never arrive.
type lazyRequest struct {
	calls   *Calls
	method  string
	body    []byte
	decoded *Request
}

// Request returns what the request says. It never returns nil.
func (c *Call) Request() *Request {
	l := c.request
	if l.decoded == nil {
		l.decoded = l.calls.readRequest(l.method, l.body)
		l.body = nil
	}
	return l.decoded
}

// Reply returns what the reply says. Before there is a reply, all of that is unknown.
func (c *Call) Reply() *Reply {
	if c.reply == nil {
		return new(Reply)
	}
	return c.reply
}

// Readable reports whether the kind of the request and the answer are established.
func (c *Call) Readable() bool { return c.Request().Kind != Unknown && c.Reply().Answer != Unclear }

// Refused reports whether the reply says no.
func (c *Call) Refused() bool { return c.Reply().Answer == No }

// Accepted reports whether the reply says yes. That may be to a poll, or to a part of the request.
func (c *Call) Accepted() bool { return c.Reply().Answer == Yes }

// Granted reports whether the reply gives a real vote.
func (c *Call) Granted() bool { return c.isBinding() && c.Request().Kind == Vote }

// Confirmed reports whether the reply confirms all entries of the request, or a whole snapshot.
func (c *Call) Confirmed() bool {
	return c.isBinding() && c.Request().Kind.FromLeader() && !c.Request().Chunk
}

// isBinding reports whether the reply says yes without limits. With a newer term, its sender is just deposed.
func (c *Call) isBinding() bool {
	return c.Accepted() && !c.reply.Qualified && !c.reply.Term.Above(c.Request().Term.value)
}

// Calls pairs the requests of a run with their replies.
type Calls struct {
	schema   *Schema
	sent     map[uint64]*Call   // by the ID of the request or the reply
	handling map[uint64][]*Call // by the ID of the request: the deliveries without a reply

	// Most short messages repeat earlier ones.
	requests map[requestKey]*Request
	replies  map[replyKey]*Reply
}

type (
	requestKey struct{ method, body string }
	replyKey   struct {
		request *Request
		body    string
	}
)

// maxCachedSize is the size in bytes up to which a message is read only once. Longer ones have entries, and
// rarely repeat.
const maxCachedSize = 256

// NewCalls returns a Calls for one run of a program with this vocabulary, which may be nil.
func NewCalls(v *Schema) *Calls {
	return &Calls{
		schema: v, sent: map[uint64]*Call{}, handling: map[uint64][]*Call{},
		requests: map[requestKey]*Request{}, replies: map[replyKey]*Reply{},
	}
}

// Watch takes the next record and its position, which must be positive. It returns the call that the record
// belongs to, or nil. Exactly one of the call's positions then equals at. The Call of an arrival is updated when
// the reply leaves. All others stay as they are.
func (all *Calls) Watch(r *sim.Record, at int) *Call {
	switch {
	case r.Kind == sim.RecReceive:
		return all.onReceive(r, at)
	case r.Kind != sim.RecSend:
		return nil
	case sim.MsgKind(r.Term) == sim.MsgReply:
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

// Of returns the call as it was when a request or a reply left, or nil if no message has this ID.
func (all *Calls) Of(id uint64) *Call { return all.sent[id] }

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

func (all *Calls) onReplySent(r *sim.Record, at int) *Call {
	waiting := all.handling[r.Call]
	if len(waiting) == 0 {
		return nil
	}
	c := waiting[0]
	if len(waiting) == 1 {
		delete(all.handling, r.Call)
	} else {
		// This reply may be the one to the copy, so the next one may belong to the first arrival.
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
		return all.schema.Request(method, body)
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
