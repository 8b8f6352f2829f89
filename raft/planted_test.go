package raft_test

// This file is a mutation test: it plants known bugs in the Raft core, and checks that the other tests find them.

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

var (
	plantedSeeds = flag.Int("plantedseeds", 800, "maximum number of seeds that TestPlantedBugs runs for each bug")
	allBugs      = flag.Bool("allbugs", false, "run TestPlantedBugs with every bug instead of every eighth")
	soak         = flag.Bool("soak", false, "also run the searches that take minutes; implies -allbugs")
)

// A bug is a common mistake in Raft implementations, written as an edit of the source. The text `old` must occur
// exactly once in the file, and is replaced by the text `new`. All edits are compiled into one program, using a build
// overlay. The number in $RAFT_PLANTED selects the active bug. The edits read it from the variable `planted`.
//
// TestRandomFaults finds most of the bugs within 800 seeds. The following bugs need another test:
//   - 53 and 54 are bugs of the key/value service, which only TestLinearizable runs.
//   - 32 only causes extra messages, because the commit index never decreases.
//   - 12 and 35 are harmless as long as the features PreVote and Stickiness work.
//   - 46 and 59 would need a few thousand seeds.
type bug struct {
	number   int
	name     string // empty if this is an additional edit for the previous bug
	file     string // a file in raft/, or "reference" for internal/sim/reference, or "kv" for kv_test.go
	old, new string
	by       string // the test that must find the bug; empty for TestRandomFaults
}

var bugs = []bug{
	{
		number: 1, name: "votes for a candidate with an outdated log", file: "election.go",
		old: `return s.cfg.Unsafe.ElectionRestriction ||`,
		new: `return planted == 1 || s.cfg.Unsafe.ElectionRestriction ||`,
	},
	{
		number: 2, name: "compares logs only by length", file: "log.go",
		old: `	return p.Term > q.Term ||`,
		new: `	if planted == 2 {
		return p.Index >= q.Index
	}
	return p.Term > q.Term ||`,
	},
	{
		number: 3, name: "does not save votedFor", file: "effects.go",
		old: `	state := State{Term: s.term, Vote: s.vote}`,
		new: `	state := State{Term: s.term, Vote: s.vote}
	if planted == 3 {
		state.Vote = None
	}`,
	},
	{
		number: 4, name: "does not save currentTerm", file: "effects.go",
		old: `	fx.Save, fx.State = state != s.written, state`,
		new: `	if planted == 4 {
		state = State{}
	}
	fx.Save, fx.State = state != s.written, state`,
	},
	{
		number: 5, name: "sends a vote before saving it", file: "reference",
		old: `		fx = s.persist(fx, out)`,
		new: `		if raft.Planted == 5 || raft.Planted == 40 {
			for i := range out.Messages {
				if m := &out.Messages[i]; (raft.Planted == 5) == (m.Kind == raft.RequestVoteReply) {
					fx = s.send(fx, m)
				}
			}
		}
		fx = s.persist(fx, out)`,
	},
	{
		number: 6, name: "saves vote and term in two steps", file: "reference",
		old: `	if out.Snapshot == nil {
`,
		new: `	if o := *out; raft.Planted == 6 && out.Save && out.Snapshot == nil {
		o.State.Term, o.Append = s.reportedStatus.Term, nil
		fx = append(fx, sim.Effect{Kind: sim.WriteAhead, Data: raft.AppendRecord(nil, &o)})
	}
	if out.Snapshot == nil {
`,
	},
	{
		number: 7, name: "clears the vote when stepping down in the same term", file: "raft.go",
		old: `	if term > s.term {
		s.term, s.vote = term, None
	}`,
		new: `	if term > s.term || planted == 7 {
		s.term, s.vote = term, plantedVote(s, term)
	}`,
	},
	{number: 8, name: "keeps the vote in a new term"}, // planted by the edit of bug 7
	{
		number: 9, name: "counts votes instead of voters", file: "election.go",
		old: `		if s.ballots[i].from == from {`,
		new: `		if s.ballots[i].from == from && planted != 9 {`,
	},
	{
		number: 9, file: "election.go",
		old: `	if !s.hasQuorum(s.votedForMe) {`,
		new: `	if !s.hasQuorum(s.votedForMe) && !plantedCount(s) {`,
	},
	{
		number: 10, name: "counts votes of an earlier term", file: "raft.go",
		old: `	case m.Term < s.term:
`,
		new: `	case planted == 10 && m.Term < s.term && m.Kind == RequestVoteReply:
	case m.Term < s.term:
`,
	},
	{
		number: 11, name: "does not vote for itself", file: "election.go",
		old: `	s.vote = s.id
`,
		new: `	if planted != 11 {
		s.vote = s.id
	}
`,
	},
	{
		number: 12, name: "a rejected candidate restarts the timer", file: "election.go", by: "TestRejectedCandidateDoesNotRestartTimer",
		old: `		s.refuse(m)
		return
	}
	s.vote = m.From`,
		new: `		if planted == 12 {
			s.resetElectionTimer()
		}
		s.refuse(m)
		return
	}
	s.vote = m.From`,
	},
	{
		number: 13, name: "a deposed leader restarts the timer", file: "raft.go",
		old: `		if !m.Kind.IsReply() && m.Kind != TimeoutNow {`,
		new: `		if planted == 13 {
			s.resetElectionTimer()
		}
		if !m.Kind.IsReply() && m.Kind != TimeoutNow && (planted != 22 || m.Kind != AppendEntries) {`,
	},
	{
		number: 14, name: "a candidate never times out", file: "election.go",
		old: `	if s.role == Leader || !s.mayCampaign() {`,
		new: `	if s.role == Leader || !s.mayCampaign() || planted == 14 && (s.role == Candidate || s.role == PreCandidate) {`,
	},
	{
		number: 15, name: "election timeouts are not random", file: "election.go",
		old: `!s.cfg.Unsafe.RandomTimeouts {`,
		new: `!s.cfg.Unsafe.RandomTimeouts && planted != 15 {`,
	},
	{
		number: 16, name: "ignores a higher term in a reply", file: "raft.go",
		old: `	case m.Term > s.term: //`,
		new: `	case m.Term > s.term && planted == 16 && m.Kind.IsReply():
	case m.Term > s.term: //`,
	},
	{
		number: 17, name: "a candidate ignores the leader of its term", file: "replication.go",
		old: `	s.acceptLeader(m.From)

	// Skip`,
		new: `	if planted == 17 && (s.role == Candidate || s.role == PreCandidate) {
		return nil
	}
	s.acceptLeader(m.From)

	// Skip`,
	},
	{
		number: 18, name: "a quorum is one server too small", file: "membership.go",
		old: `		return n >= s.quorum(len(ids))`,
		new: `		return n >= s.quorum(len(ids)) || planted == 18 && n >= len(ids)/2`,
	},
	{
		number: 19, name: "counts its own vote twice", file: "membership.go",
		old: `		n := 0
		for _, id := range ids {
			if has(id) {`,
		new: `		n := 0
		if planted == 19 {
			n = 1
		}
		for _, id := range ids {
			if has(id) {`,
	},
	{
		number: 20, name: "the quorum check rounds its timeout to 0", file: "replication.go",
		old: `>= s.cfg.ElectionTimeoutMax {`,
		new: `>= plantedTimeout(s.cfg.ElectionTimeoutMax) {`,
	},
	{
		number: 21, name: "a pre-candidate does not count its own vote", file: "election.go",
		old: `	s.countBallot(s.id, true)`,
		new: `	s.countBallot(s.id, planted != 21 || kind != PreVote)`,
	},
	{number: 22, name: "does not tell an old leader the new term"}, // planted by the edit of bug 13
	{
		number: 23, name: "skips the pre-vote", file: "election.go",
		old: `	if s.cfg.Off.PreVote {`,
		new: `	if s.cfg.Off.PreVote || planted == 23 {`,
	},
	{
		number: 24, name: "grants pre-votes while the leader is active", file: "election.go",
		old: `s.mayElect(m) && !s.sticky() {`,
		new: `s.mayElect(m) && (planted == 24 || !s.sticky()) {`,
	},
	{
		number: 25, name: "skips the consistency check for heartbeats", file: "replication.go",
		old: `	if !s.log.matches(prev) && !s.ignoresTermOf(prev) {`,
		new: `	if !s.log.matches(prev) && !(planted == 25 && len(entries) == 0) && !(planted == 28 && prev.Index > s.log.last()) {`,
	},
	{
		number: 26, name: "every AppendEntries truncates the log", file: "replication.go",
		old: `	if n := s.log.conflict(entries); n < len(entries) {`,
		new: `	if planted == 26 && prev.Index < s.log.last() {
		s.log.truncate(prev.Index + 1)
	}
	if n := s.log.conflict(entries); n < len(entries) {`,
	},
	{
		number: 27, name: "a conflict does not remove entries", file: "replication.go",
		old: `			s.log.truncate(from)
`,
		new: `			if planted != 27 {
				s.log.truncate(from)
			} else {
				entries = entries[min(uint64(len(entries)), s.log.last()-prev.Index):]
				n = 0
			}
`,
	},
	{number: 28, name: "accepts entries after a gap"}, // planted by the edit of bug 25
	{
		number: 29, name: "commits entries of earlier terms by counting", file: "replication.go",
		old: `t != s.term && !s.cfg.Unsafe.CommitCurrentTermOnly {`,
		new: `t != s.term && !s.cfg.Unsafe.CommitCurrentTermOnly && planted != 29 {`,
	},
	{
		number: 30, name: "commits beyond the last new entry", file: "replication.go",
		old: `min(m.Commit, lastNew))`,
		new: `min(m.Commit, plantedLast(s, lastNew)))`,
	},
	{
		number: 31, name: "the commit index decreases", file: "replication.go",
		old: `	s.log.commit = max(s.log.commit, min(`,
		new: `	s.log.commit = max(plantedCommit(s), min(`,
	},
	{
		number: 32, name: "a delayed reply lowers matchIndex", file: "replication.go", by: "TestMatchIndexNeverDecreases",
		old: `	if m.Index >= p.match {`,
		new: `	if m.Index >= p.match || planted == 32 {`,
	},
	{
		number: 33, name: "sets matchIndex from nextIndex", file: "replication.go",
		old: `		p.match = m.Index
`,
		new: `		p.match = m.Index
		if planted == 33 {
			p.match = p.next - 1
		}
`,
	},
	{
		number: 34, name: "keeps matchIndex after an election", file: "raft.go",
		old: `	s.peers, s.heartbeatDeadline = nil, Never`,
		new: `	if planted != 34 {
		s.peers = nil
	}
	s.heartbeatDeadline = Never`,
	},
	{
		number: 34, file: "election.go",
		old: `	s.peers = s.peers[:0]
`,
		new: `	if planted != 34 {
		s.peers = s.peers[:0]
	}
`,
	},
	{
		number: 35, name: "echoes the request when rejecting an old term", file: "raft.go", by: "TestStaleRequestIsRejected",
		old: `{ s.reply(m, Message{Kind: m.Kind + 1, Reject: true}) }`,
		new: `{
	r := Message{Kind: m.Kind + 1, Reject: true}
	if planted == 35 {
		r.Index, r.Round = m.Index, m.Round
	}
	s.reply(m, r)
}`,
	},
	{
		number: 36, name: "backtracking makes no progress", file: "replication.go",
		old: `	p.next = max(p.match+1, min(p.next, m.Index))`,
		new: `	p.next = max(p.match+1, min(p.next, m.Index))
	if planted == 36 {
		p.next = m.Index + 1
	}`,
	},
	{
		number: 37, name: "a leader commits without a majority", file: "membership.go",
		old: `	if len(ids) == 0 {
		return 0`,
		new: `	if planted == 37 {
		return own
	}
	if len(ids) == 0 {
		return 0`,
	},
	{
		number: 38, name: "applies a command when it is proposed", file: "raft.go",
		old: `	return s.appendOwn(Command, data), s.term, nil`,
		new: `	if planted == 38 {
		s.log.commit = s.log.last() + 1
	}
	return s.appendOwn(Command, data), s.term, nil`,
	},
	{
		number: 39, name: "a follower accepts commands", file: "reference",
		old: `	answer.Flag = err == nil
`,
		new: `	answer.Flag = err == nil || raft.Planted == 39
`,
	},
	{number: 40, name: "acknowledges entries before saving them"}, // planted by the edit of bug 5
	{
		number: 41, name: "does not save appended entries", file: "reference",
		old: `		s.arena = raft.AppendRecord(s.arena, out)`,
		new: `		if o := *out; raft.Planted == 41 {
			o.Append = nil
			s.arena = raft.AppendRecord(s.arena, &o)
		} else {
			s.arena = raft.AppendRecord(s.arena, out)
		}`,
	},
	{
		number: 42, name: "skips entries when applying several at once", file: "effects.go",
		old: `		fx.Apply = s.log.slice(s.log.applied+1, s.log.commit)`,
		new: `		fx.Apply = s.log.slice(s.log.applied+1, s.log.commit)
		if planted == 42 && len(fx.Apply) > 1 {
			fx.Apply = fx.Apply[1:]
		}`,
	},
	{
		number: 43, name: "stops working while the apply channel is full", file: "reference",
		old: `	case sim.Tick:
		s.core.Tick(t)
	case sim.Receive:
`,
		new: `	case sim.Tick:
		s.core.Tick(t)
	case sim.Receive:
		if raft.Planted == 43 && len(s.pendingApplies) > 0 {
			return fx, sim.Time(s.core.Deadline())
		}
`,
	},
	{
		number: 44, name: "sends messages without pause", file: "replication.go",
		old: `	if p.heartbeatDue || tellCommit`,
		new: `	if p.heartbeatDue || planted == 44 && p.streaming || tellCommit`,
	},
	{
		number: 45, name: "sends heartbeats as rarely as elections start", file: "replication.go",
		old: `	s.heartbeatDeadline = s.now + s.cfg.HeartbeatInterval
	if`,
		new: `	s.heartbeatDeadline = s.now + s.cfg.HeartbeatInterval
	if planted == 45 {
		s.heartbeatDeadline = s.now + s.cfg.ElectionTimeoutMax
	}
	if`,
	},
	{
		number: 46, name: "keeps a membership whose entry was removed", file: "replication.go", by: "TestTruncationRevertsMembership",
		old: `			s.dropMembershipsFrom(from)
`,
		new: `			if planted != 46 {
				s.dropMembershipsFrom(from)
			}
`,
	},
	{
		number: 47, name: "an outdated snapshot replaces newer state", file: "snapshot.go",
		old: `	if at.Index <= s.log.commit {`,
		new: `	if at.Index <= s.log.commit && planted != 47 {`,
	},
	{
		number: 48, name: "appends entries that the snapshot covers", file: "replication.go",
		old: `		prev = position{entries[0].Index, entries[0].Term}
		entries = entries[1:]`,
		new: `		prev = position{entries[0].Index, entries[0].Term}
		if planted == 48 {
			prev = s.log.base
			break
		}
		entries = entries[1:]`,
	},
	{
		number: 49, name: "keeps conflicting entries after a snapshot", file: "snapshot.go",
		old: `	if s.log.matches(at) {`,
		new: `	if s.log.matches(at) || planted == 49 && at.Index <= s.log.last() {`,
	},
	{
		number: 50, name: "a snapshot loses its last term", file: "snapshot.go",
		old: `	at := position{snapshot.Index, snapshot.Term}
`,
		new: `	if planted == 50 {
		snapshot.Term = 0
	}
	at := position{snapshot.Index, snapshot.Term}
`,
	},
	{
		number: 51, name: "restarts with a commit index below the snapshot", file: "raft.go",
		old: `	s.log.saved = s.log.last()
	s.log.unsafe`,
		new: `	if planted == 51 {
		s.log.commit, s.log.applied = 0, 0
	}
	s.log.saved = s.log.last()
	s.log.unsafe`,
	},
	{
		number: 52, name: "a snapshot overtakes commands on the apply channel", file: "reference",
		old: `	if s.applyPaused {
`,
		new: `	if s.applyPaused && !(raft.Planted == 52 && e.Kind == sim.ApplySnapshot) {
`,
	},
	{
		number: 53, name: "applies a client's retry twice", file: "kv", by: "TestLinearizable",
		old: `if s.Last[c.client] >= c.number {`,
		new: `if s.Last[c.client] >= c.number && raft.Planted != 53 {`,
	},
	{
		number: 54, name: "answers a client after applying another leader's command", file: "kv", by: "TestLinearizable",
		old: `if w.term == term {`,
		new: `if w.term == term || raft.Planted == 54 {`,
	},
	{
		number: 55, name: "answers reads before committing an entry of the term", file: "read.go",
		old: `index: max(s.log.commit, s.firstOfTerm)}`,
		new: `index: plantedRead(s)}`,
	},
	{
		number: 56, name: "old replies confirm new reads", file: "replication.go",
		old: `		p.round = max(p.round, m.Round)
`,
		new: `		p.round = max(p.round, m.Round)
		if planted == 56 {
			p.round = s.round
		}
`,
	},
	{
		number: 57, name: "changes the membership in one step", file: "membership.go",
		old: `		next.Outgoing = current.Voters
`,
		new: `		if planted != 57 {
			next.Outgoing = current.Voters
		}
`,
	},
	{
		number: 58, name: "counts learners in the quorum", file: "membership.go",
		old: `	return count(m.Voters) &&`,
		new: `	if planted == 58 {
		return count(append(m.Voters[:len(m.Voters):len(m.Voters)], m.Learners...))
	}
	return count(m.Voters) &&`,
	},
	{
		number: 59, name: "a server that an uncommitted C_new removes does not campaign", file: "election.go", by: "TestRemovedServerCampaignsUntilRemovalIsCommitted",
		old: `	n := len(s.memberships)
`,
		new: `	if planted == 59 {
		return false
	}
	n := len(s.memberships)
`,
	},
	{
		number: 60, name: "an overloaded leader rejects the first entry of its term", file: "raft.go",
		old: `	if s.cfg.Off.BackPressure || s.firstOfTerm == 0 {`,
		new: `	if s.cfg.Off.BackPressure || s.firstOfTerm == 0 && planted != 60 {`,
	},
	{
		number: 61, name: "every reply to a heartbeat repeats a chunk", file: "snapshot.go",
		old: `if !p.waiting || m.Round <= p.chunkRound {`,
		new: `if (!p.waiting || m.Round <= p.chunkRound) && planted != 61 {`,
	},
	{
		number: 62, name: "votes during a lease once its term has risen", file: "election.go",
		old: `|| s.cfg.LeaseReads`,
		new: `|| s.cfg.LeaseReads && planted != 62`,
	},
	{
		number: 63, name: "a snapshot without members erases the membership", file: "snapshot.go",
		old: `if len(s.Members.Voters) == 0 {`,
		new: `if len(s.Members.Voters) == 0 && planted != 63 {`,
	},
	{
		number: 64, name: "a returning follower gets an obsolete snapshot", file: "snapshot.go",
		old: `if m.Offset == 0 {`,
		new: `if m.Offset == 0 && planted != 64 {`,
	},
	{
		number: 65, name: "keeps no entries for a follower that gets a snapshot", file: "replication.go",
		old: `if p.backlog != nil && p.next`,
		new: `if planted != 65 && p.backlog != nil && p.next`,
	},
	{
		number: 66, name: "a snapshot gets a later membership", file: "membership.go",
		old: `for i > 0 && s.memberships`,
		new: `for planted != 66 && i > 0 && s.memberships`,
	},
	{
		number: 67, name: "a received snapshot drops the memberships after it", file: "snapshot.go",
		old: `if m.index > at.Index {`,
		new: `if m.index > at.Index && planted != 67 {`,
	},
	{
		number: 68, name: "a truncation marks unsaved entries as saved", file: "log.go",
		old: `	l.saved = min(l.saved, index-1)`,
		new: `	l.saved = min(l.saved, index-1)
	if planted == 68 {
		l.saved = index - 1
	}`,
	},
	{
		number: 69, name: "a restart ignores the snapshot's members", file: "raft.go",
		old: `if disk.Snapshot.Index > 0 {`,
		new: `if disk.Snapshot.Index > 0 && planted != 69 {`,
	},
	{
		number: 70, name: "mixes the chunks of two leaders", file: "snapshot.go",
		old: `if in.term != m.Term ||`,
		new: `if in.term != m.Term && planted != 70 ||`,
	},
}

// plantedSource is an additional file for package raft. It declares the variables and helpers that the edits use.
const plantedSource = `package raft

import (
	"os"
	"strconv"
	"time"
)

var planted, _ = strconv.Atoi(os.Getenv("RAFT_PLANTED"))

var Planted = planted

func plantedVote(s *Server, term uint64) ID {
	if planted == 8 && term > s.term {
		return s.vote
	}
	return None
}

func plantedCount(s *Server) bool {
	n := 0
	for _, b := range s.ballots {
		if b.granted {
			n++
		}
	}
	return planted == 9 && n > len(s.members().Voters)/2
}

func plantedTimeout(d time.Duration) time.Duration {
	if planted == 20 {
		return d / time.Second
	}
	return d
}

func plantedLast(s *Server, last uint64) uint64 {
	if planted == 30 {
		return s.log.last()
	}
	return last
}

func plantedCommit(s *Server) uint64 {
	if planted == 31 {
		return 0
	}
	return s.log.commit
}

func plantedRead(s *Server) uint64 {
	if planted == 55 {
		return s.log.commit
	}
	return max(s.log.commit, s.firstOfTerm)
}
`

// TestPlantedBugs checks that the tests fail with each planted bug, and that they pass if no bug is active. Without
// -allbugs, it only tries every eighth bug.
func TestPlantedBugs(t *testing.T) {
	tier.Long(t) // builds a program and runs it once for each bug
	if os.Getenv("RAFT_PLANTED") != "" {
		t.Skip("this process is already a run with a planted bug")
	}

	program := buildPlanted(t)

	// run runs a test with one bug active (0 for none). It returns whether the test failed, and the second line of the
	// output, which holds the reason.
	run := func(number int, test string, seeds int) (caught bool, how string) {
		cmd := exec.Command(program, "-test.run", "^"+test+"$", "-seeds", fmt.Sprint(seeds))
		cmd.Env = append(os.Environ(), fmt.Sprintf("RAFT_PLANTED=%d", number))
		out, err := cmd.CombinedOutput()
		lines := strings.Split(string(out), "\n")
		return err != nil, strings.TrimSpace(strings.Join(lines[min(1, len(lines)):min(2, len(lines))], ""))
	}

	if caught, how := run(0, "TestRandomFaults|TestLinearizable", 20); caught {
		t.Fatalf("without a bug: %s", how)
	}

	for _, b := range bugs {
		if b.name == "" {
			continue // this is an additional edit for the previous bug
		}
		if !*allBugs && !*soak && b.number%8 != 1 {
			continue
		}
		t.Run(fmt.Sprintf("%02d %s", b.number, b.name), func(t *testing.T) {
			t.Parallel()
			test := b.by
			if test == "" {
				test = "TestRandomFaults"
			}
			caught, how := run(b.number, test, *plantedSeeds)
			if !caught {
				t.Errorf("%s does not find this bug", test)
			}
			t.Log(how)
		})
	}
}

// buildPlanted compiles the tests with all edits and returns the program's path.
func buildPlanted(t *testing.T) string {
	dir := t.TempDir()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	sources := map[string]string{}
	path := func(name string) string {
		switch name {
		case "reference":
			return filepath.Join(here, "..", "internal", "sim", "reference", "reference.go")
		case "kv":
			return filepath.Join(here, "kv_test.go")
		}
		return filepath.Join(here, name)
	}

	for _, b := range bugs {
		if b.file == "" {
			continue
		}
		p := path(b.file)
		if _, ok := sources[p]; !ok {
			text, err := os.ReadFile(p)
			if err != nil {
				t.Fatal(err)
			}
			sources[p] = string(text)
		}
		if n := strings.Count(sources[p], b.old); n != 1 {
			t.Errorf("bug %d: expected this text once in %s, found it %d times: %q", b.number, b.file, n, b.old)
		}
		sources[p] = strings.Replace(sources[p], b.old, b.new, 1)
	}
	sources[filepath.Join(here, "planted.go")] = plantedSource

	var overlay struct{ Replace map[string]string }
	overlay.Replace = map[string]string{}
	for p, text := range sources {
		edited := filepath.Join(dir, fmt.Sprintf("%d_%s", len(overlay.Replace), filepath.Base(p)))
		if err := os.WriteFile(edited, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		overlay.Replace[p] = edited
	}
	config, err := json.Marshal(overlay)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(file, config, 0o600); err != nil {
		t.Fatal(err)
	}

	program := filepath.Join(dir, "planted.test")
	build := exec.Command("go", "test", "-c", "-vet=off", "-overlay", file, "-o", program, ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("the edited sources do not build: %v\n%s", err, out)
	}
	return program
}
