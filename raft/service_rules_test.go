package raft

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// This file tests membership changes, reads, leadership transfers and invalid input on a single server, which has the
// ID 1. Sections refer to the extended Raft paper, and "dissertation" to Diego Ongaro's dissertation.
//
// The helpers are in rules_test.go: `boot` starts the server, `lead` makes it the leader, and `give` and `answer`
// deliver a message to it. ack(2, s, 5) is server 2's acknowledgment of the log up to index 5. diskOf takes the
// current term, followed by the term of each log entry.

// Section 6: a membership takes effect when its entry is appended, and is reverted
// when the entry is removed.
func TestTruncationRevertsMembership(t *testing.T) {
	four := encodeMembership(nil, Membership{Voters: []ID{1, 2, 3, 4}})
	s := boot(t, Config{}, diskOf(1, 1))
	answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 1, Index: 1, LogTerm: 1,
		Entries: []Entry{{2, 1, MembershipChange, four}}})
	if len(s.Members().Voters) != 4 {
		t.Errorf("appended, but not in effect: %+v", s.Members())
	}

	answer(t, s, Message{
		Kind: AppendEntries, From: 3, Term: 2, Index: 1, LogTerm: 1, Entries: []Entry{{2, 2, NoOp, nil}},
	})
	if len(s.Members().Voters) != 3 {
		t.Errorf("removed, but still in effect: %+v", s.Members())
	}
}

// Section 6: committing the joint membership C_old,new needs a majority of the old voters and a majority of the new
// voters. The leader then appends the new membership C_new automatically. A leader that is not part of C_new steps
// down once C_new is committed.
func TestMembershipChangeNeedsBothMajorities(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	if err := s.ChangeMembership(0, []ID{2}, nil); !errors.Is(err, ErrNotLeader) {
		t.Error(err)
	}

	lead(t, s)
	if err := s.ChangeMembership(s.now, []ID{2, 3, 4}, nil); !errors.Is(err, ErrNotReady) {
		t.Errorf("before an entry of the term is committed: %v", err)
	}

	give(t, s, ack(2, s, 1))
	for _, bad := range [][]ID{nil, {0}, {2, 2}} {
		if s.ChangeMembership(s.now, bad, nil) == nil {
			t.Errorf("voters %v were accepted", bad)
		}
	}
	if s.ChangeMembership(s.now, []ID{2}, []ID{2}) == nil {
		t.Error("a server that is both voter and learner was accepted")
	}

	// Replace the voters 1, 2 and 3 with 4 and 5, and add the learner 6. C_old,new gets index 2.
	if err := s.ChangeMembership(s.now, []ID{5, 4}, []ID{6}); err != nil {
		t.Fatal(err)
	}
	type members struct{ Joint, Contains6, IsVoter1, IsVoter6 bool }
	m := s.Members()
	want := members{Joint: true, Contains6: true, IsVoter1: true, IsVoter6: false}
	if d := cmp.Diff(want, members{m.Joint(), m.Contains(6), m.IsVoter(1), m.IsVoter(6)}); d != "" {
		t.Errorf("the members %+v (-want +got):\n%s", m, d)
	}
	if err := s.ChangeMembership(s.now, []ID{2}, nil); !errors.Is(err, ErrChanging) {
		t.Error(err)
	}

	give(t, s, ack(2, s, 2)) // servers 1 and 2 are a majority of the old voters
	give(t, s, ack(4, s, 2))
	if s.log.commit != 1 {
		t.Error("committed without the new majority")
	}
	give(t, s, ack(5, s, 2))
	if d := cmp.Diff(Status{Commit: 2, Last: 3}, Status{Commit: s.log.commit, Last: s.log.last()}); d != "" {
		t.Errorf("with both majorities (-want +got):\n%s", d)
	}
	if s.Members().Joint() {
		t.Errorf("with both majorities, the members are %+v, want Joint() = false", s.Members())
	}

	// Commit C_new, which has index 3.
	give(t, s, ack(4, s, 3))
	give(t, s, ack(5, s, 3))
	got := Status{Role: s.role, Commit: s.log.commit, Deadline: s.Deadline()}
	if d := cmp.Diff(Status{Role: Follower, Commit: 3, Deadline: Never}, got); d != "" {
		t.Errorf("after a C_new without this server (-want +got):\n%s", d)
	}
}

// Dissertation, 4.2.2: a server must keep starting elections while its removal from the cluster is uncommitted,
// because it may be the only server that can win. It stops once the removal is committed.
func TestRemovedServerCampaignsUntilRemovalIsCommitted(t *testing.T) {
	disk := diskOf(1, 1)
	removal := encodeMembership(nil, Membership{Voters: []ID{2, 3}})
	disk.Entries = append(disk.Entries, Entry{2, 1, MembershipChange, removal})
	s := boot(t, Config{}, disk)
	s.Tick(s.Deadline())
	if s.role != PreCandidate {
		t.Errorf("%v, want pre-candidate", s.role)
	}

	s.Effects()
	answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 1, Index: 2, LogTerm: 1, Commit: 2})
	s.Tick(s.Deadline())
	if s.Deadline() != Never || s.role != Follower {
		t.Errorf("%v with deadline %v, want a quiet follower", s.role, s.Deadline())
	}
}

// Dissertation, 4.2.1: learners do not count in majorities and never campaign.
func TestLearnersDoNotVote(t *testing.T) {
	members := Membership{Voters: []ID{2, 3}, Learners: []ID{1}}
	if s := boot(t, Config{Members: members}, Disk{}); s.Deadline() != Never || s.Status().Voter {
		t.Error("a learner has an election timer")
	}

	s := boot(t, Config{Members: Membership{Voters: []ID{1, 2, 3}, Learners: []ID{4, 5}}}, Disk{})
	lead(t, s)
	give(t, s, ack(4, s, 1))
	give(t, s, ack(5, s, 1))
	if s.log.commit != 0 {
		t.Error("committed by learners")
	}
}

// The only server of a cluster elects itself, commits entries and answers reads without any messages.
func TestSingleServerCluster(t *testing.T) {
	s := boot(t, Config{Members: Membership{Voters: []ID{1}}}, Disk{})
	s.Tick(s.Deadline())
	fx := s.Effects()
	if d := cmp.Diff(Status{Role: Leader, Deadline: Never}, Status{Role: s.role, Deadline: s.Deadline()}); d != "" {
		t.Fatalf("after the election timeout (-want +got):\n%s", d)
	}
	if len(fx.Apply) != 1 {
		t.Fatalf("Apply = %+v, want one entry", fx.Apply)
	}

	if err := s.ReadIndex(s.now, 7); err != nil {
		t.Fatal(err)
	}
	if reads := s.Effects().Reads; len(reads) != 1 {
		t.Errorf("Reads = %+v, want one", reads)
	} else if d := cmp.Diff(Read{ID: 7, OK: true}, Read{ID: reads[0].ID, OK: reads[0].OK}); d != "" {
		t.Errorf("the read (-want +got):\n%s", d)
	}

	if err := s.ChangeMembership(s.now, []ID{1, 2}, nil); err != nil || s.Deadline() == Never {
		t.Errorf("adding a second server: %v", err)
	}
}

// Section 8; dissertation, 6.4: the leader answers a read only when two conditions hold. A majority has replied to a
// message that was sent after the read arrived, and an entry of the leader's term is committed.
func TestReadWaitsForConfirmation(t *testing.T) {
	s := boot(t, Config{Off: Features{NoOp: true}}, diskOf(1, 1))
	if err := s.ReadIndex(0, 1); !errors.Is(err, ErrNotLeader) {
		t.Error(err)
	}

	lead(t, s)
	if err := s.ReadIndex(s.now, 1); !errors.Is(err, ErrNotReady) {
		t.Error(err)
	}

	// A reply to a message from before the read commits the entry, but doesn't confirm the read.
	propose(t, s, "x")
	old := ack(2, s, 2)
	if err := s.ReadIndex(s.now, 1); err != nil {
		t.Fatal(err)
	}
	s.Effects()
	m := Message{Kind: AppendEntriesReply, From: 2, To: 1, Term: s.term, Index: 2, Round: old.Round}
	if err := s.Step(s.now, &m); err != nil {
		t.Fatal(err)
	}
	if fx := s.Effects(); s.log.commit != 2 || len(fx.Reads) != 0 {
		t.Errorf("commit %d, reads %+v after a reply to an earlier round", s.log.commit, fx.Reads)
	}

	// A reply to a later message confirms the read.
	m = ack(2, s, 2)
	m.To = 1
	if err := s.Step(s.now, &m); err != nil {
		t.Fatal(err)
	}
	if fx := s.Effects(); len(fx.Reads) != 1 || fx.Reads[0] != (Read{ID: 1, Index: 2, OK: true}) {
		t.Errorf("reads %+v", fx.Reads)
	}

	// A pending read fails when the leader is deposed.
	if err := s.ReadIndex(s.now, 2); err != nil {
		t.Fatal(err)
	}
	s.Effects()
	if err := s.Step(s.now, &Message{Kind: RequestVoteReply, From: 2, To: 1, Term: 9, Reject: true}); err != nil {
		t.Fatal(err)
	}
	if fx := s.Effects(); len(fx.Reads) != 1 || fx.Reads[0].OK {
		t.Errorf("a deposed leader's reads: %+v", fx.Reads)
	}
}

// Dissertation, 6.4.1: a leader with a lease answers reads immediately, without asking the followers. A leadership
// transfer ends the lease.
func TestLeaseAnswersReadsAtOnce(t *testing.T) {
	s := boot(t, Config{LeaseReads: true}, Disk{})
	lead(t, s)
	start := s.now
	give(t, s, ack(2, s, 1))

	// reads starts a read, and returns the number of reads that are answered immediately.
	reads := func() int {
		if err := s.ReadIndex(s.now, 1); err != nil {
			t.Fatal(err)
		}
		return len(s.Effects().Reads)
	}

	s.now = start + 134*ms // the lease lasts 135 ms: the election timeout of 150 ms, minus 10% for clock drift
	if reads() != 1 {
		t.Error("the lease expires too early")
	}
	s.now = start + 135*ms
	if reads() != 0 {
		t.Error("the lease expires too late")
	}

	give(t, s, ack(2, s, 1))
	if reads() != 1 {
		t.Error("the lease was not renewed")
	}

	if err := s.TransferLeadership(s.now, 2); err != nil {
		t.Fatal(err)
	}
	if s.Effects(); reads() != 0 {
		t.Error("the lease survives a transfer")
	}

	// Leases are only safe with Stickiness and CheckQuorum.
	for _, off := range []Features{{Stickiness: true}, {CheckQuorum: true}} {
		if _, err := New(Config{ID: 1, LeaseReads: true, Off: off}, Disk{}, 0); err == nil {
			t.Errorf("LeaseReads was accepted without %+v", off)
		}
	}

	// A server that just restarted must refuse votes, because a leader's lease may still rely on it.
	s = boot(t, Config{LeaseReads: true}, diskOf(3))
	if !answer(t, s, Message{Kind: PreVote, From: 2, Term: 4}).Reject {
		t.Error("a restarted server votes although it may have promised not to")
	}
}

// Dissertation, 6.4.1: a follower grants no vote during the leader's lease, even if its term has risen since.
func TestNoVoteDuringLease(t *testing.T) {
	s := boot(t, Config{LeaseReads: true}, Disk{})
	answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 1, Round: 1})
	give(t, s, Message{Kind: PreVoteReply, From: 3, Term: 2, Reject: true})

	request := Message{Kind: RequestVote, From: 3, Term: 2}
	s.now = 149 * ms
	if !answer(t, s, request).Reject {
		t.Error("voted during the lease")
	}
	s.now = 150 * ms
	if answer(t, s, request).Reject {
		t.Error("refused to vote after the lease")
	}
}

// Dissertation, 3.10: to transfer its leadership, the leader brings the target server's log up to date, and then sends
// TimeoutNow. The leader rejects proposals until the transfer succeeds or an election timeout passes.
func TestLeadershipTransfer(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	if err := s.TransferLeadership(0, 2); !errors.Is(err, ErrNotLeader) {
		t.Error(err)
	}

	lead(t, s)
	for _, to := range []ID{1, 9} {
		if err := s.TransferLeadership(s.now, to); !errors.Is(err, ErrNoVoter) {
			t.Errorf("to %d: %v", to, err)
		}
	}

	if err := s.TransferLeadership(s.now, 2); err != nil || len(s.Effects().Messages) != 0 {
		t.Errorf("before the log is complete: %v", err)
	}
	if err := s.TransferLeadership(s.now, 3); !errors.Is(err, ErrTransferring) {
		t.Error(err)
	}
	if err := s.ChangeMembership(s.now, []ID{1}, nil); !errors.Is(err, ErrTransferring) {
		t.Error(err)
	}
	if _, _, err := s.Propose(s.now, nil); !errors.Is(err, ErrTransferring) {
		t.Error(err)
	}

	// Server 2 catches up and gets TimeoutNow, but never starts an election. The leader gives up after 300 ms.
	now := s.now
	if out := give(t, s, ack(2, s, 1)); out[0].Kind != TimeoutNow {
		t.Errorf("sent %+v", out)
	}
	for s.now < now+300*ms {
		give(t, s, ack(3, s, 1))
		s.Tick(s.Deadline())
	}
	propose(t, s, "the transfer was abandoned")

	// A server that receives TimeoutNow starts an election immediately, without a pre-vote.
	s = boot(t, Config{}, diskOf(4))
	out := give(t, s, Message{Kind: TimeoutNow, From: 2, Term: 4})
	if d := cmp.Diff(Status{Role: Candidate, Term: 5}, Status{Role: s.role, Term: s.term}); d != "" {
		t.Errorf("after TimeoutNow (-want +got):\n%s", d)
	}
	if len(out) == 0 || !out[0].Force {
		t.Errorf("after TimeoutNow, the server sent %+v, want a request with Force = true", out)
	}
}

// Config.Unsafe turns safety rules off. Without Persistence, a restarted server forgets its term and log. Without
// ElectionRestriction, a candidate with an empty log gets votes, and then overwrites committed entries.
func TestUnsafeRulesLoseState(t *testing.T) {
	s := boot(t, Config{Unsafe: Rules{Persistence: true}}, diskOf(5, 1, 2))
	if s.term != 0 || s.log.last() != 0 {
		t.Errorf("term %d, log to %d", s.term, s.log.last())
	}

	s = boot(t, Config{Unsafe: Rules{ElectionRestriction: true}}, diskOf(1, 1, 1))
	answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 1, Index: 2, LogTerm: 1, Commit: 2})
	s.now = time.Second
	if answer(t, s, Message{Kind: RequestVote, From: 3, Term: 2}).Reject {
		t.Error("rejected a candidate with an empty log")
	}
	answer(t, s, Message{Kind: AppendEntries, From: 3, Term: 2, Entries: []Entry{{1, 2, NoOp, nil}}})
	if s.log.commit != 0 || s.log.last() != 1 {
		t.Errorf("commit %d, last %d: the committed entries should be lost", s.log.commit, s.log.last())
	}
}

func TestUnsafeQuorumIsOneVoterSmaller(t *testing.T) {
	safe := boot(t, Config{}, Disk{})
	unsafe := boot(t, Config{Unsafe: Rules{MajorityQuorum: true}}, Disk{})
	for _, c := range []struct{ voters, safe, unsafe int }{{1, 1, 1}, {2, 2, 1}, {3, 2, 1}, {4, 3, 2}, {5, 3, 2}} {
		if got := safe.quorum(c.voters); got != c.safe {
			t.Errorf("the quorum of %d voters is %d, want %d", c.voters, got, c.safe)
		}
		if got := unsafe.quorum(c.voters); got != c.unsafe {
			t.Errorf("without the rule, the quorum of %d voters is %d, want %d", c.voters, got, c.unsafe)
		}
	}
}

func TestUnsafeVoterVotesTwice(t *testing.T) {
	for _, unsafe := range []bool{false, true} {
		s := boot(t, Config{Unsafe: Rules{OneVotePerTerm: unsafe}}, Disk{})
		answer(t, s, Message{Kind: RequestVote, From: 2, Term: 1})
		granted := !answer(t, s, Message{Kind: RequestVote, From: 3, Term: 1}).Reject
		if granted != unsafe {
			t.Errorf("Unsafe.OneVotePerTerm is %t: granted a second vote: %t, want %t", unsafe, granted, unsafe)
		}
	}
}

// Without the consistency check, a follower ignores the term of the preceding entry, but still leaves no gap.
func TestUnsafeFollowerIgnoresPrecedingTerm(t *testing.T) {
	s := boot(t, Config{Unsafe: Rules{ConsistencyCheck: true}}, diskOf(1, 1, 1))
	if answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 3, Index: 2, LogTerm: 2}).Reject {
		t.Error("rejected a request whose preceding entry has another term, want it accepted")
	}
	if !answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 3, Index: 3, LogTerm: 2}).Reject {
		t.Error("accepted a request whose preceding entry is missing, want it rejected")
	}
}

// Without Persistence, a server can lead the same term twice, and get replies about a log that it has forgotten.
func TestUnsafeLeaderCommitsOnlyEntriesThatItHas(t *testing.T) {
	s := boot(t, Config{Unsafe: Rules{Persistence: true, CommitCurrentTermOnly: true}}, Disk{})
	lead(t, s)
	give(t, s, ack(2, s, 100))
	give(t, s, ack(3, s, 100))
	if s.log.commit > s.log.last() {
		t.Errorf("commit %d, last %d", s.log.commit, s.log.last())
	}
}

// Section 5.4.3: a follower panics if a leader tries to overwrite a committed entry. That can only happen if Leader
// Completeness is violated.
func TestRemovingCommittedEntryPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("a committed entry was removed")
		}
	}()

	s := boot(t, Config{}, diskOf(1, 1, 1))
	answer(t, s, Message{Kind: AppendEntries, From: 2, Term: 1, Index: 2, LogTerm: 1, Commit: 2})
	give(t, s, Message{Kind: AppendEntries, From: 3, Term: 2, Entries: []Entry{{1, 2, NoOp, nil}}})
}

func TestInvalidInputIsRejected(t *testing.T) {
	for name, c := range map[string]Config{
		"no ID":        {},
		"timeouts":     {ID: 1, ElectionTimeoutMin: 2, ElectionTimeoutMax: 1},
		"heartbeat":    {ID: 1, HeartbeatInterval: time.Second},
		"negative":     {ID: 1, MaxInflight: -1},
		"repeated":     {ID: 1, Members: Membership{Voters: []ID{1, 1}}},
		"no voters":    {ID: 1, Members: Membership{Learners: []ID{1}}},
		"both at once": {ID: 1, Members: Membership{Voters: []ID{1}, Learners: []ID{1}}},
	} {
		if _, err := New(c, Disk{}, 0); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}

	if _, err := New(Config{ID: 1}, Disk{Entries: []Entry{{Index: 2}}}, 0); err == nil {
		t.Error("a log with a gap was accepted")
	}
	if _, err := New(Config{ID: 1}, Disk{Entries: []Entry{{1, 0, MembershipChange, []byte{9}}}}, 0); err == nil {
		t.Error("a corrupted membership was accepted")
	}

	s := boot(t, Config{}, Disk{})
	for _, m := range []Message{{Kind: PreVote, From: 2, To: 9}, {Kind: PreVote, From: 1, To: 1}} {
		if err := s.Step(0, &m); !errors.Is(err, ErrMisdirected) {
			t.Errorf("%+v: %v", m, err)
		}
	}
	m := Message{Kind: AppendEntries, From: 2, To: 1, Term: 1, Entries: []Entry{{1, 1, MembershipChange, []byte{9}}}}
	if s.Step(0, &m) == nil {
		t.Error("a corrupted membership was appended")
	}
	if _, _, err := s.Propose(0, nil); !errors.Is(err, ErrNotLeader) {
		t.Errorf("propose: %v", err)
	}

	if MessageKind(99).String() == "" {
		t.Error("MessageKind(99).String() is empty, want a name")
	}
	for want, value := range map[string]fmt.Stringer{"leader": Leader, "AppendEntries": AppendEntries} {
		if got := value.String(); got != want {
			t.Errorf("%T.String() = %q, want %q", value, got, want)
		}
	}
}
