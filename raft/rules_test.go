package raft

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Each test in this file checks one rule of Raft on a single server, which has the ID 1. The test itself sends the
// messages of the other servers. Sections and figures refer to the extended Raft paper, and "dissertation" to Diego
// Ongaro's dissertation. Setting a field in Config.Off or Config.Unsafe turns that feature or rule off.

const ms = time.Millisecond

// boot starts server 1. Unless cfg lists other voters, the cluster consists of the servers 1, 2 and 3.
func boot(t *testing.T, cfg Config, disk Disk) *Server {
	t.Helper()
	cfg.ID = 1
	if len(cfg.Members.Voters) == 0 {
		cfg.Members.Voters = []ID{1, 2, 3}
	}
	s, err := New(cfg, disk, 0)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// diskOf returns a disk with the given current term, and one log entry for each further argument. For example,
// diskOf(4, 1, 2) is in term 4, and has two entries with the terms 1 and 2.
func diskOf(term uint64, terms ...uint64) Disk {
	d := Disk{State: State{Term: term}}
	for i, t := range terms {
		d.Entries = append(d.Entries, Entry{Index: uint64(i + 1), Term: t, Data: fmt.Append(nil, "c", i+1)})
	}
	return d
}

// give delivers a message to s and returns the messages that s sends.
func give(t *testing.T, s *Server, m Message) []Message {
	t.Helper()
	m.To = s.id
	if err := s.Step(s.now, &m); err != nil {
		t.Fatal(err)
	}
	return s.Effects().Messages
}

// answer delivers a message to s and returns its only reply.
func answer(t *testing.T, s *Server, m Message) Message {
	t.Helper()
	out := give(t, s, m)
	if len(out) != 1 {
		t.Fatalf("%v was answered by %+v, want one message", m.Kind, out)
	}
	if out[0].To != m.From {
		t.Fatalf("the answer to %v has To = %d, want %d", m.Kind, out[0].To, m.From)
	}
	if !out[0].Kind.IsReply() {
		t.Fatalf("the answer to %v has Kind = %v, want a reply", m.Kind, out[0].Kind)
	}
	return out[0]
}

// lead makes s the leader of the next term, by firing its election timer and granting it pre-votes and votes. It
// returns the messages that s sends. Unless NoOp is off, the new leader appends a no-op entry.
func lead(t *testing.T, s *Server) []Message {
	t.Helper()
	s.Tick(s.Deadline())
	for _, kind := range []MessageKind{PreVoteReply, RequestVoteReply} {
		for _, id := range s.members().Voters {
			term := s.term
			if kind == PreVoteReply {
				term++
			}
			if id != s.id && (s.role == PreCandidate) == (kind == PreVoteReply) && s.role != Leader {
				if err := s.Step(s.now, &Message{Kind: kind, From: id, To: s.id, Term: term}); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if s.role != Leader {
		t.Fatalf("server is %v, want leader", s.role)
	}
	return s.Effects().Messages
}

// ack returns a successful AppendEntriesReply to the leader s. It confirms that the sender's log matches up to index.
func ack(from ID, s *Server, index uint64) Message {
	return Message{Kind: AppendEntriesReply, From: from, Term: s.term, Index: index, Round: s.round}
}

func propose(t *testing.T, s *Server, data string) uint64 {
	t.Helper()
	index, _, err := s.Propose(s.now, []byte(data))
	if err != nil {
		t.Fatal(err)
	}
	return index
}

// Section 5.1: a server that sees a higher term adopts it and becomes a follower.
func TestHigherTermMakesFollower(t *testing.T) {
	for _, kind := range []MessageKind{AppendEntries, AppendEntriesReply, RequestVoteReply, InstallSnapshotReply} {
		s := boot(t, Config{}, Disk{})
		lead(t, s)
		give(t, s, Message{Kind: kind, From: 2, Term: 9})
		if s.role != Follower || s.term != 9 {
			t.Errorf("%v of term 9: %v in term %d", kind, s.role, s.term)
		}
	}
}

// Section 5.1: a server rejects a request with an older term, and replies with its current term. It ignores a reply
// with an older term.
func TestStaleRequestIsRejected(t *testing.T) {
	for _, kind := range []MessageKind{PreVote, RequestVote, AppendEntries, InstallSnapshot} {
		s := boot(t, Config{}, diskOf(5))
		r := answer(t, s, Message{Kind: kind, From: 2, Term: 4, Index: 9, Round: 7})
		got := Message{Reject: r.Reject, Term: r.Term, Round: r.Round}
		if d := cmp.Diff(Message{Reject: true, Term: 5, Round: 0}, got); d != "" {
			t.Errorf("the reply to %v of term 4 (-want +got):\n%s", kind, d)
		}
	}

	s := boot(t, Config{}, diskOf(5))
	if out := give(t, s, Message{Kind: RequestVoteReply, From: 2, Term: 4}); len(out) != 0 || s.term != 5 {
		t.Errorf("stale reply: sent %+v", out)
	}
}

// Section 5.2: a server votes for one candidate per term, even if it restarts.
func TestOneVotePerTerm(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	if r := answer(t, s, Message{Kind: RequestVote, From: 2, Term: 1}); r.Reject {
		t.Fatal("no vote for the first candidate")
	}
	if r := answer(t, s, Message{Kind: RequestVote, From: 2, Term: 1}); r.Reject {
		t.Error("the same candidate asked again and was rejected")
	}

	restarted := boot(t, Config{}, Disk{State: State{Term: s.term, Vote: s.vote}})
	for name, s := range map[string]*Server{"running": s, "restarted": restarted} {
		if r := answer(t, s, Message{Kind: RequestVote, From: 3, Term: 1}); !r.Reject {
			t.Errorf("%s: a second vote in term 1", name)
		}
	}
}

// Section 5.2: a vote is saved before it is sent.
func TestVoteIsSavedBeforeItIsSent(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	if err := s.Step(0, &Message{Kind: RequestVote, From: 2, To: 1, Term: 3}); err != nil {
		t.Fatal(err)
	}
	fx := s.Effects()
	type effects struct {
		Save, Durable bool
		State         State
		Messages      int
	}
	want := effects{Save: true, Durable: true, State: State{Term: 3, Vote: 2}, Messages: 1}
	if d := cmp.Diff(want, effects{fx.Save, fx.Durable(), fx.State, len(fx.Messages)}); d != "" {
		t.Errorf("the effects of the vote (-want +got):\n%s", d)
	}
	if fx = s.Effects(); fx.Durable() {
		t.Errorf("written twice: %+v", fx)
	}
}

// Section 5.4.1: a server does not vote for a candidate whose log is less up-to-date than the server's own log. The
// terms of the last entries are compared first, and then the lengths.
func TestNoVoteForOutdatedLog(t *testing.T) {
	for _, c := range []struct {
		index, term uint64 // the candidate's last entry; the voter's has index 2 and term 2
		granted     bool
	}{{2, 2, true}, {3, 2, true}, {1, 2, false}, {9, 1, false}, {1, 3, true}, {0, 0, false}} {
		for _, kind := range []MessageKind{PreVote, RequestVote} {
			s := boot(t, Config{}, diskOf(2, 1, 2))
			r := answer(t, s, Message{Kind: kind, From: 2, Term: 4, Index: c.index, LogTerm: c.term})
			if r.Reject == c.granted {
				t.Errorf("%v with a log that ends at %d, term %d: granted %v, want %v",
					kind, c.index, c.term, !r.Reject, c.granted)
			}
		}
	}
}

// Section 5.2: a vote request restarts the election timer only if the vote is granted. Otherwise a candidate that
// cannot win could keep the other servers from starting elections.
func TestRejectedCandidateDoesNotRestartTimer(t *testing.T) {
	s := boot(t, Config{}, diskOf(2, 1, 2))
	before := s.Deadline()
	s.now = 50 * ms
	give(t, s, Message{Kind: RequestVote, From: 2, Term: 4})
	give(t, s, Message{Kind: PreVote, From: 2, Term: 5})
	if s.Deadline() != before {
		t.Error("a rejected candidate restarted the timer")
	}

	give(t, s, Message{Kind: RequestVote, From: 3, Term: 4, Index: 2, LogTerm: 2})
	if s.Deadline() < 50*ms+150*ms { // 150 ms is the minimum election timeout
		t.Error("a granted vote did not restart the timer")
	}
}

// Section 5.1: a heartbeat from the leader of an older term does not restart the election timer.
func TestStaleLeaderDoesNotRestartTimer(t *testing.T) {
	s := boot(t, Config{}, diskOf(5))
	before := s.Deadline()
	s.now = 50 * ms
	give(t, s, Message{Kind: AppendEntries, From: 2, Term: 4})
	if s.Deadline() != before || s.sticky() {
		t.Error("a leader of an older term restarted the timer")
	}
}

// Section 5.2: election timeouts are random within the configured range.
func TestElectionTimeoutsAreRandom(t *testing.T) {
	seen := map[time.Duration]bool{}
	for seed := range uint64(200) {
		d := boot(t, Config{Seed: seed}, Disk{}).Deadline()
		if d < 150*ms || d > 300*ms {
			t.Fatalf("timeout %v is not within 150-300 ms", d)
		}
		seen[d/(10*ms)] = true
	}
	if len(seen) < 14 {
		t.Errorf("200 timeouts fell into %d of 15 slots", len(seen))
	}

	if s := boot(t, Config{Unsafe: Rules{RandomTimeouts: true}}, Disk{}); s.Deadline() != 150*ms {
		t.Errorf("without randomness: %v, want 150 ms", s.Deadline())
	}
}

// Section 5.2: each voter counts once, and votes of earlier terms do not count.
func TestEachVoterCountsOnce(t *testing.T) {
	s := boot(t, Config{Members: Membership{Voters: []ID{1, 2, 3, 4, 5}}, Off: Features{PreVote: true}}, Disk{})
	s.Tick(s.Deadline())
	s.Effects()

	for range 3 {
		give(t, s, Message{Kind: RequestVoteReply, From: 2, Term: 1})
	}
	give(t, s, Message{Kind: RequestVoteReply, From: 3, Term: 1, Reject: true})
	give(t, s, Message{Kind: RequestVoteReply, From: 4, Term: 0})
	if s.role != Candidate {
		t.Fatalf("%v after the same vote three times", s.role)
	}

	s.Tick(s.Deadline()) // the vote was split; start the next term
	give(t, s, Message{Kind: RequestVoteReply, From: 3, Term: 1})
	give(t, s, Message{Kind: RequestVoteReply, From: 4, Term: 1})
	if s.role != Candidate || s.term != 2 {
		t.Errorf("%v of term %d by votes of term 1", s.role, s.term)
	}

	give(t, s, Message{Kind: RequestVoteReply, From: 4, Term: 2})
	give(t, s, Message{Kind: RequestVoteReply, From: 5, Term: 2})
	if s.role != Leader {
		t.Errorf("%v with a majority", s.role)
	}
}

// Section 5.2: a candidate becomes a follower when it hears from a leader of the same term.
func TestCandidateFollowsLeader(t *testing.T) {
	s := boot(t, Config{Off: Features{PreVote: true}}, Disk{})
	s.Tick(s.Deadline())
	s.Effects()
	r := answer(t, s, Message{Kind: AppendEntries, From: 3, Term: 1})
	if r.Reject {
		t.Errorf("the reply is %+v, want Reject = false", r)
	}
	if d := cmp.Diff(Status{Role: Follower, Lead: 3}, Status{Role: s.role, Lead: s.lead}); d != "" {
		t.Errorf("the former candidate (-want +got):\n%s", d)
	}
}

// Section 6; dissertation, 4.2.3 and 9.6: a server grants no votes while it hears
// from a leader, unless the leader itself asked for the election.
func TestNoVoteWhileLeaderIsActive(t *testing.T) {
	for _, c := range []struct {
		name    string
		off     bool          // whether this rule (Stickiness) is turned off
		at      time.Duration // the time between the heartbeat and the vote request
		force   bool          // whether the leader asked for the election
		granted bool
	}{{"soon", false, 100 * ms, false, false}, {"later", false, 150 * ms, false, true},
		{"forced", false, 100 * ms, true, true}, {"off", true, 100 * ms, false, true}} {
		s := boot(t, Config{Off: Features{Stickiness: c.off}}, Disk{})
		give(t, s, Message{Kind: AppendEntries, From: 3, Term: 1})
		s.now = c.at
		r := answer(t, s, Message{Kind: RequestVote, From: 2, Term: 2, Force: c.force})
		if r.Reject == c.granted || s.term != r.Term {
			t.Errorf("%s: granted %v", c.name, !r.Reject)
		}
	}
}

// Dissertation, 9.6: a server may grant pre-votes to several candidates, and doing so changes neither its term nor its
// vote.
func TestPreVoteChangesNothing(t *testing.T) {
	s := boot(t, Config{}, diskOf(3))
	before := s.Status()
	for _, from := range []ID{2, 3} {
		if r := answer(t, s, Message{Kind: PreVote, From: from, Term: 4}); r.Reject || r.Term != 4 {
			t.Errorf("%+v", r)
		}
	}
	if s.Status() != before {
		t.Errorf("status %+v became %+v", before, s.Status())
	}

	// A server that asks for pre-votes keeps its term until a majority grants them.
	s.Tick(s.Deadline())
	if d := cmp.Diff(Status{Role: PreCandidate, Term: 3}, Status{Role: s.role, Term: s.term}); d != "" {
		t.Errorf("after the election timeout (-want +got):\n%s", d)
	}
	if out := s.Effects().Messages; len(out) != 2 {
		t.Errorf("Messages = %+v, want 2 requests", out)
	}
	give(t, s, Message{Kind: PreVoteReply, From: 2, Term: 3, Reject: true})
	give(t, s, Message{Kind: PreVoteReply, From: 2, Term: 9})
	if s.role != PreCandidate {
		t.Errorf("%v by a pre-vote for another term", s.role)
	}

	give(t, s, Message{Kind: PreVoteReply, From: 2, Term: 4})
	if s.role != Candidate || s.term != 4 {
		t.Errorf("%v in term %d after a majority of pre-votes", s.role, s.term)
	}
}

// Dissertation, 6.2: a leader steps down if it does not hear from a majority for an
// election timeout.
func TestLeaderWithoutMajorityStepsDown(t *testing.T) {
	for _, off := range []bool{false, true} {
		s := boot(t, Config{Off: Features{CheckQuorum: off}}, Disk{})
		lead(t, s)
		start := s.now
		for s.now < start+250*ms {
			s.Tick(s.Deadline())
		}
		if s.role != Leader {
			t.Fatalf("%v after %v", s.role, s.now-start)
		}

		// Two more heartbeats take the leader past the maximum election timeout of 300 ms.
		s.Tick(s.Deadline())
		s.Tick(s.Deadline())
		if (s.role == Leader) != off {
			t.Errorf("off %v: %v after %v of silence", off, s.role, s.now-start)
		}
	}
}

// Section 5.3: a follower rejects an AppendEntries unless its log contains the preceding entry. It truncates its log
// only at a conflicting entry. In each case, the follower starts with entries of the terms 1, 2, 2 and 3.
func TestAppendEntriesReceiverRules(t *testing.T) {
	e := func(index, term uint64) Entry { return Entry{Index: index, Term: term, Data: []byte("new")} }
	for _, c := range []struct {
		name        string
		index, term uint64 // prevLogIndex and prevLogTerm
		entries     []Entry
		reject      bool
		match       uint64 // the reply's Index, or its HintIndex after a rejection
		last        uint64 // the follower's last index afterwards
	}{
		{"next", 4, 3, []Entry{e(5, 4)}, false, 5, 5},
		{"gap", 6, 4, []Entry{e(7, 4)}, true, 4, 4},
		{"other term", 4, 4, []Entry{e(5, 4)}, true, 3, 4},
		{"older term before", 4, 2, nil, true, 3, 4},
		{"heartbeat behind the end", 3, 2, nil, false, 3, 4},
		{"known entries", 1, 1, []Entry{{2, 2, 0, nil}, {3, 2, 0, nil}}, false, 3, 4},
		{"conflict", 2, 2, []Entry{e(3, 4)}, false, 3, 3},
		{"half known, then conflict", 2, 2, []Entry{{3, 2, 0, nil}, e(4, 4), e(5, 4)}, false, 5, 5},
		{"from nothing", 0, 0, []Entry{e(1, 4)}, false, 1, 1},
	} {
		s := boot(t, Config{}, diskOf(4, 1, 2, 2, 3))
		r := answer(t, s, Message{
			Kind: AppendEntries, From: 2, Term: 4, Index: c.index, LogTerm: c.term, Entries: c.entries,
		})
		got := r.Index
		if r.Reject {
			got = r.HintIndex
		}
		if r.Reject != c.reject || got != c.match || s.log.last() != c.last {
			t.Errorf("%s: answered %+v, log ends at %d; want reject %v, %d, %d",
				c.name, r, s.log.last(), c.reject, c.match, c.last)
		}
	}
}

// Figure 2, AppendEntries rule 5: the commit index never exceeds the last new entry
// and never decreases.
func TestFollowerCommitsUpToLastNewEntry(t *testing.T) {
	s := boot(t, Config{}, diskOf(4, 1, 2, 2, 3))
	for _, c := range []struct{ prev, term, commit, want uint64 }{{2, 2, 9, 2}, {1, 1, 1, 2}, {3, 2, 3, 3}} {
		answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 4, Index: c.prev, LogTerm: c.term, Commit: c.commit})
		if s.log.commit != c.want {
			t.Errorf("leaderCommit %d, last new entry %d: commit %d, want %d", c.commit, c.prev, s.log.commit, c.want)
		}
	}
}

// Section 5.4.2, Figure 8: entries of earlier terms are committed only together with
// an entry of the current term.
func TestOnlyEntriesOfCurrentTermAreCounted(t *testing.T) {
	for _, unsafe := range []bool{false, true} {
		s := boot(t, Config{Off: Features{NoOp: true}, Unsafe: Rules{CommitCurrentTermOnly: unsafe}}, diskOf(2, 1, 2))
		lead(t, s)
		give(t, s, ack(2, s, 2))
		if got := s.log.commit == 2; got != unsafe {
			t.Errorf("unsafe %v: commit %d after counting an entry of term 2 in term %d", unsafe, s.log.commit, s.term)
		}

		propose(t, s, "x")
		give(t, s, ack(2, s, 3))
		if s.log.commit != 3 {
			t.Errorf("commit %d, want 3", s.log.commit)
		}
	}
}

// Section 5.3: delayed replies do not decrease matchIndex.
func TestMatchIndexNeverDecreases(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	lead(t, s)
	for range 4 {
		propose(t, s, "x")
	}

	give(t, s, ack(2, s, 5))
	give(t, s, ack(2, s, 3))
	give(t, s, Message{Kind: AppendEntriesReply, From: 2, Term: s.term, Index: 4, Reject: true})
	if p := s.peer(2); p.match != 5 || p.next != 6 {
		t.Errorf("match %d, next %d; want 5, 6", p.match, p.next)
	}
}

// End of section 5.3: after a rejection, the leader skips all entries of a conflicting term. With FastBackup off, it
// goes back one entry at a time.
func TestFastBackupSkipsConflictingTerm(t *testing.T) {
	for _, off := range []bool{false, true} {
		s := boot(t, Config{Off: Features{FastBackup: off}}, diskOf(6, 1, 1, 4, 5, 5, 6, 6))
		lead(t, s)

		// The follower's entry 6 has term 3. The leader's entries 3 to 6 have higher terms, so none of them can match.
		r := Message{Kind: AppendEntriesReply, From: 2, Term: s.term, Index: 7, Reject: true, HintIndex: 6, HintTerm: 3}
		give(t, s, r)
		want := uint64(3)
		if off {
			want = 7
		}
		if p := s.peer(2); p.next != want {
			t.Errorf("off %v: next %d, want %d", off, p.next, want)
		}

		before := *s.peer(2)
		give(t, s, Message{
			Kind: AppendEntriesReply, From: 2, Term: s.term, Index: 5, Reject: true, HintIndex: 1, HintTerm: 1,
		})
		if p := s.peer(2); p.next != before.next {
			t.Errorf("off %v: a delayed rejection moved next to %d", off, p.next)
		}
	}
}

// Dissertation, 10.2.1: the leader sends up to MaxInflight messages without waiting for replies. Entries that are
// waiting to be sent share a message.
func TestEntriesArePipelinedAndCoalesced(t *testing.T) {
	s := boot(t, Config{MaxInflight: 2, MaxMessageBytes: 10}, Disk{})
	lead(t, s)
	give(t, s, ack(2, s, 1))

	// sent returns the number of entries in each new message to server 2.
	sent := func() (lengths []int) {
		for _, m := range s.Effects().Messages {
			if m.To == 2 && len(m.Entries) > 0 {
				lengths = append(lengths, len(m.Entries))
			}
		}
		return lengths
	}

	propose(t, s, "one")
	if got := fmt.Sprint(sent()); got != "[1]" {
		t.Errorf("first: %s", got)
	}

	for range 5 {
		propose(t, s, "12345")
	}
	if got := fmt.Sprint(sent()); got != "[2]" { // two entries fill a message, and MaxInflight allows no third message
		t.Errorf("then: %s", got)
	}

	give(t, s, ack(2, s, 2))
	give(t, s, ack(2, s, 4))
	if p := s.peer(2); p.next != 8 || p.inflight.size != 2 {
		t.Errorf("next %d with %d in flight, want 8 and 2", p.next, p.inflight.size)
	}
}

// A leader with too many uncommitted entries rejects commands. It must still accept the first command of its term,
// because it can commit the older entries only together with that command.
func TestOverloadedLeaderIsBusy(t *testing.T) {
	s := boot(t, Config{MaxUncommittedEntries: 3, Off: Features{NoOp: true}}, diskOf(1, 1, 1, 1, 1))
	lead(t, s)
	propose(t, s, "x")
	if _, _, err := s.Propose(s.now, []byte("y")); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v, want ErrBusy", err)
	}
	give(t, s, ack(2, s, 5))
	propose(t, s, "y")

	// The size of the uncommitted entries is limited too.
	s = boot(t, Config{MaxUncommittedBytes: 10}, Disk{})
	lead(t, s)
	propose(t, s, "0123456789")
	if _, _, err := s.Propose(s.now, nil); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v, want ErrBusy", err)
	}
}
