package diagnosis

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/observer"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
)

// Roles says what the variables of a program stand for.
type Roles struct {
	// named has the variables with the usual names. They only lead to lines.
	named struct{ term, vote, role, commit, applied, match, next, log, base, snapshot, snapshotTerm variable }

	// The runs have confirmed these variables. Each is "" if none agrees with them.
	term, vote, role, commit, match variable
	leader                          int64 // the value of role
	layout                          layout
	// sameIndexes means that messages number the entries as Start does.
	sameIndexes bool
	complete    bool
}

// A fact is a number that a server has shown to the outside. index is its place in a list.
type fact struct {
	*tape.Tape
	server, at int
	index      int
	value      int64
}

func (f fact) of(v variable) int64 { return f.Version(f.server, v, f.at).Element(f.index) }

// facts are what some runs show about each role.
type facts struct {
	terms, roles, votes, announced, applied, matches []fact
	entries                                          []entryFact
	sameIndexes, otherIndexes                        int
	commands                                         bool // Start has accepted one
}

// agree reports whether at least a percentage of the facts hold, and whether those come from several runs.
func agree(list []fact, percent int, holds func(fact) bool) bool {
	n, runs := 0, map[*tape.Tape]bool{}
	for _, f := range list {
		if holds(f) {
			n, runs[f.Tape] = n+1, true
		}
	}
	return len(runs) >= 2 && 100*n >= percent*len(list)
}

// variables are those of a program.
type variables []variable

// like returns the lists, or the other variables, whose names match a pattern. Earlier patterns come first.
func (all variables) like(lists bool, patterns ...string) (found variables) {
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

func (all variables) first() variable { return append(slices.Clip(all), "")[0] }

// confirm returns the first variable that agrees with one of the lists of facts, twice. If there is none, it
// returns "" and the first variable.
func (all variables) confirm(percent int, lists ...[]fact) (confirmed, named variable) {
	for _, v := range all {
		for _, list := range lists {
			if agree(list, percent, func(f fact) bool { return f.of(v) == f.value }) {
				return v, v
			}
		}
	}
	return "", all.first()
}

// InferRoles compares the variables of a program with what it has done in some runs.
func InferRoles(tapes []*tape.Tape) *Roles {
	var all variables
	var seen facts
	for _, t := range tapes {
		if seen.collect(t); len(t.Variables) > len(all) {
			all = t.Variables
		}
	}
	r := &Roles{layout: inferLayout(all, seen.entries), sameIndexes: seen.sameIndexes > 0 && seen.otherIndexes == 0}
	n := &r.named
	// A variable can change again before the message leaves, and the program has a bug. So some facts may differ.
	r.term, n.term = all.like(false, `(^|cur.*)term$`, `term|epoch`).confirm(95, seen.terms)
	r.vote, n.vote = all.like(false, `voted?_?(for|to)`, `(^|\.)voted?$`).confirm(80, seen.votes)
	r.commit, n.commit = all.like(false, `(^|\.)commit(t?ed)?_?(index|idx)?$`, `commit`).confirm(70, seen.announced,
		seen.applied)
	r.match, n.match = all.like(true, `match`).confirm(60, seen.matches)
	r.inferRole(all.like(false, `role|state$|status$|isleader`, `ident|mode|type|stat`), seen.roles)
	n.applied = all.like(false, `last_?appl`, `applied|handed|delivered`).first()
	n.next = all.like(true, `next`).first()
	n.snapshot = all.like(false, `snap(shot)?_?(data|bytes)?$`, `snap.*\.data$`).first()
	n.snapshotTerm = all.like(false, `(includ|snap|base).*term$`).first()
	n.base = cmp.Or(r.layout.base, all.like(false, baseIndex, baseName).first())
	if n.log = r.layout.terms; n.log == "" {
		n.log = all.like(true, `(log|entries).*term`).first()
	}
	_, followsSnapshots := r.layout.offsets[true]
	logKnown := r.layout.terms != "" && (followsSnapshots || !slices.ContainsFunc(tapes, hasSnapshots))
	r.complete = r.term != "" && r.role != "" && (!seen.commands || logKnown && r.commit != "" && r.match != "")
	return r
}

// Complete reports whether further runs are unlikely to confirm more.
func (r *Roles) Complete() bool { return r.complete }

// inferRole finds the variable that has one value exactly when GetState says that the server leads.
func (r *Roles) inferRole(candidates variables, roles []fact) {
	r.named.role = candidates.first()
	leads := func(f fact) bool { return f.value == int64(sim.Leader) }
	i := slices.IndexFunc(roles, leads)
	for _, v := range candidates {
		if i >= 0 && agree(roles, 98, func(f fact) bool { return (f.of(v) == roles[i].of(v)) == leads(f) }) {
			r.role, r.named.role, r.leader = v, v, roles[i].of(v)
			return
		}
	}
}

// collect adds the facts of a run. Of those that repeat an earlier one, it takes only the first.
func (s *facts) collect(t *tape.Tape) {
	type news struct {
		list          *[]fact
		server, index int
		value         int64
	}
	known := map[news]bool{}
	add := func(list *[]fact, f fact) {
		if n := (news{list, f.server, f.index, f.value}); f.value > 0 && !known[n] {
			known[n], *list = true, append(*list, f)
		}
	}
	calls, starts := newCalls(), newStarts()
	for at := range t.Marks {
		rec := t.Record(at)
		if rec == nil {
			continue
		}
		now := func(value int64) fact { return fact{t, rec.Node, at, 0, value} }
		s.commands = starts.watch(rec, at) != nil || s.commands
		switch c := calls.watch(rec, at); {
		case rec.Kind == sim.RecObserve:
			add(&s.terms, now(int64(rec.Status.Term)))
			s.roles = append(s.roles, now(int64(rec.Status.Role)))
		case rec.Kind == sim.RecApply:
			add(&s.applied, now(int64(rec.Index)))
		case c == nil:
		case at == c.sent && c.request.Append:
			add(&s.announced, now(c.request.Commit.Value))
			s.addEntry(now(c.request.End()), c.request, starts)
		case at == c.answered && c.request.Vote && c.accepted() && !c.request.Qualified:
			s.votes = append(s.votes, now(int64(c.from)))
		case at == c.returned && len(c.request.Entries) > 0 && c.accepted():
			add(&s.matches, fact{t, c.from, t.StepEnd(at), c.to, c.request.End()})
		}
	}
}

// addEntry adds the last entry of a request.
func (s *facts) addEntry(f fact, q *observer.Fields, starts *starts) {
	if len(q.Entries) == 0 || q.Index.Name == "" {
		return
	}
	item := q.Entries[len(q.Entries)-1]
	start := starts.accepted[item.Command]
	if n := len(s.entries); start == nil || start.repeated ||
		n > 0 && s.entries[n-1].Tape == f.Tape && s.entries[n-1].value == f.value {
		return
	}
	s.entries = append(s.entries, entryFact{f, start.command})
	if start.index == f.value {
		s.sameIndexes++
	} else {
		s.otherIndexes++
	}
}
