package lms

import (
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
	return name == "studenttest" || name == "pointspossible" || namesNobody
}
