package livecluster

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/scan"
	"github.com/raftlab/raftlab/grader/explain/timeline"
	"github.com/raftlab/raftlab/grader/explain/tracer"
)

// Load is like [grader.Load], but also returns a live cluster of the program. Close the cluster before the program.
func Load(ctx context.Context, lab *grader.Lab, m *build.Module, cacheDir string) (*grader.Program, *Cluster, error) {
	p, code, err := loadWithProbes(ctx, lab, m, cacheDir)
	if err != nil {
		return nil, nil, err
	}

	saved := scan.FindSavedFields(m.Sources)
	messages := timeline.MessagesOf(p)
	return p, New(Host{
		Lab: lab.Lab, Sources: m.Sources, Code: code, Types: p.Types(), Place: p.FirstStudentLine, Habits: p.Habits,
		Run: p.RunAdjusted,
		Saved: func(state []byte) map[string]string {
			values := map[string]string{}
			for _, f := range saved.Named(messages.Values(state)) {
				values[f.Name] = f.Value.Text
			}
			return values
		},
	}), nil
}

func loadWithProbes(
	ctx context.Context, lab *grader.Lab, m *build.Module, cacheDir string,
) (*grader.Program, *exectrace.Code, error) {
	probed, code, err := tracer.AddProbes(m)
	if err != nil {
		// The cluster works without probes too, but shows no source lines.
		p, err := grader.Load(ctx, lab, m, cacheDir)
		return p, exectrace.Parse(nil), err
	}
	p, err := grader.LoadInstrumented(ctx, lab, m, probed, cacheDir)
	return p, code, err
}
