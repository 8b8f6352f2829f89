package diagnosis

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestOnlyIndependentMistakesAreListed(t *testing.T) {
	misstateLog := func(s *script) {
		s.send(0, 2, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 7})
	}
	overcount := func(s *script) { s.set(0, func(v *variables) { v.match[2] = 1 }) }
	commit := func(s *script) { s.commit(0, 1) }

	for name, c := range map[string]struct {
		steps []func(*script)
		want  []string
	}{
		"a commit that a wrong matchIndex allows": {[]func(*script){overcount, commit}, []string{"match-too-high"}},
		"an unrelated request before both": {
			[]func(*script){misstateLog, overcount, commit}, []string{"wrong-request", "match-too-high"},
		},
		"a commit that matchIndex doesn't allow": {
			[]func(*script){misstateLog, commit}, []string{"wrong-request", "leader-commit"},
		},
		"one mistake twice": {[]func(*script){misstateLog, misstateLog}, []string{"wrong-request"}},
	} {
		s := afterElection(func(s *script) {
			s.start(0, 0)
			for _, step := range c.steps {
				step(s)
			}
			s.apply(0, 1, commandAt(1, 1))
			s.violate()
		})
		cause := Find(s.Trace(), scriptRoles(), nil, Symptom{check.CommitWithoutMajority, 0})
		if cause == nil {
			t.Fatalf("%s: got no cause", name)
		}
		got := []string{cause.Rule}
		for _, other := range cause.storedAlso() {
			got = append(got, other.Rule)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// Start waits for the lock while the server loses its term, and then appends the command anyway.
func TestACauseHasTheTimeOfItsEvent(t *testing.T) {
	var returned sim.Time
	s := afterElection(func(s *script) {
		id, index := s.callStart(0)
		s.wait(1000)
		s.setAndSave(0, votesFor(-1, 2))
		s.add(sim.Record{Kind: sim.RecRespond, Node: 0, ID: id, Flag: true, Index: uint64(index), Term: 2})
		returned = s.now
		s.violate()
	})
	got := Find(s.Trace(), scriptRoles(), nil, Symptom{check.StartContract, 0})
	if got == nil || got.Sentence.ID != "start-succeeds-unelected" || got.Time != returned {
		t.Errorf("got %+v, want the return of Start at %d", got, returned)
	}
}

func TestAnAnnouncedCommitHasItsOwnTitle(t *testing.T) {
	_, announced := TitleOf("wrong-commit")
	if _, committed := TitleOf(leaderCommit.name); announced.IsZero() || announced == committed {
		t.Errorf("got %q, want a title that doesn't say that the leader commits", announced)
	}
}
