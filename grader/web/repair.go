//go:build js && wasm

package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"syscall/js"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
)

// judgeRepair implements the JavaScript function repair(outcomes, task). It decides whether a server of the bug clinic
// is repaired. The arguments are the outcomes that repair.Judge needs, and the JSON of a repair.Task. The module must
// be open as an exam. The result's `run` is the index of the failed run in a.watchableRuns(), or -1 if no replay would
// show a failure.
func (a *app) judgeRepair(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	var task repair.Task
	if err := json.Unmarshal([]byte(args[1].String()), &task); err != nil {
		return nil, fmt.Errorf("the task: %w", err)
	}
	verdict, err := repair.Judge(context.Background(), a.program, res, task, grader.Options{Workers: 1})
	if err != nil {
		return nil, err
	}

	type failedTest struct {
		*grader.TestResult
		Failure *view.Failure `json:"failure"`
	}
	var failed *failedTest
	var outcome *view.Outcome
	run := -1
	if t := verdict.Failed; t != nil {
		failed = &failedTest{t, view.ForPage(t.Failure)}
		if repair.CanRepeat(t) {
			run, outcome = a.failedRun(t)
		}
	}
	return toJSON(struct {
		*repair.Verdict
		Failed  *failedTest   `json:"failed,omitempty"`
		Run     int           `json:"run"`
		Outcome *view.Outcome `json:"outcome,omitempty"`
	}{verdict, failed, run, outcome}), nil
}

// judgeExam implements the JavaScript function exam(outcomes). If a broken rule or a data race fails an exam whose tests
// pass, it returns {broken: {result, runs, run, outcome}}. The list `runs` is a.watchableRuns(), and `run` is
// the index of the failed one. Otherwise it returns {}.
func (a *app) judgeExam(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	verdict, err := repair.JudgeExam(context.Background(), a.program, res, grader.Options{Workers: 1})
	if verdict == nil {
		return toJSON(struct{}{}), err
	}

	run, outcome := a.failedRun(verdict.Failed)
	broken := map[string]any{"result": verdict.Result, "runs": a.watchableRuns(), "run": run, "outcome": outcome}
	return toJSON(map[string]any{"broken": broken}), nil
}

// failedRun returns the run that t.Failure describes: its index in a.watchableRuns(), and its outcome.
func (a *app) failedRun(t *grader.TestResult) (int, *view.Outcome) {
	run := t.Runs[slices.IndexFunc(t.Runs, func(r grader.RunResult) bool { return r.Seed == t.Failure.Seed })]
	index := slices.Index(a.watchableRuns(), grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed})
	return index, new(view.ForOutcome(&grader.Outcome{Run: run, Failure: t.Failure}))
}

// summarizeExam implements the JavaScript function brief({test, functions}). It returns the short explanation of an
// exam's failed test. The function works without a previous call of open().
func summarizeExam(args []js.Value) (any, error) {
	var q struct {
		Test      grader.TestResult `json:"test"`
		Functions []string          `json:"functions"`
	}
	if err := json.Unmarshal([]byte(args[0].String()), &q); err != nil {
		return nil, fmt.Errorf("the failed exam: %w", err)
	}
	if q.Test.Failure == nil {
		return nil, errors.New("the exam's test has no failure")
	}
	return toJSON(repair.Summarize(&q.Test, q.Functions)), nil
}

// watchableRuns returns the runs that the live cluster can play: a.runs, and then those of the judge's scripts.
func (a *app) watchableRuns() []grader.Run { return slices.Concat(a.runs, a.scriptRuns) }
