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
func topicsOf(broken check.Property, led bool) []topic {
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
		if !led {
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

// lately is the time before the end of a run in which a stall must show. The lab waits that long for a leader.
const lately = 5 * sim.Second

// longAgo reports whether a position is too far from the end of the run to explain a lack of progress.
func (r *replay) longAgo(at int) bool { return r.End-r.Time(at) > lately }

// choose returns the finding that explains a failure best, or nil. sure is false if the run shows a wrong step,
// but nothing that links it to the failure.
func (r *replay) choose(s Symptom) (f *finding, sure bool) {
	slices.SortStableFunc(r.findings, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
	found := slices.DeleteFunc(slices.Clone(r.findings), r.harmless)
	linked := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !r.linked(f, s, found) })
	topics := topicsOf(s.Property, r.led())
	if f := first(linked, topics); f != nil {
		return f, true
	}
	return first(found, topics), false
}

// harmless reports whether the cluster has recovered from a finding.
func (r *replay) harmless(f *finding) bool {
	if f.healed != nil {
		return f.healed()
	}
	return f.rule.isStall() && r.longAgo(f.at)
}

// linked reports whether the run connects a finding with its failure. all has the findings in their order.
func (r *replay) linked(f *finding, s Symptom, all []*finding) bool {
	switch {
	case f.rule.isStall():
		return true
	case s.Property == check.TermMonotonicity, s.Property == check.DurableTerm:
		return f.server == s.Server
	case f.rule.needsRival:
		return s.Property == check.ElectionSafety && (f.term == 0 || r.hasRivals(f.term))
	case check.KindOf(s.Property) == check.Safety, f.healed != nil:
		return true
	}
	// A step can hold up the cluster only while it goes on.
	for _, last := range slices.Backward(all) {
		if last.rule == f.rule {
			return !r.longAgo(last.at)
		}
	}
	return false
}

// hasRivals reports whether two servers have led a term, or have won its election.
func (r *replay) hasRivals(term int64) bool {
	leaders := 0
	for _, s := range r.servers {
		if s.led[term] || r.elected(s, term) {
			leaders++
		}
	}
	return leaders > 1
}

// first returns a finding of the first topic that has any: its earliest wrong step, or else the stall that can
// lead to the others.
func first(found []*finding, topics []topic) *finding {
	for _, t := range topics {
		var best *finding
		count := map[*rule]int{}
		for _, f := range found {
			count[f.rule]++
			switch {
			case f.topics&t == 0, count[f.rule] < f.rule.times:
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
