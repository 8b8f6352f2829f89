package roles

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// A sample is a value that a server revealed, such as the term that GetState returned. These constants say how often,
// in percent, a variable must agree with the samples. For example, a variable counts as the term if it equals 95% of
// the sampled terms.
//
// No threshold is 100, because the analyzed program has a bug, and because a variable can change between building a
// message and sending it. The more often a correct program disagrees, the lower the threshold. All are above 50, so
// that two variables that mostly differ can't both qualify.
const (
	minRoleAgreement   = 98 // GetState reads the role under the lock
	minTermAgreement   = 95 // also read under the lock, but losing the term is a common bug
	minBaseAgreement   = 95 // the log's start index changes only with a snapshot, which is rare
	minVoteAgreement   = 80 // a newer term clears the vote
	minCommitAgreement = 70 // commitIndex can be ahead of the values seen in requests and on applyCh
	minMatchAgreement  = 60 // matchIndex can differ from the replies, because a leader ignores late ones
)

// Infer determines which of a program's variables hold Raft's term, vote, log and so on. It compares their values with
// the servers' visible behavior in the given runs.
func Infer(traces []*exectrace.Trace, messageSchema *schema.Schema) *Roles {
	var all variables
	var seen samples
	for _, t := range traces {
		seen.collect(t, messageSchema)
		if own := withoutPersister(t); len(own) > len(all) {
			all = own
		}
	}

	r := &Roles{
		Layout:      inferLayout(all, seen.entries, messageSchema.EntryTerm()),
		SameIndexes: seen.sameIndexes > 0 && seen.otherIndexes == 0,
		anyAccepted: seen.anyAccepted,
	}

	named := &r.Named
	r.Term, named.Term = all.numbers(termNames.likely...).confirm(minTermAgreement, seen.terms)
	r.Vote, named.Vote = all.numbers(VoteNames.likely...).confirm(minVoteAgreement, seen.votes)
	r.Commit, named.Commit = all.numbers(CommitNames.likely...).confirm(minCommitAgreement, seen.leaderCommits, seen.applied)
	r.Match, named.Match = all.lists(matchNames.likely...).confirm(minMatchAgreement, seen.matches)
	r.inferRole(all.numbers(roleNames.likely...), seen.roles)

	// Agreeing with leaderCommit shows only that the variable is sent, not which entry its value means.
	r.CommitIsAhead = slices.ContainsFunc(seen.boots, func(s sample) bool { return s.valueOf(named.Commit) > 0 })
	if r.CommitIsAhead {
		r.Commit = ""
	}

	// These variables can't be compared with the servers' visible behavior. Take them from r.Layout, which describes
	// how the log is stored, or guess them from their names.
	named.Applied = all.numbers(appliedNames.likely...).first()
	named.Next = all.lists(nextNames.likely...).first()
	named.Snapshot = all.numbers(snapshotNames.likely...).first()
	named.SnapshotTerm = all.numbers(snapshotTermNames.likely...).first()
	named.Base = cmp.Or(r.Layout.Base, all.numbers(BaseNames.likely...).first())
	named.Log = cmp.Or(r.Layout.terms, all.lists(LogNames.likely...).first())

	// offsets[true] exists if the mapping from slice indexes to log indexes is also known after a snapshot.
	_, followsSnapshots := r.Layout.offsets[true]
	r.logKnown = r.Layout.terms != "" && (followsSnapshots || !slices.ContainsFunc(traces, HasSnapshots))
	return r
}

// Core lists the variables that probably hold a server's term, role, vote, log and commit index, and the index at which
// its log begins. A field is "" if no name fits.
type Core struct{ Term, Role, Vote, Log, Commit, Base variable }

// GuessCore chooses the variables by their names alone, which takes no further run. Like Roles.Named, the result is no
// evidence of a bug, so show each variable under the student's name for it.
func GuessCore(t *exectrace.Trace) Core {
	all := withoutPersister(t)
	return Core{
		Term:   all.numbers(termNames.likely...).first(),
		Role:   all.numbers(roleNames.likely...).first(),
		Vote:   all.numbers(VoteNames.likely...).first(),
		Log:    all.lists(slices.Concat(LogNames.likely, EntryTermNames.likely)...).first(),
		Commit: all.numbers(CommitNames.likely...).first(),
		Base:   all.numbers(BaseNames.likely...).first(),
	}
}

// withoutPersister returns the traced variables, except for the fields of the Persister. Until 2024, it is part of the
// student's package, and its fields raftstate and snapshot would pass for the role and for Raft's own snapshot.
func withoutPersister(t *exectrace.Trace) variables {
	return slices.DeleteFunc(slices.Clone(t.Variables), func(v variable) bool {
		owners := strings.Split(string(v), ".")
		return slices.ContainsFunc(owners[:len(owners)-1], func(field string) bool { return t.Persisters[field] })
	})
}

// inferRole finds the variable that has a particular value exactly when GetState reports that the server is the
// leader.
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
			r.Role = v
			r.Named.Role = v
			r.Leader = leader
			return
		}
	}
}

// variables lists the candidates for one part of Raft's state, such as the term.
type variables []variable

// numbers returns the scalar variables whose paths match any of the patterns. Matches of earlier patterns come first.
func (all variables) numbers(patterns ...string) variables { return all.matchNames(false, patterns) }

// lists is like the method numbers, but returns variables in slices and maps.
func (all variables) lists(patterns ...string) variables { return all.matchNames(true, patterns) }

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

// confirm finds the first variable that matches the given percentage of the observed values in one of the lists, and
// returns it as both results. If there is none, `confirmed` is "", and `named` is the variable with the most likely
// name.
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

// agree reports whether at least the given percentage of the samples match the predicate. The matching samples must
// come from at least two different runs.
func agree(list []sample, percent int, holds func(sample) bool) bool {
	n := 0
	runs := map[*exectrace.Trace]bool{}
	for _, s := range list {
		if holds(s) {
			n++
			runs[s.Trace] = true
		}
	}
	return len(runs) >= 2 && 100*n >= percent*len(list)
}
