package recording

import (
	"context"
	"errors"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A NodeTracer returns the raw execution traces of single nodes, against which an explanation can be checked.
type NodeTracer struct {
	program *grader.Program
	tracers map[tracer.Layer]*tracer.Tracer // made on demand, because adding probes is slow
}

// NewNodeTracer returns a NodeTracer for p. Close it before the program.
func NewNodeTracer(p *grader.Program) *NodeTracer {
	return &NodeTracer{program: p, tracers: map[tracer.Layer]*tracer.Tracer{}}
}

// Close frees the instrumented modules.
func (n *NodeTracer) Close() {
	for _, t := range n.tracers {
		t.Close()
	}
}

// Trace repeats a run, and returns the execution trace of one node up to a time. It includes the statements of the
// given file.
func (n *NodeTracer) Trace(
	ctx context.Context, test *script.Test, run *grader.RunResult, file string, node int, until sim.Time,
) (*exectrace.Trace, error) {
	layer := tracer.Service
	isRaftFile := func(f submission.SourceFile) bool { return f.Path == file && tracer.IsRaft(f) }
	if slices.ContainsFunc(n.program.Sources(), isRaftFile) {
		layer = tracer.Raft
	}
	if n.tracers[layer] == nil {
		made, err := tracer.New(ctx, n.program, layer)
		if err != nil {
			return nil, err
		}
		n.tracers[layer] = made
	}

	const limit = 20_000_000 // more than any search may spend on all nodes together
	extent := tracer.Extent{Until: until, Limit: limit, Only: []int{node}, Stop: true}
	trace := n.tracers[layer].Repeat(ctx, test, run, extent)
	if trace == nil {
		return nil, errors.New("tracing changes the run")
	}
	return trace, nil
}
