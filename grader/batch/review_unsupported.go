package batch

import (
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// isUnsupported reports whether a student has no grade because their code is written for an unknown course year or a
// newer Go.
func (g *Grade) isUnsupported() bool {
	return g.Verdict == Ungraded && g.record != nil && g.record.Unsupported
}

// checkUnsupported lists the students for whom isUnsupported is true, with one note for each reason. A student can
// cause this on purpose, so the note stays until they have a grade.
func (r *review) checkUnsupported() {
	var examples []*Record
	students := make(map[i18n.Text][]i18n.Text) // by reason
	for _, g := range r.Students {
		if !g.isUnsupported() {
			continue
		}
		reason := g.record.Reason
		if students[reason] == nil {
			examples = append(examples, g.record)
		}
		students[reason] = append(students[reason], i18n.Verbatim(formatStudents(g.student)))
	}

	oneLine := func(s string) string { return strings.ReplaceAll(s, "\n", " ") }
	for _, record := range examples {
		advice := i18n.New(oneLine(record.Advice.In("en")), oneLine(record.Advice.In("zh")))
		r.addUnresolved(i18n.Sprintf(
			"Not graded: %s (%v). %v. Then add --regrade. In a batch, the course year is the course file's setting edition. "+
				"If the student changed the course's files, ask for another submission, or set their attempt or points in the course file",
			"没有评分：%s（%v）。%v。然后加上 --regrade。批量评分时，课程年份由课程文件的 edition 设置。"+
				"如果是学生改动了课程的文件，请让其重新提交，或在课程文件里设置其 attempt 或 points",
			i18n.Join(students[record.Reason], comma), record.Reason, advice))
	}
}
