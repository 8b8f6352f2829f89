package batch

// This file finds a lab's rows and its column in the exported grade books.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// uploadSystems are the systems that can import grades from a file.
var uploadSystems = []lms.System{lms.Canvas, lms.Moodle}

// An lmsBook is a grade book of an LMS whose rows are matched to students.
type lmsBook struct {
	*lms.GradeBook
	export   *roster.Book      // the whole export, of which GradeBook may have only some rows
	students []*roster.Student // the student for each element of People(); nil if the row matches nobody
	hash     string            // of the whole export
	isNew    bool              // an export from Canvas that no earlier command was given
}

// worksheetHash returns b.hash for Moodle, and "" for Canvas. All labs share an export from Canvas, so its hash would
// change the history of each.
func (b lmsBook) worksheetHash() string {
	if b.System == lms.Canvas {
		return ""
	}
	return b.hash
}

// isNewerThan reports whether b was exported after a file was written for upload. `export` is that of the file's
// writtenGrade or writtenReport.
func (b lmsBook) isNewerThan(export string) bool {
	if b.System == lms.Canvas {
		return b.isNew
	}
	return export != b.hash
}

// A bookRow is a student in the exported grade book of an LMS.
type bookRow struct {
	*roster.Student
	system lms.System
}

// filter returns a copy of b with only the students who satisfy a predicate.
func (b lmsBook) filter(keep func(*roster.Student) bool) lmsBook {
	students := slices.DeleteFunc(slices.Clone(b.students), func(s *roster.Student) bool { return !keep(s) })
	if len(students) > 0 && len(students) < len(b.students) {
		b.GradeBook = b.Only(func(i int) bool { return keep(b.students[i]) })
	}
	b.students = students
	return b
}

// booksOf returns the exported grade books of an LMS, from newest to oldest. An older book keeps only the students who
// are missing from the newer books, such as the students of another section.
func booksOf(r *roster.Roster, system lms.System) (all []lmsBook) {
	seen := make(map[*roster.Student]bool)
	for _, export := range r.Books {
		if export.Book.System != system {
			continue
		}
		whole := lmsBook{GradeBook: export.Book, export: export, students: export.Students, hash: export.Hash()[:12]}
		b := whole.filter(func(s *roster.Student) bool {
			isNewest := all == nil
			missingSoFar := s != nil && !s.Removed && !seen[s]
			return isNewest || missingSoFar
		})
		for _, s := range b.students {
			seen[s] = true
		}
		if len(b.students) > 0 {
			all = append(all, b)
		}
	}
	return all
}

// chooseColumn returns the header of a lab's assignment in an export from Canvas, or "". If isGuess is set,
// uploader.checkAssignment asks about it. `tests` is the name of the lab's tests, and `uploaded` is the result of
// uploadedColumn.
func (c *Course) chooseColumn(book *lms.GradeBook, tests, uploaded string) (header string, isGuess bool) {
	all := book.Assignments()
	if c.Assignment != "" {
		// The setting may have the name of an assignment that was renamed since.
		header = cmp.Or(all.Named(c.Assignment), all.Same(lms.Assignments{uploaded}.Named(c.Assignment)))
		hasWholeName := lms.Assignments{header}.Titled(c.Assignment) != "" || strings.Contains(c.Assignment, lms.AssignmentNumber(header))
		return header, !hasWholeName && all.Same(uploaded) != header
	}

	// Later exports have more assignments, whose names may fit too. So the lab stays with the column of its uploads. But
	// if another column has the lab's name, the uploads may have followed a mistaken setting.
	named := cmp.Or(all.Titled(c.Title, c.labFolder), all.Headed(c.Title, c.labFolder))
	if same := all.Same(uploaded); same != "" {
		return same, named != "" && named != same
	}
	// The name of the tests comes last, because another lab may have the same tests.
	header = cmp.Or(named, all.Titled(tests, tests+" lab", tests+" 实验"))
	if header != "" || uploaded != "" {
		return header, false
	}
	// A name that only mentions the lab can be that of another assignment, such as "Raft paper questions".
	return cmp.Or(all.Mentioning(c.Title, c.labFolder, tests), book.Ungraded()), true
}

// mayBeSameAssignment compares a stored result of assignmentKey with the current one. An assignment in Canvas keeps its
// number when it is renamed. Early releases stored no key, or a header without a number.
func mayBeSameAssignment(system lms.System, stored, current string) bool {
	if system == lms.Canvas {
		stored, current = lms.AssignmentNumber(stored), lms.AssignmentNumber(current)
	}
	return stored == "" || stored == current
}

// uploadedColumn returns the header of the column in Canvas for which a lab has last written grades, or "".
func uploadedColumn(states map[string]reviewState) string {
	header := mostCommon(states, func(w writtenGrade) string { return w.Assignment })
	if lms.AssignmentNumber(header) == "" {
		return "" // an early release has written a file that creates the assignment
	}
	return header
}

// mostCommon returns the value that a field has in most students' last grades for Canvas, or "". A student who has left
// may have an older value.
func mostCommon(states map[string]reviewState, field func(writtenGrade) string) (best string) {
	count := make(map[string]int)
	for _, state := range states {
		if all := state.Uploads[lms.Canvas]; len(all) > 0 {
			count[field(all[len(all)-1])]++
		}
	}
	for value, n := range count {
		if cmp.Or(n-count[best], cmp.Compare(value, best)) > 0 {
			best = value
		}
	}
	return best
}

// columnIn is like Course.chooseColumn for the folder's lab.
func (f *folder) columnIn(export *roster.Book) (header string, isGuess bool) {
	header, isGuess = f.course.chooseColumn(export.Book, f.spec.Lab, uploadedColumn(f.storedStates))
	// A course's results are opened without the name of the lab's folder, so their ledger has the column.
	return cmp.Or(export.Assignment, header), isGuess
}

// findExcused sets f.excusedInLMS. For each student, the newest export with that student counts. An EX from an earlier
// export stays until the instructor confirms that it is gone.
func (f *folder) findExcused() {
	f.excusedInLMS = make(map[*roster.Student]bool)
	for _, s := range f.Students {
		f.excusedInLMS[s] = lms.IsExcuse(f.lmsStates[s.ID].Edits[lms.Canvas].Grade)
	}
	for _, b := range booksOf(f.Roster, lms.Canvas) {
		column, _ := f.columnIn(b.export)
		for i, isExcused := range b.Excused(column) {
			if s := b.students[i]; s != nil && column != "" {
				edit := f.lmsStates[s.ID].Edits[lms.Canvas]
				wasExcused := edit.Grade == lms.ExcusedCell && mayBeSameAssignment(lms.Canvas, edit.Assignment, column)
				f.excusedInLMS[s] = isExcused || wasExcused
			}
		}
	}
}

// isExcused reports whether a student needn't do the lab.
func (f *folder) isExcused(s *roster.Student) bool {
	return f.excusedInLMS[s] || f.isExcusedByException(s)
}

func (f *folder) isExcusedByException(s *roster.Student) bool {
	return f.exceptions[s] != nil && f.exceptions[s].Excused
}
