package timeline

import (
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

func TestIdleLeaderNeedsItsHeartbeatsAndItsSavedLog(t *testing.T) {
	type entry struct {
		Term    int
		Command any
	}
	type heartbeat struct {
		Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
		Entries                                       []entry
	}
	old := []entry{{1, 7}, {1, 0.5}} // package schema can't read a float, as it can't read a service's command
	for name, c := range map[string]struct {
		log               []entry
		commit, electedAt int
		want              bool
	}{
		"old entries are uncommitted":     {old, 1, 0, true},
		"all entries are committed":       {old, 2, 0, false},
		"the election was a moment ago":   {old, 1, 4900, false},
		"Raft doesn't send its new entry": {append(old, entry{2, 9}), 1, 0, false},
		"Raft saves no log":               {nil, 1, 0, false},
	} {
		saved, err := labgob.Marshal(c.log)
		if err != nil {
			t.Fatal(err)
		}
		r := newRun(t, 3, 1)
		r.record(sim.Record{Kind: sim.RecSave, Data: saved})
		r.record(sim.Record{Kind: sim.RecInvoke, Peer: 3, ID: 1})
		r.receive(0, r.send(3, 0, "KV.Get", 0, "key"))
		r.at(c.electedAt).observe(0, 2, sim.Leader)
		r.at(5000).send(0, 1, "Raft.AppendEntries", 0, heartbeat{2, 2, 1, c.commit, nil})

		got := r.tl.Explain(r.violate(check.ClientProgress, -1, -1), NewMessages(nil), nil).Stuck.Idle
		if (got != nil) != c.want {
			t.Errorf("%s: got %+v, want an idle leader: %t", name, got, c.want)
		}
	}
}
