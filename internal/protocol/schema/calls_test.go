package schema

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

type (
	logEntry struct {
		Term    int
		Command any
	}
	voteArgs  struct{ Term, CandidateID, LastLogIndex, LastLogTerm int }
	voteReply struct {
		Term        int
		VoteGranted bool
	}
	appendArgs struct {
		Term, LeaderID, PrevLogIndex, PrevLogTerm int
		Entries                                   []logEntry
		LeaderCommit                              int
	}
)

func mustEncode(v any) []byte {
	b, err := labgob.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

func TestEachDeliveryIsPairedWithOneReply(t *testing.T) {
	const method = "Raft.RequestVote"
	reply := func(id uint64, granted bool) sim.Record {
		return sim.Record{Kind: sim.RecSend, Node: 2, Peer: 1, ID: id, Call: 7, Term: uint64(sim.MsgReply), Name: method,
			Data: mustEncode(voteReply{4, granted})}
	}
	type summary struct {
		positions        [4]int // Call.Sent, Arrived, Answered and Returned: record numbers from 1, or 0 for "not yet"
		granted, refused bool
	}

	// The request with ID 7 arrives twice. Its two replies, with IDs 8 and 9, return in reverse order.
	calls := NewCalls(nil)
	for i, step := range []struct {
		record sim.Record
		want   summary
	}{
		{sim.Record{Kind: sim.RecSend, Node: 1, Peer: 2, ID: 7, Term: uint64(sim.MsgCall), Name: method, Data: mustEncode(voteArgs{Term: 4})},
			summary{positions: [4]int{1}}},
		{sim.Record{Kind: sim.RecReceive, ID: 7}, summary{positions: [4]int{1, 2}}},
		{reply(8, true), summary{positions: [4]int{1, 2, 3}, granted: true}},
		{sim.Record{Kind: sim.RecReceive, ID: 7}, summary{positions: [4]int{1, 4}}},
		{reply(9, false), summary{positions: [4]int{1, 4, 5}, refused: true}},
		{sim.Record{Kind: sim.RecReceive, ID: 9}, summary{positions: [4]int{1, 4, 5, 6}, refused: true}},
		{sim.Record{Kind: sim.RecReceive, ID: 8}, summary{positions: [4]int{1, 2, 3, 7}, granted: true}},
	} {
		c := calls.Watch(&step.record, i+1)
		if got := (summary{[4]int{c.Sent, c.Arrived, c.Answered, c.Returned}, c.Granted(), c.Refused()}); got != step.want {
			t.Errorf("record %d: got %+v, want %+v", i+1, got, step.want)
		}
		type route struct {
			From, To int
			Method   string
		}
		if d := cmp.Diff(route{From: 1, To: 2, Method: "RequestVote"}, route{c.From, c.To, c.Method}); d != "" {
			t.Errorf("record %d: the call (-want +got):\n%s", i+1, d)
		}
	}

	for _, stray := range []sim.Record{{Kind: sim.RecReceive, ID: 99}, reply(10, true), {Kind: sim.RecSave, ID: 7}} {
		if c := calls.Watch(&stray, 8); c != nil {
			t.Errorf("%+v belongs to %+v", stray, c)
		}
	}
}

func TestUnknownNumberProvesNothing(t *testing.T) {
	var n Number
	for call, got := range map[string]bool{"Is(0)": n.Is(0), "Below(1)": n.Below(1), "Above(-1)": n.Above(-1)} {
		if got {
			t.Errorf("%s = true for an unknown number, want false", call)
		}
	}
}

// A handler that refuses an old term may set only the reply's term, and leave its other fields at their defaults.
func TestDefaultAnswerIsNoExplicitYes(t *testing.T) {
	body := mustEncode(struct {
		Term, Retry       int
		Success, Conflict bool
	}{Term: 5, Retry: -1, Success: true})
	for _, yes := range []Field{{Name: "Success", Value: 1, Bool: true}, {Name: "Conflict", Bool: true}, {Name: "Retry", Value: -1}} {
		method := &rpc{kind: Append, yesValues: []Field{yes}, ignoredFields: []string{"Retry", "Success", "Conflict"}}
		c := &Call{reply: namesOnly.Reply(&Request{Kind: Append, rpc: method}, body)}
		if !c.Accepted() || c.SaysYes() != (yes.Name == "Success") {
			t.Errorf("%s: got %+v", yes.Name, c.reply)
		}
	}
}

func TestRepeatedLongRequestIsDecodedOnce(t *testing.T) {
	all := NewCalls(nil)
	read := func(term int) *Request {
		return all.readRequest("Raft.InstallSnapshot", mustEncode(struct {
			Term int
			Data []byte
		}{term, make([]byte, maxCachedSize)}))
	}
	if first := read(1); read(1) != first || !read(2).Term.Is(2) {
		t.Error("want the same Request only for the same bytes")
	}
}
