package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestRulesOfRaftEndAtAFreeze(t *testing.T) {
	s := afterElection(func(s *script) {
		s.add(sim.Record{Kind: sim.RecFreeze, Node: 0})
		s.elect(1, 2, 2)
		s.add(sim.Record{Kind: sim.RecThaw, Node: 0})
		s.send(0, 2, appendArgs{Term: 2})
	})
	if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), notLeader); len(said) > 0 {
		t.Errorf("got %q", said)
	}
}
