package grader

import (
	"context"

	"github.com/raftlab/raftlab/grader/internal/stage"
	"github.com/raftlab/raftlab/grader/script"
)

// Stage returns the program as a live cluster for the page. The result's methods are internal, and
// may change with any release. Close it before the program.
func (p *Program) Stage() *stage.Stage {
	saved, messages := p.savedFields(), p.messages()
	host := stage.Host{
		Lab: p.lab.Lab, Types: p.describeTypes(), Place: p.firstLine,
		Saved: func(state []byte) map[string]string {
			values := map[string]string{}
			for _, f := range saved.named(messages.Values(state)) {
				values[f.Name] = f.Value.Text
			}
			return values
		},
		Run: func(ctx context.Context, t *script.Test, seed uint64, adjust func(*script.RunConfig)) error {
			_, err := p.runOnce(ctx, t, seed, runOptions{adjust: adjust})
			return err
		},
	}
	if p.module != nil {
		host.Sources = p.module.Sources
	}
	return stage.New(host)
}

func (o runOptions) adjusted(c script.RunConfig) script.RunConfig {
	if o.adjust != nil {
		o.adjust(&c)
	}
	return c
}
