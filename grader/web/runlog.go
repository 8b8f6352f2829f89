//go:build js && wasm

package web

import (
	"context"
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
)

// A logRequest is the argument of the JavaScript function log().
type logRequest struct {
	Index int `json:"index"` // of the run in a.watchableRuns()
	// Outcome is the run's outcome. The log marks the rows on which the explanation of its failure rests.
	Outcome grader.Outcome `json:"outcome"`
	Lang    string         `json:"lang"`
	Verbose bool           `json:"verbose"`
	// OnlyFile is set in the bug clinic, where the learner sees only one file of the program.
	OnlyFile *visibleFile `json:"onlyFile,omitempty"`
}

type visibleFile struct {
	Path string `json:"path"`
	Name string `json:"name"` // under which the page shows the file
}

// writeLog implements the JavaScript function log(request). It repeats a run, and returns the text that
// "grade --prints" shows in a terminal, with ANSI colors.
func (a *app) writeLog(r logRequest) (string, error) {
	if a.program == nil {
		return "", errNotOpen
	}
	runs := a.watchableRuns()
	if r.Index < 0 || r.Index >= len(runs) {
		return "", fmt.Errorf("there is no run %d", r.Index)
	}

	run := runs[r.Index]
	t := &grader.TestResult{Part: run.Part, Name: run.Test, Failure: r.Outcome.Failure}
	r.Outcome.Run.Seed = run.Seed // JavaScript rounds a large seed
	if t.Failure != nil {
		t.Failure.Seed = run.Seed
	}
	log, err := recording.NewLog(context.Background(), a.program, t, &r.Outcome.Run, recording.LogOptions{Verbose: r.Verbose})
	if err != nil {
		return "", err
	}
	if file := r.OnlyFile; file != nil {
		repair.KeepLinesOf(log, file.Path, file.Name)
	}

	var text strings.Builder
	if err := report.New(&text, report.Options{Lang: r.Lang, Color: true}).Log(log); err != nil {
		return "", err
	}
	return text.String(), nil
}
