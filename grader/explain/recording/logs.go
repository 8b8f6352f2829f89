package recording

import (
	"context"

	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// VariablesWithLogs is like [Recording.Variables], but also fills in Variables.Logs if it can identify the Raft log.
// It repeats the run statement by statement, so the program must still be open.
func (r *Recording) VariablesWithLogs(ctx context.Context) (*Variables, error) {
	v, err := r.Variables()
	// The log is recognized by the commands that the test passes to Start. A test of a service passes none.
	if err != nil || v == nil || !r.HasSource() || r.Clients() > 0 {
		return v, err
	}

	// A replay is still useful without logs, so problems with tracing go to findings that nobody reads.
	new(diagnosis.Findings).Guard(func() {
		t, err := tracer.New(ctx, r.program, tracer.Raft)
		if err != nil {
			return
		}
		defer t.Close()

		run := &r.Outcome.Run
		if trace := t.Repeat(ctx, r.test, run, tracer.Extent{Until: sim.Never, Limit: tracer.WholeRunCost}); trace != nil {
			known := t.InferRoles(ctx, r.test, run.Seed, []*exectrace.Trace{trace})
			v.Logs = known.LogHistory(trace)
		}
	})
	return v, ctx.Err()
}
