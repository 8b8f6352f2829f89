package timeline

// This file reconstructs elections from the messages of a run, so that an explanation can show how a server became
// leader. An event is identified by its index in explainer.events.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// campaign is a server's successful election, as far as its messages show it.
type campaign struct {
	server       int
	term         uint64
	askedAt      int            // event index of the server's first RequestVote in this term, or -1
	wonAt        int            // index of the first event that shows the server as leader
	votes        []*schema.Call // RequestVotes whose replies arrived before the win, one for each voter
	earlierVotes []*schema.Call // votes for earlier terms that arrived during this election
}

// eachCall calls f up to four times per RPC: when the request is sent, when it arrives, when the reply is sent, and
// when the reply arrives.
func eachCall(events []event, messageSchema *schema.Schema, f func(at int, c *schema.Call)) {
	calls := schema.NewCalls(messageSchema)
	// Skip event 0, because schema.Call uses the index 0 to mean "hasn't happened yet".
	for at := 1; at < len(events); at++ {
		e := &events[at]
		rec := sim.Record{
			Kind: e.kind, Node: e.node, Peer: e.peer, ID: e.id, Call: e.call, Term: e.term, Name: e.name, Data: e.data,
		}
		if c := calls.Watch(&rec, at); c != nil {
			f(at, c)
		}
	}
}

// findCampaign returns the election that a server won in a term, or nil if x.events[:end] doesn't show the server as
// leader of that term.
func (x *explainer) findCampaign(server int, term uint64, end int) *campaign {
	c := &campaign{server: server, term: term, askedAt: -1}
	c.wonAt = slices.IndexFunc(x.events[:end], func(e event) bool {
		return e.node == server && e.term == term && e.showsLeader()
	})
	if c.wonAt < 0 {
		return nil
	}

	add := func(list []*schema.Call, vote *schema.Call) []*schema.Call {
		if slices.ContainsFunc(list, func(o *schema.Call) bool { return o.To == vote.To }) {
			return list
		}
		return append(list, vote)
	}

	eachCall(x.events[:c.wonAt], x.schema, func(at int, call *schema.Call) {
		if call.From != server || call.Request().Kind != schema.Vote {
			return
		}
		switch requestTerm := call.Request().Term; {
		case at == call.Sent && requestTerm.Is(int64(term)) && c.askedAt < 0:
			c.askedAt = at
		case at != call.Returned:
		case requestTerm.Is(int64(term)):
			c.votes = add(c.votes, call)
		case requestTerm.Below(int64(term)) && call.Accepted() && c.askedAt >= 0:
			c.earlierVotes = add(c.earlierVotes, call)
		}
	})
	return c
}

// addCampaign adds an election to the explanation: the first request, the replies and the win.
func (x *explainer) addCampaign(c *campaign) {
	if c.askedAt >= 0 {
		x.addRow(c.askedAt, "%v asks for votes in term %d", "%v 在任期 %d 请求投票", x.node(c.server), c.term)
	}
	for _, v := range c.votes {
		if v.Accepted() {
			x.addRow(v.Answered, "%v votes for %v in term %d", "%v 在任期 %[3]d 投票给%[2]v", x.node(v.To), x.node(c.server), c.term)
		} else {
			x.addSend(v.Answered)
		}
	}
	x.addLeader(c.wonAt)
}

// addLeader adds the event that first shows a server as the leader of a term.
func (x *explainer) addLeader(at int) {
	e := &x.events[at]
	x.addRow(at, "%v %v", "%v %v", x.node(e.node), e.describeLeader())
}

// describeLeader words such an event. It says nothing about an election, because the server only reports its own role.
func (e *event) describeLeader() i18n.Text {
	if ledBefore := e.becomesLeader() && e.index > 0; ledBefore {
		return i18n.Sprintf("enters term %d, and still considers itself leader", "进入任期 %d，仍自认为是领导者", e.term)
	}
	return i18n.Sprintf("becomes leader of term %d", "成为任期 %d 的领导者", e.term)
}

// explainUsurper shows a request that only the leader of its term may send, and the election of that term. The term
// comes from the request, because GetState may not have shown it on the sender yet. Without such a request, it shows
// the elections of the term that GetState has shown.
func (x *explainer) explainUsurper() {
	v := x.violation
	var election *campaign
	sent := -1
	eachCall(x.events, x.schema, func(at int, call *schema.Call) {
		term, known := call.Request().Term.Get()
		isSuspect := at == call.Sent && call.From == v.Server && x.events[at].t == v.Time
		claimsTerm := known && !call.Request().Kind.AsksForVotes()
		if election == nil && isSuspect && claimsTerm {
			election, sent = x.findCampaign(v.Peer, uint64(term), at), at
		}
	})
	if election == nil {
		x.explainTwoLeaders()
		return
	}

	led := findLast(x.events[:sent], func(e *event) bool { return e.node == v.Server && e.becomesLeader() })
	if led >= 0 {
		x.addLeader(led)
	}
	x.addCampaign(election)
	x.addSend(sent)
}

// explainTwoLeaders shows the elections of two leaders in the same term, and any crashes of these leaders and their
// voters.
func (x *explainer) explainTwoLeaders() {
	i := x.lastOf(sim.RecObserve, sim.RecRespond)
	if i < 0 {
		return
	}

	term := x.events[i].term
	first := x.findCampaign(x.violation.Peer, term, i)
	second := x.findCampaign(x.violation.Server, term, i+1)
	for _, c := range []*campaign{first, second} {
		if c == nil {
			continue
		}
		x.addCampaign(c)
		x.addCrashes(c.server, c.wonAt, i)
		for _, v := range c.votes {
			x.addCrashes(v.To, v.Answered, i)
		}
		for _, v := range c.earlierVotes {
			old, _ := v.Request().Term.Get()
			x.addRow(v.Returned, "%v gets %v's vote for term %d", "%v 收到%v 在任期 %d 的投票", x.node(c.server), x.node(v.To), old)
		}
	}
}
