package casestudy

import (
	"context"
	"slices"
	"sort"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/internal/i18n"
)

// AddWrongStep adds the wrong step of a case's run to the timeline of t, which grade clinic exports with --json.
// The parameter `event` is the case's description of that step (clinic.Case.Event). If it is empty, the timeline has
// the step already.
func AddWrongStep(ctx context.Context, p *grader.Program, t *grader.TestResult, event i18n.Text) error {
	if event.IsZero() {
		return nil
	}

	// Search in a second outcome of the run, because the cause's source lines would give away the repair.
	f := t.Failure
	run := grader.Run{Part: t.Part, Test: t.Name, Seed: f.Seed}
	out, err := p.Run(ctx, run)
	if err != nil {
		return err
	}
	if err := explain.FindCause(ctx, p, run, out); err != nil {
		return err
	}

	if cause := out.Failure.Cause; cause != nil {
		at := sort.Search(len(f.Steps), func(i int) bool { return f.Steps[i].Time > cause.Time })
		f.Steps = slices.Insert(f.Steps, at, grader.TimelineEvent{
			Time: cause.Time, Server: cause.Server, Peer: -1,
			What: i18n.Sprintf("server %d %v", "服务器 %d %v", cause.Server, event),
		})
	}
	return nil
}
