//go:build js && wasm

package web

// This file tells the website which runs to execute. Each web worker has its own copy of the schedule, because it can't
// ask a worker that is in the middle of a run. The website passes each outcome to all copies.

import (
	"encoding/json"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/blame"
	"github.com/raftlab/raftlab/grader/internal/progress"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// mayStopEarly reports whether the grading may skip its last tests. As in the terminal, it may not if the learner asked
// for all tests or for a number of seeds. Neither may an exercise's check, whose last tests identify the wrong exercise.
func (o openRequest) mayStopEarly(lab *grader.Lab) bool {
	checksExercises := slices.ContainsFunc(lab.Parts, func(p *script.Part) bool { return p.Name == blame.OwnPart })
	return !o.All && o.Seeds == 0 && !checksExercises
}

// startSchedule sets a.schedule for the selected tests. A damaged list of last failures counts as empty.
func (a *app) startSchedule(lastFailures string) (err error) {
	a.lastFailures = nil
	if json.Unmarshal([]byte(lastFailures), &a.lastFailures) != nil {
		a.lastFailures = nil
	}

	// The learner may cancel the grading to fix its first failure, so remember that one without waiting for the result.
	failed := false
	rememberFirst := func(p grader.Progress) {
		if p.Failed != nil && !failed {
			failed = true
			a.lastFailures = progress.LastFailures(a.lastFailures, explain.Alone(p.Failed))
		}
	}
	a.schedule, err = a.program.Schedule(a.spec, grader.Options{First: a.lastFailures, Progress: rememberFirst})
	return err
}

type finishedRun struct {
	Index   int            `json:"index"`
	Outcome grader.Outcome `json:"outcome"`
}

type scheduleUpdate struct {
	Pending      []int  `json:"pending"`      // the runs that the verdict still needs
	LastFailures string `json:"lastFailures"` // for the next call of open()
}

// updateSchedule implements the JavaScript function schedule(finished). It takes the runs that have finished since the
// last call.
func (a *app) updateSchedule(finished []finishedRun) (scheduleUpdate, error) {
	if a.program == nil {
		return scheduleUpdate{}, errNotOpen
	}
	for _, run := range finished {
		if _, err := a.runAt(run.Index); err != nil {
			return scheduleUpdate{}, err
		}
		a.schedule.Finish(run.Index, &run.Outcome)
	}
	return scheduleUpdate{Pending: a.schedule.Pending(), LastFailures: toJSON(a.lastFailures)}, nil
}
