package diagnosis

// This file tests that no rule blames a server for a mistake that it didn't make.

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// In this correct program, commitIndex and leaderCommit are the index of the next entry to commit.
func TestAnExclusiveCommitIndexCommitsNothingEarly(t *testing.T) {
	run := func() *exectrace.Trace {
		s := newScriptFrom(variables{vote: -1, commit: 1})
		s.elect(0, 2, 1)
		s.start(0, 0)
		s.replicate(0, 1)
		s.commit(0, 2)
		s.replicate(0, 1)
		s.apply(0, 1, commandAt(1, 1))
		s.apply(1, 1, commandAt(1, 1))

		s.start(0, 0)
		s.handle(s.send(0, 1, appendArgs{Term: 1, LeaderCommit: 2, Entries: entries(1, 1, 1)}),
			func(v *variables) { v.log = []int64{1, 1} }, true) // the reply is lost, so entry 2 stays uncommitted
		s.wait(longWait)
		return s.Trace()
	}

	known := roles.Infer([]*exectrace.Trace{run(), run()}, nil)
	for _, rule := range []*rule{leaderCommit, followerCommit, wrongRequest, notApplied} {
		if said := reportedMessages(newReplay(run(), known, nil, replayRules), rule); said != nil {
			t.Errorf("%s: got %q", rule.name, said)
		}
	}
}

// The leader of term 1 gives its entry term 3, and Start returns that term.
func TestAWrongTermOfAnEntryIsNoFalseLeadership(t *testing.T) {
	trace := afterElection(func(s *script) {
		const id = 1000
		s.add(sim.Record{Kind: sim.RecRequest, ID: id, Name: "start", Data: wire.AppendCommand(nil, commandAt(1, 3))})
		s.setAndSave(0, func(v *variables) { v.log = []int64{3} })
		s.add(sim.Record{Kind: sim.RecRespond, ID: id, Flag: true, Index: 1, Term: 3})
	}).Trace()

	if said := reportedMessages(newReplay(trace, scriptRoles(), nil, replayRules), notLeader); said != nil {
		t.Errorf("got %q", said)
	}
}
