package view

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// EnforceAdvice is like [grader.Lab.EnforceAdvice], but also explains the failure that the advice turns into.
func EnforceAdvice(lab *grader.Lab, t *grader.TestResult) *grader.TestResult {
	failed := lab.EnforceAdvice(t)
	if failed == t {
		return t
	}

	f := failed.Failure
	if f.Property == check.RaceFreedom {
		f.Explanation = grader.Explanation{Hints: []i18n.Text{t.Races[0].Advice}}
		return failed
	}

	var cause *grader.Cause
	if harmless := failed.FailingRun().Harmless; len(harmless) > 0 && harmless[0].Message == f.Message {
		cause = harmless[0].Cause
	}
	hints, _ := lab.HintsFor(f.Property)
	f.Explanation = grader.Explanation{Cause: cause, Hints: diagnosis.LimitHints(lab, hints)}
	return failed
}
