package roster

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// This file copies submission times, commits and deadline extensions from the input tables to the students. A table is
// usually a grade book, which was exported from a system such as Moodle, or a roster file, which the instructor can
// edit.

// A Book is a grade book whose rows are matched to students.
type Book struct {
	*ledger.Table
	Students []*Student // parallel to Rows; nil for a person who is not enrolled
	InLast   bool       // this grade book is among the files that the instructor passed most recently
	Merged   bool       // the grade book comes from another results folder
}

// An Extension is a student's extended deadline according to one version of a table (a roster file or a grade book).
type Extension struct {
	Until ledger.Stamp   // the new deadline; zero if this version drops an earlier extension
	All   []ledger.Stamp // Until, followed by the student's other extensions in the same roster file
	From  string         // the table's path or, for a grade book, its system, such as "Moodle"
	// Resubmitted means that the student may have submitted again since the previous version of the table.
	Resubmitted bool
	// ReplacesOthers means that the extension cancels the student's extensions from other tables.
	ReplacesOthers bool

	submitted time.Time // the submission time in the same row, or zero; used to recognize an older export
}

// FreeDays is a student's balance of free late days.
type FreeDays struct {
	Left  int
	Total *int // Left plus the days that the student has used, or nil if that is unknown
}

// Compare orders two balances so that the more recent one comes first. That is the one with fewer days left or, in a
// tie, with more days used.
func (d FreeDays) Compare(other FreeDays) int {
	return cmp.Or(d.Left-other.Left, other.used()-d.used())
}

// Differs reports whether two balances contradict each other. An unknown total contradicts nothing.
func (d FreeDays) Differs(other FreeDays) bool {
	return d.Left != other.Left || (d.Total != nil && other.Total != nil && *d.Total != *other.Total)
}

// used returns the number of days that the student has used, or 0 if that is unknown.
func (d FreeDays) used() int {
	if d.Total == nil {
		return 0
	}
	return *d.Total - d.Left
}

// An inputTable is a roster file or a grade book that the instructor passed to one "grade batch" command. Each command
// has one entry in builder.log.
type inputTable struct {
	*ledger.Table
	entry           int        // the index in builder.log
	rows            []*mention // parallel to Rows
	fresh           bool       // the table counts as new, and doesn't merely repeat an earlier table
	freshEntry      int        // the latest entry in which a table with these contents counted as new
	droppedStudents []*Student // the students deleted since the previous version of this roster file
}

// isDisplaced reports whether t is a grade book, and the instructor later passed the grade book of a different
// assignment. Passing t again then switches back to t. In all other cases, an old export must not replace a newer one,
// because it lacks the grades that were entered since.
func (b *builder) isDisplaced(t *inputTable) bool {
	if t.Book == nil {
		return false
	}

	for _, newest := range slices.Backward(b.inputTables) {
		if newest.fresh && newest.Book != nil && newest.Book.System == t.Book.System {
			return newest != t && newest.entry != b.lastInput && isOtherAssignment(t, newest)
		}
	}
	return false
}

// isOtherAssignment reports whether two grade books belong to different assignments. In Canvas, they do if the later
// one lacks a column of the old one, as the export of another course would. In Moodle, they do if the same students
// have different participant numbers.
func isOtherAssignment(old, later *inputTable) bool {
	if old.Book.System == lms.Canvas {
		isMissing := func(header string) bool { return !slices.Contains(later.Book.Rows[0], header) }
		return slices.ContainsFunc(old.Book.Rows[0], isMissing)
	}

	names := make(map[string]bool)
	numbers := make(map[string]bool)
	for _, row := range old.Rows {
		names[row.Name] = true
		numbers[row.Number] = true
	}

	return !slices.ContainsFunc(later.Rows, func(r ledger.Row) bool { return numbers[r.Number] }) &&
		slices.ContainsFunc(later.Rows, func(r ledger.Row) bool { return names[r.Name] })
}

// applyTables applies all roster files and grade books, oldest first. If the latest command passed an old file again,
// although a newer file overrides it, the old file is listed in b.Overruled.
func (b *builder) applyTables() {
	versions := make(map[string]*inputTable) // the latest version of each roster file, by pathKey
	for i, t := range b.inputTables {
		if pathID := pathKey(b.log[t.entry], t.Source); t.fresh && t.Book == nil && t.KeyColumn != "" {
			t.droppedStudents = t.findDropped(versions[pathID])
			versions[pathID] = t
		}
		b.applyTable(t)
		b.applyFreeDays(t)

		overruled := !t.fresh && slices.ContainsFunc(b.inputTables[:i], func(x *inputTable) bool {
			return x.fresh && x.entry > t.freshEntry && x.overrules(t)
		})
		if overruled && t.entry == b.lastInput {
			b.Overruled = append(b.Overruled, t.Source)
		}
		if t.Grouping != "" && !overruled {
			b.commands[t.entry].hasTeams = true
		}
	}
}

// applyFreeDays adds the remaining free late days in t to the students.
func (b *builder) applyFreeDays(t *inputTable) {
	b.HasFreeDays = b.HasFreeDays || t.HasFreeDays

	seen := make(map[*Student]bool)
	for i, row := range t.Rows {
		s := t.rows[i].root().student
		if s == nil || row.FreeDays == nil {
			continue
		}
		if s.FreeDays == nil {
			s.FreeDays = make(map[string]FreeDays)
		}
		// A student with two joined accounts has two rows, and the unused account still has all its days.
		days := FreeDays{Left: *row.FreeDays, Total: row.TotalFreeDays}
		if !seen[s] || days.Compare(s.FreeDays[t.Source]) < 0 {
			s.FreeDays[t.Source] = days
		}
		seen[s] = true
	}
}

// recordLists sets Student.lists. It skips old versions of a roster file, because the instructor may have corrected
// them. It also skips tables of times and of late days, which can have one student under two names.
func (b *builder) recordLists() {
	seen := make(map[string]bool)
	for _, t := range slices.Backward(b.inputTables) {
		pathID := pathKey(b.log[t.entry], t.Source)
		if !seen[pathID] && t.List && !t.HasTimes() && !t.HasFreeDays {
			for s := range t.students() {
				s.lists = append(s.lists, pathID)
			}
		}
		seen[pathID] = true
	}
}

func (t *inputTable) students() map[*Student]bool {
	all := make(map[*Student]bool)
	for _, m := range t.rows {
		if s := m.root().student; s != nil {
			all[s] = true
		}
	}
	return all
}

// findDropped returns the students who are in `old`, the previous version of the roster file t, but not in t. old may
// be nil. If the two versions share no student, they are the rosters of different course sections, and the result is
// nil.
func (t *inputTable) findDropped(old *inputTable) (gone []*Student) {
	if old == nil {
		return nil
	}

	here := t.students()
	for _, m := range old.rows {
		if s := m.root().student; !here[s] {
			gone = append(gone, s)
		}
	}
	if len(gone) == len(old.rows) {
		return nil
	}
	return gone
}

// overrules reports whether t takes precedence over an older table. It does if they share a student, and either both
// assign groups, or both are grade books of the same system. For Canvas, the export that was given last always counts.
func (t *inputTable) overrules(old *inputTable) bool {
	sameSystem := t.Book != nil && old.Book != nil && t.Book.System == old.Book.System && t.Book.System != lms.Canvas
	bothHaveGroups := t.Grouping != "" && old.Grouping != ""
	return (sameSystem || bothHaveGroups) && t.sharesStudent(old)
}

// sharesStudent reports whether a student is in t and in another table.
func (t *inputTable) sharesStudent(other *inputTable) bool {
	here := t.students()
	return slices.ContainsFunc(other.rows, func(m *mention) bool { return here[m.root().student] })
}

// applyTable adds the times, commits and extensions in t to the students. If t is a new grade book, it is also added
// to b.Books.
func (b *builder) applyTable(t *inputTable) {
	book := &Book{Table: t.Table, Students: make([]*Student, len(t.Rows)), Merged: b.log[t.entry].From != nil}
	from := t.Source
	if t.Book != nil {
		from = string(t.Book.System)
	}

	rules := b.log[t.entry].Rules()
	listed := t.listedExtensions()
	statuses := WorksheetColumn(t.Book, "Status")
	for i, row := range withoutReopenings(t.Table) {
		s := t.rows[i].root().student
		book.Students[i] = s
		if s == nil || t.UploadOnly {
			continue
		}
		s.InLast = s.InLast || t.entry == b.lastInput

		reported := b.newTimeReport(row.Submitted, t.Source, t.entry)
		for _, commit := range row.Commits {
			named := b.newTimeReport(commit.Submitted, t.Source, t.entry)
			named.commit = commit.Name
			named.repository = commit.Repository
			named.entry = t.entry
			named.fromRoster = true
			named.stale = !t.fresh
			named.originEntry = max(t.freshEntry, row.CorrectedBy)
			s.commits = append(s.commits, named)
			if reported.isKnown() && reported.at.Equal(named.at) {
				reported.commit = commit.Name
				reported.repository = commit.Repository
			}
		}

		if reported.isKnown() {
			reported.number = row.Number
			reported.status = MoodleStatus(statuses[row.Number])
			reported.fromRoster = t.Book == nil
			reported.stale = !t.fresh
			reported.originEntry = max(t.freshEntry, row.CorrectedBy)
			s.times = append(s.times, reported)
		}
		if c := &b.commands[t.entry]; reported.at.After(c.latestTime) {
			c.latestTime = reported.at
		}

		if isFromDownload(t.Table, &row) {
			s.uploads = append(s.uploads, timeReport{source: t.Source, entry: t.entry})
		}
		if t.fresh && t.Book != nil {
			s.draft = row.Draft
		}
		if t.fresh && t.Book != nil && t.Book.System == lms.Moodle {
			s.submittedIn = ""
			if MoodleStatus(statuses[row.Number]).IsSubmitted() {
				s.submittedIn = t.Source
			}
		}
		if t.fresh {
			e := Extension{From: from, ReplacesOthers: rules.SingleExtension, All: listed[s], submitted: reported.at}
			if e.All == nil || rules.SingleExtension {
				e.All = []ledger.Stamp{s.extensionIn(&row, from)}
			}
			e.Until = e.All[0]
			s.recordExtension(e)
		}

		if row.OtherTeam != "" && t.Grouping == ledger.Teams {
			s.assume(TwoTeams, row.Group+", "+row.OtherTeam)
		}
	}

	// Deleting a student's row ends their extension. A table with submission times is an exception, because it may
	// list only the students who submitted this week.
	if t.droppedStudents != nil && !t.HasTimes() {
		for _, s := range t.droppedStudents {
			s.recordExtension(Extension{From: from, Resubmitted: rules.KeepsUnlisted})
		}
	}

	if t.Book != nil && t.fresh {
		b.Books = slices.Insert(b.Books, 0, book)
	}
	for _, x := range b.Books {
		// Mark the grade books that the latest command passed. Compare hashes, because b.Books has only the earlier
		// copy of a file that was passed twice.
		if !x.InLast && t.entry == b.lastInput {
			x.InLast = x.Hash() == t.Hash()
		}
	}
}

// isFromDownload reports whether a row stands for a submission in a download, as opposed to a line of a spreadsheet.
// Such a row exists even if the submission's files are missing.
func isFromDownload(t *ledger.Table, row *ledger.Row) bool {
	// A stored roster file isn't always marked as one, but its rows have no system other than Canvas.
	return t.Book == nil && t.Source != "" && row.System != lms.Plain && row.System != lms.Canvas
}

// listedExtensions returns each student's extended deadlines in a roster file, where a student may have several rows.
// It returns nil if t is a grade book.
func (t *inputTable) listedExtensions() map[*Student][]ledger.Stamp {
	if t.Book != nil {
		return nil
	}

	all := make(map[*Student][]ledger.Stamp)
	for i, row := range t.Rows {
		s := t.rows[i].root().student
		for _, until := range row.Extensions() {
			if !slices.ContainsFunc(all[s], until.Equal) {
				all[s] = append(all[s], until)
			}
		}
	}
	return all
}

// lastExtension returns the student's latest extension from one source, or the zero value. The parameter `from` is the
// path of a roster file, or a system such as "Moodle".
func (s *Student) lastExtension(from string) (last Extension) {
	for _, x := range s.Extensions {
		if x.From == from {
			last = x
		}
	}
	return last
}

// extensionIn returns the extension in a student's row, or zero.
//
// In Moodle, an individual due date counts as an extension if it is after the assignment's due date. The instructor
// may later postpone the assignment's due date, for the next part of the lab. The individual date is then the earlier
// of the two and appears as Row.EarlierDue, but it remains an extension.
func (s *Student) extensionIn(row *ledger.Row, from string) ledger.Stamp {
	if row.Extension.IsZero() && row.EarlierDue.Equal(s.lastExtension(from).Until) {
		return row.EarlierDue
	}
	return row.Extension
}

// recordExtension adds e to s.Extensions if it grants an extension. If e.Until is zero, e is added only if it cancels
// an earlier extension from the same source.
func (s *Student) recordExtension(e Extension) {
	before := s.lastExtension(e.From)
	olderExport := !e.submitted.IsZero() && e.submitted.Before(before.submitted)
	// An older export may predate the extension, so its empty cell doesn't end the extension.
	takesBack := !before.Until.IsZero() && !olderExport
	if !e.Until.IsZero() || takesBack {
		otherTime := !e.submitted.IsZero() && !e.submitted.Equal(before.submitted)
		e.Resubmitted = e.Resubmitted || otherTime
		s.Extensions = append(s.Extensions, e)
	}
}
