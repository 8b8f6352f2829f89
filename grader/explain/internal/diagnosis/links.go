package diagnosis

// This file decides whether a rule's finding can have led to a failure.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// A lack of progress can explain a failure only if it occurs within stallWindow of the run's end. The lab's tests wait
// equally long for a leader.
const stallWindow = 5 * sim.Second

// isLongAgo reports whether the event at trace index `at` happened too long before the end of the run to explain a
// lack of progress.
func (r *replay) isLongAgo(at int) bool { return r.End-r.Time(at) > stallWindow }

// isHarmless reports whether the cluster recovered from the mistake in finding f.
func (r *replay) isHarmless(f *finding) bool {
	if f.isHarmless != nil {
		return f.isHarmless()
	}
	return f.rule.isStall() && r.isLongAgo(f.at)
}

// isLinked reports whether the mistake f can have led to the failure that `symptom` describes. A program usually repeats
// its mistake many times before one of them does damage.
func (r *replay) isLinked(f *finding, symptom Symptom) bool {
	switch broken := symptom.Property; {
	case f.rule.isStall():
		waitsForEntries := check.SubjectOf(broken) == check.AboutReplication
		return !waitsForEntries || f.delayed == nil || !r.hasCaughtUp(f.delayed)
	case check.SubjectOf(broken) == check.AboutTerms:
		return f.server == symptom.Server
	case check.SubjectOf(broken) == check.AboutVotes:
		// If the trace is cut off, the term of the violation is unknown.
		return !r.Full && slices.ContainsFunc(r.servers, func(s *server) bool {
			return (s.id == symptom.Server || symptom.Server < 0) && r.affectsElection(f, s.ledTerm)
		})
	case f.rule.needsSecondLeader && (check.KindOf(broken) != check.Safety || !r.hasTwoLeaders(f.term)):
		return false // a run can go on with two leaders, until they disagree about an entry
	case broken == check.ApplyOrder:
		// Another server can disturb the order only by sending a wrong snapshot.
		return f.server == symptom.Server || symptom.Server < 0 || f.rule == wrongSnapshot
	case check.KindOf(broken) == check.Safety:
		return r.affectsEntry(f, r.violatedIndex)
	}

	// A forbidden action can block progress if its damage lasts, or if it is of a kind that delays elections and its
	// server's election is overdue. That it happened recently proves nothing.
	silentSince := r.servers[f.server].timeoutStart
	isOverdue := silentSince < f.at && r.age(silentSince) >= longestTimeout
	return f.isHarmless != nil || (f.topics&leaderless != 0 && isOverdue && symptom.Property == check.LeaderElected)
}

// hasCaughtUp reports whether s has applied the test's last command, and as many entries as any other server. The test
// then doesn't wait for s, so an exchange with s that leads nowhere is only a habit of the program.
func (r *replay) hasCaughtUp(s *server) bool {
	if slices.ContainsFunc(r.servers, func(other *server) bool { return other.applied > s.applied }) {
		return false
	}
	for _, c := range slices.Backward(r.starts.All) {
		// A test repeats a command that takes too long, so s may have applied an earlier copy.
		if isAccepted := c.Index > 0; isAccepted {
			return s.applied >= c.Index || s.command == c.Command
		}
	}
	return false
}

// affectsElection reports whether the mistake f can have given a term a wrong leader. It must concern that term, and
// its server must lead the term or vote twice in it.
func (r *replay) affectsElection(f *finding, term int64) bool {
	s := r.servers[f.server]
	takesPart := s.claimedTerms[term] || s.actedTerms[term] || s.votedTwice(term) || f.rule == secondVote
	return takesPart && f.term <= term && term <= max(f.term, f.lostTerm)
}

// affectsEntry reports whether the mistake f can have damaged the entry at an index, which is 0 if it is unknown. It
// can't if it concerns only lower indexes, or a term before any entry with that index was created.
func (r *replay) affectsEntry(f *finding, index int64) bool {
	// A wrong snapshot can shift all later entries.
	if index == 0 || r.Term == "" || !r.SameIndexes || r.renumbers || f.topics&snapshots != 0 {
		return true
	}
	return (f.lastIndex == 0 || index <= f.lastIndex) && r.oldestTermAt(index) <= max(f.term, f.lostTerm)
}

// oldestTermAt returns the lowest term of all known entries with the given index, or 0 if there are none.
func (r *replay) oldestTermAt(index int64) int64 {
	known := []int64{r.committed[index]}
	for _, leader := range r.leaderships {
		known = append(known, leader.log[index])
	}
	for _, s := range r.servers {
		known = append(known, s.log.Term(index))
	}

	known = slices.DeleteFunc(known, func(term int64) bool { return term <= 0 })
	if len(known) == 0 {
		return 0
	}
	return slices.Min(known)
}
