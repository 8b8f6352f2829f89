package diagnosis

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

// The rules about variables need compiled programs. Package acceptance tests them.

// A script writes a tape of three servers that has only records.
type script struct {
	*tape.Recorder
	now      sim.Time
	messages uint64
}

func (r *script) add(rec sim.Record) {
	r.now += sim.Millisecond
	rec.T = r.now
	r.Watch(&rec)
}

func (r *script) status(node, term int, role sim.Role) {
	r.add(sim.Record{Kind: sim.RecObserve, Node: node, Status: &sim.Status{Term: uint64(term), Role: role}})
}

// call delivers a request, and a reply that says yes.
func (r *script) call(from, to int, method string, term int) {
	type reply struct {
		Term int
		OK   bool
	}
	deliver := func(from, to int, kind sim.MsgKind, fields any) {
		body, _ := labgob.Marshal(fields)
		r.messages++
		r.add(sim.Record{
			Kind: sim.RecSend, Node: from, Peer: to, ID: r.messages, Call: r.messages - 1, Term: uint64(kind),
			Name: "Raft." + method, Data: body,
		})
		r.add(sim.Record{Kind: sim.RecReceive, Node: to, Peer: from, ID: r.messages})
	}
	deliver(from, to, sim.MsgCall, struct{ Term int }{term})
	deliver(to, from, sim.MsgReply, reply{term, true})
}

func (r *script) elect(node, voter int, method string, term int) {
	r.status(node, term, sim.Candidate)
	r.call(node, voter, method, term)
	r.status(node, term, sim.Leader)
}

func TestFindSaysWhatMessagesProve(t *testing.T) {
	for name, c := range map[string]struct {
		play func(*script) // after server 2 has elected server 0 in term 1
		want string
	}{
		"a second election": {func(r *script) { r.elect(1, 2, "RequestVote", 2) }, ""},
		"other names":       {func(r *script) { r.elect(1, 2, "Ballot", 1) }, ""},
		"a late heartbeat":  {func(r *script) { r.status(0, 2, sim.Follower); r.call(0, 1, "AppendEntries", 1) }, ""},
		"a second vote": {func(r *script) { r.elect(1, 2, "RequestVote", 1) },
			"Server 2 votes twice in term 1: for server 0 and for server 1."},
		"a vote after a crash": {func(r *script) {
			r.add(sim.Record{Kind: sim.RecCrash, Node: 2})
			r.add(sim.Record{Kind: sim.RecBoot, Node: 2})
			r.elect(1, 2, "RequestVote", 1)
		}, "Server 2 votes twice in term 1: for server 0 and for server 1. It has restarted in between."},
		"a candidate's vote": {func(r *script) { r.elect(1, 0, "RequestVote", 1) },
			"Server 0 votes twice in term 1: for server 0 and for server 1."},
		"no votes": {func(r *script) { r.status(0, 2, sim.Leader) },
			"Server 0 calls itself leader of term 2 with the votes of only 1 of 3 servers."},
		"a follower's heartbeat": {func(r *script) { r.call(1, 2, "AppendEntries", 1) },
			"Server 1 sends AppendEntries with term 1, although it has not won the election of that term."},
	} {
		r := &script{Recorder: tape.NewRecorder(tape.Parse(nil), 3, sim.Never, 10_000)}
		for node := range 3 {
			r.add(sim.Record{Kind: sim.RecBoot, Node: node})
		}
		r.elect(0, 2, "RequestVote", 1)
		c.play(r)
		got := ""
		if found := Find(r.Tape(), InferRoles(nil), check.ElectionSafety); found != nil {
			got = found.What.En
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOneRunConfirmsNoRole(t *testing.T) {
	a, b := fact{Tape: new(tape.Tape)}, fact{Tape: new(tape.Tape)}
	holds := func(f fact) bool { return f.value == 0 }
	if agree([]fact{a, a, a}, 90, holds) || !agree([]fact{a, b}, 90, holds) || agree([]fact{a, b, {value: 1}}, 90, holds) {
		t.Error("a role needs two runs, and most of their facts")
	}
}

func TestStoppedNamesTheCallers(t *testing.T) {
	code := tape.Parse([]tape.File{{Path: "a.go",
		Data: []byte("package a\nfunc f() { panic(1) }\nfunc g() { f() }\nfunc h() { go g() }")}})
	var got []string
	for _, l := range Stopped(code,
		"panic: 1\n\nx()\n\tkit.go:9\nf()\n\ta.go:2\ng()\n\ta.go:3\ncreated by h\n\ta.go:4", 0, 0).Lines {
		got = append(got, l.Function+" "+l.Place())
	}
	if want := "f a.go:2, g a.go:3"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestSendsWithLockNeedsOneSenderInTheHolder(t *testing.T) {
	code := tape.Parse([]tape.File{{Path: "a.go", Data: []byte("package a\nfunc f() {\nmu.Lock()\nch <- 1\n}")}})
	const lock, sender = "Mutex held since 5 us by a.f at a.go:3", "\n\ngoroutine 7 [chan send]:\na.f(...)\n\ta.go:4"
	if c := SendsWithLock(code, lock+sender, 0, 0); c == nil || c.Lines[0].Text != "ch <- 1" || c.Lines[1].Text != "mu.Lock()" {
		t.Errorf("got %+v, want the send and the lock", c)
	}
	for _, rest := range []string{"", sender + sender, strings.Replace(sender, "a.f", "a.g", 1)} {
		if c := SendsWithLock(code, lock+rest, 0, 0); c != nil {
			t.Errorf("%q: got %+v, want nothing", rest, c)
		}
	}
}
