package timeline

// These tests check that an explanation is about the right events, and claims no more than they show.

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

func (r *runBuilder) elect(candidate, voter, term int) {
	r.receive(candidate, r.grant(voter, candidate, r.requestVote(candidate, voter, term), term))
	r.observe(candidate, uint64(term), sim.Leader)
}

func (r *runBuilder) invoke(node int, call string) uint64 {
	r.lastID++
	r.record(sim.Record{Kind: sim.RecInvoke, Peer: node, ID: r.lastID, Data: []byte(call)})
	return r.lastID
}

func (r *runBuilder) finish(node int, operation uint64, result string) {
	r.record(sim.Record{Kind: sim.RecReturn, Peer: node, ID: operation, Data: []byte(result)})
}

// Server 0 builds a request with its new term, before GetState has shown that term.
func TestADeposedLeaderIsShownWithTheElectionOfItsNewTerm(t *testing.T) {
	r := newRun(t, 3, 0)
	r.at(1).elect(0, 2, 2)
	r.at(2).elect(1, 2, 4)
	r.at(3).send(0, 2, "Raft.AppendEntries", 0, appendEntries{Term: 4})
	v := r.violate(check.ElectionSafety, 0, 1)
	v.Check = tester.Usurper

	want := []string{
		"server 0 becomes leader of term 2",
		"server 1 asks for votes in term 4", "server 2 votes for server 1 in term 4", "server 1 becomes leader of term 4",
		"server 0 sends server 2 its Raft.AppendEntries (Term:4 PrevLogIndex:0)",
	}
	if got := stepsOf(r.tl.Explain(v, NewMessages(nil), nil)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Server 0 takes the term of server 1's request, but keeps its role.
func TestALeaderThatKeepsItsRoleWinsNoElection(t *testing.T) {
	r := newRun(t, 3, 0)
	r.at(1).elect(0, 2, 1)
	r.at(2).elect(1, 2, 2)
	r.at(3).observe(0, 2, sim.Leader)
	v := r.violate(check.ElectionSafety, 0, 1)

	const want = "enters term 2, and still considers itself leader"
	if got := stepsOf(r.tl.Explain(v, NewMessages(nil), nil)); !slices.Contains(got, "server 0 "+want) {
		t.Errorf("the timeline is %q, want %q in it", got, want)
	}
	if events, _ := r.tl.Since(0, NewMessages(nil)); events[len(events)-1].What.En != want {
		t.Errorf("the log ends with %q, want %q", events[len(events)-1].What.En, want)
	}
}

func TestWithoutTheNewLeadersRequestTheElectionIsStillShown(t *testing.T) {
	r := newRun(t, 3, 0)
	r.at(1).elect(1, 2, 4)
	r.at(2).observe(0, 4, sim.Follower)
	v := r.violate(check.ElectionSafety, 0, 1)
	v.Check = tester.Usurper

	if got := stepsOf(r.tl.Explain(v, NewMessages(nil), nil)); !slices.Contains(got, "server 1 becomes leader of term 4") {
		t.Errorf("got %q", got)
	}
}

func TestAnOperationThatReturnedTooEarlyIsShownOnItsOwnServer(t *testing.T) {
	r := newRun(t, 3, 0)
	r.finish(2, r.invoke(2, "Submit(early)"), "ErrWrongLeader")
	r.finish(0, r.invoke(0, "Submit(later)"), "OK")

	x := r.tl.Explain(r.violate(check.ClientProgress, 2, -1), NewMessages(nil), nil)
	if got := stepsOf(x); x.Stuck.Server != 2 || got[0] != "server 2 calls Submit(early)" {
		t.Errorf("got server %d and the steps %q", x.Stuck.Server, got)
	}
}

func TestOneStuckOperationDoesNotMakeAllSlow(t *testing.T) {
	for ms, slow := range map[int]bool{5: false, 500: true} { // the duration of the other operations
		r := newRun(t, 3, 1)
		for i := range 5 {
			operation := r.at(i*ms).invoke(3, "Get()")
			r.at((i+1)*ms).finish(3, operation, "OK")
		}
		r.invoke(3, "Get()")

		x := r.tl.Explain(r.at(3000).violate(check.ClientProgress, 3, -1), NewMessages(nil), nil)
		if slices.Contains(x.Advice, hintSleeps) != slow {
			t.Errorf("%d ms: got the hints %v", ms, x.Advice)
		}
	}
}

func TestRepliesOfEarlierLeadersAreNotCounted(t *testing.T) {
	r := newRun(t, 3, 1)
	r.invoke(3, "Get()")
	for term, leader := range []int{0, 1, 2, 2, 2} {
		r.observe(leader, uint64(term+1), sim.Leader)
		request := r.send(3, leader, "KV.Get", 0, 0)
		r.receive(leader, request)
		r.receive(3, r.send(leader, 3, "KV.Get", request, 0))
	}

	x := r.tl.Explain(r.violate(check.ClientProgress, 3, -1), NewMessages(nil), nil)
	if !strings.HasPrefix(x.Conclusion.En, "The leader, server 2, replied 3 times") {
		t.Errorf("got %q", x.Conclusion.En)
	}
}

func TestLeaderRepeats(t *testing.T) {
	for requests, want := range map[int]bool{1: false, 2: true} { // a new leader may still ask a last server for its vote
		r := newRun(t, 3, 0)
		r.elect(0, 2, 1)
		for range requests {
			r.send(0, 1, "Raft.RequestVote", 0, requestVote{Term: 1})
		}
		if got := r.tl.Summarize(r.violate(check.LeaderStability, -1, -1), nil).LeaderRepeats; got != want {
			t.Errorf("%d requests: got %t", requests, got)
		}
	}
}
