package roster

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// An Assumption is a conclusion about a student that the input files don't prove. Package batch shows each one to the
// instructor, who can confirm it or correct the input.
type Assumption int

const (
	// UnmatchedRow applies to a row of a roster file that matches no known student. It assumes that the row is an
	// additional student, and not a typo.
	UnmatchedRow Assumption = iota
	// UnmatchedTime applies if an input table lists a submission time that fits none of the submitted attempts. It
	// assumes that the time can be ignored. For example, a team without code still counts as having submitted nothing.
	UnmatchedTime
	// Outdated assumes that the last downloaded attempt counts, although a grade book shows a later submission.
	Outdated
	// Draft assumes that a draft in Moodle counts as a submission.
	Draft
	// OtherAssignment assumes that a Moodle worksheet belongs to the same assignment as the previous one, although its
	// participant numbers differ.
	OtherAssignment
	// SameNameRoster applies if two roster files have the same name but are in different folders. It assumes that the
	// deadline extensions in both files count.
	SameNameRoster
	// GroupKind assumes that a group is a team if one member submitted, and a course section if several did.
	GroupKind
	// Backdated applies if the instructor passed the first list of teams without any submissions. It assumes that all
	// earlier attempts were made by these teams too.
	Backdated
	// Unlisted applies if a roster file lists only part of a team. It assumes that nothing changes for the other
	// members.
	Unlisted
	// SharedNumber applies if different file names contain the same number, which looks like a Canvas user ID but is
	// in no grade book. It assumes that the files belong to one student.
	SharedNumber
	// TwoTeams assumes that the first team counts if a roster file puts a student into two teams.
	TwoTeams
	// UnreadCommit applies if a table names a Git commit that wasn't found. It assumes that the student's other
	// attempts count instead.
	UnreadCommit
	// MissingCode applies if a table or a download shows that a student submitted, but the code wasn't found. It
	// assumes that nothing was submitted.
	MissingCode
	// JoinedClass applies if a download has several archives whose names seem to come from Canvas, but all have the
	// same user ID, as hw_3_1041_ana.zip and hw_3_1042_ben.zip do. It assumes that they belong to one student.
	JoinedClass
)

// assume records an assumption about the student. `about` names the file, group or attempt concerned.
func (s *Student) assume(assumption Assumption, about string) {
	if s.Assumptions == nil {
		s.Assumptions = make(map[Assumption]string)
	}
	s.Assumptions[assumption] = about
}

// markUnmatchedRows looks for rows of roster files that may misspell a student's name. A misspelled row creates an
// additional student without code, who gets the assumption UnmatchedRow.
func (b *builder) markUnmatchedRows() {
	// t.List marks a roster file, as opposed to a grade book or a table that came with downloaded submissions.
	if !slices.ContainsFunc(b.inputTables, func(t *inputTable) bool { return t.List }) {
		return
	}

	// Only a grade book or a plain list of names is expected to contain the whole class.
	isNameList := func(t *inputTable) bool {
		return t.List && t.Grouping == "" && !t.HasTimes() && !t.HasExtensions() && !t.HasFreeDays
	}
	lists := make(map[*Student][]string) // the paths of the tables that name each student
	enrolled := make(map[*Student]bool)  // named by a grade book, a download or a plain list of names
	grouped := make(map[*Student]bool)   // named by a table with a group column
	knowsClass := len(b.Books) > 0
	for _, t := range b.inputTables {
		nameList := isNameList(t)
		knowsClass = knowsClass || nameList
		for s := range t.students() {
			enrolled[s] = enrolled[s] || nameList || !t.List
			grouped[s] = grouped[s] || t.Grouping != ""
			if !slices.Contains(lists[s], t.Source) {
				lists[s] = append(lists[s], t.Source)
			}
		}
	}

	hasFiles := make(map[*Student]bool) // a submission is named after the student, even if dropMisread removed it
	for _, m := range b.authors {
		hasFiles[m.root().student] = true
	}

	for _, t := range b.inputTables {
		if !t.List {
			continue
		}

		// If a table of teams misspells a name, the intended student ends up without a group and without new attempts.
		mayBeMeant := func(s *Student) bool {
			return !grouped[s] && !s.Removed &&
				!slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.entry >= t.entry })
		}
		lacksSomeone := t.Grouping == ledger.Teams && slices.ContainsFunc(b.Students, mayBeMeant)

		// The roster may use other names for the students than the submitted files do. The signs are that some student
		// appears in no table, and that nobody in this roster has submitted.
		otherNames := slices.ContainsFunc(b.Students, func(s *Student) bool { return lists[s] == nil && !s.Removed }) &&
			!slices.ContainsFunc(t.rows, func(m *mention) bool { return m.root().student.Attempts != nil })

		for i, m := range t.rows {
			s := m.root().student
			idleExtension := !t.Rows[i].Extension.IsZero() && s.Attempts == nil
			outside := knowsClass && !enrolled[s]
			suspect := len(lists[s]) == 1 && (idleExtension || lacksSomeone || otherNames)
			if !hasFiles[s] && (outside || suspect) {
				s.assume(UnmatchedRow, filepath.Base(t.Source))
			}
		}
	}
}

// markOtherAssignments looks for a Moodle worksheet that may belong to another assignment, because its participant
// numbers differ from the previous worksheet's. Its students get the assumption OtherAssignment. Attempts from the
// wrong assignment can raise a grade, and no other check would notice that.
func (b *builder) markOtherAssignments() {
	var earlier []*inputTable
	for _, t := range b.inputTables {
		if !t.fresh || t.Book == nil || t.Book.System != lms.Moodle {
			continue
		}

		i := slices.IndexFunc(earlier, t.sharesStudent)
		if i >= 0 && isOtherAssignment(earlier[i], t) {
			for s := range t.students() {
				s.assume(OtherAssignment, filepath.Base(earlier[i].Source)+", "+filepath.Base(t.Source))
			}
		}
		earlier = slices.Insert(earlier, 0, t)
	}
}

// markSameNameRosters looks for roster files with the same name in different folders. For example,
// week2/extensions.csv doesn't replace week1/extensions.csv. Each student whose extension is only in the earlier file
// gets the assumption SameNameRoster.
func (b *builder) markSameNameRosters() {
	for i, old := range b.inputTables {
		for _, t := range b.inputTables[i+1:] {
			sameName := t.Source != old.Source && filepath.Base(t.Source) == filepath.Base(old.Source)
			if !old.List || !sameName || t.entry == old.entry {
				continue
			}

			for k, row := range old.Rows {
				s := old.rows[k].root().student
				for _, until := range row.Extensions() {
					if !slices.ContainsFunc(s.lastExtension(t.Source).All, until.Equal) {
						s.assume(SameNameRoster, old.Source)
					}
				}
			}
		}
	}
}

// markMissingCode records MissingCode if the student submitted according to some file, but has no attempt. It also
// does so if a download lists the student without files, and no download since then has their code.
func (s *Student) markMissingCode() {
	if reports := slices.Concat(s.commits, s.times); len(s.Attempts) == 0 && len(reports) > 0 {
		latest := slices.MaxFunc(reports, func(x, y timeReport) int { return x.at.Compare(y.at) })
		about := filepath.Base(latest.source)
		if latest.isKnown() {
			about += ", " + latest.at.Format("2006-01-02 15:04")
		}
		s.assume(MissingCode, about)
	} else if len(s.Attempts) == 0 && s.submittedIn != "" {
		s.assume(MissingCode, filepath.Base(s.submittedIn))
	}

	if n := len(s.uploads); n > 0 && !slices.ContainsFunc(s.Attempts, func(a *Attempt) bool {
		return a.occurrences[len(a.occurrences)-1].entry >= s.uploads[n-1].entry
	}) {
		s.assume(MissingCode, filepath.Base(s.uploads[n-1].source))
	}
}

// markTeam records the assumptions about a student's teams. groups contains all groups by groupKey.
func (b *builder) markTeam(s *Student, groups map[string][]*group) {
	if len(s.memberships) == 0 {
		return
	}

	first := s.memberships[0]
	last := s.memberships[len(s.memberships)-1]
	backdated := func(a *Attempt) bool { return a.entry < first.entry && a.author != nil && len(a.Team) > 1 }
	if first.withoutDownload && slices.ContainsFunc(s.Attempts, backdated) {
		s.assume(Backdated, filepath.Base(first.source))
	}

	g := last.group
	if g == nil {
		return
	}
	if g.kindAssumed {
		s.assume(GroupKind, g.name)
	}

	if g.isTeam && g.rosterFile != nil {
		leftOut := last.entry < g.rosterFile.entry
		// Two roster files mean the same team only if they share a member of it. So a file that lists only the new
		// member of an existing team accidentally creates a second team of that name.
		addedAlone := len(g.members) == 1 && len(groupsInUse(groups[groupKey(g.name)], len(b.log))) > 1
		if leftOut || addedAlone {
			s.assume(Unlisted, filepath.Base(g.rosterFile.Source))
		}
	}
}

// markSharedNumbers records SharedNumber for the students whose files may come from several people. Only a number in
// the file names connects these files, and no table confirms that it is a Canvas user ID.
func (b *builder) markSharedNumbers() {
	users := b.listedCanvasUsers()
	for _, s := range b.Students {
		for i, o := range s.occurrences {
			if o.canvasFileID == 0 || users[o.Number] {
				continue
			}
			for _, old := range s.occurrences[:i] {
				// Files that were passed one by one, such as lab_3_1041_ana.zip, may not be from Canvas at all.
				mailed := len(old.Files) == 0 && len(o.Files) == 0 && Letters(old.FileName()) != Letters(o.FileName())
				sameFileID := old.canvasFileID == o.canvasFileID && old.FileName() != o.FileName()
				otherFile := (mailed || sameFileID) && old.Submission != o.Submission
				if old.Number == o.Number && (old.ID != o.ID || otherFile) {
					s.assume(SharedNumber, old.FileName()+", "+o.FileName())
				}
			}
		}
	}
}

// listedCanvasUsers returns the set of Canvas user IDs in all tables.
func (b *builder) listedCanvasUsers() map[string]bool {
	users := make(map[string]bool)
	for row := range b.log.Rows() {
		if row.System == lms.Canvas {
			users[row.Number] = true
		}
	}
	return users
}

// markJoinedClasses records JoinedClass for a student who has several archives or folders in one download, if that
// download has no other Canvas user, and no table confirms the user ID.
func (b *builder) markJoinedClasses() {
	listed := b.listedCanvasUsers()
	users := make(map[string][]string) // up to two of the Canvas user IDs in each download
	for _, o := range b.occurrences {
		if o.System == lms.Canvas && len(users[o.download]) < 2 && !slices.Contains(users[o.download], o.Number) {
			users[o.download] = append(users[o.download], o.Number)
		}
	}

	for _, o := range b.occurrences {
		if o.author == nil || o.canvasFileID == 0 || listed[o.Number] || len(users[o.download]) > 1 {
			continue
		}
		var names []string
		for _, file := range o.Files {
			// Single cuts off the extension of any archive, even in a format that can't be opened.
			if lms.Single(file.Name).ID != file.Name || path.Ext(file.Name) == "" {
				names = append(names, path.Base(file.Path))
			}
		}
		if len(names) > 2 {
			names = append(names[:2], "…")
		}
		if len(names) > 1 {
			o.author.assume(JoinedClass, strings.Join(names, ", "))
		}
	}
}

// Letters returns only the letters of a file name, without Canvas's LATE mark. The result stays the same when a
// student uploads the same file to Canvas again.
func Letters(name string) string {
	name = strings.Replace(name, "_LATE_", "_", 1)
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) }), "")
}
