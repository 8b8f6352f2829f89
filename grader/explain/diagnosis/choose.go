package diagnosis

// The diagnosis rules may report many findings for a run. This file chooses one of them as the cause of the failure. A
// finding is either an action that Raft forbids, or a lack of progress (a "stall"), which is a mistake only if it
// persists.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// A topic is a category of mistakes, or a bit set of such categories. Each diagnosis rule has topics, and so has each
// property. A rule can explain the violation of a property only if the two share a topic.
type topic int

const (
	terms      topic = 1 << iota // a term decreases or is lost
	votes                        // a vote is wrong, or a server leads without being elected
	logs                         // entries are stored, counted or committed wrongly
	snapshots                    // a snapshot is wrong, outdated or lost
	applying                     // a message on applyCh is wrong or out of order
	starting                     // Start returns a wrong result
	committing                   // an entry is applied before it is committed
	leaderless                   // no leader is elected
	unstable                     // a working leader is replaced
	stuck                        // entries are not replicated, committed or applied
	wasteful                     // replication takes too many RPCs or bytes
	blocked                      // Make or Start doesn't return
)

// topicsOf returns the categories of mistakes that can explain the violation of a property, in order of preference.
// hasLeader is true if the run ends with a leader.
func topicsOf(broken check.Property, hasLeader bool) []topic {
	const forbidden = terms | votes | logs | snapshots
	switch broken {
	case check.TermMonotonicity, check.DurableTerm:
		return []topic{terms}
	case check.ElectionSafety:
		return []topic{terms | votes}
	case check.StateMachineSafety, check.LeaderCompleteness, check.ApplyIntegrity:
		return []topic{forbidden, applying}
	case check.StartContract:
		return []topic{forbidden, starting, applying}
	case check.CommitWithoutMajority:
		return []topic{forbidden, committing}
	case check.ApplyOrder, check.SnapshotIntegrity:
		return []topic{snapshots, applying, forbidden}
	case check.LeaderElected:
		return []topic{terms, leaderless, unstable, forbidden, stuck}
	case check.LeaderStability:
		return []topic{terms | votes, unstable}
	case check.Agreement, check.Recovery:
		if !hasLeader {
			return []topic{terms, leaderless, forbidden, unstable, stuck}
		}
		return []topic{forbidden, stuck, wasteful, unstable, leaderless}
	case check.RPCBudget, check.ByteBudget, check.Work:
		return []topic{logs | snapshots, stuck, wasteful}
	case check.StartReturns:
		return []topic{blocked}
	}
	return nil
}

// A lack of progress can explain a failure only if it occurs within stallWindow of the run's end. The lab's tests wait
// equally long for a leader.
const stallWindow = 5 * sim.Second

// isLongAgo reports whether the event at trace index `at` happened too long before the end of the run to explain a
// lack of progress.
func (r *replay) isLongAgo(at int) bool { return r.End-r.Time(at) > stallWindow }

// choose returns the finding that best explains a failure, or nil. The result `sure` is false if the finding is an
// action that Raft forbids, but nothing in the run links it to the failure.
func (r *replay) choose(symptom Symptom) (f *finding, sure bool) {
	slices.SortStableFunc(r.findings, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
	found := slices.DeleteFunc(slices.Clone(r.findings), r.isHarmless)
	linked := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !r.isLinked(f, symptom) })

	topics := topicsOf(symptom.Property, r.endsWithLeader())
	if f := bestFinding(linked, topics); f != nil {
		return f, true
	}
	return bestFinding(found, topics), false
}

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
		return true
	case broken == check.TermMonotonicity, broken == check.DurableTerm:
		return f.server == symptom.Server
	case broken == check.ElectionSafety:
		// If the trace is cut off, the term of the violation is unknown.
		return !r.Full && slices.ContainsFunc(r.servers, func(s *server) bool {
			return (s.id == symptom.Server || symptom.Server < 0) && r.affectsElection(f, s.ledTerm)
		})
	case f.rule.needsSecondLeader:
		return false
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

// bestFinding tries the topics (categories of mistakes) in order, and returns a finding of the first topic that has
// any, or nil. Within a topic, the earliest action that Raft forbids wins. If all findings only show a lack of
// progress, their rules' order in the list `stalls` decides.
func bestFinding(found []*finding, topics []topic) *finding {
	for _, t := range topics {
		var best *finding
		count := map[*rule]int{}
		for _, f := range found {
			count[f.rule]++
			switch {
			case f.topics&t == 0, count[f.rule] < f.rule.minCount:
			case !f.rule.isStall():
				return f
			case best == nil, slices.Index(stalls, f.rule) < slices.Index(stalls, best.rule):
				best = f
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}
