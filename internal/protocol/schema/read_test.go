package schema

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A Schema describes what the fields in a student's RPCs mean. It is learned by watching the program run. These tests
// check how requests, replies and saved state are interpreted with and without one.

// Without a learned Schema, a request is classified by its method name and field names. An unfamiliar field, such as
// Stage or Mode, might change the meaning. It turns a vote request into a Poll (a possible pre-vote), and makes an
// AppendEntries Unknown.
func TestRequestsByTheirNames(t *testing.T) {
	type poll struct {
		Args    voteArgs
		PreVote bool
	}
	type chunk struct {
		Term, LastIncludedIndex, Offset int
		Done                            bool
	}

	for _, x := range []struct {
		method string
		args   any
		kind   Kind
		end    int64 // the last log index that the request mentions, or -1 for unknown
		chunk  bool  // the request may carry only a part of a snapshot
	}{
		{"RequestVote", voteArgs{4, 1, 9, 3}, Vote, 9, false},
		{"RequestVote", poll{voteArgs{4, 1, 9, 3}, false}, Vote, 9, false},
		{"RequestVote", poll{voteArgs{4, 1, 9, 3}, true}, Poll, 9, false},
		{"RequestVote", struct{ Term, Stage int }{4, 0}, Poll, -1, false},
		{"RequestVote", struct{ Epoch int }{4}, Unknown, -1, false},
		{"RequestPreVote", voteArgs{4, 1, 9, 3}, Unknown, -1, false},
		{"AppendEntries", appendArgs{4, 1, 9, 3, []logEntry{{4, 1}, {4, 2}}, 8}, Append, 11, false},
		{"AppendEntries", struct{ Term, PrevLogIndex, Mode int }{4, 9, 1}, Unknown, -1, false},
		{"AppendEntries", struct {
			Term, PrevLogIndex int
			Entries            []byte
		}{4, 9, []byte("zipped")}, Unknown, -1, false},
		{"InstallSnapshot", chunk{4, 9, 0, false}, Snapshot, 9, true},
		{"InstallSnapshot", chunk{4, 9, 6, true}, Snapshot, 9, false},
		{"InstallSnapshot", struct{ Term, Offset, Size int }{4, 0, 12}, Snapshot, -1, true},
	} {
		q := (*Schema)(nil).Request("Raft."+x.method, mustEncode(x.args))
		type request struct {
			Kind  Kind
			End   int64
			Chunk bool
		}
		if d := cmp.Diff(request{x.kind, x.end, x.chunk}, request{q.Kind, q.End().Or(-1), q.Chunk}); d != "" {
			t.Errorf("%s %+v (-want +got):\n%s", x.method, x.args, d)
		}
	}
}

func TestRepliesByTheirNames(t *testing.T) {
	type (
		twice struct {
			Term            int
			VoteGranted, OK bool
		}
		vagueAlone struct {
			Term  int
			Voted bool
		}
		vagueTogether struct {
			Term               int
			Voted, VoteGranted bool
		}
		hinted struct {
			Term, XTerm, XIndex, XLen, ConflictIndex int
			Success                                  bool
		}
		limited struct {
			Term, Saved int
			Success     bool
		}
	)

	for _, x := range []struct {
		method    string
		reply     any
		answer    Answer
		qualified bool // an unfamiliar field might limit a Yes to a part of the request
	}{
		{"RequestVote", voteReply{4, true}, Yes, false},
		{"RequestVote", voteReply{4, false}, No, false},
		{"RequestVote", twice{4, false, true}, Unclear, true},
		{"RequestVote", vagueAlone{4, true}, Yes, false},
		{"RequestVote", vagueTogether{4, true, false}, No, true},
		{"AppendEntries", hinted{4, 1, 2, 3, 4, true}, Yes, false},
		{"AppendEntries", limited{4, 0, true}, Yes, true},
		{"InstallSnapshot", struct{ Term int }{4}, Yes, false},
		{"InstallSnapshot", struct{ Term int }{5}, No, false},
		{"InstallSnapshot", struct{ Term, Have int }{4, 6}, Yes, true},
		{"InstallSnapshot", struct {
			Term      int
			Installed bool
		}{4, false}, Yes, true},
		{"Other", voteReply{4, true}, Unclear, false},
	} {
		var v *Schema
		r := v.Reply(v.Request("Raft."+x.method, mustEncode(struct{ Term int }{4})), mustEncode(x.reply))
		if r.Answer != x.answer || r.Qualified != x.qualified {
			t.Errorf("%s %+v: got %+v", x.method, x.reply, r)
		}
	}
}

// In each case, `yes` holds the field values that are known to mean success, and `reply` is the reply to classify.
func TestLearnedAnswers(t *testing.T) {
	flag := func(name string, value int64) Field { return Field{Name: name, Value: value, Bool: true} }
	a0 := flag("A", 0)
	a1 := flag("A", 1)
	b0 := flag("B", 0)
	b1 := flag("B", 1)

	for _, x := range []struct {
		yes, reply []Field
		want       Answer
	}{
		{[]Field{a0}, []Field{a0, b0}, Yes},
		{[]Field{a0}, []Field{a1, b0}, No},
		{[]Field{a1, b0}, []Field{a0, b0}, No},
		{[]Field{a1, b0}, []Field{a1, b1}, Unclear},
		{[]Field{a1, b1}, []Field{a1, b0}, Unclear},
		{[]Field{a1, b1}, []Field{a0, b0}, No},
		{[]Field{{Name: "Status", Value: 2}}, []Field{{Name: "Status", Value: 2}}, Yes},
		{[]Field{{Name: "Status", Value: 2}}, []Field{{Name: "Status", Value: 3}}, Unclear},
		{nil, []Field{a1}, Unclear},
	} {
		if got, _ := readAnswer(x.reply, x.yes); got != x.want {
			t.Errorf("%v, if %v says yes: got %v, want %v", x.reply, x.yes, got, x.want)
		}
	}
}

func TestLeaderTerm(t *testing.T) {
	// In this program the names mislead: AppendEntries requests votes, and RequestVote replicates entries.
	swapped := &Schema{namesMislead: true, rpcs: map[string]*rpc{
		"Raft.AppendEntries": {kind: Vote},
		"Raft.RequestVote":   {kind: Append, leadersOnly: true, request: meanings{termField: "PrevLogTerm"}},
	}}

	for _, x := range []struct {
		v      *Schema
		method string
		want   string
	}{
		{nil, "Raft.AppendEntries", "4 true"},
		{nil, "Raft.AppendEntryHandler", "4 true"},
		{nil, "Raft.AppendLog", "0 false"},
		{swapped, "Raft.AppendEntries", "0 false"},
		{swapped, "Raft.AppendEntriesToo", "0 false"},
		{swapped, "Raft.RequestVote", "3 true"},
	} {
		if got := fmt.Sprint(x.v.LeaderTerm(x.method, mustEncode(appendArgs{Term: 4, PrevLogTerm: 3}))); got != x.want {
			t.Errorf("%s with %+v: got %s, want %s", x.method, x.v, got, x.want)
		}
	}
}

// The field that holds the term is recognized because its values equal the sender's term. Field names matter only if
// several fields do.
func TestValuesOverruleNames(t *testing.T) {
	terms := []int64{3, 5, 8, 9}
	for _, x := range []struct {
		name       string
		fields     func(term int64) []Field
		want       string // the name of the term field, or "" if none is found
		misleading bool
	}{
		{"a new name", func(t int64) []Field { return twoFields("A", t-1, "B", t) }, "B", false},
		{"swapped names", func(t int64) []Field { return twoFields("Term", t-1, "LastLogTerm", t) }, "LastLogTerm", true},
		{"a tie", func(t int64) []Field { return twoFields("A", t, "B", t) }, "", false},
		{"a tie with a usual name", func(t int64) []Field { return twoFields("A", t, "Term", t) }, "Term", false},
		{"one wrong value", func(t int64) []Field { return twoFields("A", 0, "B", min(t, 8)) }, "B", false},
		{"two right values", func(t int64) []Field { return twoFields("A", 0, "B", min(t, 5)) }, "", false},
	} {
		var ev evidence
		for _, term := range terms {
			ev.addServer(x.fields(term), &recordedServer{node: 1})
			ev.add(termField, x.fields(term), term)
		}
		l := &learner{Schema: new(Schema)}
		if got := l.assignMeanings(&ev, guessRequestField)[termField]; got != x.want || l.namesMislead != x.misleading {
			t.Errorf("%s: the term is %q, and misleading is %v", x.name, got, l.namesMislead)
		}
	}
}

func twoFields(a string, x int64, b string, y int64) []Field {
	return []Field{{Name: a, Value: x}, {Name: b, Value: y}}
}

func TestLayoutsOfTheSavedVote(t *testing.T) {
	for _, x := range []struct {
		name     string
		save     func(term, candidate int64) []Field
		readable bool
	}{
		{"plain", func(t, c int64) []Field { return twoFields("", t, "", c) }, true},
		{"counted from 1", func(t, c int64) []Field { return twoFields("", c+1, "", t) }, true},
		{"no vote", func(t, _ int64) []Field { return twoFields("", t, "", 0) }, true},
		{"a bit mask", func(t, c int64) []Field { return twoFields("", t, "", 1<<c) }, false},
		{"one ballot", func(t, c int64) []Field { return twoFields("", t<<8|c, "", 0) }, false},
	} {
		var states []savedVote
		for term := int64(1); term <= rounds; term++ {
			states = append(states, savedVote{State{numbers: x.save(term, term%servers)}, term, term % servers})
		}
		if got := isVoteReadable(states); got != x.readable {
			t.Errorf("%s: got %v", x.name, got)
		}
	}

	hidden := (&Schema{voteHidden: true}).State(slices.Concat(mustEncode(3), mustEncode(4)))
	plain := (*Schema)(nil).State(slices.Concat(mustEncode(3), mustEncode(4)))
	if hidden.LacksVote(7, 1) || !plain.LacksVote(7, 1) {
		t.Error("only a plain state can lack a vote")
	}
}
