package batch

// This file decides who gets a report with an upload. Canvas adds each uploaded report as another comment, so a student
// shouldn't get the same one twice. But no export shows the reports. A report therefore counts as delivered once a later
// export shows the grade that was written with it.

import (
	"cmp"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// decideReports sets u.getsReport and u.hasReport for the students in a draft. It must run before draft.record, which
// adds the grades in `file` to the students' uploads.
func (u *uploader) decideReports(d *draft, file *Upload) {
	v := u.folder.studentView(u.now)
	for i, r := range d.rows {
		change, row := file.Changes[i], bookRow{d.book.students[i], d.book.System}
		if u.getsReport[row] {
			continue
		}

		// A report would contradict a grade that stays. A student without a submission needs a report only in Moodle,
		// where it replaces the report on points that were uploaded earlier.
		hasNewGrade := change.Outcome != "" && change.Outcome != lms.Kept && !r.Excused
		u.getsReport[row] = hasNewGrade && (r.Path != "" || row.system == lms.Moodle)
		if u.getsReport[row] {
			u.hasReport[row] = u.recordReport(r, change, r.reportHash(v))
		}
	}
}

// recordReport remembers that a student's report has the given hash, and reports whether it was delivered earlier.
func (u *uploader) recordReport(r *uploadRow, change lms.Change, hash string) (isDelivered bool) {
	b := r.book
	last, isKnown := r.state.Reports[b.System]
	if !isKnown && u.hadSameReport(r) {
		last = writtenReport{Hash: hash}
	}
	isAskedFor := u.folder.replaced[r.ID] || u.folder.course.ReplaceGrades
	isDelivered = last.Hash == hash && (last.Export == "" || b.isNewerThan(last.Export)) && !change.HasRow() && !isAskedFor

	next := writtenReport{Hash: hash}
	switch {
	case isDelivered, change.HasRow():
	case u.Unresolved != nil:
		// The instructor may answer the question with another export, and upload nothing before. That export would
		// show the same grade, so the report must not count as delivered then.
		next.Hash = ""
	default:
		next.Export = cmp.Or(b.worksheetHash(), "current")
	}
	r.state.Reports[b.System] = next
	return isDelivered
}

// reportHash identifies what a student's report tells. Unlike a hash of its text, it survives an upgrade that only
// changes the wording.
func (g *Grade) reportHash(v visibility) string {
	feedback := g.course.Feedback
	facts := []any{
		g.Key, g.Final, g.Max, g.LateDays, len(g.Steps), g.partsNotDue, len(g.student.Attempts),
		v.lang, v.hints, v.showSeeds, v.hideTests && feedback.Hidden != nil, feedback.HideLines,
	}
	for _, t := range g.Tests {
		facts = append(facts, t.Points, t.Hidden && v.hideTests)
	}
	return ledger.Hash(compactJSON(facts))[:12]
}
