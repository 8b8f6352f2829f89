//go:build js && wasm

package web

import (
	"context"
	"syscall/js"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/progress"
)

// trackers remembers earlier gradings, so that app.review can report the learner's progress. The key consists of the
// lab and the Raft implementation, as in "kv reference". So gradings of a service on the learner's Raft are never
// compared with gradings on the reference Raft.
type trackers map[string]*progress.Tracker

// A reviewedResult is a result with the problems that the terminal's report would show.
type reviewedResult struct {
	*grader.Result
	Problems []view.Problem `json:"problems"`
}

// review implements the JavaScript function review(outcomes, lang). It returns the verdict with the causes of all
// failures, and a summary of the changes since earlier reviews. The website shows both in addition to the plain
// verdict from result().
func (a *app) review(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}

	options := explain.Options{Causes: true, Vet: a.vetFindings}
	if err := explain.Failures(context.Background(), a.program, res, options); err != nil {
		return nil, err
	}

	// A scenario isn't one of the lab's tests, so it says nothing about the learner's progress in them.
	var change *progress.Summary
	if a.opened.Scenario == "" {
		key := res.Lab + " " + string(res.Raft)
		if a.progress[key] == nil {
			a.progress[key] = new(progress.Tracker)
		}
		change = a.progress[key].Add(res).Summary(optionalString(args, 1))
	}
	return toJSON(struct {
		Result reviewedResult    `json:"result"`
		Change *progress.Summary `json:"change"`
	}{reviewedResult{res, view.Problems(res)}, change}), nil
}
