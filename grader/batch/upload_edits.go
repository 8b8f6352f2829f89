package batch

// This file handles the grades that somebody has entered in the LMS, such as a 0 for copying. Such an edit is an input:
// no upload replaces it, and it counts in a course's totals. It is remembered, because a later export can be a copy of an
// old file. Only the instructor ends an edit, with --replace-grades, or by confirming that it is gone.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// reviewCell updates the student's edit from the export, and reports whether the upload may replace the exported grade.
func (u *uploader) reviewCell(r *uploadRow) (mayReplace bool) {
	system, cell := r.book.System, r.cell()
	edit, isKnown := r.state.Edits[system]
	// A remembered edit ends without a question in two cases: it was N/A, and Canvas now assigns the lab to the student,
	// or the lab's grades now go to another assignment.
	if (edit.Grade == lms.UnassignedCell && cell != edit.Grade) || !mayBeSameAssignment(system, edit.Assignment, r.assignment) {
		delete(r.state.Edits, system)
		isKnown = false
	}

	switch {
	case isKnown && cell != edit.Grade:
		u.askAboutLostEdit(r, edit)
		return false
	case isKnown:
	case u.folder.excusedInLMS[r.student] && !u.folder.isExcusedByException(r.student):
		edit = lmsEdit{Grade: cell, Calculated: r.calculated()}
	case cell == "" || r.Change.Final || (r.Outcome == lms.Unchanged && !r.isMissing):
		return false
	case u.isOurs(r):
		return true
	default:
		edit = u.newEdit(r)
	}

	edit.Assignment, edit.Max = r.assignment, r.max
	if u.settle(r, &edit) {
		r.state.Edits[system] = edit
		return false
	}
	delete(r.state.Edits, system)
	u.adopt(r)
	return true
}

// isOurs reports whether the exported grade comes from one of our uploads, or the instructor has asked to replace it.
func (u *uploader) isOurs(r *uploadRow) bool {
	written := r.written()
	switch {
	case r.isMissing:
		return slices.ContainsFunc(written, r.shows)
	case u.folder.replaced[r.ID]:
		u.adopt(r)
		return true
	}
	// A row for this very export shows that an earlier command has decided to replace its grade.
	isReplaced := len(written) > 0 && written[len(written)-1].Export == r.book.hash && !r.book.isNew
	return isReplaced || slices.ContainsFunc(r.sinceExport(), r.shows)
}

// adopt treats the exported grade like one of ours from now on. Otherwise the next command would find the same grade in
// the same export, and take it for a new edit.
func (u *uploader) adopt(r *uploadRow) {
	if !slices.ContainsFunc(r.sinceExport(), r.shows) {
		r.record(r.cell(), "")
		u.overwritten = append(u.overwritten, formatStudents(r.student)+" ("+r.Old+" → "+r.New+")")
	}
}

// newEdit returns the edit for an exported grade that is not from our last upload.
func (u *uploader) newEdit(r *uploadRow) lmsEdit {
	edit := lmsEdit{Grade: r.cell()}
	switch written := r.written(); {
	case r.isMissing:
		// This is the LMS's grade for missing work, or a grade for an oral exam. It needs a question only once work arrives.
	case len(written) == 0 || slices.ContainsFunc(written, r.shows):
		// A grade that predates our uploads may be the LMS's 0 for work that has arrived since. If the grade is that of an
		// earlier upload, either the last upload was forgotten, or a teacher has entered that grade again. Only the
		// instructor can tell.
		edit.Unexplained = true
		return edit
	default:
		// The teacher saw our last upload, and not a grade that was calculated since.
		edit.Calculated = written[len(written)-1].cell()
	}

	if r.Outcome == lms.Kept {
		u.newEdits = append(u.newEdits, formatStudents(r.student)+" ("+edit.Grade+")")
	}
	return edit
}

// settle asks about an edit if the calculated grade differs from the one that it overrules. It returns false if the
// plain --replace-grades answers that question.
func (u *uploader) settle(r *uploadRow, edit *lmsEdit) (stays bool) {
	noteID, subject := "changed-after-edit", r.Old+" ≠ "+r.New
	if edit.Unexplained {
		noteID = "unexplained-grade"
	}

	isAccepted := !edit.Unexplained && edit.Calculated == r.calculated()
	// An edit that the instructor has accepted instead of a calculated grade needs the student's name.
	predatesUploads := len(r.written()) == 0 && edit.Calculated == ""
	switch {
	case isAccepted, r.Outcome == lms.Unchanged, u.folder.isConfirmed(r.ID, noteID, subject):
		edit.Calculated, edit.Unexplained = r.calculated(), false
	case u.folder.course.ReplaceGrades && predatesUploads && !r.isMissing:
		return false
	case edit.Unexplained:
		u.unexplained[r.student] = subject
	default:
		describe := func(grade string) i18n.Text {
			return i18n.New(cmp.Or(grade, "no submission"), cmp.Or(grade, "没有提交"))
		}
		u.askAboutRow(r, noteID, subject, i18n.Sprintf(
			"%s has %s in the grade book, which we didn't upload. The calculated grade has changed since: %v → %v. "+
				"To upload the calculated grade: %s. To keep the %[2]s",
			"%s 在成绩册里的成绩是 %s，它不是由上传写入的。此后计算出的成绩变了：%v → %v。要上传计算出的成绩：%s。要保留 %[2]s",
			formatStudents(r.student), edit.Grade, describe(edit.Calculated), describe(r.calculated()), u.replaceFlag(r.ID)))
	}
	return true
}

// askAboutLostEdit holds back the row of a student whose edit the export lacks.
func (u *uploader) askAboutLostEdit(r *uploadRow, edit lmsEdit) {
	// Deleting the 0 for missing work, as after an extension, changes no points.
	if r.isMissing && edit.Grade == "0" && r.cell() == "" {
		return
	}
	u.askAboutRow(r, lostEditNote, edit.Grade, i18n.Sprintf(
		"%s had %s in an earlier export of the grade book, but has %s in this one. If this export is an old copy, "+
			"export the grade book again. If the grade has really been changed",
		"%s 在之前导出的成绩册里的成绩是 %s，在这一份里却是 %s。如果这是旧文件的副本，请重新导出成绩册。如果成绩确实改过",
		formatStudents(r.student), edit.Grade, i18n.New(cmp.Or(r.cell(), "no grade"), cmp.Or(r.cell(), "空白"))))
}

// askAboutRow asks about one student, so that the answer can't affect another student's edit.
func (u *uploader) askAboutRow(r *uploadRow, noteID, subject string, text i18n.Text) {
	if q := u.newQuestion(); q.lists(r.ID, noteID, subject) {
		u.askAbout([]*roster.Student{r.student}, i18n.Sprintf("%v: %s", "%v：%s", text, q.flag()))
	}
}

// replaceFlag returns the flag that uploads the calculated grades of some students.
func (u *uploader) replaceFlag(ids ...string) string {
	if slices.ContainsFunc(ids, semester.IsSplitByFlags) {
		ids = []string{"STUDENTS"}
	}
	if lab := u.options.confirmScope; lab != "" {
		return "--replace-grades=" + semester.ScopedNames(lab, ids)
	}
	return "--replace-grades=" + shell.Quote(strings.Join(ids, ","))
}
