package recording

// This file reads a program while it runs, for the website's live cluster.

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/internal/scan"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// LoadWithProbes is like [grader.Load], but the program reports the statements that it executes to [exectrace.Code.Live].
func LoadWithProbes(
	ctx context.Context, lab *grader.Lab, m *build.Module, cacheDir string,
) (*grader.Program, *exectrace.Code, error) {
	probed, code, err := tracer.AddProbes(m)
	if err != nil {
		// The program runs without probes too, but shows no source lines.
		p, err := grader.Load(ctx, lab, m, cacheDir)
		return p, exectrace.Parse(nil), err
	}
	p, err := grader.LoadInstrumented(ctx, lab, m, probed, cacheDir)
	return p, code, err
}

// SavedValues returns a function that decodes a server's persistent state into values by variable name. That function
// omits values with unknown names.
func SavedValues(p *grader.Program) func(state []byte) map[string]string {
	saved := scan.FindSavedFields(p.Sources())
	messages := timeline.MessagesOf(p)
	return func(state []byte) map[string]string {
		values := map[string]string{}
		for _, f := range saved.Named(messages.Values(state)) {
			values[f.Name] = f.Value.Text
		}
		return values
	}
}
