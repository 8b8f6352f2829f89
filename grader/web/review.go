//go:build js && wasm

package web

import (
	"context"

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

// A review is the result of the JavaScript function review().
type review struct {
	Result reviewedResult    `json:"result"`           // its problems lack the data races
	Change *progress.Summary `json:"change,omitempty"` // nil if nothing has changed since earlier reviews
}

// review implements the JavaScript function review(outcomes, lang). It returns the verdict with the causes of all
// failures, and a summary of the changes since earlier reviews. The website shows both in addition to the plain
// verdict from result().
func (a *app) review(outcomes outcomeList, lang string) (review, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return review{}, err
	}

	options := explain.Options{Causes: true, Vet: a.vetFindings}
	if err := explain.Failures(context.Background(), a.program, res, options); err != nil {
		return review{}, err
	}

	// A scenario isn't one of the lab's tests, so it says nothing about the learner's progress in them.
	var change *progress.Summary
	if a.opened.Scenario == "" {
		key := res.Lab + " " + string(res.Raft)
		if a.progress[key] == nil {
			a.progress[key] = new(progress.Tracker)
		}
		change = a.progress[key].Add(res).Summary(lang)
	}
	return review{reviewedResult{res, view.Problems(res)}, change}, nil
}
