package batch

// This file decides a student's row in an upload, and asks about the grades in the LMS that the upload leaves as they
// are, although they may be wrong.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An uploadRow is a student's grade, together with the student's cell in an exported grade book.
type uploadRow struct {
	*Grade
	lms.Change // of an upload that replaces no grade
	book       lmsBook
	assignment string  // the result of assignmentKey
	max        float64 // the assignment's points in the LMS
	state      lmsState
	// isMissing means that the student has no submission, no excuse, and no points from the course file. That earns no 0
	// in the LMS, because the download may be older than the student's work, or may lack a whole section.
	isMissing bool
}

func (r *uploadRow) isEdited() bool { return r.state.Edits[r.book.System].Grade != "" }

// cell returns the exported grade, as in "40" for "40.00", or "" if there is none.
func (r *uploadRow) cell() string {
	if r.Outcome == lms.New {
		return ""
	}
	return lms.NormalizeGrade(r.book.System, r.Old)
}

// calculated returns the calculated grade on the LMS's scale, or "" for missing work.
func (r *uploadRow) calculated() string {
	if r.isMissing {
		return ""
	}
	return r.New
}

// decideRow returns a version of `grade` to upload for a student, or nil.
func (u *uploader) decideRow(r *uploadRow, grade *lms.Grade, status roster.MoodleStatus) *lms.Grade {
	written := r.written()
	switch {
	case r.Excused && r.book.System != lms.Canvas:
		// Only Canvas has a grade for an excuse, and an upload can't delete a grade in Moodle. An empty cell proves nothing,
		// because the worksheet shows only the grade of the newest attempt.
		if r.Outcome == lms.Kept || len(written) > 0 {
			u.gradedExcused[r.student] = string(r.book.System)
		}
		return nil
	case status.IsReopened() && !u.folder.replaced[r.ID]:
		// The row would grade the new, empty attempt, after which Moodle may open the next one.
		if !r.isMissing && (len(written) == 0 || written[len(written)-1].cell() != r.New) {
			u.reopened[r.student] = r.New
		}
		return nil
	}

	mayReplace := u.reviewCell(r)
	switch {
	case !r.isMissing:
		grade.Replace = mayReplace || (r.Outcome == lms.Unchanged && !r.isEdited() && r.mayDiffer())
		return grade
	case r.Outcome == lms.Kept:
		if mayReplace {
			u.staleGrades[r.student] = r.cell()
		}
		return grade
	case r.Outcome == lms.New:
		u.missing[r.student] = true
	}
	return nil
}

// checkRows asks the questions that decideRow has collected, and adds its notes.
func (u *uploader) checkRows() {
	var unexplained, missing []string
	for _, g := range u.Students {
		if u.unexplained[g.student] != "" {
			unexplained = append(unexplained, g.ID)
		}
		if u.missing[g.student] {
			missing = append(missing, formatStudents(g.student))
		}
	}

	ask := func(noteID string, subjects map[*roster.Student]string, message, remedy i18n.Text) {
		u.noteAssumption(noteID, message, remedy, func(g *Grade) string { return subjects[g.student] })
	}
	open, q := u.unconfirmed("unexplained-grade", func(g *Grade) string { return u.unexplained[g.student] })
	u.noteStudents(
		i18n.New("The grade book has a grade from before our first or our last upload (grade book ≠ calculated)",
			"成绩册里的成绩早于第一次或上一次上传（成绩册 ≠ 计算出的成绩）"),
		i18n.Sprintf(
			"To upload the calculated grades: %s. Leave out each student whose grade was entered by hand. "+
				"To keep the grade book's: %s",
			"要上传计算出的成绩：%s。手工录入了成绩的学生请不要列出。要保留成绩册里的成绩：%s", u.replaceFlag(unexplained...), q.flag()),
		open)
	ask("stale-upload", u.staleGrades,
		i18n.New("These students now have no submission, but the grade book has points from an earlier upload",
			"这些学生现在没有提交，但成绩册里还有之前上传的分数"),
		i18n.New("Restore their submissions, or correct their grades in the grade book", "请恢复他们的提交，或在成绩册里改正成绩"))
	ask("graded-excused", u.gradedExcused,
		i18n.New("These students are excused, but may have a grade in the grade book", "这些学生已免修，但成绩册里可能有他们的成绩"),
		i18n.New("Delete or exclude their grades there, and then confirm", "请在成绩册里删除或排除他们的成绩，然后确认"))
	ask("reopened", u.reopened,
		i18n.New("Moodle has reopened the attempt, so the upload leaves out the grade", "Moodle 重新开放了提交，所以上传文件不含该成绩"),
		i18n.New("To grade the new, empty attempt with it: --replace-grades=STUDENTS",
			"要把它记在新的空白提交上：--replace-grades=STUDENTS"))
	ask("old-report", u.oldReports,
		i18n.New("The grade changes, but the comment in Moodle has an earlier report", "成绩变了，但 Moodle 的评语里还是之前的报告"),
		i18n.New("Delete that report from the comment, and download the worksheet again", "请从评语里删除那份报告，再重新下载评分表"))

	note := func(students []string, en, zh string) {
		if students != nil {
			u.Notes = append(u.Notes, i18n.Sprintf(en, zh, strings.Join(slices.Sorted(slices.Values(students)), ", ")))
		}
	}
	note(missing, "The downloads have no submission from these students, so an upload gives them no grade: %s",
		"下载的文件里没有这些学生的提交，所以上传文件不给他们成绩：%s")
	note(u.newEdits, "These grades were edited in the grade book, and count instead of the calculated ones: %s",
		"这些成绩在成绩册里被改过，将取代计算出的成绩：%s")
	note(u.overwritten, "--replace-grades replaces grades that someone may have entered in the grade book: %s",
		"--replace-grades 会替换一些可能是手工录入成绩册的成绩：%s")
}
