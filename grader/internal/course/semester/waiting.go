package semester

import (
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Waiting describes the rows and reports that the uploads leave out, because an open question may affect them.
type Waiting struct {
	Rows int `json:"rows"` // the number of new and changed grades that wait
	// Students has the IDs of all who get no report, including those whose grade is the same as in the export.
	Students []string `json:"students,omitempty"`
}

// Waiting returns what waits in all labs. Each student is named as for --confirm, such as "lab3/ada".
func (o *Outcome) Waiting() (all Waiting) {
	for _, lab := range o.Labs {
		all.Rows += lab.Waiting.Rows
		for _, id := range lab.Waiting.Students {
			all.Students = append(all.Students, lab.Name+"/"+id)
		}
	}
	return all
}

// Text says how many rows wait, for whom, and how to release them.
func (w Waiting) Text() i18n.Text { return w.describe(strings.Join(w.Students, ", ")) }

// Summary is like Text, but names only the first students.
func (w Waiting) Summary() i18n.Text {
	const most = 5
	if len(w.Students) <= most {
		return w.Text()
	}
	return w.describe(strings.Join(w.Students[:most], ", ") + ", …")
}

func (w Waiting) describe(names string) i18n.Text {
	state := i18n.Sprintf("Rows that wait: %d. Open questions hold back the grades and reports of %s. ",
		"暂缓上传的行：%d 行。因为还有待解决的问题，上传文件不含 %s 的成绩和报告。", w.Rows, names)
	if w.Rows == 0 { // the export already has these students' grades
		state = i18n.Sprintf("No row waits, but open questions hold back the reports of %s. ",
			"没有暂缓上传的行，但因为还有待解决的问题，上传文件不含 %s 的报告。", names)
	}
	return state.Add(i18n.Sprintf("To release them, correct or confirm what %s lists, and grade again.",
		"请改正或确认 %s 列出的问题，再重新评分。", QuestionsFile))
}
