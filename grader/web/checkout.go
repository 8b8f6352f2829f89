//go:build js && wasm

package web

// This file serves the page that tests a checkout of MIT's course.

import (
	"cmp"
	"context"
	"errors"
	"strings"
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
func (a *app) listCheckout(files map[string]string) (courselabs.Contents, error) {
	checkout, err := toFS(files)
	if err != nil {
		return courselabs.Contents{}, err
	}

	var all []*grader.Lab
	for _, name := range labs.Names {
		lab, err := a.openLab(name)
		if err != nil {
			return courselabs.Contents{}, err
		}
		all = append(all, lab)
	}

	contents, err := courselabs.List(checkout, all)
	if err != nil {
		return courselabs.Contents{}, err
	}
	return *contents, nil
}

// An analysis is the result of the JavaScript function analyze().
type analysis struct {
	Problems []view.Problem `json:"problems"`
	// Test is the test to fix first, and Failure its explained failure. Both are empty if no test failed.
	Test    string        `json:"test,omitempty"`
	Failure *view.Failure `json:"failure,omitempty"`
}

// analyze implements the JavaScript function analyze(outcomes, milliseconds, onReference). It explains the failures,
// and keeps the result for report(). The second argument is the duration of the grading. The optional third one is the
// module of the same service on the reference Raft. It returns the problems, and the failure to fix first.
func (a *app) analyze(outcomes outcomeList, milliseconds float64, onReference lazyBytes) (analysis, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return analysis{}, err
	}
	res.Timing.Run = time.Duration(milliseconds) * time.Millisecond
	res.Timing.Total += res.Timing.Run

	options := explain.Options{Causes: true, Variables: true, Vet: a.vetFindings}
	if onReference != nil {
		options.OnReference = func() (*grader.Program, error) { return a.loadOnReference(onReference()) }
	}
	if err := explain.Failures(context.Background(), a.program, res, options); err != nil {
		return analysis{}, err
	}

	a.analyzed = res
	out := analysis{Problems: view.Problems(res)}
	if t := report.FixFirst(res); t != nil {
		out.Test = t.ID()
		out.Failure = view.ForPage(t.Failure)
	}
	return out, nil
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
func (a *app) addWarnings() (raceCheck, error) {
	res := a.analyzed
	if res == nil {
		return raceCheck{}, errNotAnalyzed
	}

	if err := grader.FindRaces(context.Background(), a.program, res, grader.Options{Workers: 1}); err != nil {
		return raceCheck{}, err
	}
	if res.Status == grader.Passed {
		explain.AddFindings(a.program.Lab(), res, a.vetFindings)
	}
	return raceCheckOf(res), nil
}

// A reportRequest is the argument of the JavaScript function report().
type reportRequest struct {
	Lang    string            `json:"lang"`
	Width   int               `json:"width"`
	Verbose bool              `json:"verbose"`
	Hints   int               `json:"hints"`
	Files   map[string]string `json:"files"` // the code from which the report quotes
	// LastBegun is the field of that name in the result of contents().
	LastBegun string `json:"lastBegun"`
	// BuildError, if not nil, is reported instead of the result of analyze().
	BuildError *errorResponse `json:"buildError,omitempty"`
}

// writeReport implements the JavaScript function report(request). It returns the text report, with ANSI colors.
func (a *app) writeReport(r reportRequest) (string, error) {
	code, err := toFS(r.Files)
	if err != nil {
		return "", err
	}

	withFlags := func(command string) string { return command + a.labFlags(r.LastBegun) }
	replay := func(t *grader.TestResult, seed uint64) string {
		return withFlags("grade " + wording.RunArguments(t.ID(), seed))
	}

	var text strings.Builder
	out := report.New(&text, report.Options{
		Lang: r.Lang, Width: r.Width, Verbose: r.Verbose, Hints: r.Hints,
		Color: true, WholeParts: true, Code: code, WithFlags: withFlags, Replay: replay,
	})
	switch e := r.BuildError; {
	case e != nil:
		out.Error(&submission.Error{Kind: e.Kind, Problems: e.Problems, More: e.More})
	case a.analyzed != nil:
		out.Result(a.analyzed)
	default:
		return "", errNotAnalyzed
	}
	return text.String(), nil
}

// labFlags returns the flags that a suggested command needs in the root of the checkout. There, a test's name selects
// Raft, but a command without one, such as "grade race", selects the last lab that was begun.
func (a *app) labFlags(lastBegun string) string {
	flags := a.analyzed.Raft.Flag()
	lab, raft := a.program.Lab().Name, labs.Names[0]
	if lab != raft || cmp.Or(lastBegun, raft) != raft {
		flags = " --lab " + lab + flags
	}
	return flags
}
