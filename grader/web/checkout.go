//go:build js && wasm

package web

// This file serves the page that tests a checkout of MIT's course.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"syscall/js"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/wording"
	"github.com/raftlab/raftlab/labs"
)

// listCheckout implements the JavaScript function contents(files). It returns the checkout's year, labs and parts.
func (a *app) listCheckout(args []js.Value) (any, error) {
	var files map[string]string
	if err := json.Unmarshal([]byte(args[0].String()), &files); err != nil {
		return nil, fmt.Errorf("the files: %w", err)
	}
	checkout, err := toFS(files)
	if err != nil {
		return nil, err
	}

	var all []*grader.Lab
	for _, name := range labs.Names {
		lab, err := a.openLab(name)
		if err != nil {
			return nil, err
		}
		all = append(all, lab)
	}

	contents, err := courselabs.List(checkout, all)
	if err != nil {
		return nil, err
	}
	return toJSON(contents), nil
}

// analyze implements the JavaScript function analyze(outcomes, milliseconds, onReference). It explains the failures,
// and keeps the result for report(). The second argument is the duration of the grading. The optional third one is the
// module of the same service on the reference Raft. It returns the problems, and the failure to fix first.
func (a *app) analyze(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	res.Timing.Run = time.Duration(args[1].Int()) * time.Millisecond
	res.Timing.Total += res.Timing.Run

	options := explain.Options{Causes: true, Variables: true, Vet: a.vetFindings}
	if module := args[2]; module.Truthy() {
		options.OnReference = func() (*grader.Program, error) { return a.loadOnReference(bytesFromJS(module)) }
	}
	if err := explain.Failures(context.Background(), a.program, res, options); err != nil {
		return nil, err
	}

	a.analyzed = res
	analysis := map[string]any{"problems": view.Problems(res)}
	if t := report.FixFirst(res); t != nil {
		analysis["test"] = t.Part + "/" + t.Name
		analysis["failure"] = view.ForPage(t.Failure)
	}
	return toJSON(analysis), nil
}

// loadOnReference loads a module that contains the open program's service on top of the reference Raft.
func (a *app) loadOnReference(wasm []byte) (*grader.Program, error) {
	o := a.opened
	o.Hash = ""
	o.Raft = string(grader.ReferenceRaft)

	// Loading replaces the app's tree, which the analysis of the open program still needs.
	other := &app{lib: a.lib, labs: a.labs}
	p, err := other.load(o, a.program.Lab(), wasm)
	if err != nil {
		return nil, err
	}
	return explain.Watch(p), nil
}

var errNotAnalyzed = errors.New("no result was analyzed")

// addWarnings implements the JavaScript function warn(). It adds the data races to the result of analyze(), and also
// the findings of vet if all tests passed. Its result is that of races().
func (a *app) addWarnings([]js.Value) (any, error) {
	res := a.analyzed
	if res == nil {
		return nil, errNotAnalyzed
	}

	if err := grader.FindRaces(context.Background(), a.program, res, grader.Options{Workers: 1}); err != nil {
		return nil, err
	}
	if res.Status == grader.Passed {
		explain.AddFindings(a.program.Lab(), res, a.vetFindings)
	}
	return racesJSON(res), nil
}

// A reportRequest is the argument of the JavaScript function report().
type reportRequest struct {
	Lang    string            `json:"lang"`
	Width   int               `json:"width"`
	Verbose bool              `json:"verbose"`
	Hints   int               `json:"hints"`
	Files   map[string]string `json:"files"` // the code from which the report quotes
	// BuildError, if not nil, is reported instead of the result of analyze().
	BuildError *errorResponse `json:"buildError"`
}

// writeReport implements the JavaScript function report(request). It returns the text report, with ANSI colors.
func (a *app) writeReport(args []js.Value) (any, error) {
	var r reportRequest
	if err := json.Unmarshal([]byte(args[0].String()), &r); err != nil {
		return nil, fmt.Errorf("the request for a report: %w", err)
	}
	code, err := toFS(r.Files)
	if err != nil {
		return nil, err
	}

	var text strings.Builder
	out := report.New(&text, report.Options{
		Lang: r.Lang, Width: r.Width, Verbose: r.Verbose, Hints: r.Hints,
		Color: true, WholeParts: true, Code: code, WithFlags: a.withFlags, Replay: a.replayCommand,
	})
	switch e := r.BuildError; {
	case e != nil:
		out.Error(&submission.Error{Kind: e.Kind, Problems: e.Problems, More: e.More})
	case a.analyzed != nil:
		out.Result(a.analyzed)
	default:
		return nil, errNotAnalyzed
	}
	return toJSON(text.String()), nil
}

// replayCommand returns the command that repeats a run of a test in a terminal.
func (a *app) replayCommand(t *grader.TestResult, seed uint64) string {
	return a.withFlags("grade " + wording.RunArguments(t.Part+"/"+t.Name, seed))
}

// withFlags completes a command that the report suggests, so that it works in the root of the checkout.
func (a *app) withFlags(command string) string {
	if lab := a.program.Lab().Name; lab != labs.Names[0] {
		command += " --lab " + lab
	}
	return command + a.analyzed.Raft.Flag()
}
