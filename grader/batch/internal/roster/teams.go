package roster

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file tracks each student's group over the semester, and decides which groups are teams. The members of a team
// share their submitted attempts. A group may also be a course section, whose members work alone.
//
// The groups come from tables, such as a roster file or an exported grade book. The code comes from downloads, such as
// Canvas's archive of all submissions. The ledger logs these inputs, with one entry for each command that the
// instructor ran. A variable named "entry" is an index into the ledger, and serves as a point in time.

// A group is a team, a course section or a tutorial. Two input tables mean the same group only if they agree on its
// name and on at least one member. The name alone isn't enough, because each section may have its own "group 1".
type group struct {
	name        string           // the spelling in the first table that names the group
	grouping    ledger.Grouping  // the strongest evidence in any table that the group is a team
	entries     []int            // indexes of the ledger entries that name the group, oldest first; never empty
	members     []*Student       // everyone who was ever a member
	authors     map[*Student]int // by member, the index of the ledger entry with their first submission
	isTeam      bool             // the members share their attempts; set by findTeams
	kindAssumed bool             // isTeam was guessed from the number of members who submitted
	rosterFile  *inputTable      // the latest roster file that names the group, or nil
}

// A membership records that an input table, such as a roster file, put a student into a group or took them out of one.
type membership struct {
	entry           int       // the index of the ledger entry that contains the table
	group           *group    // nil if the student is no longer in a group
	likelySection   bool      // the table's groups are probably course sections
	startEntry      int       // the first entry that the membership applies to
	source          string    // the table's path
	withoutDownload bool      // the table was passed without a download of code
	latestTime      time.Time // the latest submission time in the same command's tables, or zero
}

// groupAt returns the student's group at the time of the given ledger entry, or nil.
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

// findTeamNames returns the set of group names in all rosters and grade books, normalized by table.Fold. The set
// identifies submitted files that are named after a group. The number in such a file's name is a group ID, and not a
// user ID.
func findTeamNames(log ledger.Log) map[string]bool {
	names := make(map[string]bool)
	people := make(map[string]bool)
	for row := range log.Rows() {
		if row.Group != "" {
			names[table.Fold(row.Group)] = true
			people[table.Fold(row.ID)] = true
		}
	}

	// If a group is named after a student, a submission with that name still belongs to the student.
	maps.DeleteFunc(names, func(name string, _ bool) bool { return people[name] || name == "" })
	return names
}

// withTeamName returns a, or a copy with the name of a known team if the file's name alone doesn't reveal that team.
// Moodle names the folder of R&D "Ramp;D". In Canvas's team_1_812_9034_lab.zip, the 1 looks like the user ID.
func (b *builder) withTeamName(a *ledger.Attempt) *ledger.Attempt {
	if len(b.teamNames) == 0 || b.teamNames[table.Fold(a.ID)] {
		return a
	}

	other := *a
	switch {
	case a.System == lms.Moodle:
		other.ID = strings.ReplaceAll(a.ID, "amp;", "&")
	case a.System == lms.Canvas:
		if m := numberedTeamFile.FindStringSubmatch(a.FileName()); m != nil {
			other.ID, other.Number = m[1], m[2]
		}
	}
	if !b.teamNames[table.Fold(other.ID)] {
		return a
	}
	return &other
}

// numberedTeamFile matches the name of a file from Canvas with more than two numbers in a row. It captures the text
// before the last two numbers, and the first of those two.
var numberedTeamFile = regexp.MustCompile(`^(.+?(?:_\d+)+)_(\d+)_\d+_`)

func groupKey(name string) string { return cmp.Or(table.Fold(name), name) }

// readGroups reads the groups from all rosters and grade books. The result maps a normalized name (groupKey) to the
// groups with that name.
func (b *builder) readGroups() map[string][]*group {
	all := make(map[string][]*group)
	for _, t := range b.inputTables {
		if t.Grouping == "" {
			continue
		}

		// Find the known groups that this table refers to: they have the same name and share a member.
		here := make(map[string]*group)
		for i, row := range t.Rows {
			key := teamKey(row.Group)
			for _, g := range all[key] {
				if slices.Contains(g.members, t.rows[i].root().student) {
					here[key] = g
				}
			}
		}

		// Create the other groups, and record the memberships.
		for i, row := range t.Rows {
			key := teamKey(row.Group)
			if here[key] == nil && key != "" {
				here[key] = &group{name: row.Group, grouping: t.Grouping, authors: make(map[*Student]int)}
				all[key] = append(all[key], here[key])
			}
			if t.fresh {
				s := t.rows[i].root().student
				s.InExportedGroups = s.InExportedGroups || t.ExportedGroups
				b.addMembership(s, here[key], t)
			}
		}

		for _, s := range t.droppedStudents {
			// A student whose row was deleted leaves the group only if the table still lists other members of it.
			if g := s.groupAt(t.entry); g != nil && here[groupKey(g.name)] == g && !b.log[t.entry].Rules().KeepsUnlisted {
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

// addMembership records that the input table t puts s into group g, or into no group if g is nil. Teams take priority
// over course sections: joining a team deletes the student's sections, and later sections are ignored.
func (b *builder) addMembership(s *Student, g *group, t *inputTable) {
	c := b.commands[t.entry]
	m := membership{
		entry:         t.entry,
		group:         g,
		likelySection: t.Grouping == ledger.LikelySections,
		source:        t.Source,
		latestTime:    c.latestTime,
	}
	m.withoutDownload = !c.newCode && c.origin == t.entry && !b.log[t.entry].DownloadWithdrawn

	if m.group != nil && !m.likelySection {
		s.memberships = slices.DeleteFunc(s.memberships, func(x membership) bool { return x.likelySection })
	}

	n := len(s.memberships)
	sectionAfterTeam := n > 0 && m.likelySection && !s.memberships[0].likelySection
	// An empty cell in the group column takes the student out of a group from an earlier command. But if another table
	// in the same command names a group, that group wins.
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

// findStartEntry returns the index of the first ledger entry that the membership m applies to.
//
// If the instructor passes a table of groups together with downloaded submissions, the groups normally apply from that
// command on. If the same submissions were already passed in an earlier command, the groups apply from the earlier
// command on. If the table comes without submissions, a student's first group applies from the very beginning.
func (b *builder) findStartEntry(m membership, earlier []membership) int {
	c := b.commands[m.entry]
	backdates := b.log[m.entry].Rules().BackdatesTeams
	n := len(earlier)
	changedSince := n > 0 && earlier[n-1].startEntry > c.origin
	switch {
	case n == 0 && (m.withoutDownload || backdates):
		return 0
	case c.newCode || backdates || changedSince:
		return m.entry
	}
	return c.origin
}

// primaryOccurrence takes all appearances of one attempt in the input files, and chooses the one that determines the
// attempt's team. This is normally the first, because later downloads only repeat the attempt. But the instructor can
// correct the team later, by passing a table of teams together with the same download or an older one.
func (b *builder) primaryOccurrence(occurrences []*occurrence) *occurrence {
	primary := occurrences[0]
	for _, o := range occurrences[1:] {
		was := b.commands[primary.entry]
		c := b.commands[o.entry]

		passedAgain := o.download == primary.download && !c.newCode
		corrects := passedAgain && (c.hasTeams || b.log[o.entry].Rules().RepeatCorrectsTeams)

		earlierTimes := !c.latestTime.IsZero() && c.latestTime.Before(was.latestTime)
		older := c.hasTeams && earlierTimes && o.download != primary.download

		// Also prefer the whole team's submission to one member's copy, which may lack the team's name.
		if corrects || older || o.coversWholeTeam(primary) {
			primary = o
		}
	}
	return primary
}

// team returns the members of the team that submitted o, or only the author if there is no team. If the submission is
// named after a group, o.author is nil. If several groups could be meant, o.group and the result are nil too.
func (o *occurrence) team() []*Student {
	switch {
	case o.hasRepositoryTeam():
		return o.credited
	case o.author == nil && o.group == nil:
		return nil
	case o.author == nil:
		// The first table that lists the members may have come after the download.
		return o.group.membersAt(max(o.entry, o.group.entries[0]))
	case o.group != nil && o.group.isTeam:
		return o.group.membersAt(o.entry)
	}
	return []*Student{o.author}
}

// findTeams decides which groups are teams, and returns all groups.
func (b *builder) findTeams(groups map[string][]*group, versions []*codeVersion) (all []*group) {
	for _, v := range versions {
		switch o := b.primaryOccurrence(v.occurrences); {
		case o.group == nil && o.hasRepositoryTeam(): // there is no group to classify
		case o.author == nil && o.group == nil:
			b.Questions = append(b.Questions, i18n.Sprintf(
				"%s is named after a group, but %d groups have that name. Put it together with one roster that lists all members of the group",
				"%s 以小组命名，但叫这个名字的小组有 %d 个。请把它和一份列有该小组全部成员的学生名单放在一起", o.ID, len(groupsInUse(groups[groupKey(o.ID)], o.entry))))
		case o.author == nil:
			o.group.isTeam = true
		case o.group != nil:
			if _, ok := o.group.authors[o.author]; !ok {
				o.group.authors[o.author] = v.occurrences[0].entry
			}
		}
	}

	for _, key := range slices.Sorted(maps.Keys(groups)) {
		all = append(all, groups[key]...)
	}
	b.classify(all)
	return all
}

// setMates sets Student.Team and Student.Mates for the members of teams. If the course file lacks the setting
// `groups`, a group also counts as a team when all members submitted the same code.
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

// haveSameCode reports whether all the students submitted, and their latest submissions are identical.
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

// groupsInUse returns the groups that have members at the time of the given ledger entry. A group that didn't exist
// yet is included if it had members when it first appeared.
func groupsInUse(all []*group, entry int) []*group {
	return slices.DeleteFunc(slices.Clone(all), func(g *group) bool {
		return len(g.membersAt(max(entry, g.entries[0]))) == 0
	})
}

// findNamedGroup chooses the group that submitted o, among the given groups with o's name. It prefers a group that is
// listed in the same command as o, and then a group from an earlier command. It returns nil if the choice is
// ambiguous.
func findNamedGroup(o *occurrence, all []*group) *group {
	for _, fits := range []func(*group) bool{
		func(g *group) bool { return slices.Contains(g.entries, o.entry) },
		func(g *group) bool { return g.entries[0] <= o.entry },
		func(*group) bool { return true },
	} {
		found := slices.DeleteFunc(groupsInUse(all, o.entry), func(g *group) bool { return !fits(g) })
		if len(found) == 1 {
			return found[0]
		}
	}
	return nil
}

// classify sets group.isTeam. If neither the course file nor a table states the kind of a group, the number of
// submitters decides: one submitter suggests a team, and several suggest a course section. Unclear cases are added to
// b.Questions.
func (b *builder) classify(all []*group) {
	var single, unclear []*group
	sections := 0
	for _, g := range all {
		entries := slices.Sorted(maps.Values(g.authors)) // when each author first submitted
		switch {
		case g.isTeam || b.Groups == "sections":
		case b.Groups == "teams" || g.grouping == ledger.Teams:
			g.isTeam = true
		case len(entries) == 0 || len(g.members) == 1:
			// There is nothing to share, so a wrong assumption is harmless.
			g.isTeam = g.grouping == ledger.LikelyTeams
		case len(entries) == 1:
			single = append(single, g)
			g.kindAssumed = g.grouping == ledger.LikelyTeams && !haveSameCode(g.members)
		case g.grouping == ledger.LikelyTeams && entries[1] > max(entries[0], g.entries[0]):
			// The group looked like a team until a second member submitted in a later command.
			unclear = append(unclear, g)
		default:
			sections++
			g.kindAssumed = g.grouping == ledger.LikelyTeams && !haveSameCode(g.members)
		}
	}

	// A group with a single submitter may also be a section in which only one student has submitted so far. So treat
	// these groups as teams only if there are at least as many of them as there are recognized sections.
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

// OfFormerTeam reports whether the attempt's team differs from the student's current team. It returns false if the
// attempt's team was set explicitly, with SetTeam.
func (s *Student) OfFormerTeam(a *Attempt) bool {
	isFormerMate := func(m *Student) bool { return !slices.Contains(s.Mates, m) }
	return !a.TeamSet && (len(a.Team) != len(s.Mates) || slices.ContainsFunc(a.Team, isFormerMate))
}

// TeamSince describes the instructor's command that last set the student's team. t is the latest submission time
// listed in that command's input tables, or zero. `alone` is true if the tables came without any submitted code.
func (s *Student) TeamSince() (t time.Time, alone bool) {
	if n := len(s.memberships); n > 0 {
		return s.memberships[n-1].latestTime, s.memberships[n-1].withoutDownload
	}
	return t, false
}
