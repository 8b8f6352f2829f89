package timeline

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// Five similar RPCs are shown as the first one, a count and the last one. An unanswered request is shown separately,
// and a request that is still in flight is omitted.
func TestAStallFoldsItsCalls(t *testing.T) {
	r := newRun(t, 3, 0) // three servers and no clients
	for term := 1; term <= 5; term++ {
		// The fourth argument of send is 0 for a request, and the request's ID for a reply.
		call := r.at(1000*term).send(0, 1, "Raft.RequestVote", 0, requestVote{Term: term})
		r.receive(1, call)
		r.send(1, 0, "Raft.RequestVote", call, requestVoteReply{Term: term})
	}
	r.receive(2, r.send(0, 2, "Raft.RequestVote", 0, requestVote{Term: 5}))
	r.at(7000).send(0, 1, "Raft.RequestVote", 0, requestVote{Term: 6}) // still in flight

	var got []string
	for _, s := range r.tl.Explain(r.violate(check.LeaderElected, -1, -1), NewMessages(nil), nil).Steps {
		got = append(got, s.What.En)
	}
	want := []string{
		"server 0 sends server 1 its Raft.RequestVote (Term:1 LastLogIndex:0 LastLogTerm:0)",
		"server 1 replies to server 0's Raft.RequestVote (Term:1 VoteGranted:false); similar calls: 4 more",
		"server 0 sends server 1 its Raft.RequestVote (Term:5 LastLogIndex:0 LastLogTerm:0)",
		"server 1 replies to server 0's Raft.RequestVote (Term:5 VoteGranted:false)",
		"server 0 sends server 2 its Raft.RequestVote (Term:5 LastLogIndex:0 LastLogTerm:0)",
		"server 2 gets server 0's Raft.RequestVote, and never replies",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// Trace files are untrusted, so Explain must cope with any sequence of records.
func TestAnyRunHasAFewStepsInOrder(t *testing.T) {
	kinds := []sim.RecordKind{
		sim.RecSend, sim.RecSend, sim.RecReceive, sim.RecDrop, sim.RecInvoke, sim.RecReturn,
		sim.RecApply, sim.RecCrash, sim.RecRequest, sim.RecRespond,
	}
	properties := []check.Property{
		check.Agreement, check.LeaderElected, check.ClientProgress, check.StaleRead, check.RPCBudget,
	}

	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		r := newRun(t, 6, 2)
		r.tl.GroupSize = 2 * random.IntN(2)
		for i := range random.IntN(100) {
			r.at(100 * i).record(sim.Record{
				Kind: kinds[random.IntN(len(kinds))], Node: random.IntN(8), Peer: random.IntN(8),
				ID: random.Uint64N(9), Call: random.Uint64N(9), Index: random.Uint64N(3), Term: random.Uint64N(3),
				Flag: random.IntN(2) == 0, Name: []string{"start", "a", "b"}[random.IntN(3)],
			})
		}

		v := r.violate(properties[seed%5], -1, -1)
		if v.Property == check.StaleRead {
			v.History = []check.Operation{{ID: 1}, {ID: 2}}
		}
		steps := r.tl.Explain(v, nil, nil).Steps
		inOrder := slices.IsSortedFunc(steps, func(a, b grader.TimelineEvent) int { return cmp.Compare(a.Time, b.Time) })
		if len(steps) == 0 || len(steps) > screenRows {
			t.Fatalf("seed %d: got %d steps, want 1 to %d: %+v", seed, len(steps), screenRows, steps)
		}
		if !inOrder {
			t.Fatalf("seed %d: the steps are out of order, want them sorted by Time: %+v", seed, steps)
		}
	}
}
