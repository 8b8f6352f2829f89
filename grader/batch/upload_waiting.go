package batch

// This file keeps the rows and reports that are in doubt out of the uploads.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// holdBack removes the grades of the students in doubt from a draft, and adds them to u.Waiting.
func (u *uploader) holdBack(d *draft) {
	for i, s := range d.book.students {
		change := d.file.Changes[i]
		staysExcused := change.New == lms.ExcusedCell && !change.HasRow()
		if !u.inDoubt[s] || change.Outcome == "" || change.Outcome == lms.Kept || staysExcused {
			continue // the upload neither changes this grade nor sends a report on it
		}
		if u.past.hasDoubtedRow(d.book.System, s.ID, change) {
			u.released[s] = true
			continue
		}

		d.grades[i] = nil
		u.Waiting.Students = append(u.Waiting.Students, s.ID)
		if change.HasRow() {
			u.Waiting.Rows++
		}
	}
	slices.Sort(u.Waiting.Students)
	u.Waiting.Students = slices.Compact(u.Waiting.Students)
}

// waits reports whether the uploads must have no report for a student.
func (u *uploader) waits(s *roster.Student) bool { return u.inDoubt[s] && !u.released[s] }
