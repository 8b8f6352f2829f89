package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
)

// campaign is a server's successful election, as far as its messages show it.
type campaign struct {
	server       int
	term         uint64
	wonAt        int    // position of the first event that shows it as leader
	requests     []int  // positions of its RequestVotes for this term
	votes        []vote // replies that it got before it became leader, one for each voter
	earlierVotes []vote // votes for earlier terms that it got during this election
}

// vote is a reply to a RequestVote. asked, replied and received are positions.
type vote struct {
	voter, asked, replied, received int
	granted                         bool
}

// campaign returns a server's election in a term, or nil if no event before position end
// shows it as leader of that term.
func (x *explainer) campaign(server int, term uint64, end int) *campaign {
	c := &campaign{server: server, term: term}
	c.wonAt = slices.IndexFunc(x.events[:end], func(e event) bool {
		return e.node == server && e.term == term && e.showsLeader()
	})
	if c.wonAt < 0 {
		return nil
	}
	for i := range x.events[:c.wonAt] {
		e := &x.events[i]
		if e.node != server {
			continue
		}
		switch e.kind {
		case sim.RecSend:
			if of, ok := x.voteTerm(e); ok && of == term {
				c.requests = append(c.requests, i)
			}
		case sim.RecReceive:
			v, of, ok := x.vote(i)
			if !ok {
				continue
			}
			list := &c.votes
			if of != term {
				list = &c.earlierVotes
				if of > term || !v.granted || len(c.requests) == 0 {
					continue
				}
			}
			if !slices.ContainsFunc(*list, func(o vote) bool { return o.voter == v.voter }) {
				*list = append(*list, v)
			}
		}
	}
	return c
}

// voteTerm returns the term for which a message requests a vote.
func (x *explainer) voteTerm(e *event) (uint64, bool) {
	if e.msg != sim.MsgCall || !isRequestVote(e.name) || x.m.preVote(e) {
		return 0, false
	}
	return x.m.number(e, "Term")
}

// vote returns the RequestVote reply that was received at a position, and the term of the
// request. ok is false if another message was received there.
func (x *explainer) vote(at int) (v vote, term uint64, ok bool) {
	replied := x.position(x.events[at].id)
	if replied < 0 || x.events[replied].msg != sim.MsgReply {
		return v, 0, false
	}
	r := &x.events[replied]
	asked := x.position(r.call)
	if asked < 0 {
		return v, 0, false
	}
	term, ok = x.voteTerm(&x.events[asked])
	granted := x.m.field(r, "VoteGranted")
	v = vote{
		voter: r.node, asked: asked, replied: replied, received: at,
		granted: granted == "true",
	}
	return v, term, ok
}

// addCampaign adds the steps of an election.
func (x *explainer) addCampaign(c *campaign) {
	if len(c.requests) > 0 {
		x.addStep(c.requests[0], "%v asks for votes in term %d", "%v 在任期 %d 请求投票", x.node(c.server), c.term)
	}
	for _, v := range c.votes {
		if v.granted {
			x.addStep(v.replied,
				"%v votes for %v in term %d",
				"%v 在任期 %[3]d 投票给%[2]v", x.node(v.voter), x.node(c.server), c.term)
		} else {
			x.addSend(v.replied)
		}
	}
	x.addStep(c.wonAt, "%v becomes leader of term %d", "%v 成为任期 %d 的领导者", x.node(c.server), c.term)
}

// twoLeaders adds the elections of a term's leaders, and the crashes of their voters.
func (x *explainer) twoLeaders() {
	i := x.lastOf(sim.RecObserve, sim.RecRespond)
	if i < 0 {
		return
	}
	term := x.events[i].term
	for _, c := range []*campaign{x.campaign(x.v.Peer, term, i), x.campaign(x.v.Server, term, i+1)} {
		if c == nil {
			continue
		}
		x.addCampaign(c)
		x.addCrashes(c.server, c.wonAt, i)
		for _, v := range c.votes {
			x.addCrashes(v.voter, v.replied, i)
		}
		for _, v := range c.earlierVotes {
			old, _ := x.voteTerm(&x.events[v.asked])
			x.addStep(v.received, "%v gets %v's vote for term %d", "%v 收到%v 在任期 %d 的投票", x.node(c.server), x.node(v.voter), old)
		}
	}
}
