package roster

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// A group is a team, a section or a tutorial. Groups of two tables are the same if they have the same name
// and a common member, because each section may have its own "group 1".
type group struct {
	name     string           // as its first table spells it
	grouping ledger.Grouping  // the strongest claim in its tables that it is a team
	facts    []int            // with tables that name it, the oldest first; at least one
	members  []*Student       // at any time
	authors  map[*Student]int // members who submitted, with the fact in which they first did
	team     bool             // its members share their attempts; findTeams decides that
	guessed  bool             // only the number of authors has decided that
	list     *sheet           // the latest class list that names it, or nil
}

// membership says that a student is in a group, or in none, from a fact on.
type membership struct {
	fact   int
	group  *group    // nil for none
	weak   bool      // from a list that probably names sections
	from   int       // the first fact that it applies to; see builder.teamsFrom
	source string    // the table
	alone  bool      // the table came without a download that says where it begins
	latest time.Time // see command
}

// groupAt returns the student's group at the time of a fact.
func (s *Student) groupAt(fact int) (g *group) {
	for _, m := range s.memberships {
		if m.from <= fact {
			g = m.group
		}
	}
	return g
}

func (g *group) membersAt(fact int) []*Student {
	return slices.DeleteFunc(slices.Clone(g.members), func(s *Student) bool { return s.groupAt(fact) != g })
}

// teamNames returns the folded names under which a submission is a group's, and not a person's. Its number
// is then the group's, too.
func teamNames(log ledger.Log) map[string]bool {
	names := make(map[string]bool)
	people := make(map[string]bool)
	for _, f := range log {
		if f.Input == nil {
			continue
		}
		for _, t := range f.Input.Tables {
			for _, row := range t.Rows {
				if row.Group != "" {
					names[table.Fold(row.Group)], people[table.Fold(row.ID)] = true, true
				}
			}
		}
	}
	// A group may be named after a student, whose submissions stay that student's.
	maps.DeleteFunc(names, func(name string, _ bool) bool { return people[name] || name == "" })
	return names
}

func groupKey(name string) string { return cmp.Or(table.Fold(name), name) }

// groups reads the groups of all tables, and returns them by their groupKey.
func (b *builder) groups() map[string][]*group {
	all := make(map[string][]*group)
	for _, t := range b.sheets {
		if t.Grouping == "" {
			continue
		}
		here := make(map[string]*group)
		for i, row := range t.Rows {
			key := teamKey(row.Group)
			for _, g := range all[key] {
				if slices.Contains(g.members, t.rows[i].root().student) {
					here[key] = g
				}
			}
		}
		for i, row := range t.Rows {
			key := teamKey(row.Group)
			if here[key] == nil && key != "" {
				here[key] = &group{name: row.Group, grouping: t.Grouping, authors: make(map[*Student]int)}
				all[key] = append(all[key], here[key])
			}
			if t.fresh {
				b.join(t.rows[i].root().student, here[key], t)
			}
		}
		for _, s := range t.gone {
			// A student whose row was deleted leaves the group only if the list still describes it.
			if g := s.groupAt(t.fact); g != nil && here[groupKey(g.name)] == g && !keepsUnlisted(b.log[t.fact]) {
				b.join(s, nil, t)
			}
		}
		for _, g := range here {
			g.facts = append(g.facts, t.fact)
			if t.fresh && t.Book == nil {
				g.list = t
			}
			if t.Grouping == ledger.Teams || g.grouping == ledger.LikelySections {
				g.grouping = t.Grouping
			}
		}
	}
	return all
}

// join adds a membership. A section never replaces a team.
func (b *builder) join(s *Student, g *group, t *sheet) {
	c := b.commands[t.fact]
	m := membership{fact: t.fact, group: g, weak: t.Grouping == ledger.LikelySections, source: t.Source, latest: c.latest}
	m.alone = !c.newCode && c.origin == t.fact && !b.log[t.fact].LostCode
	if m.group != nil && !m.weak {
		s.memberships = slices.DeleteFunc(s.memberships, func(x membership) bool { return x.weak })
	}
	n := len(s.memberships)
	sectionAfterTeam := n > 0 && m.weak && !s.memberships[0].weak
	// An empty cell only ends a membership from an earlier command. Within one command, a table that names a
	// group wins.
	endsNothing := m.group == nil && (n == 0 || s.memberships[n-1].fact == m.fact)
	if sectionAfterTeam || endsNothing {
		return
	}
	m.from = b.teamsFrom(m, s.memberships)
	s.memberships = append(s.memberships, m)
	if m.group != nil && !slices.Contains(m.group.members, s) {
		m.group.members = append(m.group.members, s)
	}
}

// teamsFrom returns the first fact that a membership applies to. A table begins with the download that it
// comes with, even if that was passed before. Without a download, a student's first group has always applied.
func (b *builder) teamsFrom(m membership, earlier []membership) int {
	c, legacy, n := b.commands[m.fact], backdatesTeams(b.log[m.fact]), len(earlier)
	changedSince := n > 0 && earlier[n-1].from > c.origin
	switch {
	case n == 0 && (m.alone || legacy):
		return 0
	case c.newCode || legacy || changedSince:
		return m.fact
	}
	return c.origin
}

// home returns the offer whose team made an attempt: the first one, because later downloads only repeat it.
// Another one counts if it comes with a table of teams, and its download is the same or an older one.
func (b *builder) home(offers []*offer) *offer {
	h := offers[0]
	for _, o := range offers[1:] {
		was := b.commands[h.fact]
		c := b.commands[o.fact]
		passedAgain := o.download == h.download && !c.newCode
		corrects := passedAgain && (c.hasTeams || repeatCorrectsTeams(b.log[o.fact]))
		earlierTimes := !c.latest.IsZero() && c.latest.Before(was.latest)
		older := c.hasTeams && earlierTimes && o.download != h.download
		if corrects || older || o.widens(h) { // an earlier release didn't keep the name of the team
			h = o
		}
	}
	return h
}

// team returns the members of the team that made an offer, or only its author.
func (o *offer) team() []*Student {
	switch {
	case o.author == nil && o.group == nil:
		return nil
	case o.author == nil:
		return o.group.membersAt(max(o.fact, o.group.facts[0])) // the list may have come after the download
	case o.group != nil && o.group.team:
		return o.group.membersAt(o.fact)
	}
	return []*Student{o.author}
}

// findTeams decides which groups are teams, and returns all groups.
func (b *builder) findTeams(groups map[string][]*group, works []*work) (all []*group) {
	for _, w := range works {
		switch h := b.home(w.offers); {
		case h.author == nil && h.group == nil:
			b.Questions = append(b.Questions, i18n.Sprintf(
				"%s is named after a group, but %d groups have that name. Pass it with one class list that names all its members",
				"%s 以小组命名，但叫这个名字的小组有 %d 个。请同时给出一份列有该小组全部成员的学生名单", h.ID, len(inUse(groups[groupKey(h.ID)], h.fact))))
		case h.author == nil:
			h.group.team = true
		case h.group != nil:
			if _, ok := h.group.authors[h.author]; !ok {
				h.group.authors[h.author] = w.offers[0].fact
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		all = append(all, groups[key]...)
	}
	b.classify(all)
	return all
}

// setMates gives the students their current teams. A group whose members have each submitted the same code
// is a team, too.
func (b *builder) setMates(all []*group) {
	for _, g := range all {
		members := g.membersAt(len(b.log))
		actsAsTeam := b.Groups == "" && g.grouping == ledger.LikelyTeams && sameCode(members)
		if !g.team && !actsAsTeam {
			continue
		}
		for _, s := range members {
			s.Team = g.name
			s.Mates = members
			for _, a := range s.Attempts {
				if !g.team && a.group == g {
					a.Team = g.membersAt(a.offer.fact)
					a.TeamName = g.name
				}
			}
		}
	}
}

// sameCode reports whether everyone has last submitted the same code.
func sameCode(all []*Student) bool {
	code := make(map[string]bool)
	for _, s := range all {
		if len(s.offers) == 0 {
			return false
		}
		code[s.offers[len(s.offers)-1].Submission] = true
	}
	return len(code) == 1
}

// inUse returns the groups that have members at the time of a fact, or get their first ones later.
func inUse(all []*group, fact int) []*group {
	return slices.DeleteFunc(slices.Clone(all), func(g *group) bool { return len(g.membersAt(max(fact, g.facts[0]))) == 0 })
}

// named returns the one of some groups that a submission is named after, or nil if that is unclear.
func named(o *offer, all []*group) *group {
	for _, fits := range []func(*group) bool{
		func(g *group) bool { return slices.Contains(g.facts, o.fact) },
		func(g *group) bool { return g.facts[0] <= o.fact },
		func(*group) bool { return true },
	} {
		if found := slices.DeleteFunc(inUse(all, o.fact), func(g *group) bool { return !fits(g) }); len(found) == 1 {
			return found[0]
		}
	}
	return nil
}

// classify decides which groups are teams. If nobody says so, a group is a section if several members
// submitted at once, and a team if only one did.
func (b *builder) classify(all []*group) {
	var single, unclear []*group
	sections := 0
	for _, g := range all {
		facts := slices.Sorted(maps.Values(g.authors))
		switch {
		case g.team || b.Groups == "sections":
		case b.Groups == "teams" || g.grouping == ledger.Teams:
			g.team = true
		case len(facts) == 0 || len(g.members) == 1: // there is nothing to share, so a wrong guess is harmless
			g.team = g.grouping == ledger.LikelyTeams
		case len(facts) == 1:
			single, g.guessed = append(single, g), g.grouping == ledger.LikelyTeams && !sameCode(g.members)
		case g.grouping == ledger.LikelyTeams && facts[1] > max(facts[0], g.facts[0]): // it was a team until then
			unclear = append(unclear, g)
		default:
			sections++
			g.guessed = g.grouping == ledger.LikelyTeams && !sameCode(g.members)
		}
	}
	// One submission may also be the first of a section, so the other groups decide.
	for _, g := range single {
		g.team = g.grouping == ledger.LikelyTeams && sections <= len(single)
		if !g.team && (g.grouping == ledger.LikelyTeams || sections == 0) {
			unclear = append(unclear, g)
		}
	}
	for _, g := range unclear {
		b.Questions = append(b.Questions, i18n.Sprintf(
			`can't tell whether the members of the group %q share their submissions. Add groups = "teams" or groups = "sections" to the course file`,
			`无法确定小组 %q 的成员是否共用提交。请在课程文件里加上 groups = "teams" 或 groups = "sections"`, g.name))
	}
}

// OfFormerTeam reports whether the student now has other teammates than for an attempt.
func (s *Student) OfFormerTeam(a *Attempt) bool {
	return !a.TeamSet && (len(a.Team) != len(s.Mates) || slices.ContainsFunc(a.Team, func(m *Student) bool { return !slices.Contains(s.Mates, m) }))
}

// TeamSince returns the time of the latest submission that came with the student's current team, or zero.
// alone means that the list came without any.
func (s *Student) TeamSince() (t time.Time, alone bool) {
	if n := len(s.memberships); n > 0 {
		return s.memberships[n-1].latest, s.memberships[n-1].alone
	}
	return t, false
}
