package recording

// This file collects the whole output of a run. A trace has only the beginning of each node's output, and a Failure
// only the end, so the run is repeated.

import (
	"bytes"
	"cmp"
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// EachOutput repeats the run, and passes everything that its servers and clients print to a function, along with its
// virtual time. A piece need not be a whole line. An error from the function ends the run.
func (r *Recording) EachOutput(ctx context.Context, handle func(sim.Time, []byte) error) error {
	if r.Outcome.Run.Output == 0 {
		return nil
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	write := outputWatcher(func(at sim.Time, data []byte) {
		if err := handle(at, data); err != nil {
			cancel(err)
		}
	})

	run := grader.Run{Part: r.test.Part.Name, Test: r.test.Name, Seed: r.Outcome.Run.Seed}
	_, err := r.program.WithWatcher(nil).WithServers(host.WithWholeOutput).Repeat(ctx, run, r.Outcome, write)
	return cmp.Or(context.Cause(ctx), err)
}

// An outputWatcher is a sim.Watcher that receives the nodes' output, whether or not it fits into the trace.
type outputWatcher func(at sim.Time, data []byte)

func (w outputWatcher) Watch(r *sim.Record) {
	if r.Kind == sim.RecPrint {
		w(r.T, bytes.TrimSuffix(r.Data, []byte(limits.OutputNotice)))
	}
}

func (w outputWatcher) WatchOverflow(r *sim.Record) { w(r.T, r.Data) }

// maxStepOutput limits the output that the debugger shows for a step, in bytes.
const maxStepOutput = 4 << 10

// setOutput stores what the server printed among the first n of a step's effects. Output that the trace has no room for
// doesn't count as an effect.
func (s *Step) setOutput(fx []sim.Effect, n int) {
	var text []byte
	for _, e := range fx {
		if n == 0 {
			break
		}
		if e.Kind == sim.Print && e.More != nil {
			text = append(text, e.More...)
			continue
		}
		if e.Kind == sim.Print {
			text = append(text, bytes.TrimSuffix(e.Data, []byte(limits.OutputNotice))...)
		}
		n--
	}
	s.outputCut = len(text) > maxStepOutput
	s.output = bytes.Clone(text[max(0, len(text)-maxStepOutput):])
}
