package roster

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
)

// Book is a grade book with the student of each of its People, or nil.
type Book struct {
	*ledger.Table
	Students []*Student
	InLast   bool // it is part of the last input
	Merged   bool // it comes from another results folder
}

// An Extension is what a version of a table says about a student's extension.
type Extension struct {
	Until ledger.Stamp   // zero if it no longer has one
	All   []ledger.Stamp // Until, and the further extensions that a class list gives the student
	From  string         // the table's path, or its system
	// Resubmitted means that the table may be about a later submission than its version before.
	Resubmitted bool
	Legacy      bool // see ledger.Fact.Legacy

	submitted time.Time // the time in the same row, or zero; it tells an older export from a newer one
}

// inputTable is a table in one fact.
type inputTable struct {
	*ledger.Table
	entry           int
	rows            []*mention // one for each of Rows
	fresh           bool       // false if it only repeats an earlier one
	freshEntry      int        // the fact in which it was last fresh
	droppedStudents []*Student // whom the class list had in its version before
}

// isDisplaced reports whether the newest grade book of a sheet's system belongs to another assignment. Only
// then may an old export count again, because it lacks the grades that were entered since.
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

// isOtherAssignment reports whether a later grade book has other numbers for the same students, as Moodle does in each
// assignment, or lacks a column, as that of another course in Canvas does.
func isOtherAssignment(old, later *inputTable) bool {
	if old.Book.System == lms.Canvas {
		return slices.ContainsFunc(old.Book.Rows[0], func(h string) bool { return !slices.Contains(later.Book.Rows[0], h) })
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

// applyTables gives the students what the tables say about them.
func (b *builder) applyTables() {
	versions := make(map[string]*inputTable) // the last one of each class list
	for i, t := range b.inputTables {
		if pathID := pathKey(b.log[t.entry], t.Source); t.fresh && t.Book == nil && t.KeyColumn != "" {
			t.droppedStudents, versions[pathID] = t.findDropped(versions[pathID]), t
		}
		b.applyTable(t)
		overruled := !t.fresh && slices.ContainsFunc(b.inputTables[:i], func(x *inputTable) bool { return x.fresh && x.entry > t.freshEntry && x.overrules(t) })
		if overruled && t.entry == b.lastInput {
			b.Overruled = append(b.Overruled, t.Source)
		}
		if t.Grouping != "" && !overruled {
			b.commands[t.entry].hasTeams = true
		}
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

// findDropped returns the students of an old version, which may be nil, who are not in t. Without a common
// student, the old one is a list of another section.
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

// overrules reports whether t is the same kind of table as an older one, and about some of the same students.
func (t *inputTable) overrules(old *inputTable) bool {
	sameSystem := t.Book != nil && old.Book != nil && t.Book.System == old.Book.System
	bothHaveGroups := t.Grouping != "" && old.Grouping != ""
	return (sameSystem || bothHaveGroups) && t.findCommonStudent(old) != nil
}

// findCommonStudent returns a student who is in t and in another table, or nil.
func (t *inputTable) findCommonStudent(other *inputTable) *Student {
	here := t.students()
	for _, m := range other.rows {
		if s := m.root().student; here[s] {
			return s
		}
	}
	return nil
}

func (b *builder) applyTable(t *inputTable) {
	book := &Book{Table: t.Table, Students: make([]*Student, len(t.Rows)), Merged: b.log[t.entry].From != nil}
	from := t.Source
	if t.Book != nil {
		from = string(t.Book.System)
	}
	listed := t.listedExtensions()
	for i, row := range withoutReopenings(t.Table) {
		s := t.rows[i].root().student
		book.Students[i] = s
		if s == nil || t.UploadOnly {
			continue
		}
		s.InLast = s.InLast || t.entry == b.lastInput
		st := b.newTimeReport(row.Submitted, t.Source, t.entry)
		for _, commit := range row.Commits {
			named := b.newTimeReport(commit.Submitted, t.Source, t.entry)
			named.commit = commit.Name
			named.entry = t.entry
			named.fromRoster = true
			named.stale = !t.fresh
			named.originEntry = max(t.freshEntry, row.CorrectedBy)
			s.commits = append(s.commits, named)
			if st.isKnown() && st.at.Equal(named.at) {
				st.commit = commit.Name
			}
		}
		if st.isKnown() {
			st.number = row.Number
			st.fromRoster = t.Book == nil
			st.stale = !t.fresh
			st.originEntry = max(t.freshEntry, row.CorrectedBy)
			s.times = append(s.times, st)
		}
		if c := &b.commands[t.entry]; st.at.After(c.latestTime) {
			c.latestTime = st.at
		}
		if t.fresh && t.Book != nil {
			s.draft = row.Draft
		}
		if t.fresh {
			e := Extension{From: from, Legacy: b.log[t.entry].Legacy(), All: listed[s], submitted: st.at}
			if e.All == nil || e.Legacy {
				e.All = []ledger.Stamp{s.extensionIn(&row, from)}
			}
			e.Until = e.All[0]
			s.recordExtension(e)
		}
		if row.OtherTeam != "" && t.Grouping == ledger.Teams {
			s.assume(TwoTeams, row.Group+", "+row.OtherTeam)
		}
	}
	if t.droppedStudents != nil && !t.HasTimes() { // a list of times may have only those who submitted this week
		for _, s := range t.droppedStudents {
			s.recordExtension(Extension{From: from, Resubmitted: keepsUnlisted(b.log[t.entry])})
		}
	}
	if t.Book != nil && t.fresh {
		b.Books = slices.Insert(b.Books, 0, book)
	}
	for _, x := range b.Books {
		if !x.InLast && t.entry == b.lastInput { // a repeated export adds no Book, but it was passed again
			x.InLast = x.Hash() == t.Hash()
		}
	}
}

// listedExtensions returns the extensions in all rows of each student, or nil for a grade book.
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

// lastExtension returns what a table has last said about the student's extension.
func (s *Student) lastExtension(from string) (last Extension) {
	for _, x := range s.Extensions {
		if x.From == from {
			last = x
		}
	}
	return last
}

// extensionIn returns the extension in a student's row. An override in Moodle stays an extension when the
// instructor moves the assignment's due date past it, to the deadline of the next part.
func (s *Student) extensionIn(row *ledger.Row, from string) ledger.Stamp {
	if row.Extension.IsZero() && row.EarlierDue.Equal(s.lastExtension(from).Until) {
		return row.EarlierDue
	}
	return row.Extension
}

// recordExtension records an extension, or that the table which granted one no longer has it.
func (s *Student) recordExtension(e Extension) {
	before := s.lastExtension(e.From)
	olderExport := !e.submitted.IsZero() && e.submitted.Before(before.submitted)
	// An older export may predate the extension, so its empty cell takes nothing back.
	takesBack := !before.Until.IsZero() && !olderExport
	if !e.Until.IsZero() || takesBack {
		otherTime := !e.submitted.IsZero() && !e.submitted.Equal(before.submitted)
		e.Resubmitted = e.Resubmitted || otherTime
		s.Extensions = append(s.Extensions, e)
	}
}
