package check

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// Server 0 sends a request. Its GetState then returns term 1, and later term 2. Finally it receives a reply and
// becomes leader of term 2. Does the reply count as a vote for term 2? GetState's "term 1" may have been out of date,
// so the checker must count the reply unless it knows that the request is from an earlier term.
func TestVoteMustBelongToTheTerm(t *testing.T) {
	observe := func(term uint64, role sim.Role) sim.Record {
		return sim.Record{Kind: sim.RecObserve, Status: &sim.Status{Term: term, Role: role}}
	}
	tick := sim.Record{Kind: sim.RecTick}
	sameStep := []sim.Record{observe(1, sim.Follower), observe(2, sim.Follower)}
	twoSteps := []sim.Record{observe(1, sim.Follower), tick, observe(2, sim.Follower)}
	threeSteps := []sim.Record{observe(1, sim.Leader), tick, observe(1, sim.Follower), tick, observe(2, sim.Follower)}

	for _, x := range []struct {
		name    string
		term    byte // the term in the request, or 0 if it cannot be decoded
		reports []sim.Record
		counts  bool
	}{
		{"reports in one step", 0, sameStep, true},
		{"a request of term 2", 2, twoSteps, true},
		{"an unreadable request", 0, twoSteps, true},
		{"a request of term 1", 1, twoSteps, false},
		{"an unreadable request before two reports of term 1", 0, threeSteps, false},
	} {
		c := New(3, Settings{LeaderTerm: func(_ string, body []byte) (uint64, bool) { return uint64(body[0]), false }}, nil)
		watch := func(records ...sim.Record) {
			for _, r := range records {
				c.Watch(&r)
			}
		}

		watch(sim.Record{Kind: sim.RecBoot, ID: 1}, observe(0, sim.Follower), tick,
			sim.Record{Kind: sim.RecSend, Peer: 1, ID: 1, Term: uint64(sim.MsgCall), Data: []byte{x.term}})
		watch(x.reports...)
		c.brokenRule = nil // ignore that server 0 may have led term 1 without votes

		watch(sim.Record{Kind: sim.RecReceive, Node: 1, ID: 1},
			sim.Record{Kind: sim.RecSend, Node: 1, ID: 2, Term: uint64(sim.MsgReply)},
			sim.Record{Kind: sim.RecReceive, Peer: 1, ID: 2},
			observe(2, sim.Leader))
		if v := c.BrokenRule(); (v == nil) != x.counts {
			t.Errorf("%s: the broken rule is %+v", x.name, v)
		}
	}
}
