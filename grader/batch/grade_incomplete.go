package batch

// This file handles results in which a test has no verdict, because one of our scripts stopped with an error. Zero
// points would charge the student for our bug, and full points would reward a submission that provokes it. So the
// student has no grade until the instructor decides. The record itself is Graded, because a retry would end the same
// way, and because the course file may not count that test.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

var incompleteRemedy = i18n.New(
	"Please report the bug, and use --regrade once it is fixed. Until then, you can set the student's points, or list the "+
		"test in tests.drop or tests.full_marks. Read the code first, because a submission can provoke such an error",
	"请报告这个缺陷，修复后用 --regrade 重新评分。在此之前，可以设置该学生的 points，或把这项测试列入 tests.drop 或 "+
		"tests.full_marks。请先读一下代码，因为提交也可能故意引发这种错误")

// withholdIfIncomplete makes g Ungraded if a test that counts has no verdict. The reason may name a hidden test, so it
// is only for the instructor.
func (g *Grade) withholdIfIncomplete() {
	var open []TestGrade
	for _, t := range g.Tests {
		if t.Status == grader.NotGraded && t.result.Failure != nil {
			open = append(open, t)
		}
	}
	if len(open) == 0 {
		return
	}

	g.Verdict = verdict.Ungraded
	g.Reason = open[0].result.Failure.Message
	for _, t := range open[1:] {
		g.Reason = g.Reason.Add(i18n.Sprintf("; also %s/%s", "；还有 %s/%s", t.Part, t.Name))
	}
}

// isIncomplete reports whether g is Ungraded although its tests ran.
func (g *Grade) isIncomplete() bool {
	return g.Verdict == verdict.Ungraded && g.record != nil && g.record.Result != nil
}
