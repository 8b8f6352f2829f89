package diagnosis

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
)

// A topic is a set of things that can go wrong.
type topic int

const (
	terms topic = 1 << iota
	votes
	logs
	snapshots
	applying
	starting
	committing
	leaderless
	unstable
	stuck
	wasteful
	blocked
)

// topicsOf returns what can explain a broken property, the most telling topic first. led says that the run
// ends with a leader.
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

// stallWindow is the time before the end of a run in which a stall must show. The lab waits that long for a leader.
const stallWindow = 5 * sim.Second

// isLongAgo reports whether a position is too far from the end of the run to explain a lack of progress.
func (r *replay) isLongAgo(at int) bool { return r.End-r.Time(at) > stallWindow }

// choose returns the finding that explains a failure best, or nil. sure is false if the run shows a wrong step,
// but nothing that links it to the failure.
func (r *replay) choose(s Symptom) (f *finding, sure bool) {
	slices.SortStableFunc(r.findings, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
	found := slices.DeleteFunc(slices.Clone(r.findings), r.isHarmless)
	linked := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !r.isLinked(f, s, found) })
	topics := topicsOf(s.Property, r.endsWithLeader())
	if f := bestFinding(linked, topics); f != nil {
		return f, true
	}
	return bestFinding(found, topics), false
}

// isHarmless reports whether the cluster has recovered from a finding.
func (r *replay) isHarmless(f *finding) bool {
	if f.isHarmless != nil {
		return f.isHarmless()
	}
	return f.rule.isStall() && r.isLongAgo(f.at)
}

// isLinked reports whether the run connects a finding with its failure. all has the findings in their order.
func (r *replay) isLinked(f *finding, s Symptom, all []*finding) bool {
	switch {
	case f.rule.isStall():
		return true
	case s.Property == check.TermMonotonicity, s.Property == check.DurableTerm:
		return f.server == s.Server
	case f.rule.needsSecondLeader:
		return s.Property == check.ElectionSafety && (f.term == 0 || r.hasTwoLeaders(f.term))
	case check.KindOf(s.Property) == check.Safety, f.isHarmless != nil:
		return true
	}
	// A step can hold up the cluster only while it goes on.
	for _, last := range slices.Backward(all) {
		if last.rule == f.rule {
			return !r.isLongAgo(last.at)
		}
	}
	return false
}

// hasTwoLeaders reports whether two servers have led a term, or have won its election.
func (r *replay) hasTwoLeaders(term int64) bool {
	leaders := 0
	for _, s := range r.servers {
		if s.claimedTerms[term] || r.isElected(s, term) {
			leaders++
		}
	}
	return leaders > 1
}

// bestFinding returns a finding of the first topic that has any: its earliest wrong step, or else the stall that can
// lead to the others.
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
