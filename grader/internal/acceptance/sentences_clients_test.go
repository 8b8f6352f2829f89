package acceptance

// This file verifies the sentences in which reports describe mistakes of a key/value service or its clients.
// sentences_test.go explains the entries of the lists.

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A clientCall is one operation of a client, such as a Get, as recorded in the trace.
type clientCall struct {
	client     clientID
	name       string // the operation in lower case, such as "get"
	key, value string
	begin      *runEvent
	end        *runEvent     // nil if the operation didn't return
	requests   []*rpcMessage // the RPCs that the client sent during the operation
}

// clientCalls returns the operations of all clients, in the order in which they began.
func (r *failedRun) clientCalls() (calls []*clientCall) {
	for _, e := range r.events {
		if e.Kind != sim.RecRequest || e.Node < r.servers {
			continue
		}
		texts, _ := wire.ParseTexts(e.Data)
		texts = append(texts, "", "") // pad, because an operation may have no key or no value
		o := &clientCall{client: clientID(e.Node - r.servers), name: e.Name, key: texts[0], value: texts[1], begin: e}
		o.end = findFirst(r.events[e.position:], func(x *runEvent) bool { return x.Kind == sim.RecRespond && x.ID == e.ID })
		o.requests = filter(r.requests(e.Node), func(m *rpcMessage) bool { return o.spans(m.runEvent) })
		calls = append(calls, o)
	}
	return calls
}

// spans reports whether e happened while the operation was in progress.
func (o *clientCall) spans(e *runEvent) bool {
	return o.begin.position < e.position && (o.end == nil || e.position < o.end.position)
}

// requireOperation returns the client's first operation that has the given name, such as "Get", and for which `match`
// returns true. An empty name matches any operation. If there is none, the report's sentence is rejected as false,
// with `what` in the error message.
func (c *claim) requireOperation(client clientID, name, what string, match func(*clientCall) bool) *clientCall {
	o := findFirst(c.clientCalls(), func(o *clientCall) bool {
		return o.client == client && (name == "" || o.name == strings.ToLower(name)) && match(o)
	})
	c.require(o != nil, "client %d has an operation %s that %s", client, name, what)
	return o
}

// requireReplyToClient returns the reply that c.server sends to the client at c.time. The reply must exist, and must
// belong to an operation with the given name, such as "Get".
func (c *claim) requireReplyToClient(client clientID, name string) (reply *rpcMessage) {
	c.requireOperation(client, name, "gets a reply at that time", func(o *clientCall) bool {
		reply = findFirst(c.messages, func(m *rpcMessage) bool {
			return m.Node == c.server && m.T == c.time && slices.Contains(o.requests, m.request)
		})
		return reply != nil
	})
	return reply
}

// readsOf returns the results of all Gets of a key that returned at or after the given time.
func (c *claim) readsOf(key string, from sim.Time) (values []string) {
	for _, o := range c.clientCalls() {
		if o.name == "get" && o.key == key && o.end != nil && o.end.T >= from {
			texts, _ := wire.ParseTexts(o.end.Data)
			values = append(values, texts[1])
		}
	}
	return values
}

// requireDataField requires that the given field name is "data", the name of the key/value map in our test services.
func (c *claim) requireDataField(field string) {
	c.require(strings.EqualFold(field, "data"), "%s holds the values", field)
}

// requireReturn requires that the client's named operation ends at c.time with the error err. It returns the
// operation.
func (c *claim) requireReturn(client clientID, name, err string) *clientCall {
	return c.requireOperation(client, name, "returns "+err+" at that time", func(o *clientCall) bool {
		return o.end != nil && o.end.T == c.time && bytes.Contains(o.end.Data, []byte(err))
	})
}

// receivedReplies returns the replies to the RPCs named like the operation o that arrived before o returned, in the
// order of their requests.
func (c *claim) receivedReplies(o *clientCall) (replies []*rpcMessage) {
	for _, request := range o.requests {
		reply := findFirst(c.messages, func(m *rpcMessage) bool { return m.request == request && m.arrivedBy(o.end.T) })
		if reply != nil && strings.EqualFold(request.method, o.name) {
			replies = append(replies, reply)
		}
	}
	return replies
}

// requireHandler requires that c.server got a request for its service, or a call of Submit, for which `match` is true.
// `end` is the event in which the server answers, or nil if it never does.
func (c *claim) requireHandler(what string, match func(begin, end *runEvent) bool) {
	for _, e := range c.eventsOf(c.server, sim.RecRequest) {
		if (e.Name == "append" || e.Name == "get") && match(e, c.answerTo(e)) {
			return
		}
	}
	sends := filter(c.eventsOf(c.server, sim.RecSend), func(e *runEvent) bool { return e.MsgKind() == sim.MsgReply })
	c.require(slices.ContainsFunc(c.eventsOf(c.server, sim.RecReceive), func(e *runEvent) bool {
		return !strings.HasPrefix(e.Name, "Raft.") && match(e, findFirst(sends, func(reply *runEvent) bool { return reply.Call == e.ID }))
	}), "the server has a request that %s", what)
}

// leadsAt reports whether c.server is the leader at the given time.
func (c *claim) leadsAt(t sim.Time) bool {
	state := findLast(c.eventsOf(c.server, sim.RecObserve), func(e *runEvent) bool { return e.T <= t })
	return state != nil && state.Status.Role == sim.Leader
}

// isDeposed reports whether c.server is the leader at the time `from`, and stops being the leader by the time `to`.
func (c *claim) isDeposed(from, to sim.Time) bool {
	return c.leadsAt(from) && slices.ContainsFunc(c.eventsOf(c.server, sim.RecObserve), func(e *runEvent) bool {
		return from <= e.T && e.T <= to && e.Status.Role != sim.Leader
	})
}

// requireWaitingLeader requires that c.server is the leader at c.time, and has a request that it never answers.
func (c *claim) requireWaitingLeader() {
	c.require(c.leadsAt(c.time), "the server is the leader")
	c.requireHandler("it never answers", func(begin, end *runEvent) bool { return begin.T <= c.time && end == nil })
}

// evidentSentences are the report sentences for mistakes that the grader can see directly in the failing run, without
// repeating the run to record which source lines execute.
var evidentSentences = []causeSentence{
	{"clerk-result", "changes-error", func(c *claim, client clientID, err, name, replied string) {
		replies := c.receivedReplies(c.requireReturn(client, name, err))
		c.require(replies != nil && err != replied, "it gets a reply with another error")
		c.require(replies[len(replies)-1].field("Err").Text == strconv.Quote(replied), "the last reply is %s", replied)
	}},
	{"clerk-result", "gives-up-without-reply", func(c *claim, client clientID, sent int) {
		o := c.requireReturn(client, "Put", "ErrMaybe")
		puts := filter(o.requests, func(m *rpcMessage) bool { return m.method == "Put" })
		c.require(len(puts) == sent && c.receivedReplies(o) == nil, "it sends %d requests, and gets no reply", sent)
	}},
	{"clerk-result", "changes-value", func(c *claim, client clientID) {
		o := c.requireReturn(client, "Get", "")
		texts, _ := wire.ParseTexts(o.end.Data)
		for _, reply := range c.receivedReplies(o) {
			sameVersion := reply.field("Version").Text == "" || uint64(reply.number("Version")) == o.end.Index
			c.require(reply.field("Value").Text != strconv.Quote(texts[1]) || !sameVersion, "each reply differs")
		}
	}},
	{"missing-maybe", "hides-maybe", func(c *claim, client clientID) {
		o := c.requireReturn(client, "Put", "ErrVersion")
		puts := filter(o.requests, func(m *rpcMessage) bool { return m.method == "Put" })
		c.require(len(puts) > 1, "it sends the Put more than once")
		confirmed := slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			return slices.Contains(puts, m.request) && bytes.Contains(m.Data, []byte("OK"))
		})
		c.require(confirmed || slices.Contains(c.readsOf(o.key, o.begin.T), o.value), "the Put takes effect")
	}},
	{"refusal-returned", "returns-refusal", func(c *claim, client clientID, err, name string) {
		c.requireReturn(client, name, err)
	}},
}

// clientSentences describe the mistakes in a service that the grader finds only by repeating the run and recording the
// executed lines.
var clientSentences = []causeSentence{
	{"not-restored", "skips-restore", (*claim).requireSavedSnapshot},
	{"wrong-restore", "restores-other-state", (*claim).requireSavedSnapshot},
	{"last-copy", "removes-last-copy", (*claim).requireStep},
	{"late-write", "writes-after-handover", (*claim).requireStep},
	{"number-goes-back", "returns-to-old-number", (*claim).requireStep},
	{"one-replica", "writes-outside-log", (*claim).requireStep},
	{"older-config", "stores-older-config", func(c *claim, _ clientID) {
		c.require(slices.ContainsFunc(c.eventsOf(c.server, sim.RecSend), func(e *runEvent) bool {
			return e.T <= c.time && bytes.Contains(e.Data, []byte(`{"Num":`))
		}), "it has sent a configuration")
	}},
	{"raft-silent", "leader-gets-nothing", func(c *claim, server, seconds int) {
		c.require(c.leadsAt(c.time) && !c.isDeposed(c.time, c.end), "it is and stays the leader")
		c.requireNoCommits(seconds, func(sender int) bool { return sender == server })
	}},
	{"raft-silent", "no-server-gets-anything", func(c *claim, seconds wholeSeconds, servers int, client clientID) {
		from := c.end - sim.Time(seconds)*sim.Second
		o := c.requireOperation(client, "", "waits all that time", func(o *clientCall) bool {
			return o.end == nil && o.begin.T <= from
		})
		reached := func(server int) bool {
			return slices.ContainsFunc(o.requests, func(m *rpcMessage) bool {
				return m.Peer == server && m.T >= from && m.arrivedBy(c.end)
			})
		}
		c.require(reached(c.server) && c.countServers(reached) == servers, "it reaches %d servers", servers)
		c.requireNoCommits(int(seconds), reached)
	}},
	{"raft-silent", "handler-gets-nothing", func(c *claim, _ int, _ string, seconds int) {
		c.requireWaitingLeader()
		c.require(c.end-c.time >= sim.Time(seconds)*sim.Second, "it waits all that time")
		c.require(!c.isDeposed(c.time, c.end), "it stays the leader")
	}},
	{"result-missed", "misses-result", func(c *claim, _ int, _ string) { c.requireWaitingLeader() }},
	{"submit-waits", "waits-while-deposed", func(c *claim, _ int, _ string) {
		c.requireWaitingLeader()
		c.require(c.isDeposed(c.time, c.end), "it stops being the leader")
	}},
	{"foreign-result", "returns-while-deposed", func(c *claim, _ int, _ string) {
		c.requireHandler("outlasts its leadership", func(begin, end *runEvent) bool {
			return end != nil && end.T == c.time && c.isDeposed(begin.T, end.T)
		})
	}},
	{"foreign-result", "woken-by-other-entry", func(c *claim, _ int, _ string) {
		c.requireHandler("it answers at that time", func(_, end *runEvent) bool { return end != nil && end.T == c.time })
	}},
	{"no-reply", "returns-before-reply", func(c *claim, client clientID, name string) {
		c.requireOperation(client, name, "returns at that time without a reply", func(o *clientCall) bool {
			return o.end != nil && o.end.T == c.time && !slices.ContainsFunc(c.eventsOf(c.server, sim.RecReceive), o.spans)
		})
	}},
	{"no-reply", "returns-after-refusal", func(c *claim, client clientID, name string, server int, status string) {
		o := c.requireReturn(client, name, "")
		reply := findLast(c.messages, func(m *rpcMessage) bool {
			return m.Node == server && slices.Contains(o.requests, m.request) && m.arrivedBy(o.end.T)
		})
		c.require(reply != nil && reply.field("Err").Text != `"OK"`, "it gets a reply without a result from that server")
		field, value, _ := strings.Cut(strings.Fields(strings.Trim(status, "{}"))[0], ":")
		c.require(reply.field(field).Text == value, "the reply has %s = %s", field, value)
	}},
	{"applied-twice", "appends-twice", func(c *claim, _ int, client clientID, field string) {
		c.requireDataField(field)
		c.requireOperation(client, "Append", "shows twice in a later Get", func(o *clientCall) bool {
			return o.begin.T <= c.time && slices.ContainsFunc(c.readsOf(o.key, c.time), func(value string) bool {
				return strings.Count(value, o.value) > 1
			})
		})
	}},
	{"same-numbers", "reuses-numbers", func(c *claim, client clientID, name, a, b, otherName string, otherClient clientID) {
		o := c.requireOperation(client, name, "sends its first request at that time", func(o *clientCall) bool {
			return o.requests != nil && o.requests[0].T == c.time
		})
		c.requireOperation(otherClient, otherName, "has the same numbers", func(other *clientCall) bool {
			same := func(field string) bool {
				return o.requests[0].field(field).Kind != "" &&
					o.requests[0].field(field).Text == other.requests[0].field(field).Text
			}
			return other.begin != o.begin && other.requests != nil && same(a) && same(b)
		})
	}},
	{"not-started", "answers-without-start", func(c *claim, _ int, client clientID, name string) {
		reply := c.requireReplyToClient(client, name)
		// Calling Start would make the server save its log. So if the request is the server's last input before
		// the reply, there must be no save between the two. The kinds below RecSend are inputs, such as a message
		// or a timer.
		before := findLast(c.events[:reply.position], func(e *runEvent) bool {
			return e.Node == c.server && (e.Kind < sim.RecSend || e.Kind == sim.RecSave)
		})
		arrival := findLast(c.events[:reply.position], func(e *runEvent) bool {
			return e.Node == c.server && e.Kind < sim.RecSend
		})
		c.require(arrival.ID != reply.request.ID || before == arrival, "the request adds nothing to the saved log")
	}},
	{"not-awaited", "succeeds-before-delivery", func(c *claim, _ int, _ string) {
		c.requireHandler("it answers at that time", func(_, end *runEvent) bool { return end != nil && end.T == c.time })
	}},
	{"result-missed", "misses-result-and-gives-up", func(c *claim, _ int, _ string) {
		c.require(c.leadsAt(c.time), "the server is the leader")
		c.requireHandler("it answers late", func(begin, end *runEvent) bool {
			return begin.T <= c.time && end != nil && end.T >= c.time+50*sim.Millisecond
		})
	}},
	{"applier-stops", "applier-ends", (*claim).requireLastLife},
	{"applier-stops", "applier-blocks", (*claim).requireLastLife},
	{"commands-differ", "delivers-other-command", (*claim).requireTwoServers},
	{"entry-shared", "shares-entry-map", (*claim).requireTwoServers},
	{"lock-freed", "overwrites-lock", func(c *claim, client clientID, method string, holder, rival clientID) {
		c.requireOperation(client, "", "sends a request at that time", func(o *clientCall) bool {
			return (o.name == "release") == (method == "Release") &&
				slices.ContainsFunc(o.requests, func(m *rpcMessage) bool { return m.T == c.time })
		})
		c.requireOperation(holder, "Acquire", "has returned", func(o *clientCall) bool { return o.end != nil })
		c.require(client != holder, "another client holds the lock")
		c.requireOperation(rival, "Acquire", "returns later", func(o *clientCall) bool { return o.end != nil && o.end.T > c.time })
	}},
	{"lease-cut-short", "overwrites-lease", func(c *claim, client, holder clientID, waited string, lease int) {
		c.requireWriteOfLock(client, "Acquire")
		read := findLast(c.messages, func(m *rpcMessage) bool {
			return m.Peer == c.server && m.arrivedBy(c.time) && len(valueIn(m.fields)) > len(`""`)
		})
		c.require(read != nil, "it has read a value")
		value := valueIn(read.fields)
		c.requireOperation(holder, "Acquire", "has written that value", func(o *clientCall) bool {
			return slices.ContainsFunc(o.requests, func(m *rpcMessage) bool { return valueIn(m.fields) == value })
		})

		seconds, _ := strconv.ParseFloat(waited, 64)
		received := c.time - sim.Time(seconds*float64(sim.Second))
		hasValueBy := func(t sim.Time) bool {
			return slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
				return m.Peer == c.server && m.arrivedBy(t) && valueIn(m.fields) == value
			})
		}
		c.require(hasValueBy(received+sim.Millisecond), "it has received the value by then")
		c.require(!hasValueBy(received-sim.Millisecond), "it has not received the value earlier")
		c.require(lease == 2 && seconds < 2, "that is less than the handout's lease")
	}},
	{"token-erased", "erases-token", func(c *claim, client, next clientID) {
		c.require(valueIn(c.requireWriteOfLock(client, "Release").fields) == `""`, "the value is empty")
		c.requireOperation(next, "Acquire", "returns later", func(o *clientCall) bool { return o.end != nil && o.end.T > c.time })
	}},
	{"version-ignored", "accepts-version-twice", func(c *claim, _, version int) {
		accepted := filter(c.messages, func(m *rpcMessage) bool {
			return m.request != nil && m.request.method == "Put" && m.request.number("Version") == version &&
				m.field("Err").Text == `"OK"`
		})
		c.require(len(accepted) > 1, "it accepts two such Puts")
	}},
}

// requireNoCommits requires that the heartbeats of the chosen servers all have one commit index in the last seconds.
func (c *claim) requireNoCommits(seconds int, isChosen func(server int) bool) {
	c.require(sim.Time(seconds)*sim.Second <= c.end, "the run lasts that long")
	from := c.end - sim.Time(seconds)*sim.Second
	commits := map[int]bool{}
	for _, m := range c.messages {
		if m.T >= from && m.request == nil && m.method == "AppendEntries" && isChosen(m.Node) {
			commits[m.commit()] = true
		}
	}
	c.require(len(commits) <= 1, "the commit index stays the same")
}

// valueIn returns the field Value of a message or of a struct in it, in Go's syntax.
func valueIn(fields []payload.Field) string {
	for _, f := range fields {
		if f.Name == "Value" {
			return f.Value.Text
		}
		if nested := valueIn(f.Value.Fields); nested != "" {
			return nested
		}
	}
	return ""
}

// requireWriteOfLock returns the request that a client's Acquire or Release sends at c.time.
func (c *claim) requireWriteOfLock(client clientID, name string) (request *rpcMessage) {
	c.requireOperation(client, name, "sends a request at that time", func(o *clientCall) bool {
		request = findFirst(o.requests, func(m *rpcMessage) bool { return m.T == c.time })
		return request != nil
	})
	return request
}

// requireTwoServers requires that a server handles an event at the time of the claim, and that `other` is a server.
func (c *claim) requireTwoServers(server, other int) {
	c.requireStep(server)
	c.require(other < c.servers, "server %d exists", other)
}

// requireLastLife requires that a server handles an event at the time of the claim, and never crashes afterwards.
func (c *claim) requireLastLife(server int) {
	c.requireStep(server)
	c.require(!slices.ContainsFunc(c.eventsOf(server, sim.RecCrash), func(e *runEvent) bool { return e.T > c.time }), "it keeps running")
}

// requireSavedSnapshot requires that a server has saved a snapshot by the time of the claim.
func (c *claim) requireSavedSnapshot(server int) {
	c.require(slices.ContainsFunc(c.eventsOf(server, sim.RecSave), func(e *runEvent) bool {
		return e.T <= c.time && len(e.More) > 0 // More is the snapshot
	}), "it has saved a snapshot")
}

// requireStep requires that a server handles an event at the time of the claim. A run's trace lacks the variables of a
// service, so keyhistory_test.go checks the rest of these claims against known mistakes.
func (c *claim) requireStep(server int) {
	events := slices.Concat(c.eventsOf(server, sim.RecReceive), c.eventsOf(server, sim.RecTick))
	c.require(slices.ContainsFunc(events, func(e *runEvent) bool { return e.T == c.time }), "it handles an event")
}
