package diagnosis

// These tests check that a cause is about the failure, and about the step that went wrong first.

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestAStallCountsOnlyIfTheTestWaitsForThatFollower(t *testing.T) {
	for name, c := range map[string]struct {
		applies []int // the servers that apply the command
		want    *rule
	}{
		"the follower lags": {[]int{0, 1}, leaderRefused},
		"the leader lags":   {[]int{1, 2}, notApplied},
	} {
		s := afterElection(func(s *script) {
			s.start(0, 0)
			s.replicate(0, 1)
			s.replicate(0, 2)
			s.commit(0, 1)
			for _, n := range c.applies {
				s.commit(n, 1)
				s.apply(n, 1, commandAt(1, 1))
			}
			for range 12 {
				s.call(0, 1, appendArgs{Term: 1}, nil, true)
				s.call(0, 2, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1}, nil, false)
				s.wait(100)
			}
		})
		if got := Find(s.Trace(), scriptRoles(), nil, Symptom{check.Recovery, 0}); got == nil || got.Rule != c.want.name {
			t.Errorf("%s: got %+v, want the rule %s", name, got, c.want.name)
		}
	}
}

func TestAWrongTermFromStartIsNoLostElection(t *testing.T) {
	s := afterElection(func(s *script) {
		id, index := s.callStart(0)
		s.setAndSave(0, func(v *variables) { v.log = nil }) // hides the entry, as an unreadable log does
		s.add(sim.Record{Kind: sim.RecRespond, Node: 0, ID: id, Flag: true, Index: uint64(index), Term: 7})
		s.violate()
	})
	if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), notLeader); said != nil {
		t.Errorf("got %q, want no claim about the election", said)
	}
	said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), startResult)
	if want := "start-returns-wrong-term(0, 7, currentTerm, 1)"; strings.Join(said, "") != want {
		t.Errorf("got %q, want %q", said, want)
	}
}

// The scripted servers keep a dummy entry of term 0 for their snapshots.
func TestAVoteForAnOldLogNamesAWrongSnapshotTerm(t *testing.T) {
	s := afterElection(func(s *script) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.commit(0, 1)
		s.commit(1, 1)
		s.compact(1, 1)
		s.call(2, 1, s.becomeCandidate(2, 2), votesFor(2, 2), true)
	})
	said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), voteForOldLog)
	if want := "stored-snapshot-term(0)"; !strings.Contains(strings.Join(said, ""), want) {
		t.Errorf("got %q, want %q", said, want)
	}
}

func TestASecondLeaderIsNoMistakeOfStart(t *testing.T) {
	s := afterElection(func(s *script) {
		s.start(0, 0)
		s.setAndSave(2, votesFor(-1, 1))
		s.elect(1, 2, 1)
		s.start(1, 0)
		s.violate()
	})
	got := Find(s.Trace(), scriptRoles(), nil, Symptom{check.StartContract, 1})
	if got == nil || got.Rule != voteForgotten.name || got.Kind != grader.CauseWrong || got.also != nil {
		t.Errorf("got %+v, want only the forgotten vote", got)
	}
	if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), startResult); said != nil {
		t.Errorf("got %q, want nothing about Start", said)
	}
}

// These are lines of the script's source.
const setsMatch, setsCommit, setsVote, grantsVote = 6, 7, 8, 9

func TestAnEarlyCommitIsMarkedWhereTheCountWentWrong(t *testing.T) {
	for match, want := range map[int64]int{0: setsCommit, 1: setsMatch} {
		s := afterElection(func(s *script) {
			s.start(0, 0)
			s.Execute(0, "raft.go", setsMatch)
			s.set(0, func(v *variables) { v.match[2] = match })
			s.Execute(0, "raft.go", setsCommit)
			s.commit(0, 1)
			s.apply(0, 1, commandAt(1, 1))
			s.violate()
		})
		known := scriptRoles()
		known.Match = "" // wrong values keep the variable from being confirmed
		for _, rule := range []*rule{leaderCommit, uncommitted} {
			if got := markedLine(t, s, known, rule); got != want {
				t.Errorf("%s with matchIndex %d: got line %d, want %d", rule.name, match, got, want)
			}
		}
	}
}

func TestAResetIsNoUnsavedVote(t *testing.T) {
	for vote, want := range map[int]int{1: setsVote, -1: grantsVote} {
		s := afterElection(func(s *script) {
			q := s.send(1, 2, s.becomeCandidate(1, 2))
			s.deliver(q)
			s.Execute(2, "raft.go", setsVote)
			s.set(2, votesFor(vote, 2))
			s.Execute(2, "raft.go", grantsVote, grantsVote+1)
			s.reply(q, answer{2, true})
		})
		if got := markedLine(t, s, scriptRoles(), voteUnsaved); got != want {
			t.Errorf("with votedFor %d: got line %d, want %d", vote, got, want)
		}
	}
}

// markedLine returns the line that the first finding of a rule marks, or 0.
func markedLine(t *testing.T, s *script, known *roles.Roles, only *rule) int {
	t.Helper()
	r := newReplay(s.Trace(), known, nil, []*rule{only})
	r.play()
	if len(r.findings) == 0 {
		t.Fatalf("the rule %s reports nothing", only.name)
	}
	if p := r.causeOf(r.findings[0], grader.CauseWrong, nil).Place; p != nil {
		return p.Line
	}
	return 0
}

func TestAFollowerMayRefuseWhatTheLeaderHasCompacted(t *testing.T) {
	for leaderBase, want := range map[int64]string{0: "refuses-inside-snapshot", 2: "repeats-refused-request"} {
		s := afterElection(func(s *script) {
			s.agree()
			s.compact(2, 1)
			s.start(0, 0)
			s.replicate(0, 1)
			s.commit(0, 2)
			s.compact(0, leaderBase)
			for range 2 * manyRepeats {
				s.call(0, 2, appendArgs{Term: 1}, nil, false)
			}
		})
		r := newReplay(s.Trace(), scriptRoles(), nil, []*rule{sameRequest})
		r.play()
		if len(r.findings) != 1 {
			t.Fatalf("got %d findings, want 1", len(r.findings))
		}
		if f := r.findings[0]; f.ownID != want || (f.place == nil) != (leaderBase == 2) {
			t.Errorf("with a snapshot up to %d: got %s (marked: %v), want %s", leaderBase, f.ownID, f.place != nil, want)
		}
	}
}

const progress = `package raft
func (rf *Raft) lead() {
	rf.next = make([]int, 3)
	rf.next[1] = rf.last
	if rf.next[1] < 1 {
		rf.next[1] = 1
	}
	rf.mu.Unlock()
}`

// replayOfLead returns the replay of one call of lead. Its assignments leave rf.next at the given values.
func replayOfLead(created, updated []int64) *replay {
	code := exectrace.Parse([]exectrace.File{{Path: "raft.go", Data: []byte(progress)}})
	recorder := exectrace.NewRecorder(code, 3, sim.Never, 1000)
	recorder.Write(0, map[variable][]int64{"next[]": nil})
	recorder.Execute(0, "raft.go", 3)
	recorder.Write(0, map[variable][]int64{"next[]": created})
	recorder.Execute(0, "raft.go", 4)
	recorder.Write(0, map[variable][]int64{"next[]": updated})
	recorder.Execute(0, "raft.go", 5, 8)
	return newReplay(recorder.Trace(), new(roles.Roles), nil, nil)
}

func TestANewLengthComesFromTheStatementThatChangedIt(t *testing.T) {
	r := replayOfLead([]int64{0, 0, 0}, []int64{0, 4, 0})
	got := strings.Join(r.formatChanges(0, 0, len(r.Marks)), ", ")
	if want := "S0.next.len 0→3 (raft.go:3)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAClampIsNoUpdate(t *testing.T) {
	r := replayOfLead(nil, nil)
	if updateOf("next[]").Guards(r.Code)(r.At("raft.go", 5)) {
		t.Error("the condition of a clamp counts as the guard of an update")
	}
}

// If entries store their own indexes, an empty log has no element that tells where it begins.
func TestACutToLengthZeroIsThePlaceOfARemoval(t *testing.T) {
	const source = `package raft
func (rf *Raft) store() {
	rf.log = rf.log[:0]
	rf.log = append(rf.log, entries...)
}`
	code := exectrace.Parse([]exectrace.File{{Path: "raft.go", Data: []byte(source)}})
	recorder := exectrace.NewRecorder(code, 3, sim.Never, 1000)
	setLength := func(n int) {
		recorder.Write(0, map[variable][]int64{
			"log[].Term": []int64{0, 1, 1}[:n], "log[].Command": []int64{0, 5, 6}[:n], "log[].Index": []int64{0, 1, 2}[:n],
		})
	}
	setLength(3)
	before := len(recorder.Trace().Marks) - 1
	recorder.Execute(0, "raft.go", 3)
	setLength(0)
	recorder.Execute(0, "raft.go", 4)
	setLength(2)

	known := scriptRoles()
	known.Layout.Base = "log[].Index"
	r := newReplay(recorder.Trace(), known, nil, nil)
	s := r.servers[0]
	s.state = r.stateAt(0, len(r.Marks)-1)
	got := r.markLogChange(s, r.stateAt(0, before), func(l roles.Log) bool { return l.Lacks(2, 1) })()
	if got == nil || got.Stored().Line != 3 {
		t.Errorf("got %+v, want line 3", got)
	}
}
