package batch

// This file asks about the grades that are in the LMS already, and about those that the upload files leave out.

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkOldGrades asks about the grades in the LMS that an upload can't simply keep or replace.
func (u *uploader) checkOldGrades() {
	edited := func(g *Grade) string { return u.edited[g.student] }
	if u.folder.course.ReplaceGrades || u.replaceAll {
		remedy := i18n.New(
			"To replace it, also add --replace-grades=STUDENTS. To use it here too, set the student's points in the course file",
			"要替换它，请再加上 --replace-grades=STUDENTS。要在这里也采用它，请在课程文件里设置该学生的 points")
		if slices.ContainsFunc(u.Students, func(g *Grade) bool { return g.Late && edited(g) != "" }) {
			remedy = i18n.New("For late work, the cause may be Canvas's late policy. ", "迟交的作业也可能是被 Canvas 的迟交规则扣了分。").Add(remedy)
		}
		u.noteAssumption("edited-in-lms",
			i18n.New("Edited in the grade book since an upload, so the edited grade stays", "上传之后在成绩册里被改过，所以保留改过的成绩"),
			remedy, edited)
	} else {
		u.keepConfirmations("edited-in-lms", edited)
	}
	u.noteAssumption("unexplained-grade",
		i18n.New("The grade in the grade book stays, but may come from an outdated upload or from a policy for missing work",
			"保留成绩册里的成绩，但它可能来自过时的上传或缺交规则"),
		i18n.New("Unless someone has entered it by hand, replace it: --replace-grades=STUDENTS",
			"如果它不是手工录入的，请替换它：--replace-grades=STUDENTS"),
		func(g *Grade) string { return u.unexplained[g.student] })
	u.noteAssumption("early-zero",
		i18n.New("An earlier file gave 0 to students who can now still submit without a penalty",
			"之前的文件给了这些学生 0 分，但他们现在提交仍不扣分"),
		i18n.New("If you uploaded it, delete their grades in the grade book, and export it again",
			"如果已经上传，请在成绩册里删除他们的成绩，再重新导出"),
		func(g *Grade) string { return u.earlyZeros[g.student] })
	u.noteAssumption("graded-excused",
		i18n.New("These students are excused, but may have a grade in the grade book", "这些学生已免修，但成绩册里可能有他们的成绩"),
		i18n.New("Delete or exclude their grades there, and then confirm", "请在成绩册里删除或排除他们的成绩，然后确认"),
		func(g *Grade) string { return u.gradedExcused[g.student] })
	u.noteAssumption("reopened",
		i18n.New("Moodle has reopened the attempt, so the upload leaves out the grade", "Moodle 重新开放了提交，所以上传文件不含该成绩"),
		i18n.New("To grade the new, empty attempt with it: --replace-grades=STUDENTS",
			"要把它记在新的空白提交上：--replace-grades=STUDENTS"),
		func(g *Grade) string { return u.reopened[g.student] })
	u.noteAssumption("old-report",
		i18n.New("The grade changes, but the comment in Moodle has an earlier report", "成绩变了，但 Moodle 的评语里还是之前的报告"),
		i18n.New("Delete that report from the comment, and download the worksheet again", "请从评语里删除那份报告，再重新下载评分表"),
		func(g *Grade) string { return u.oldReports[g.student] })
}

// checkOmittedGrades lists the students who lost their submission after an upload gave them points, and for whom the
// upload files of an LMS have no new grade.
func (u *uploader) checkOmittedGrades(system lms.System) {
	uploaded := make(map[string]bool)
	for _, s := range u.draftedRows(system) {
		uploaded[s.ID] = true
	}

	students := make(map[string]*roster.Student)
	for _, s := range u.folder.Students {
		students[s.ID] = s
	}
	var stale []string
	q := u.newQuestion()
	var affected []*roster.Student
	for _, id := range slices.Sorted(maps.Keys(u.histories)) {
		written := u.histories[id][system]
		s := students[id]
		hasNothing := s == nil || (!s.Removed && !s.Left && !u.folder.isExcused(s) && len(s.Attempts) == 0 && u.edited[s] == "")
		points, inExport := u.keptPoints[bookRow{s, system}]
		if !inExport && !uploaded[id] && hasNothing && len(written) > 0 {
			points = written[len(written)-1].Points
		}
		if text := id + " (" + formatNumber(points) + ")"; points != 0 && q.lists(id, "stale-upload", text) {
			stale = append(stale, text)
			if s != nil {
				affected = append(affected, s)
			}
		}
	}
	if stale != nil {
		u.askAbout(affected, i18n.Sprintf(
			"An earlier file for %s gave points to students who now have no submission: %s. If you uploaded it, add a new export of the grade book. "+
				"If the grade stays even then, correct it there, or replace it with 0: --replace-grades=STUDENTS",
			"之前为 %s 写出的文件给了这些学生分数，但他们现在没有提交：%s。如果已经上传，请重新导出并添加成绩册。"+
				"如果成绩仍然保留，请在成绩册里改正，或把它替换为 0 分：--replace-grades=STUDENTS",
			system, strings.Join(stale, ", ")).Add(q.hint()))
	}
}
