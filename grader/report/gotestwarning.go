package report

// This file warns that "go test" may fail where our tests have passed. MIT's tests run longer than ours, and with new
// timing each time, so they can turn a mistake that did no damage here into a failure.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// exposedSteps and exposedProperties list the mistakes that MIT's tests can expose. Others, such as an unsaved vote,
// need a crash at an instant that those tests hardly ever hit.
var (
	exposedSteps      = []observer.Rule{observer.EntryDropped, observer.LogGap, observer.SecondVote, observer.VoteForOldLog}
	exposedProperties = []check.Property{
		check.TermMonotonicity, check.CommitWithoutMajority, check.LeaderStability, check.KillStops,
	}
)

// goTestWarning returns the first reason why "go test" may fail although a test has passed here, or an empty text.
func goTestWarning(res *grader.Result) i18n.Text {
	if len(res.GoTestProblems) > 0 {
		return i18n.Text{}
	}

	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	for _, t := range append(tests, res.Further...) {
		if t.InCourse == nil || t.Status != grader.Passed {
			continue
		}
		for _, run := range t.Runs {
			if risk := riskIn(run, *t.InCourse); !risk.IsZero() {
				return i18n.Sprintf(
					"But go test may fail where grade passes. Seen in %s: %v",
					"但 grade 通过的测试在 go test 中仍可能失败。在 %s 中发现：%v", t.ID(), risk)
			}
		}
	}
	return i18n.Text{}
}

// riskIn describes a mistake in a passing run that MIT's tests can expose, or returns an empty text.
func riskIn(run grader.RunResult, inCourse bool) i18n.Text {
	// Extra tests provoke mistakes with faults that MIT's tests lack. But a late reply is enough to set a term back.
	for _, v := range run.Harmless {
		if v.Property == check.TermMonotonicity || (inCourse && slices.Contains(exposedProperties, v.Property)) {
			return v.Message
		}
	}
	if !inCourse {
		return i18n.Text{}
	}

	for _, step := range run.WrongSteps {
		if slices.Contains(exposedSteps, step.Rule) {
			return step.What
		}
	}
	for _, m := range run.Budgets {
		if m.Advice != "" && m.Used > m.Limit && check.KindOf(m.Advice) == check.Liveness {
			return i18n.Sprintf("%v is %.0f %v", "%v为 %.0f %v", m.Name, m.Used, m.Unit)
		}
	}
	return i18n.Text{}
}
