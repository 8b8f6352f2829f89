package check

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// Server 1 leads term 2, while server 0 still calls itself leader of term 1. Server 0 then sends a request that only a
// leader may send. That is a violation only if the request carries term 2.
func TestOldLeaderSendsInNewTerm(t *testing.T) {
	for _, x := range []struct {
		name      string
		noUsurper bool // whether the check for a second leader is on
		term      byte // the term in server 0's request
		want      bool // whether a violation is expected
	}{
		{"in the new term", true, 2, true},
		{"in its own term", true, 1, false},
		{"in a term that it may just have won", true, 3, false},
		{"in a lab without the check", false, 2, false},
	} {
		c := New(3, Settings{
			NoUsurper:  x.noUsurper,
			LeaderTerm: func(_ string, body []byte) (uint64, bool) { return uint64(body[0]), true },
		}, nil)
		for n := range 2 {
			term := uint64(n + 1)
			c.servers[n] = server{term: term, leader: true, observed: true}
			c.leaders[term] = n
			c.maxTerm = term
		}

		c.Watch(&sim.Record{Kind: sim.RecSend, Node: 0, Peer: 2, ID: 1, Term: uint64(sim.MsgCall), Data: []byte{x.term}})
		v := c.BrokenRule()
		if (v != nil) != x.want || (v != nil && (v.Property != ElectionSafety || v.Server != 0 || v.Peer != 1)) {
			t.Errorf("%s: the broken rule is %+v", x.name, v)
		}
	}
}
