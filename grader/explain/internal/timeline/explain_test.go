package timeline

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

// A runBuilder feeds handwritten simulator events (records) to a Timeline.
type runBuilder struct {
	t      *testing.T
	tl     *Timeline
	now    sim.Time
	lastID uint64 // ID of the last message sent
}

func newRun(t *testing.T, servers, clients int) *runBuilder {
	return &runBuilder{t: t, tl: New(servers, clients)}
}

// The method at sets the virtual time of the following records, in milliseconds.
func (r *runBuilder) at(ms int) *runBuilder {
	r.now = sim.Time(ms) * sim.Millisecond
	return r
}

func (r *runBuilder) record(rec sim.Record) {
	rec.T = r.now
	r.tl.Watch(&rec)
}

// send sends a message and returns its ID. The parameter `call` is 0 for a request. For a reply, it is the ID of the
// request.
func (r *runBuilder) send(from, to int, method string, call uint64, fields any) uint64 {
	body, err := labgob.Marshal(fields)
	if err != nil {
		r.t.Fatal(err)
	}
	kind := sim.MsgCall
	if call != 0 {
		kind = sim.MsgReply
	}

	r.lastID++
	r.record(sim.Record{
		Kind: sim.RecSend, Node: from, Peer: to, ID: r.lastID, Call: call,
		Term: uint64(kind), Name: method, Data: body,
	})
	return r.lastID
}

func (r *runBuilder) receive(node int, message uint64) {
	r.record(sim.Record{Kind: sim.RecReceive, Node: node, ID: message})
}

func (r *runBuilder) observe(node int, term uint64, role sim.Role) {
	r.record(sim.Record{Kind: sim.RecObserve, Node: node, Status: &sim.Status{Term: term, Role: role}})
}

func (r *runBuilder) apply(node int, index uint64, command string) {
	r.record(sim.Record{Kind: sim.RecApply, Node: node, Index: index, Data: []byte(command)})
}

// violate records a violation and returns it.
func (r *runBuilder) violate(p check.Property, server, peer int) *check.Violation {
	r.record(sim.Record{Kind: sim.RecViolation, Node: server, Peer: peer, Name: string(p)})
	return &check.Violation{Property: p, Time: r.now, Server: server, Peer: peer}
}

type (
	requestVote      struct{ Term, LastLogIndex, LastLogTerm int }
	requestVoteReply struct {
		Term        int
		VoteGranted bool
	}
	appendEntries struct{ Term, PrevLogIndex int }
)

// requestVote makes a candidate enter a term and request a vote. It returns the message's ID.
func (r *runBuilder) requestVote(candidate, voter, term int) uint64 {
	r.record(sim.Record{Kind: sim.RecTick, Node: candidate})
	id := r.send(candidate, voter, "Raft.RequestVote", 0, requestVote{Term: term})
	r.observe(candidate, uint64(term), sim.Candidate)
	return id
}

// grant delivers the RequestVote with the ID `ask`, makes the voter grant it, and returns the ID of the reply.
func (r *runBuilder) grant(voter, candidate int, ask uint64, term int) uint64 {
	r.receive(voter, ask)
	return r.send(voter, candidate, "Raft.RequestVote", ask, requestVoteReply{term, true})
}

func stepsOf(x *Explanation) (steps []string) {
	for _, s := range x.Steps {
		steps = append(steps, s.What.En)
	}
	return steps
}

// Server 2 votes for server 0, crashes, and votes for server 1 in the same term.
func TestStepsShowBothElections(t *testing.T) {
	for _, servers := range []int{3, 6} { // six servers form two Raft groups, which must not change the result
		r := newRun(t, servers, 0)
		r.tl.GroupSize = 3
		for candidate := range 2 {
			r.receive(candidate, r.grant(2, candidate, r.at(candidate).requestVote(candidate, 2, 1), 1))
			r.observe(candidate, 1, sim.Leader)
			r.record(sim.Record{Kind: sim.RecCrash, Node: 2})
		}

		got := stepsOf(r.tl.Explain(r.violate(check.ElectionSafety, 1, 0), NewMessages(nil), nil))
		golden.Check(t, "testdata/both-elections.txt", strings.Join(got, "\n")+"\n")
	}
}

// Server 2 handles two messages at the same time, and then applies a command. Either message may be the trigger, so
// the explanation must mention neither.
func TestStepWithTwoMessagesCitesNeither(t *testing.T) {
	r := newRun(t, 3, 0)
	a := r.requestVote(0, 2, 1)
	b := r.send(1, 2, "Raft.AppendEntries", 0, appendEntries{Term: 1})
	r.at(1).receive(2, a)
	r.receive(2, b)
	r.apply(2, 5, "a")

	if got := stepsOf(r.tl.Explain(r.violate(check.ApplyOrder, 2, -1), nil, nil)); len(got) != 1 {
		t.Errorf("got %q, want only the command", got)
	}
}

func TestEveryCallGoesToOnePeer(t *testing.T) {
	r := newRun(t, 3, 0)
	for i := range 6 {
		r.at(i/2).send(0, 2, "Raft.RequestVote", 0, requestVote{Term: i / 2})
	}

	got := r.tl.Explain(r.at(5000).violate(check.LeaderElected, -1, -1), NewMessages(nil), nil).Conclusion.En
	golden.NewTranscript(t).Add("conclusion", got)
}

// The report's event log omits events after the violation, even if they have the same virtual time. It always includes
// the violating server's last restart.
func TestLogEndsWithViolation(t *testing.T) {
	r := newRun(t, 3, 0)
	r.at(1).record(sim.Record{Kind: sim.RecBoot, Node: 1, ID: 2})
	for i := range 30 {
		r.at(2+i).observe(0, uint64(i+1), map[bool]sim.Role{true: sim.Leader, false: sim.Follower}[i == 8])
	}

	call := r.at(50).send(0, 1, "Raft.AppendEntries", 0, appendEntries{Term: 9})
	r.at(51).receive(1, call)
	r.apply(1, 5, "e")
	v := r.violate(check.ApplyOrder, 1, -1)
	for i := range 100 {
		r.apply(1, uint64(6+i), "later")
	}

	log := r.tl.Log(v, NewMessages(nil))
	var what []string
	for _, e := range log {
		what = append(what, e.What.En)
	}
	if what[0] != "restarts" {
		t.Errorf("the log begins with %q, want the restart", what[0])
	}
	want := []string{"enters term 30", "Raft.AppendEntries", `applies "e" at index 5`, "failed check: Apply Order"}
	if !slices.Equal(what[len(what)-4:], want) || !log[len(log)-1].Violation {
		t.Errorf("the log ends with %q, want %q", what[len(what)-4:], want)
	}

	x := r.tl.Explain(v, NewMessages(nil), nil)
	want = []string{
		"server 1 restarts",
		"server 1 gets server 0's Raft.AppendEntries (Term:9 PrevLogIndex:0)",
		`server 1 applies "e" at index 5`,
	}
	what = nil
	for _, s := range x.Steps {
		what = append(what, s.What.En)
	}
	if !slices.Equal(what, want) {
		t.Errorf("the steps are %q, want %q", what, want)
	}
}

func TestPrintsKeepsLastLines(t *testing.T) {
	r := newRun(t, 2, 1)
	print := func(node int, text string) {
		r.record(sim.Record{Kind: sim.RecPrint, Node: node, Data: []byte(text)})
	}

	r.at(1)
	print(0, "one li")
	r.at(2)
	print(2, "client\n")
	r.at(3)
	print(0, "ne\nlabgob error: lower-case field x of T in RPC or persist/snapshot will break your Raft\n\ntwo\n")
	print(1, "labgob error: lower-case field x of T in RPC or persist/snapshot will break your Raft\n")
	r.at(4)
	print(0, "panic: boom\n\ngoroutine 7 [running]:\n")
	print(0, strings.Repeat("runtime.gopark()\n", maxPrints)) // more than is kept of a server's output
	r.at(5)
	print(1, "too late\n")

	const at = 4 * sim.Millisecond
	want := []grader.Print{
		{Time: sim.Millisecond, Server: 0, Text: "one line"},
		{Time: 2 * sim.Millisecond, Server: 2, Text: "client"},
		{Time: 3 * sim.Millisecond, Server: 0, Text: "two"},
	}
	if got := r.tl.Prints(at, 0, "panic: boom\n\ngoroutine 7 [running]:"); !slices.Equal(got, want) {
		t.Errorf("the prints are %+v, want %+v", got, want)
	}
	if w := r.tl.Warnings(at); len(w) != 1 || w[0].Server != 0 {
		t.Errorf("the warnings are %+v, want one, of server 0", w)
	}

	print(0, strings.Repeat("x", 10*maxPrints)+"\n")
	n := 0
	for _, p := range r.tl.Prints(sim.Never, -1, "") {
		if p.Server == 0 {
			n += len(p.Text)
		}
	}
	if n > maxPrints {
		t.Errorf("%d bytes of a server are kept, want at most %d", n, maxPrints)
	}
}

func TestTimelineKeepsEndOfLongRun(t *testing.T) {
	r := newRun(t, 2, 0)
	for i := range maxEvents + 10 {
		r.apply(0, uint64(i+1), "a")
	}
	r.apply(1, 7, "z")

	v := r.violate(check.ApplyOrder, 1, -1)
	if log := r.tl.Log(v, nil); len(log) < 2 || log[len(log)-2].What.En != `applies "z" at index 7` {
		t.Errorf("the log is %+v, want it to end with the last apply", log)
	}
}

// The event log shows that a service stopped reading applyCh, no matter how long ago that happened.
func TestLogShowsUnreadChannel(t *testing.T) {
	r := newRun(t, 3, 0)
	control := func(op string) { r.record(sim.Record{Kind: sim.RecRequest, Node: 2, Name: op}) }

	r.at(1)
	control("resume") // has no effect, because the service is already reading
	r.at(2)
	control("pause")
	for i := range 30 {
		r.at(3+i).observe(0, uint64(i+1), sim.Follower)
	}

	v := r.violate(check.Agreement, -1, -1)
	if log := r.tl.Log(v, nil); log[0].What.En != "its service stops reading applyCh" || log[0].Server != 2 {
		t.Errorf("the log begins with %+v", log[0])
	}

	control("resume")
	for i := range 30 {
		r.at(40+i).observe(0, uint64(i+40), sim.Follower)
	}

	r.tl.violatedAt = -1 // forget the first violation
	v = r.violate(check.Agreement, -1, -1)
	if log := r.tl.Log(v, nil); log[0].Server == 2 {
		t.Errorf("the log begins with %+v, though the service reads again", log[0])
	}
}

func TestExplanationShowsAFreeze(t *testing.T) {
	r := newRun(t, 3, 0)
	for candidate := range 2 {
		ask := r.at(1000*candidate).requestVote(candidate, 2, 1)
		r.record(sim.Record{Kind: sim.RecFreeze, Node: candidate})
		vote := r.grant(2, candidate, ask, 1)
		r.at(1000*candidate + 500).record(sim.Record{Kind: sim.RecThaw, Node: candidate})
		r.receive(candidate, vote)
		r.observe(candidate, 1, sim.Leader)
	}
	v := r.violate(check.ElectionSafety, 1, 0)

	if steps := stepsOf(r.tl.Explain(v, NewMessages(nil), nil)); !slices.Contains(steps, "server 1 continues after a freeze") {
		t.Errorf("got %q", steps)
	}
	const want = "The test last froze server 1 from 1.000 s to 1.500 s."
	if got := r.tl.DescribeFreeze(v); len(got) != 1 || got[0].En != want {
		t.Errorf("got %v", got)
	}
}
