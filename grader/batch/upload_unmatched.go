package batch

// This file handles code that belongs to nobody in the grade book. It may come from a student on a waiting list. But it
// may also come from a student or a group under another name, whose rows must not get 0 points.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// findUnmatched returns the students who submitted but are in no exported grade book. It also returns an error if the
// grade book probably lists one of them, because a row has the same name, or because no submission matches any row.
func findUnmatched(r *roster.Roster, c *Course) (all []*roster.Student, err error) {
	anyMatches := false
	var withoutSubmission []bookRow
	inBook := make(map[*roster.Student]bool)
	exported := make(map[lms.System]bool)
	for _, system := range uploadSystems {
		for _, b := range booksOf(r, system) {
			exported[system] = true
			for _, s := range b.students {
				inBook[s] = true
				if s != nil && len(s.Attempts) > 0 {
					anyMatches = true
				} else if s != nil && !s.Removed {
					withoutSubmission = append(withoutSubmission, bookRow{s, system})
				}
			}
		}
	}

	for _, s := range enrolledStudents(r) {
		// If the instructor exported no grade book from the student's LMS, the student can't be missing from it.
		elsewhere := slices.Contains(uploadSystems, s.System) && !exported[s.System]
		needsRow := len(exported) > 0 && len(s.Attempts) > 0 && !elsewhere && !s.IsTest && !s.Left
		if !needsRow || inBook[s] {
			continue
		}

		all = append(all, s)
		for _, row := range withoutSubmission {
			sameName := roster.SameName(s.Name, row.Name) || roster.SameName(s.ID, row.Name)
			if err == nil && !roster.ListedApart(s, row.Student) && (sameName || !anyMatches) {
				err = unmatchedError(s, row, c)
			}
		}
	}
	return all, err
}

func unmatchedError(s *roster.Student, row bookRow, c *Course) error {
	if files := cmp.Or(s.Assumptions[roster.JoinedClass], s.Assumptions[roster.SharedNumber]); files != "" {
		return i18n.Errorf("%s: %s (%s). %s", "%s：%s（%s）。%s", joinedClassMessage, s.ID, files, i18n.New(
			"If they are from different students, name each file after its student", "如果它们来自不同的学生，请把每个文件改成学生的名称"))
	}
	return i18n.Errorf(
		"%s submitted, but is not in the grade book of %s. It could be %s, who would get 0. Export the grade book again, "+
			"or put both names into a roster: in one row for one student, or in two rows for two. %v",
		"%s 提交了作业，但不在 %s 的成绩册里。可能就是 %s，而后者会得到 0 分。请重新导出成绩册，或把两个名称都写进学生名单："+
			"同一名学生写在一行，两名学生分两行写。%v",
		s.ID, row.system, cmp.Or(row.Name, row.ID), c.leavingRemedy(s.ID))
}

// checkUnmatched lists the students whose grades are in no upload file. It returns the error of findUnmatched.
func (u *uploader) checkUnmatched() error {
	unmatched, err := findUnmatched(u.folder.Roster, u.folder.course)
	if err != nil {
		return err
	}
	u.noteWiderAssumption("not-in-grade-book",
		i18n.New("These students submitted, but are not in the grade book", "这些学生提交了作业，但不在成绩册里"),
		i18n.New(
			"Export the grade book again when it has them. If it has one under another name, put both names into one row of a roster",
			"等成绩册里有了他们，再重新导出。如果成绩册里用的是别的名称，请在学生名单里把两个名称写在同一行"),
		func(g *Grade) string {
			if !slices.Contains(unmatched, g.student) {
				return ""
			}
			return g.student.Attempts[0].Label
		},
		u.mayBeMistakenFor)
	return nil
}
