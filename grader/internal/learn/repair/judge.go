package repair

// This file looks for a mistake in a server that has passed the lab's tests.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

type judge struct {
	program *grader.Program
	options grader.Options
	// learnerCountsVotes is set if the learner wrote the code that handles a voter's reply.
	learnerCountsVotes bool
}

// findMistake judges a result without a failed test. It returns nil if the program breaks no rule and has no data race.
//
// The scripts are cheaper than the lab, but must come after it. A server with a plain bug, such as a wrong majority,
// fails many scripts while they set up their situations, and their titles would name rules that it doesn't break.
func (j judge) findMistake(ctx context.Context, lab *grader.Result) (_ *Verdict, err error) {
	res := lab
	// A broken rule comes with its line, which a failed script may lack. So the scripts run only if there is none yet.
	if firstTest(res, breaksAnyRule) == nil {
		res, err = j.addScripts(ctx, res)
		if err != nil {
			return nil, err
		}
	}
	if err := view.UngradedError(res); err != nil {
		return nil, err
	}
	if v, err := j.findBrokenRule(ctx, res); v != nil || err != nil {
		return v, err
	}

	if err := grader.FindRaces(ctx, j.program, res, j.options); err != nil {
		return nil, err
	}
	lab.RacesUnchecked = res.RacesUnchecked // the caller shows this note next to a pass
	if t := failOneTest(res, dataRaces); t != nil {
		return failedVerdict(res, t, i18n.New(
			"The tests pass, but the server has a data race", "测试都通过了，但服务器存在数据竞争")), nil
	}
	return nil, nil
}

// findBrokenRule returns the verdict for a failed script in res, or else for a rule that a passed run breaks, or nil.
func (j judge) findBrokenRule(ctx context.Context, res *grader.Result) (*Verdict, error) {
	failed := firstTest(res, func(t *grader.TestResult) bool { return t.Status == grader.Failed })
	if err := j.findCauses(ctx, res, failed); err != nil {
		return nil, err
	}
	if failed == nil {
		failed = failOneTest(res, brokenRules)
	}

	switch {
	case failed == nil:
		return nil, nil
	case IsScript(failed):
		failed.Failure.Replay = "" // no command runs a script
		return failedVerdict(res, failed, i18n.Sprintf("The tests pass, but the server breaks this rule: %v",
			"测试都通过了，但服务器违反了这条规则：%v", failed.Title)), nil
	}
	return failedVerdict(res, failed, i18n.New(
		"The tests pass, but the server breaks a rule of Raft", "测试都通过了，但服务器违反了 Raft 的规则")), nil
}

// findCauses finds the lines that made a script fail. If `failed` is nil, it does so for the broken rules in res.
func (j judge) findCauses(ctx context.Context, res *grader.Result, failed *grader.TestResult) error {
	switch {
	case failed == nil:
		res = res.Only(breaksAnyRule)
	case !CanRepeat(failed):
		return nil
	default:
		res = explain.Alone(failed)
	}
	return explain.Failures(ctx, j.program, res, explain.Options{Causes: true})
}

func failedVerdict(res *grader.Result, t *grader.TestResult, headline i18n.Text) *Verdict {
	return &Verdict{Headline: headline, Failed: t, Result: recount(res)}
}

// recount returns res with the totals and the status that follow from its tests.
func recount(res *grader.Result) *grader.Result {
	return res.Only(func(*grader.TestResult) bool { return true })
}

func breaksAnyRule(t *grader.TestResult) bool { return len(brokenRules(t)) > 0 }

// firstTest returns the first test in res that matches, or nil.
func firstTest(res *grader.Result, matches func(*grader.TestResult) bool) *grader.TestResult {
	for _, part := range res.Parts {
		if i := slices.IndexFunc(part.Tests, func(t grader.TestResult) bool { return matches(&t) }); i >= 0 {
			return &part.Tests[i]
		}
	}
	return nil
}

// failOneTest marks one test in which `find` reports a mistake as failed, and returns it. It returns nil if there is no
// such test. It prefers a mistake with a known cause, because the grader traces only one run for each kind of mistake.
func failOneTest(res *grader.Result, find func(*grader.TestResult) []*grader.Failure) *grader.TestResult {
	var test *grader.TestResult
	var failure *grader.Failure
	for _, part := range res.Parts {
		for i := range part.Tests {
			for _, f := range find(&part.Tests[i]) {
				if failure == nil || (failure.Cause == nil && f.Cause != nil) {
					test, failure = &part.Tests[i], f
				}
			}
		}
	}

	if test != nil {
		test.Status = grader.Failed
		test.Points = 0
		test.Failure = failure
	}
	return test
}

// brokenRules returns a failure for each wrong step and each tolerated violation in the runs of t. It omits exceeded
// budgets.
func brokenRules(t *grader.TestResult) (list []*grader.Failure) {
	for _, run := range t.Runs {
		for _, step := range run.WrongSteps {
			f := &grader.Failure{Violation: grader.Violation{
				Kind: check.Safety, Property: string(step.Rule), Seed: run.Seed, Time: step.Time,
				Server: step.Server, Message: step.What,
			}}
			if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == f.Property }); i >= 0 {
				f.Cause = new(run.Causes[i])
				f.Cause.What = i18n.Text{} // it would repeat the message
			}
			list = append(list, f)
		}

		for _, v := range run.Harmless {
			if kind := check.KindOf(v.Property); kind != check.Budget {
				list = append(list, &grader.Failure{
					Violation: grader.Violation{
						Kind: kind, Property: string(v.Property), Seed: run.Seed, Time: v.Time, Server: v.Server,
						Message: v.Message, Expected: v.Expected, Found: v.Found,
					},
					Explanation: grader.Explanation{Cause: v.Cause},
				})
			}
		}
	}
	return list
}

// dataRaces returns a failure for each data race in t.
func dataRaces(t *grader.TestResult) (list []*grader.Failure) {
	for _, r := range t.Races {
		list = append(list, &grader.Failure{
			Violation: grader.Violation{
				Kind: check.Fault, Property: check.RaceFreedom, Seed: r.Seed, Time: r.Time, Server: r.Server,
				Message: i18n.Sprintf("%v. %v %v", "%v。%v%v", r.Title(), r.Accesses[0].What, r.Accesses[1].What),
			},
			Explanation: grader.Explanation{Hints: []i18n.Text{r.Advice}},
		})
	}
	return list
}
