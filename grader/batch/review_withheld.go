package batch

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/explain/ranking"
)

// checkWithheld lists the students whose code failed a test after it had asked for something that the sandbox lacks,
// such as a large file. That code may pass under "go test".
func (r *review) checkWithheld() {
	f := r.folder
	r.noteAssumption("withheld",
		i18n.New("A submission fails tests in which it asked for something that go test provides, but the sandbox doesn't",
			"提交在一些测试中失败，而它在这些测试里要用的东西 go test 会提供，沙箱却没有"),
		i18n.New("The student's feedback begins with the reason. If only a file's name was stored, add the download again. "+
			"Otherwise ask for another submission, or set the student's points in the course file",
			"原因写在该学生反馈的开头。如果保存下来的只有文件名，请重新添加下载文件。否则请让其重新提交，或在课程文件里设置其 points"),
		func(g *Grade) string {
			if f.setsPoints(g) {
				return ""
			}
			var names []string
			for _, a := range f.candidates(g.student) {
				_, record := f.entry(g.student, a)
				names = append(names, withheldNames(record)...)
			}
			slices.Sort(names)
			return joinFirstTen(slices.Compact(names))
		})
}

// withheldNames returns the names of what the sandbox withheld from a record's failing tests.
func withheldNames(record *Record) (names []string) {
	if record == nil || record.Result == nil {
		return nil
	}
	for _, t := range ranking.FailingTests(record.Result) {
		for _, w := range t.Failure.Withheld {
			names = append(names, w.Name)
		}
	}
	return names
}
