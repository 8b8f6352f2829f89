//go:build js && wasm

package web

import (
	"context"
	"errors"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
)

// A repairVerdict is the result of the JavaScript function repair().
type repairVerdict struct {
	*repair.Verdict
	Failed *failedTest `json:"failed,omitempty"`
	// Run is the index of the failed run in a.watchableRuns(), or -1 if no replay would show a failure.
	Run     int           `json:"run"`
	Outcome *view.Outcome `json:"outcome,omitempty"`
}

type failedTest struct {
	*grader.TestResult
	Failure *view.Failure `json:"failure"`
}

// judgeRepair implements the JavaScript function repair(outcomes, task). It passes the tests' outcomes to
// repair.Judge, which decides whether the learner has repaired a server of the bug clinic. The module must be open as
// an exam.
func (a *app) judgeRepair(outcomes outcomeList, task repair.Task) (repairVerdict, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return repairVerdict{}, err
	}
	verdict, err := repair.Judge(context.Background(), a.program, res, task, grader.Options{Workers: 1})
	if err != nil {
		return repairVerdict{}, err
	}

	out := repairVerdict{Verdict: verdict, Run: -1}
	if t := verdict.Failed; t != nil {
		out.Failed = &failedTest{t, view.ForPage(t.Failure)}
		if repair.CanRepeat(t) {
			out.Run, out.Outcome = a.failedRun(t)
		}
	}
	return out, nil
}

// A brokenRule is an exam's result after a broken rule or a data race has failed it.
type brokenRule struct {
	Result  *grader.Result `json:"result"`
	Runs    []grader.Run   `json:"runs"` // a.watchableRuns()
	Run     int            `json:"run"`  // the index of the failed run
	Outcome *view.Outcome  `json:"outcome"`
}

// judgeExam implements the JavaScript function exam(outcomes). It returns nil unless a broken rule or a data race
// fails an exam whose tests pass.
func (a *app) judgeExam(outcomes outcomeList) (*brokenRule, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return nil, err
	}
	verdict, err := repair.JudgeExam(context.Background(), a.program, res, grader.Options{Workers: 1})
	if verdict == nil {
		return nil, err
	}

	run, outcome := a.failedRun(verdict.Failed)
	return &brokenRule{Result: verdict.Result, Runs: a.watchableRuns(), Run: run, Outcome: outcome}, nil
}

// failedRun returns the run that t.Failure describes: its index in a.watchableRuns(), and its outcome.
func (a *app) failedRun(t *grader.TestResult) (int, *view.Outcome) {
	run := t.Runs[slices.IndexFunc(t.Runs, func(r grader.RunResult) bool { return r.Seed == t.Failure.Seed })]
	index := slices.Index(a.watchableRuns(), grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed})
	return index, new(view.ForOutcome(&grader.Outcome{Run: run, Failure: t.Failure}))
}

// A briefQuestion has the failed test of an exam, and the names of the functions that the exam asks for.
type briefQuestion struct {
	Test      grader.TestResult `json:"test"`
	Functions []string          `json:"functions"`
}

// summarizeExam implements the JavaScript function brief(question). It returns the short explanation of an exam's
// failed test. The function works without a previous call of open().
func summarizeExam(question briefQuestion) (repair.Brief, error) {
	if question.Test.Failure == nil {
		return repair.Brief{}, errors.New("the exam's test has no failure")
	}
	return repair.Summarize(&question.Test, question.Functions), nil
}

// watchableRuns returns the runs that the live cluster can play: a.runs, and then those of the judge's scripts.
func (a *app) watchableRuns() []grader.Run { return slices.Concat(a.runs, a.scriptRuns) }
