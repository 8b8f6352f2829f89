package batch

// This file decides a student's row in an upload. A row replaces a grade in the LMS only if that grade came from one of
// our uploads, or if the instructor asks for it with --replace-grades.

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// An oldGrade describes a student's cell in an exported grade book.
type oldGrade struct {
	lms.Change
	assignment string // the result of assignmentKey
	status     roster.MoodleStatus
}

// decideRow returns a version of `grade` to upload for a student, or nil.
func (u *uploader) decideRow(b lmsBook, s *roster.Student, grade *lms.Grade, old oldGrade) *lms.Grade {
	h := u.histories[s.ID]
	hasWork := u.grades[s].hasWork()
	switch {
	case grade.Excused:
		return u.decideExcused(b, s, grade, old)
	case !hasWork && u.now.Before(u.folder.lastFreeMoment(s, u.folder.course.freeDays(s))) && !u.selected[s]:
		return u.postponeZero(b, s, grade, old)
	case old.status.IsReopened() && !u.selected[s]:
		// The row would grade the new, empty attempt, after which Moodle may open the next one.
		if all := h[b.System]; len(all) == 0 || formatNumber(all[len(all)-1].Points) != old.New {
			u.reopened[s] = old.New
		}
		return nil
	case old.Outcome == lms.Unchanged:
		grade.Replace = u.selected[s] || h.mayDiffer(b, old.Change)
	case !hasWork:
		return u.decideZero(b, s, grade, old)
	case old.Outcome == lms.Kept && !old.Final:
		grade.Replace = u.decideReplacement(b, s, old)
	}
	return grade
}

// decideExcused returns the row for an excused student, or nil. Only Canvas has a grade for that, and an upload can't
// delete a grade in Moodle.
func (u *uploader) decideExcused(b lmsBook, s *roster.Student, grade *lms.Grade, old oldGrade) *lms.Grade {
	if b.System != lms.Canvas {
		// An empty cell proves nothing, because the worksheet shows only the grade of the newest attempt.
		if old.Outcome == lms.Kept || len(u.histories[s.ID][b.System]) > 0 {
			u.gradedExcused[s] = string(b.System)
		}
		return nil
	}
	if old.Outcome == lms.Kept && !old.Final {
		grade.Replace = u.decideReplacement(b, s, old)
	}
	return grade
}

// earlierPoints returns the points from our uploads that the LMS may have for a student. Once Moodle has reopened an
// attempt, the worksheet no longer shows the grade of the earlier one, which still counts.
func (u *uploader) earlierPoints(b lmsBook, s *roster.Student, old oldGrade) []float64 {
	h := u.histories[s.ID]
	if all := h[b.System]; old.status.IsReopened() && len(all) > 0 {
		return []float64{all[len(all)-1].Points}
	}
	return h.mayBeInLMS(b, old.Old)
}

// lastFreeMoment returns the time until which a student can submit a part of the lab without a penalty. It includes the
// team's extensions, the given free days and the grace period. It is zero if the lab has no deadline.
func (f *folder) lastFreeMoment(s *roster.Student, freeDays int) time.Time {
	var due time.Time
	for _, p := range f.assignment.lab.Parts {
		if f.assignment.gradesPart(p) {
			due = laterTime(due, f.teamDeadline(s.Mates, p))
		}
	}
	if due.IsZero() {
		return due
	}
	late := f.course.latePolicy()
	return late.End(due, freeDays).Add(late.Grace)
}

// postponeZero handles a student who has no submission, but can still submit without a penalty. The result changes no
// grade. An upload can't empty a cell in Moodle, so a grade that we uploaded earlier becomes a question.
func (u *uploader) postponeZero(b lmsBook, s *roster.Student, zero *lms.Grade, old oldGrade) *lms.Grade {
	ours := u.earlierPoints(b, s, old)
	u.keptPoints[bookRow{s, b.System}] = highest(ours)
	if slices.Contains(ours, 0) {
		u.earlyZeros[s] = string(b.System)
	}

	if old.Outcome == lms.Kept {
		zero.Submitted = false // lists the old grade as one that stays
		return zero
	}
	u.notDue[s] = true
	return nil
}

// decideZero returns the version of `zero` to upload for a student who has no submission. If the LMS keeps points from
// an earlier upload, it adds them to u.keptPoints.
func (u *uploader) decideZero(b lmsBook, s *roster.Student, zero *lms.Grade, old oldGrade) *lms.Grade {
	if old.Outcome == lms.Kept && !old.Final && u.mayReplaceWithZero(b, s, old) {
		zero.Replace = u.decideReplacement(b, s, old)
		if zero.Replace && !u.selected[s] && u.histories[s.ID].provenance(b, old.assignment, old.Old) != fromUpload {
			u.overwritten[s] = old.Old + " → " + old.New // even with --replace-grades=all
		}
	} else {
		zero.Submitted = false
	}

	if old.Outcome == lms.Kept && !zero.Replace && u.unexplained[s] == "" {
		u.keptPoints[bookRow{s, b.System}] = highest(u.histories[s.ID].mayBeInLMS(b, old.Old))
	}
	return zero
}

// highest returns the highest of some points, or 0 if there are none.
func highest(points []float64) float64 { return slices.Max(append(points, 0)) }

// mayReplaceWithZero reports whether the upload may replace the grade in the LMS of a student who has no submission.
// Such a grade was usually entered by hand, for example after an oral exam, so even --replace-grades=all keeps it. The
// exceptions are a student whom the instructor names, and a grade from a recent upload file, for example because the
// student was in the wrong team.
func (u *uploader) mayReplaceWithZero(b lmsBook, s *roster.Student, old oldGrade) bool {
	h := u.histories[s.ID]
	if u.selected[s] || h.wroteRecently(b, old.assignment, old.Old) {
		return true
	}
	if h.hasPoints(b.System) && highest(h.mayBeInLMS(b, old.Old)) == 0 {
		u.edited[s] = old.Old + " ≠ " + old.New
	}
	return false
}

// decideReplacement reports whether the upload replaces a student's existing grade in the LMS. If the grade may have
// been entered by hand, and Course.ReplaceOnly doesn't cover the student, it adds the student to u.edited,
// u.overwritten or u.unexplained.
func (u *uploader) decideReplacement(b lmsBook, s *roster.Student, old oldGrade) bool {
	h := u.histories[s.ID]
	from := h.provenance(b, old.assignment, old.Old)
	switch {
	case from == fromUpload || u.selected[s] || u.replaceAll:
		return true
	case from == editedInLMS:
		u.edited[s] = old.Old + " ≠ " + old.New
		return false
	case h.contains(b.System, old.Old):
		// The grade is that of an outdated upload file. Either the newer file was never uploaded, or a teacher has entered
		// the same number since, such as a 0 for copying. Only the instructor can tell.
		u.unexplained[s] = old.Old + " ≠ " + old.New
		return false
	case u.folder.course.ReplaceGrades:
		u.overwritten[s] = old.Old + " → " + old.New
		return true
	case h.mayBeAutomatic(b, old.Old):
		u.unexplained[s] = old.Old + " ≠ " + old.New
	}
	return false
}

// mayBeAutomatic reports whether a cell may have the 0 that Canvas gives for missing work. It gives none to a student
// who has a grade already.
func (h uploadHistory) mayBeAutomatic(b lmsBook, cell string) bool {
	points, isNumber := table.Number(cell)
	return b.System == lms.Canvas && isNumber && points == 0 && len(h[b.System]) == 0
}
