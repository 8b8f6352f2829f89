package livecluster

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/recording"
)

// Load is like [grader.Load], but also returns a live cluster of the program. Close the cluster before the program.
func Load(ctx context.Context, lab *grader.Lab, m *build.Module, cacheDir string) (*grader.Program, *Cluster, error) {
	p, code, err := recording.LoadWithProbes(ctx, lab, m, cacheDir)
	if err != nil {
		return nil, nil, err
	}

	return p, New(Host{
		Lab: lab.Lab, Sources: m.Sources, Code: code, Types: p.Types(), Place: p.FirstStudentLine, Habits: p.Habits,
		Run: p.RunAdjusted, Saved: recording.SavedValues(p),
	}), nil
}
