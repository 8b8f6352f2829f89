package batch

// This file recognizes the people in a lab's files who are no students of the class.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// strangerNote is the ID of a course's question about someone who isn't in the roster.
const strangerNote = "not-in-roster"

// strangerSubject lists the attempts of someone who isn't in the roster, so that a confirmation doesn't cover code that
// is submitted under this name later.
func strangerSubject(s *roster.Student) string {
	var labels []string
	for _, a := range s.Attempts {
		labels = append(labels, a.Label)
	}
	return strings.Join(labels, " ")
}

// hasAnonymousWorksheet reports whether the newest worksheet from Moodle names nobody, and no table matches its
// participants with enrolled students.
func (f *folder) hasAnonymousWorksheet() bool {
	i := slices.IndexFunc(f.Books, func(b *roster.Book) bool { return b.Book.System == lms.Moodle })
	return i >= 0 && !slices.ContainsFunc(f.Books[i].Rows, func(row ledger.Row) bool { return row.Name != "" }) &&
		!slices.ContainsFunc(f.Books[i].Students, func(s *roster.Student) bool { return s != nil && !s.Removed })
}
