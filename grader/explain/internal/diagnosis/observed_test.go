package diagnosis

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

func TestEveryObservedRuleCanBeTheCause(t *testing.T) {
	for _, row := range observer.Rules {
		if row.Rule == observer.TimerKept {
			continue // the observer decides that only after a run has passed
		}
		_, title := TitleOf(string(row.Rule))
		hint := HintOfRule(string(row.Rule))
		if !slices.Contains(replayRules, ruleNamed(string(row.Rule))) {
			t.Errorf("%s is not in replayRules, want a rule for it, or PartOf", row.Rule)
		}
		if title.IsZero() {
			t.Errorf("%s has no title, want a rule with a title, or PartOf", row.Rule)
		}
		if hint.IsZero() {
			t.Errorf("%s has no hint, want a rule with a hint, or PartOf", row.Rule)
		}
	}
}

// The applier ends the run before the handler can reply.
func TestAnUnansweredRequestIsJudgedByItsCommit(t *testing.T) {
	for want, args := range map[*rule]appendArgs{
		noMatch:        {Term: 2, PrevLogIndex: 1, PrevLogTerm: 2, LeaderCommit: 1},
		oldRequest:     {Term: 1, LeaderCommit: 1},
		followerCommit: {Term: 2, LeaderCommit: 1},
	} {
		s := afterElection(func(s *script) {
			s.start(0, 0)
			s.elect(1, 2, 2)
			s.start(1, 0)
			s.replicate(1, 2)
			s.commit(1, 1)
			s.setAndSave(0, votesFor(-1, 2))
			s.deliver(s.send(1, 0, args))
			s.commit(0, 1)
			s.apply(0, 1, commandAt(1, 1))
			s.violate()
		})
		for _, r := range []*rule{noMatch, oldRequest} {
			if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), r); (said != nil) != (r == want) {
				t.Errorf("%+v: %s reports %q", args, r.name, said)
			}
		}
	}
}

// This program's votes travel in an RPC that looks like AppendEntries.
func TestUnreadableVotesProveNothing(t *testing.T) {
	s := newScript()
	s.becomeCandidate(0, 1)
	s.call(0, 1, appendArgs{Term: 1}, votesFor(0, 1), true)
	s.becomeLeader(0)
	if c := Find(s.Trace(), scriptRoles(), nil, Symptom{check.StateMachineSafety, 0}); c != nil {
		t.Errorf("got %q", c.What.En)
	}
}

func TestASaveInMakeIsNotSaidToHaveTheOldState(t *testing.T) {
	s := afterElection(func(s *script) {
		s.restart(2, func(v *variables) {
			v.term = 0
			s.save(2, nil)
		})
	})
	said := reportedText(newReplay(s.Trace(), scriptRoles(), nil, replayRules), termLost)
	golden.NewTranscript(t).Add("no word of the last save", said)
}
