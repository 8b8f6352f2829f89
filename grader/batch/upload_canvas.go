package batch

// This file asks the questions about an upload that arise only in Canvas. Unless the assignment grades each student
// individually, Canvas gives the grade in each row to the student's whole group, so the last row wins.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

func (u *uploader) canvasGradesGroups() bool {
	return slices.ContainsFunc(u.Students, func(g *Grade) bool { return g.student.CanvasGroup() != "" })
}

// checkUnknownGroups lists the students who have neither a file nor a team, if Canvas grades groups. They
// may be members of any group that submitted. The group's row would then replace their grade in Canvas, although
// they have 0 points here.
func (u *uploader) checkUnknownGroups() {
	if !u.canvasGradesGroups() {
		return
	}
	// If the tables explain every group's file, they are those of this assignment. An empty cell in Canvas's own table then
	// means no group, whereas one in a typed table may be an oversight.
	knowsGroups := !slices.ContainsFunc(u.Students, func(g *Grade) bool {
		return g.student.CanvasGroup() != "" && g.student.Team == ""
	})
	u.noteWiderAssumption("unknown-group",
		i18n.New("Some files seem to be named after groups, but these students have neither a file nor a team",
			"有些文件似乎以小组命名，但这些学生既没有文件也没有小组"),
		i18n.New("Add a roster with the columns name and team", "请添加带有 name 和 team 两列的学生名单"),
		func(g *Grade) string {
			if s := g.student; g.Path != "" || u.folder.excusedInLMS[s] || s.Left || s.Team != "" || s.Numbers[lms.Canvas] == "" {
				return ""
			}
			if knowsGroups && g.student.InExportedGroups {
				return ""
			}
			return string(lms.Canvas)
		},
		func([]*roster.Student) []*roster.Student {
			return u.studentsWhere(func(g *Grade) bool { return g.student.CanvasGroup() != "" })
		})
}

// checkGroupGrades lists the members of groups in Canvas who should have different grades after an upload.
func (u *uploader) checkGroupGrades() {
	if u.drafts[lms.Canvas] == nil || !u.canvasGradesGroups() {
		return
	}
	after := make(map[string]string) // by student ID
	for s := range u.missing {
		after[s.ID] = "-"
	}
	for _, s := range u.drafts[lms.Canvas][0].file.Students {
		cell := s.New
		if s.IsKept() {
			cell = lms.NormalizeGrade(lms.Canvas, s.Old)
		}
		if !lms.IsExcuse(cell) { // a group's grade doesn't reach these members
			after[s.ID] = cell
		}
	}
	differingGrade := func(g *Grade) string {
		differs := func(s *roster.Student) bool { return after[s.ID] != "" && after[s.ID] != after[g.ID] }
		if !slices.ContainsFunc(g.student.Mates, differs) {
			return ""
		}
		return after[g.ID]
	}

	// The setting holds for the whole assignment, so one confirmation covers all teams, also with other grades.
	const noteID = "one-grade-per-group"
	assignment := lms.AssignmentNumber(u.drafts[lms.Canvas][0].file.Assignment)
	isConfirmed := func(g *Grade) bool { return u.folder.isConfirmed(g.ID, noteID, differingGrade(g)) }
	if u.folder.isConfirmed(wholeClass, noteID, assignment) || slices.ContainsFunc(u.Students, isConfirmed) {
		u.setConfirmation(wholeClass, noteKey(noteID, assignment), true)
		return
	}
	u.noteAssumption(noteID,
		i18n.New("Canvas gives a whole group one grade, but these teammates' grades differ",
			"Canvas 给整个小组同一个成绩，但这些队友的成绩不同"),
		i18n.New("Edit the assignment, turn on Assign Grades to Each Student Individually, and only then confirm",
			"请编辑作业，打开 Assign Grades to Each Student Individually，然后再确认"),
		differingGrade)
}

var (
	letterGrade = regexp.MustCompile(`^([A-F][+-]?|(in)?complete)$`)
	totalColumn = regexp.MustCompile(`(Current|Final|Override) (Score|Points|Grade)`)
)

// checkAssignment asks a question if an upload may go to the wrong assignment, or to one that doesn't accept points.
func (u *uploader) checkAssignment(file *Upload, isGuess bool) {
	column := file.Assignment
	ask := func(noteID, en, zh string) {
		q := u.newQuestion()
		if q.lists(wholeClass, noteID, column) {
			u.askAboutClass(i18n.Sprintf(en, zh, column).Add(q.hint()))
		}
	}

	switch all := file.Students; {
	case all != nil && !slices.ContainsFunc(all, func(s StudentChange) bool { return s.Old != lms.UnassignedCell }):
		ask("hidden-grades", "%q has only N/A, so if it is graded anonymously, post its grades in Canvas, and download both files again",
			"%q 里只有 N/A。如果它是匿名评分的，请在 Canvas 里发布它的成绩，再重新下载两个文件")
	case slices.ContainsFunc(all, func(s StudentChange) bool { return letterGrade.MatchString(s.Old) }):
		ask("no-points", "%q has grades that aren't points, so set Display Grade as to Points, and export the grade book again",
			"%q 里有不是分数的成绩。请把 Display Grade as 设为 Points，再重新导出成绩册")
	case totalColumn.MatchString(column):
		ask("ignored-column", "Canvas mistakes %q for a total and ignores it, so rename the assignment, and export the grade book again",
			"Canvas 会把 %q 当作总评而忽略它。请给作业改名，再重新导出成绩册")
	case isGuess:
		ask("guessed-column",
			"The grades go to the assignment %q, which is an assumption. To choose one, set assignment to its full name in the course file",
			"成绩会写入作业 %q，但这只是假设。要自己指定，请在课程文件里把 assignment 设为作业的全名")
	}
}
