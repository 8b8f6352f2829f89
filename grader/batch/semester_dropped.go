package batch

// This file asks about the column "dropped" in a lab's tables. Only the roster's column removes a student.

import (
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkDroppedInTables lists the students who get a grade, although one of the lab's tables marks them as dropped.
func (l *labRun) checkDroppedInTables(r *review) {
	markedIn := make(map[*roster.Student]string)
	for _, name := range l.files.AllTables() {
		class, _ := l.readTable(name) // findInputs has reported any error
		if class == nil || class.tables[0].Book != nil {
			continue
		}
		enrolled, err := enrolledIn(class.lastTable, nil)
		if err != nil {
			continue // the column has other values than yes and no, so it means something else
		}
		for _, row := range class.tables[0].Rows {
			if !enrolled[row.Key()] {
				markedIn[r.folder.StudentOf(&row.Person)] = l.semester.relative(name)
			}
		}
	}

	r.noteAssumption("dropped-in-table",
		i18n.New("These students get a grade, although a lab's table marks them as dropped", "这些学生仍有成绩，尽管实验的表格把他们标为已退课"),
		i18n.New(`Write "yes" in the column "dropped" of the roster instead`, `请改在学生名单的 "dropped" 列里写上 "yes"`),
		func(g *Grade) string { return markedIn[g.student] })
}
