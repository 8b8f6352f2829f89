// Package repair decides whether a learner has repaired a server of the bug clinic (labs/clinic). The grade command
// and the website both use it.
//
// A server is repaired if it passes all tests of the Raft lab, breaks no rule of Raft in any of their runs, and has no
// data race. That is stricter than full points. The lab tolerates a broken rule that did no damage, because a student's
// design may make up for it elsewhere. In the clinic, the rest of the server is ours, and makes up for nothing. Advice
// about efficiency, such as the number of RPCs, doesn't count against a repair.
//
// Both callers run the case's own test first, so that the learner sees its result at once. If it passes, they run the
// whole lab and call [Judge].
//
// An exam of the guided steps also puts a few of the learner's functions into our server, so [JudgeExam] applies the
// same standard. An exam has only a part of the lab's tests, so it adds a script for each of its rules.
package repair

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/explain/advice"
	"github.com/raftlab/raftlab/internal/protocol/propertyname"
)

// A Verdict is the decision about a repair or an exam.
type Verdict struct {
	// Headline states the decision in one sentence, without a period.
	Headline i18n.Text `json:"headline"`
	// Failed is the test to show to the learner, or nil if the server is repaired.
	Failed *grader.TestResult `json:"failed,omitempty"`
	// Result is the lab's result, in which Failed counts as a failed test.
	Result *grader.Result `json:"-"`
}

var breaksRule = i18n.New("The tests pass, but the server breaks a rule of Raft", "测试都通过了，但服务器违反了 Raft 的规则")

// Judge decides whether p is repaired. res must be p's result in the whole Raft lab, and Judge modifies it. The
// parameter `file` is the path of the learner's file in p.
func Judge(ctx context.Context, p *grader.Program, res *grader.Result, file string, o grader.Options) (*Verdict, error) {
	if err := explain.Failures(ctx, p, res, explain.Options{Causes: true}); err != nil {
		return nil, err
	}

	var v *Verdict
	var err error
	if t := report.FixFirst(res); t != nil {
		v = failedVerdict(res, t, i18n.New(
			"The case's test passes, but another test fails", "本病例的测试通过了，但另一个测试失败了"))
	} else {
		v, err = findMistake(ctx, p, res, o)
		if err != nil {
			return nil, err
		}
	}
	if v == nil {
		return &Verdict{Headline: i18n.New("You have repaired the server", "服务器修好了"), Result: res}, nil
	}
	hideOtherFiles(v.Failed.Failure, file)
	return v, nil
}

// findMistake judges a result without a failed test. It returns nil if p breaks no rule and has no data race.
func findMistake(ctx context.Context, p *grader.Program, res *grader.Result, o grader.Options) (*Verdict, error) {
	if err := advice.UngradedError(res); err != nil {
		return nil, err
	}
	if t := failOneTest(res, brokenRules); t != nil {
		return failedVerdict(res, t, breaksRule), nil
	}

	if err := grader.FindRaces(ctx, p, res, o); err != nil {
		return nil, err
	}
	if t := failOneTest(res, dataRaces); t != nil {
		return failedVerdict(res, t, i18n.New(
			"The tests pass, but the server has a data race", "测试都通过了，但服务器存在数据竞争")), nil
	}
	return nil, nil
}

func failedVerdict(res *grader.Result, t *grader.TestResult, headline i18n.Text) *Verdict {
	return &Verdict{Headline: headline, Failed: t, Result: recount(res)}
}

// recount returns res with the totals and the status that follow from its tests.
func recount(res *grader.Result) *grader.Result {
	return res.Only(func(*grader.TestResult) bool { return true })
}

// hideOtherFiles removes the quotes of all code but the learner's from f. That code is correct, and solves the lab.
func hideOtherFiles(f *grader.Failure, file string) {
	f.Activity = nil
	for i := range f.Steps {
		f.Steps[i].Code, f.Steps[i].Built = "", ""
	}
	if f.Cause == nil {
		return
	}

	cause := *f.Cause
	cause.Lines, cause.Others = nil, nil
	for _, line := range f.Cause.Lines {
		if line.File == file {
			cause.Lines = append(cause.Lines, line)
		}
	}
	cause.Paths = nil
	for _, path := range f.Cause.Paths {
		lines := path.Lines
		path.Lines = nil
		for _, line := range lines {
			if line.File == file {
				path.Lines = append(path.Lines, line)
			}
		}
		if path.Lines != nil {
			cause.Paths = append(cause.Paths, path)
		}
	}

	f.Cause = &cause
	if cause.Lines == nil && cause.What.IsZero() {
		f.Cause = nil
	}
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
			f := &grader.Failure{
				Kind: check.Safety, Property: string(step.Rule), Seed: run.Seed, Time: step.Time, Server: step.Server,
				Message: step.What,
			}
			if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == f.Property }); i >= 0 {
				f.Cause = new(run.Causes[i])
				f.Cause.What = i18n.Text{} // it would repeat the message
			}
			list = append(list, f)
		}

		for _, v := range run.Harmless {
			if kind := check.KindOf(v.Property); kind != check.Budget {
				list = append(list, &grader.Failure{
					Kind: kind, Property: string(v.Property), Seed: run.Seed, Time: v.Time, Server: v.Server,
					Message: v.Message, Expected: v.Expected, Found: v.Found, Cause: v.Cause,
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
			Kind: check.Fault, Property: propertyname.RaceFreedom, Seed: r.Seed, Time: r.Time, Server: r.Server,
			Message: i18n.Sprintf("%v. %v %v", "%v。%v%v", r.Title(), r.Accesses[0].What, r.Accesses[1].What),
			Hints:   []i18n.Text{r.Advice},
		})
	}
	return list
}
