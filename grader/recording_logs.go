package grader

import (
	"context"

	"github.com/raftlab/raftlab/grader/explain/exectrace"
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

	// A replay is still useful without logs, so problems with tracing go to a Failure that nobody reads.
	new(Failure).analyze(func() {
		tracer, err := r.program.newTracer(ctx)
		if err != nil {
			return
		}
		defer tracer.close()

		run := &r.Outcome.Run
		if trace := tracer.repeat(ctx, r.test, run, traceExtent{until: sim.Never, limit: debuggerCost}); trace != nil {
			known := tracer.inferRoles(ctx, traceJob{test: r.test, run: run}, []*exectrace.Trace{trace})
			v.Logs = known.LogHistory(trace)
		}
	})
	return v, ctx.Err()
}
