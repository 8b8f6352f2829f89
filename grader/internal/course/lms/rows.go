package lms

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// noteRows tells the instructor which rows of a grade book belong to no student. It omits rows that Canvas itself
// adds, such as "Points Possible". `people` lists the students that were found in t, in row order.
func noteRows(t *table.Table, people []Person) {
	var unused []int
	for _, r := range t.Rows {
		switch {
		case len(people) > 0 && people[0].row.Line == r.Line:
			people = people[1:]
		case t.Kind == canvasTable && addedByCanvas(t, r):
		default:
			unused = append(unused, r.Line)
		}
	}
	t.Note(unused, i18n.New("not used, because the student's ID is missing or invalid", "学生的编号缺失或无效，没有使用"))
}

// addedByCanvas reports whether a row is Canvas's test student, or a row about the assignments, such as "Points
// Possible".
func addedByCanvas(t *table.Table, r table.Row) bool {
	name := table.Fold(t.Get(r, "name") + t.Get(r, "last") + t.Get(r, "first"))
	namesNobody := name == "" && t.Get(r, "id") == ""
	return IsTestStudent(name) || name == "pointspossible" || namesNobody
}

// IsTestStudent reports whether a name is that of the account with which staff try out an assignment in Canvas.
func IsTestStudent(name string) bool {
	name = table.Fold(name)
	return name == "studenttest" || name == "teststudent"
}

// TestStudents returns the user IDs of Canvas's test student, whom People leaves out.
func (g *GradeBook) TestStudents() (numbers []string) {
	if g.System != Canvas {
		return nil
	}
	// Parsing only the rows that may be the test student's is much faster for a large class.
	few := GradeBook{System: Canvas, Rows: [][]string{g.Rows[0]}}
	for _, row := range g.Rows[1:] {
		if slices.ContainsFunc(row, func(cell string) bool { return strings.Contains(cell, "Test") }) {
			few.Rows = append(few.Rows, row)
		}
	}

	t := few.table()
	for _, r := range t.Rows {
		number := table.ID(t.Get(r, "id"))
		if number != "" && IsTestStudent(t.Get(r, "name")+t.Get(r, "last")+t.Get(r, "first")) {
			numbers = append(numbers, number)
		}
	}
	return numbers
}
