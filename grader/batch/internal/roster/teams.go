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
	name        string           // as its first table spells it
	grouping    ledger.Grouping  // the strongest claim in its tables that it is a team
	entries     []int            // with tables that name it, the oldest first; at least one
	members     []*Student       // at any time
	authors     map[*Student]int // members who submitted, with the fact in which they first did
	isTeam      bool             // its members share their attempts; findTeams decides that
	kindAssumed bool             // only the number of authors has decided that
	rosterFile  *inputTable      // the latest class list that names it, or nil
}

// membership says that a student is in a group, or in none, from a fact on.
type membership struct {
	entry           int
	group           *group    // nil for none
	likelySection   bool      // startEntry a list that probably names sections
	startEntry      int       // the first fact that it applies to; see builder.findStartEntry
	source          string    // the table
	withoutDownload bool      // the table came without a download that says where it begins
	latestTime      time.Time // see command
}

// groupAt returns the student's group at the time of a fact.
func (s *Student) groupAt(entry int) (g *group) {
	for _, m := range s.memberships {
		if m.startEntry <= entry {
			g = m.group
		}
	}
	return g
}

func (g *group) membersAt(entry int) []*Student {
	return slices.DeleteFunc(slices.Clone(g.members), func(s *Student) bool { return s.groupAt(entry) != g })
}

// findTeamNames returns the folded names under which a submission is a group's, and not a person's. Its number
// is then the group's, too.
func findTeamNames(log ledger.Log) map[string]bool {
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

// readGroups reads the groups of all tables, and returns them by their groupKey.
func (b *builder) readGroups() map[string][]*group {
	all := make(map[string][]*group)
	for _, t := range b.inputTables {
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
				b.addMembership(t.rows[i].root().student, here[key], t)
			}
		}
		for _, s := range t.droppedStudents {
			// A student whose row was deleted leaves the group only if the list still describes it.
			if g := s.groupAt(t.entry); g != nil && here[groupKey(g.name)] == g && !keepsUnlisted(b.log[t.entry]) {
				b.addMembership(s, nil, t)
			}
		}
		for _, g := range here {
			g.entries = append(g.entries, t.entry)
			if t.fresh && t.Book == nil {
				g.rosterFile = t
			}
			if t.Grouping == ledger.Teams || g.grouping == ledger.LikelySections {
				g.grouping = t.Grouping
			}
		}
	}
	return all
}

// addMembership adds a membership. A section never replaces a team.
func (b *builder) addMembership(s *Student, g *group, t *inputTable) {
	c := b.commands[t.entry]
	m := membership{entry: t.entry, group: g, likelySection: t.Grouping == ledger.LikelySections, source: t.Source, latestTime: c.latestTime}
	m.withoutDownload = !c.newCode && c.origin == t.entry && !b.log[t.entry].DownloadWithdrawn
	if m.group != nil && !m.likelySection {
		s.memberships = slices.DeleteFunc(s.memberships, func(x membership) bool { return x.likelySection })
	}
	n := len(s.memberships)
	sectionAfterTeam := n > 0 && m.likelySection && !s.memberships[0].likelySection
	// An empty cell only ends a membership from an earlier command. Within one command, a table that names a
	// group wins.
	endsNothing := m.group == nil && (n == 0 || s.memberships[n-1].entry == m.entry)
	if sectionAfterTeam || endsNothing {
		return
	}
	m.startEntry = b.findStartEntry(m, s.memberships)
	s.memberships = append(s.memberships, m)
	if m.group != nil && !slices.Contains(m.group.members, s) {
		m.group.members = append(m.group.members, s)
	}
}

// findStartEntry returns the first fact that a membership applies to. A table begins with the download that it
// comes with, even if that was passed before. Without a download, a student's first group has always applied.
func (b *builder) findStartEntry(m membership, earlier []membership) int {
	c, legacy, n := b.commands[m.entry], backdatesTeams(b.log[m.entry]), len(earlier)
	changedSince := n > 0 && earlier[n-1].startEntry > c.origin
	switch {
	case n == 0 && (m.withoutDownload || legacy):
		return 0
	case c.newCode || legacy || changedSince:
		return m.entry
	}
	return c.origin
}

// primaryOccurrence returns the offer whose team made an attempt: the first one, because later downloads only repeat it.
// Another one counts if it comes with a table of teams, and its download is the same or an older one.
func (b *builder) primaryOccurrence(occurrences []*occurrence) *occurrence {
	h := occurrences[0]
	for _, o := range occurrences[1:] {
		was := b.commands[h.entry]
		c := b.commands[o.entry]
		passedAgain := o.download == h.download && !c.newCode
		corrects := passedAgain && (c.hasTeams || repeatCorrectsTeams(b.log[o.entry]))
		earlierTimes := !c.latestTime.IsZero() && c.latestTime.Before(was.latestTime)
		older := c.hasTeams && earlierTimes && o.download != h.download
		if corrects || older || o.coversWholeTeam(h) { // an earlier release didn't keep the name of the team
			h = o
		}
	}
	return h
}

// team returns the members of the team that made an offer, or only its author.
func (o *occurrence) team() []*Student {
	switch {
	case o.author == nil && o.group == nil:
		return nil
	case o.author == nil:
		return o.group.membersAt(max(o.entry, o.group.entries[0])) // the list may have come after the download
	case o.group != nil && o.group.isTeam:
		return o.group.membersAt(o.entry)
	}
	return []*Student{o.author}
}

// findTeams decides which groups are teams, and returns all groups.
func (b *builder) findTeams(groups map[string][]*group, versions []*codeVersion) (all []*group) {
	for _, w := range versions {
		switch h := b.primaryOccurrence(w.occurrences); {
		case h.author == nil && h.group == nil:
			b.Questions = append(b.Questions, i18n.Sprintf(
				"%s is named after a group, but %d groups have that name. Pass it with one class list that names all its members",
				"%s 以小组命名，但叫这个名字的小组有 %d 个。请同时给出一份列有该小组全部成员的学生名单", h.ID, len(groupsInUse(groups[groupKey(h.ID)], h.entry))))
		case h.author == nil:
			h.group.isTeam = true
		case h.group != nil:
			if _, ok := h.group.authors[h.author]; !ok {
				h.group.authors[h.author] = w.occurrences[0].entry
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
		actsAsTeam := b.Groups == "" && g.grouping == ledger.LikelyTeams && haveSameCode(members)
		if !g.isTeam && !actsAsTeam {
			continue
		}
		for _, s := range members {
			s.Team = g.name
			s.Mates = members
			for _, a := range s.Attempts {
				if !g.isTeam && a.group == g {
					a.Team = g.membersAt(a.occurrence.entry)
					a.TeamName = g.name
				}
			}
		}
	}
}

// haveSameCode reports whether everyone has last submitted the same code.
func haveSameCode(all []*Student) bool {
	code := make(map[string]bool)
	for _, s := range all {
		if len(s.occurrences) == 0 {
			return false
		}
		code[s.occurrences[len(s.occurrences)-1].Submission] = true
	}
	return len(code) == 1
}

// groupsInUse returns the groups that have members at the time of a fact, or get their first ones later.
func groupsInUse(all []*group, entry int) []*group {
	return slices.DeleteFunc(slices.Clone(all), func(g *group) bool { return len(g.membersAt(max(entry, g.entries[0]))) == 0 })
}

// findNamedGroup returns the one of some groups that a submission is named after, or nil if that is unclear.
func findNamedGroup(o *occurrence, all []*group) *group {
	for _, fits := range []func(*group) bool{
		func(g *group) bool { return slices.Contains(g.entries, o.entry) },
		func(g *group) bool { return g.entries[0] <= o.entry },
		func(*group) bool { return true },
	} {
		if found := slices.DeleteFunc(groupsInUse(all, o.entry), func(g *group) bool { return !fits(g) }); len(found) == 1 {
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
		entries := slices.Sorted(maps.Values(g.authors))
		switch {
		case g.isTeam || b.Groups == "sections":
		case b.Groups == "teams" || g.grouping == ledger.Teams:
			g.isTeam = true
		case len(entries) == 0 || len(g.members) == 1: // there is nothing to share, so a wrong guess is harmless
			g.isTeam = g.grouping == ledger.LikelyTeams
		case len(entries) == 1:
			single, g.kindAssumed = append(single, g), g.grouping == ledger.LikelyTeams && !haveSameCode(g.members)
		case g.grouping == ledger.LikelyTeams && entries[1] > max(entries[0], g.entries[0]): // it was a team until then
			unclear = append(unclear, g)
		default:
			sections++
			g.kindAssumed = g.grouping == ledger.LikelyTeams && !haveSameCode(g.members)
		}
	}
	// One submission may also be the first of a section, so the other groups decide.
	for _, g := range single {
		g.isTeam = g.grouping == ledger.LikelyTeams && sections <= len(single)
		if !g.isTeam && (g.grouping == ledger.LikelyTeams || sections == 0) {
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
		return s.memberships[n-1].latestTime, s.memberships[n-1].withoutDownload
	}
	return t, false
}
