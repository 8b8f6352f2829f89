package batch

// This file finds a lab's rows and its column in the exported grade books.

import (
	"cmp"
	"slices"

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
	exportID string            // a hash of the export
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
		whole := lmsBook{GradeBook: export.Book, export: export, students: export.Students, exportID: export.Hash()[:12]}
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

// assignmentIn returns the header of the lab's column in an export from Canvas. If no column fits, it returns the
// setting "assignment", which may be "". Unless the course file chooses the column, the result is a guess, which
// uploader.checkAssignment asks about.
func (f *folder) assignmentIn(export *roster.Book) string {
	c := f.course
	columns := export.Book.Assignments()
	switch {
	case export.Assignment != "":
		return export.Assignment
	case c.Assignment != "":
		return cmp.Or(columns.Named(c.Assignment), c.Assignment)
	}

	header := columns.Mentioning(c.Title, f.spec.Lab)
	// After the first upload, the lab's column is no longer the empty one, so the oldest export is asked first.
	for _, b := range slices.Backward(f.Books) {
		if header == "" {
			header = columns.Same(cmp.Or(b.Book.Assignments().Mentioning(c.Title, f.spec.Lab), b.Book.Ungraded()))
		}
	}
	return header
}

// findExcused sets f.excusedInLMS. For each student, the newest export with that student counts.
func (f *folder) findExcused() {
	f.excusedInLMS = make(map[*roster.Student]bool)
	for _, s := range f.excusedLeavers {
		f.excusedInLMS[s] = true
	}
	for _, b := range booksOf(f.Roster, lms.Canvas) {
		for i, isExcused := range b.Excused(f.assignmentIn(b.export)) {
			if isExcused {
				f.excusedInLMS[b.students[i]] = true
			}
		}
	}
}

// isExcused reports whether a student needn't do the lab.
func (f *folder) isExcused(s *roster.Student) bool {
	return f.excusedInLMS[s] || (f.exceptions[s] != nil && f.exceptions[s].Excused)
}
