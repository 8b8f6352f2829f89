package grader

import (
	"context"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// LoadStage is like [Load], but also returns a live cluster: an interactive simulation of the program, in which a
// learner on the website can crash servers and send commands. Close the cluster before the program.
func LoadStage(
	ctx context.Context, lab *Lab, m *build.Module, cacheDir string,
) (*Program, *livecluster.Cluster, error) {
	wasm, code, err := withProbes(m)
	if err != nil {
		// The probes that record which statements run can't be added. The cluster still works, but shows no source
		// lines.
		wasm = m.Wasm
		code = exectrace.Parse(nil)
	}
	p, err := load(ctx, lab, m, wasm, host.Options{CacheDir: cacheDir, Probed: err == nil})
	if err != nil {
		return nil, nil, err
	}

	saved := p.savedFields()
	messages := p.messages()
	return p, livecluster.New(livecluster.Host{
		Lab: lab.Lab, Sources: m.Sources, Code: code, Types: p.describeTypes(), Place: p.firstStudentLine,
		Habits: p.habits,
		Saved: func(state []byte) map[string]string {
			values := map[string]string{}
			for _, f := range saved.Named(messages.Values(state)) {
				values[f.Name] = f.Value.Text
			}
			return values
		},
		Run: func(ctx context.Context, t *script.Test, seed uint64, adjust func(*script.RunConfig)) error {
			o, err := p.decisiveVariant(ctx, t, seed)
			if err == nil {
				o.adjust = adjust
				_, err = p.runOnce(ctx, t, seed, o)
			}
			return err
		},
	}), nil
}
