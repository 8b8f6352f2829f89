package batch

// This file handles a grade book that lists a student twice, for example because the exports of two sections were pasted
// together. An upload with both rows could keep a grade in one row, and overwrite it in the other.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// withoutRepeatedRows returns b with one row for each user ID, preferring a row that already has a grade. If the rows
// have different grades, the one in the LMS is unknown, so the student gets no row and the instructor a warning.
func (u *uploader) withoutRepeatedRows(b lmsBook) lmsBook {
	people := b.People()
	rows := make(map[string][]int) // indexes into people, by user ID
	for i, p := range people {
		if p.Number != "" {
			rows[p.Number] = append(rows[p.Number], i)
		}
	}
	if len(rows) == len(people) {
		return b
	}

	// A trial upload reads the existing grades.
	c := u.folder.course
	trial, err := b.Upload(c.Assignment, c.assignmentNames(u.Lab), slices.Repeat([]*lms.Grade{{}}, len(people)), false)
	if err != nil {
		return b // fill reports the error
	}

	keep := make([]bool, len(people))
	for i, p := range people {
		if p.Number != "" && rows[p.Number][0] != i {
			continue
		}

		chosen := i
		var grades []string
		for _, k := range rows[p.Number] {
			cell := trial.Changes[k]
			if n, ok := table.Number(cell.Old); ok {
				cell.Old = formatNumber(n) // 40.00 is 40
			}
			if cell.Outcome != lms.New && !slices.Contains(grades, cell.Old) {
				chosen = k
				grades = append(grades, cell.Old)
			}
		}
		keep[chosen] = len(grades) <= 1 || u.replaceAll || u.selected[b.students[i]]
		if !keep[chosen] {
			u.getsReport[bookRow{b.students[i], b.System}] = false
			u.addUnresolved(i18n.Sprintf(
				"The upload leaves out %s, who has several rows with different grades in the grade book (%s). Export the grade book again",
				"上传文件不含 %s，因为该学生在成绩册里有多行，而且成绩不同（%s）。请重新导出成绩册", p.Name, strings.Join(grades, ", ")))
		}
	}

	var students []*roster.Student
	for i, s := range b.students {
		if keep[i] {
			students = append(students, s)
		}
	}
	b.students = students
	b.GradeBook = b.Only(func(i int) bool { return keep[i] })
	return b
}
