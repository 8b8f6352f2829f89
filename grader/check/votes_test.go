package check

import (
	"testing"

	"github.com/raftlab/raftlab/grader/sim"
)

// Server 0 sends a request, reports the terms 1 and 2, gets an answer, and leads term 2. If both reports
// are in one step, the first may be late, and the request may belong to term 2.
func TestVoteMustBelongToTheTerm(t *testing.T) {
	observe := func(term uint64, role sim.Role) sim.Record {
		return sim.Record{Kind: sim.RecObserve, Status: &sim.Status{Term: term, Role: role}}
	}
	for _, sameStep := range []bool{true, false} {
		records := []sim.Record{
			{Kind: sim.RecBoot, ID: 1},
			observe(0, sim.Follower),
			{Kind: sim.RecTick},
			{Kind: sim.RecSend, Peer: 1, ID: 1},
			observe(1, sim.Follower),
		}
		if !sameStep {
			records = append(records, sim.Record{Kind: sim.RecTick})
		}
		records = append(records,
			observe(2, sim.Follower),
			sim.Record{Kind: sim.RecReceive, Node: 1, ID: 1},
			sim.Record{Kind: sim.RecSend, Node: 1, ID: 2},
			sim.Record{Kind: sim.RecReceive, Peer: 1, ID: 2},
			observe(2, sim.Leader))
		c := New(3, Settings{TicksPerSecond: 1000, CallsPerSecond: 1000}, nil)
		for _, r := range records {
			c.Watch(&r)
		}
		if v := c.BrokenRule(); (v == nil) != sameStep {
			t.Errorf("reports in the same step: %t, broken rule: %+v", sameStep, v)
		}
	}
}
