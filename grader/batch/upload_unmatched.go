package batch

// This file handles code that belongs to nobody in the grade book. It may come from a student on a waiting list, or from
// another section. But it may also come from a student or a group under another name.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkUnmatched lists the students whose grades are in no upload file.
func (u *uploader) checkUnmatched() {
	inBook := make(map[*roster.Student]bool)
	exported := make(map[lms.System]bool)
	for _, system := range uploadSystems {
		for _, b := range u.folder.uploadBooks(system) {
			exported[system] = true
			for _, s := range b.students {
				inBook[s] = true
			}
		}
	}

	u.noteWiderAssumption("not-in-grade-book",
		i18n.New("These students submitted, but are not in the grade book", "这些学生提交了作业，但不在成绩册里"),
		i18n.New(
			"Export the grade book again when it has them. If it has one under another name, put both names into one row of a roster",
			"等成绩册里有了他们，再重新导出。如果成绩册里用的是别的名称，请在学生名单里把两个名称写在同一行"),
		func(g *Grade) string {
			s := g.student
			// If the instructor exported no grade book from the student's LMS, the student can't be missing from it.
			elsewhere := slices.Contains(uploadSystems, s.System) && !exported[s.System]
			if len(exported) == 0 || len(s.Attempts) == 0 || elsewhere || s.Left || inBook[s] {
				return ""
			}
			return s.Attempts[0].Label
		},
		u.mayBeMistakenFor)
}
