//go:build js && wasm

package main

import (
	"context"
	"syscall/js"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/progress"
)

// trackers has the gradings of each lab. A service's gradings on its own Raft and on the reference Raft are kept apart.
type trackers map[string]*progress.Tracker

// review(outcomes, lang) returns the verdict with all its causes, and what has changed since the reviews of earlier
// code. The page shows it next to the verdict from result, which stays as it is.
func (a *app) review(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	if err := explain.Failures(context.Background(), a.program, res, explain.Options{Causes: true, Vet: a.vetFindings}); err != nil {
		return nil, err
	}
	key := res.Lab + " " + string(res.Raft)
	if a.progress[key] == nil {
		a.progress[key] = new(progress.Tracker)
	}
	return toJSON(struct {
		Result *grader.Result    `json:"result"`
		Change *progress.Summary `json:"change"`
	}{res, a.progress[key].Add(res).Summary(optionalString(args, 1))}), nil
}
