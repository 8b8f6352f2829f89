package batch

// This file handles students who submitted, but are in no exported grade book. Such a student may be on a waiting
// list. But the student may also be in the grade book under another name, and that row must not get 0 points.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// A bookRow is a student in the exported grade book of an LMS.
type bookRow struct {
	*roster.Student
	system lms.System
}

// An unmatchedStudent has submitted, but is in no exported grade book.
type unmatchedStudent struct {
	*roster.Student
	possibleRows []bookRow // the rows without a submission that could be this student's
}

// findUnmatched returns the students who submitted but are in no exported grade book. It also returns an error if the
// grade book probably lists one of them, because a row has the same name, or because no submission matches any row.
func findUnmatched(r *roster.Roster, c *Course) (all []unmatchedStudent, err error) {
	var found []*roster.Student
	var withoutSubmission []bookRow
	inBook := make(map[*roster.Student]bool)
	exported := make(map[lms.System]bool)
	for _, system := range uploadSystems {
		for _, b := range booksOf(r, system) {
			exported[system] = true
			for _, s := range b.students {
				inBook[s] = true
				if s != nil && len(s.Attempts) > 0 {
					found = append(found, s)
				} else if s != nil && !s.Removed {
					withoutSubmission = append(withoutSubmission, bookRow{s, system})
				}
			}
		}
	}

	for _, s := range enrolledStudents(r) {
		// If the instructor exported no grade book from the student's LMS, a new one is created, so the student can't
		// be missing from it.
		elsewhere := slices.Contains(uploadSystems, s.System) && !exported[s.System]
		needsRow := len(exported) > 0 && len(s.Attempts) > 0 && !elsewhere
		if !needsRow || inBook[s] {
			continue
		}

		missing := unmatchedStudent{Student: s}
		for _, row := range withoutSubmission {
			sameName := roster.SameName(s.Name, row.Name) || roster.SameName(s.ID, row.Name)
			if roster.ListedApart(s, row.Student) || (!sameName && haveOtherNumbers(s, row, found)) {
				continue
			}
			missing.possibleRows = append(missing.possibleRows, row)
			if err == nil && (sameName || found == nil) {
				err = unmatchedError(s, row, c)
			}
		}
		all = append(all, missing)
	}
	return all, err
}

// haveOtherNumbers reports whether a number shows that s is not the student in a row. Different numbers may just come
// from different schemes, so they count only if the students in `found`, who submitted and are in the grade book, show
// that the numbers are comparable.
func haveOtherNumbers(s *roster.Student, row bookRow, found []*roster.Student) bool {
	if s.Numbers[row.system] != "" && row.Numbers[row.system] != "" {
		return found != nil
	}

	// Gradescope and Blackboard use the university's student numbers or logins, which a grade book can list too.
	return s.Number != "" && row.Names != nil && slices.ContainsFunc(found, func(other *roster.Student) bool {
		return slices.Contains(other.Names, other.Numbers[s.System])
	})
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

const unmatchedNote = "not-in-grade-book"

// subject names the submission that the note about the student refers to.
func (s unmatchedStudent) subject() string { return s.Attempts[0].Label }

// checkUnmatched lists the students whose grades are in no upload file, and the rows that get no zero because of them.
func (r *review) checkUnmatched(u *uploader) {
	subjects := make(map[*roster.Student]string)
	for _, s := range u.unmatched {
		subjects[s.Student] = s.subject()
	}

	remedy := i18n.New(
		"Export the grade book again when it has them. If it has one under another name, put both names into one row of a roster",
		"等成绩册里有了他们，再重新导出。如果成绩册里用的是别的名称，请在学生名单里把两个名称写在同一行")
	var waiting []string
	for _, g := range r.Students {
		if u.mayHaveSubmitted[g.student] {
			waiting = append(waiting, formatStudents(g.student))
		}
	}
	if waiting != nil {
		remedy = remedy.Add(i18n.Sprintf(". Until you do that or confirm, the upload has no 0 for: %s",
			"。在你这样做或确认之前，上传文件不会给这些学生 0 分：%s", joinFirstTen(waiting)))
	}
	r.noteAssumption(unmatchedNote,
		i18n.New("These students submitted, but are not in the grade book", "这些学生提交了作业，但不在成绩册里"),
		remedy, func(g *Grade) string { return subjects[g.student] })
}
