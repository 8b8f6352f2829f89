//go:build js && wasm

package web

// This file explains and records the single run that a page displays.

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/vet"
)

var errNoReference = errors.New("the service is not built on the reference Raft yet")

type analyzedFailure struct {
	*view.Failure
	NeedsReference bool `json:"needsReference,omitempty"`
}

// cause implements the JavaScript function cause(i, outcome). It returns the failure of run i, with its cause if the
// analysis finds one.
//
// Only the page can start the compiler. If the analysis needs the service on the reference Raft, the failure therefore
// has the flag needsReference. The page then builds that module and calls compare().
func (a *app) cause(i int, outcome grader.Outcome) (analyzedFailure, error) {
	t, err := a.failedTest(i, outcome)
	if err != nil {
		return analyzedFailure{}, err
	}

	needsReference := false
	options := explain.Options{Causes: true}
	if a.opened.Files != nil && !grader.Raft(a.opened.Raft).IsReference() {
		options.OnReference = func() (*grader.Program, error) {
			needsReference = true
			return nil, errNoReference
		}
	}
	options.Vet = func() []vet.Finding {
		if needsReference {
			return nil // compare() adds the finding, so that the evidence has the same order as in the terminal
		}
		return a.vetFindings()
	}
	if err := explain.Failures(context.Background(), a.program, explain.Alone(t), options); err != nil {
		return analyzedFailure{}, err
	}
	return analyzedFailure{view.ForPage(t.Failure), needsReference}, nil
}

// compare implements the JavaScript function compare(i, outcome, failure, module). It completes a failure from cause()
// by repeating the test on the reference Raft. The module is undefined if the service doesn't build that way.
func (a *app) compare(i int, outcome grader.Outcome, explained grader.Failure, wasm lazyBytes) (view.Failure, error) {
	t, err := a.failedTest(i, outcome)
	if err != nil {
		return view.Failure{}, err
	}
	explained.Seed = t.Failure.Seed // JavaScript rounds a large seed
	t.Failure = &explained

	options := explain.Options{Vet: a.vetFindings}
	if wasm != nil {
		options.OnReference = func() (*grader.Program, error) { return a.loadOnReference(wasm()) }
	}
	if err := explain.Failures(context.Background(), a.program, explain.Alone(t), options); err != nil {
		return view.Failure{}, err
	}
	return *view.ForPage(t.Failure), nil
}

// failedTest returns a test that consists of run i, given that run's outcome.
func (a *app) failedTest(i int, out grader.Outcome) (*grader.TestResult, error) {
	r, err := a.runAt(i)
	if err != nil {
		return nil, err
	}
	if out.Failure == nil {
		return nil, fmt.Errorf("run %d did not fail", i)
	}
	return &grader.TestResult{Part: r.Part, Name: r.Test, Runs: []grader.RunResult{out.Run}, Failure: out.Failure}, nil
}

// recording implements the JavaScript function recording(run). It repeats a run, and returns the trace, the messages
// and the variables that "grade view" puts into its HTML replay.
func (a *app) recording(r grader.Run) (json.RawMessage, error) {
	if a.program == nil {
		return nil, errNotOpen
	}

	rec, err := recording.New(context.Background(), a.program, r, 0)
	if err != nil {
		return nil, err
	}
	trace, err := rec.Outcome.Trace.Encode()
	if err != nil {
		return nil, err
	}
	variables, err := rec.VariablesWithLogs(context.Background())
	if err != nil {
		return nil, err
	}

	page := report.ReplayPage{
		Test: &grader.TestResult{Part: r.Part, Name: r.Test}, Run: &rec.Outcome.Run, Trace: trace, Variables: variables,
	}
	var text bytes.Buffer
	err = page.WriteJSON(&text)
	return text.Bytes(), err
}
