package diagnosis

// These tests check that the lines and sentences of a cause claim no more than the execution trace shows.

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestOnlyOperandsOfTheIndexExplainABadIndex(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func send(i int) { rf.sent = rf.log[i-rf.base:] }
		func lead() { use(rf.me, rf.send(rf.next)) }`)}})
	r := newReplay(exectrace.NewRecorder(code, 1, sim.Never, 1).Trace(), new(roles.Roles), nil, nil)
	names := r.indexNames(Stopped(code, check.NoPanic, "send()\n\ta.go:2\nlead()\n\ta.go:3", 0, 0).Lines)

	for name, want := range map[string]bool{".base": true, ".next": true, ".me": false, ".sent": false} {
		if slices.Contains(names, name) != want {
			t.Errorf("%s: got the names %q", name, names)
		}
	}
}

func TestWrongRestoreNeedsEvidenceAndRelevance(t *testing.T) {
	losesBase := func(s *script) {
		s.compact(1, 1)
		s.set(1, func(v *variables) { v.commit++ }) // ends the step in which the server has saved
		s.restart(1, func(v *variables) { v.base = 0 })
	}
	losesTerm := func(s *script) {
		s.set(1, func(v *variables) { v.commit++ })
		s.restart(1, func(v *variables) { v.term = 0 })
	}
	for name, c := range map[string]struct {
		play   func(*script)
		topics topic // of the finding
		want   variable
	}{
		"before a wrong log":           {losesBase, logs, "baseIndex"},
		"before a wrong vote":          {losesBase, votes, ""},
		"a term before a wrong log":    {losesTerm, logs, "currentTerm"},
		"a term before a stall":        {losesTerm, stuck, "currentTerm"},
		"a term before an early apply": {losesTerm, committing, "currentTerm"},
		"the change shows after its save": {func(s *script) {
			s.save(1, nil)
			s.set(1, func(v *variables) { v.base, v.log = 1, nil })
			s.restart(1, func(v *variables) { v.base, v.log = 1, nil })
		}, logs, ""},
		"the crash hides the change": {func(s *script) {
			s.save(1, nil)
			s.restart(1, func(v *variables) { v.base, v.log = 1, nil })
		}, logs, ""},
	} {
		s := afterElection(func(s *script) {
			s.agree()
			c.play(s)
		})
		r := newReplay(s.Trace(), scriptRoles(), nil, nil)
		r.play()

		var got variable
		if w := r.findWrongRestore(&finding{server: 1, at: r.now, topics: c.topics}); w != nil {
			got = w.variable
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestABlockedCallIsNotNamedAfterAMissingFunction(t *testing.T) {
	s := afterElection(func(s *script) {
		s.callStart(0)
		s.wait(100)
	})
	trace := s.Trace()
	trace.Code = exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package raft\nfunc PutCommand() {}")}})
	if said := reportedMessages(newReplay(trace, scriptRoles(), nil, replayRules), noReturn); said != nil {
		t.Errorf("got %q", said)
	}
}
