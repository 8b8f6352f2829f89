package report

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// writeUnbuilt explains why some tests couldn't run, if they need a package that doesn't build. e may be nil.
func (r *Report) writeUnbuilt(res *grader.Result, e *submission.Error, firstIsLast bool) {
	if e == nil {
		return
	}

	var names []string // a part's name stands for all its tests
	for _, p := range res.Parts {
		var tests []string
		for _, t := range p.Tests {
			if t.BuildError != nil {
				tests = append(tests, t.ID())
			}
		}
		if len(tests) > 0 && len(tests) == len(p.Tests) {
			tests = []string{p.Name}
		}
		names = append(names, tests...)
	}

	r.printf("\n")
	r.writeBuildError(e, firstIsLast)
	if names == nil { // a course file hides the tests
		return
	}
	r.printf("\n")
	r.writeSentence(i18n.Sprintf(
		"These tests need that code, so they didn't run and earn no points: %s.",
		"以下测试需要这些代码，所以没有运行，也不得分：%s。", r.join(names)), r.style.plain)
}
