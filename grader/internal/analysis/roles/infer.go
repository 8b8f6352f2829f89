package roles

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// The percentage of samples with which a variable must agree. None is 100, because the program has a bug, and a
// variable can change again before its message leaves. The more often it can, the lower the percentage. All are
// above 50, so that two variables which mostly differ can't both agree.
const (
	minRoleAgreement   = 98 // GetState reads it under the lock
	minTermAgreement   = 95 // likewise, but a lost term is a common bug
	minBaseAgreement   = 95 // snapshots are rare
	minVoteAgreement   = 80 // a newer term clears it
	minCommitAgreement = 70 // it can be ahead of both requests and applyCh
	minMatchAgreement  = 60 // late replies rightly don't change it
)

// Infer compares the variables of a program with what it has done in some runs.
func Infer(traces []*exectrace.Trace, messageSchema *schema.Schema) *Roles {
	var all variables
	var seen samples
	for _, t := range traces {
		seen.collect(t, messageSchema)
		if len(t.Variables) > len(all) {
			all = t.Variables
		}
	}
	r := &Roles{
		Layout: inferLayout(all, seen.entries, messageSchema.EntryTerm()), SameIndexes: seen.sameIndexes > 0 && seen.otherIndexes == 0,
		anyAccepted: seen.anyAccepted,
	}
	n := &r.Named
	r.Term, n.Term = all.numbers(termNames.likely...).confirm(minTermAgreement, seen.terms)
	r.Vote, n.Vote = all.numbers(VoteNames.likely...).confirm(minVoteAgreement, seen.votes)
	r.Commit, n.Commit = all.numbers(CommitNames.likely...).confirm(minCommitAgreement, seen.leaderCommits, seen.applied)
	r.Match, n.Match = all.lists(matchNames.likely...).confirm(minMatchAgreement, seen.matches)
	r.inferRole(all.numbers(roleNames.likely...), seen.roles)
	n.Applied = all.numbers(appliedNames.likely...).first()
	n.Next = all.lists(nextNames.likely...).first()
	n.Snapshot = all.numbers(snapshotNames.likely...).first()
	n.SnapshotTerm = all.numbers(snapshotTermNames.likely...).first()
	n.Base = cmp.Or(r.Layout.Base, all.numbers(BaseNames.likely...).first())
	n.Log = cmp.Or(r.Layout.terms, all.lists(LogNames.likely...).first())

	_, followsSnapshots := r.Layout.offsets[true]
	r.logKnown = r.Layout.terms != "" && (followsSnapshots || !slices.ContainsFunc(traces, HasSnapshots))
	return r
}

// inferRole finds the variable that has one value exactly when GetState says that the server leads.
func (r *Roles) inferRole(candidates variables, roles []sample) {
	r.Named.Role = candidates.first()
	leads := func(s sample) bool { return s.value == int64(sim.Leader) }
	i := slices.IndexFunc(roles, leads)
	if i < 0 {
		return
	}
	for _, v := range candidates {
		leader := roles[i].valueOf(v)
		if agree(roles, minRoleAgreement, func(s sample) bool { return (s.valueOf(v) == leader) == leads(s) }) {
			r.Role, r.Named.Role, r.Leader = v, v, leader
			return
		}
	}
}

// variables are those of a program.
type variables []variable

// numbers and lists return the variables of that kind whose names match a pattern. Earlier patterns come first.
func (all variables) numbers(patterns ...string) variables { return all.matchNames(false, patterns) }
func (all variables) lists(patterns ...string) variables   { return all.matchNames(true, patterns) }

func (all variables) matchNames(lists bool, patterns []string) (found variables) {
	for _, p := range patterns {
		name := regexp.MustCompile("(?i)" + p)
		for _, v := range all {
			if v.IsList() == lists && name.MatchString(string(v)) && !slices.Contains(found, v) {
				found = append(found, v)
			}
		}
	}
	return found
}

func (all variables) first() variable {
	if len(all) == 0 {
		return ""
	}
	return all[0]
}

// confirm returns the first variable that agrees with a list of samples as both results. If no variable agrees, it
// returns "" and the first variable.
func (all variables) confirm(percent int, lists ...[]sample) (confirmed, named variable) {
	for _, v := range all {
		for _, list := range lists {
			if agree(list, percent, func(s sample) bool { return s.valueOf(v) == s.value }) {
				return v, v
			}
		}
	}
	return "", all.first()
}

// agree reports whether at least a percentage of the samples hold, and whether those come from several runs.
func agree(list []sample, percent int, holds func(sample) bool) bool {
	n := 0
	runs := map[*exectrace.Trace]bool{}
	for _, s := range list {
		if holds(s) {
			n, runs[s.Trace] = n+1, true
		}
	}
	return len(runs) >= 2 && 100*n >= percent*len(list)
}
