package diagnosis

// The diagnosis rules may report many findings for a run. This file chooses one of them as the cause of the failure. A
// finding is either an action that Raft forbids, or a lack of progress (a "stall"), which is a mistake only if it
// persists.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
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
	linked := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !r.isLinked(f, symptom, found) })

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

// isLinked reports whether the mistake f plausibly led to the failure that `symptom` describes. The parameter `all`
// lists the run's findings in chronological order.
func (r *replay) isLinked(f *finding, symptom Symptom, all []*finding) bool {
	switch {
	case f.rule.isStall():
		return true
	case symptom.Property == check.TermMonotonicity, symptom.Property == check.DurableTerm:
		return f.server == symptom.Server
	case f.rule.needsSecondLeader:
		return symptom.Property == check.ElectionSafety && (f.term == 0 || r.hasTwoLeaders(f.term))
	case check.KindOf(symptom.Property) == check.Safety, f.isHarmless != nil:
		return true
	}

	// A forbidden action can block progress only if it keeps happening. So the same mistake must also occur near the
	// end of the run.
	for _, last := range slices.Backward(all) {
		if last.rule == f.rule {
			return !r.isLongAgo(last.at)
		}
	}
	return false
}

// hasTwoLeaders reports whether more than one server claimed to be leader, or won the election, in the given term.
func (r *replay) hasTwoLeaders(term int64) bool {
	leaders := 0
	for _, s := range r.servers {
		if s.claimedTerms[term] || r.isElected(s, term) {
			leaders++
		}
	}
	return leaders > 1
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
