// Package tracer records execution traces, which list each statement that the student's code executes and each change of
// a variable. It adds probes to the compiled module, and repeats a run with that module. A probe is an instruction that
// reports which code is running.
//
// The work spent on tracing is limited. It is called "cost", and one unit takes about as long as executing one probe. A
// million take less than a second. Limits count work and not time, so that a report is the same on every machine.
package tracer

import (
	"context"
	"sync/atomic"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// SampleCost is the limit for each extra run that identifies variables such as the term. It is also the smallest useful
// limit.
const SampleCost = 80_000

// WholeRunCost is the limit for a run that a student examines, in the debugger or in its log.
const WholeRunCost = 5_000_000

// fuelPerCost converts loop iterations (fuel) to cost. This many iterations take about as long as one probe.
const fuelPerCost = 40

// A Layer selects the code that gets probes.
type Layer int

const (
	Raft    Layer = iota // all of the student's code
	Service              // a service and its clients, without package raft
)

// A Tracer repeats runs of a program and records their execution traces. It is safe for concurrent use.
type Tracer struct {
	Layer Layer

	program, probed *grader.Program
	code            *exectrace.Code
	cost            atomic.Int64
}

// Cost returns the work spent on all runs since the last call of ResetCost.
func (t *Tracer) Cost() int { return int(t.cost.Load()) }

// ResetCost starts a new budget.
func (t *Tracer) ResetCost() { t.cost.Store(0) }

// New returns a Tracer for a compiled submission. Adding the probes can fail, for example with an unknown Go release.
// Close the Tracer before the program.
func New(ctx context.Context, p *grader.Program, layer Layer) (*Tracer, error) {
	m := *p.Module()
	if layer == Service {
		m.Sources, m.SourceMap = WithoutRaft(m.Sources), map[string]string{}
		for _, f := range m.Sources {
			m.SourceMap[f.Module] = f.Path
		}
	}

	wasm, code, err := AddProbes(&m)
	if err != nil {
		return nil, err
	}
	probed, err := p.Instrumented(ctx, wasm)
	if err != nil {
		return nil, err
	}
	return &Tracer{Layer: layer, program: p, probed: probed, code: code}, nil
}

// AddProbes adds probes to the student's code in m. It returns the new WebAssembly, and the parsed source, which maps
// each probe to its statements.
func AddProbes(m *build.Module) ([]byte, *exectrace.Code, error) {
	wasm, blocks, err := instrument.Probes(m.Wasm, func(file string) bool { return m.SourceMap[file] != "" })
	if err != nil {
		return nil, nil, err
	}
	code := Parse(m.Sources)
	code.SetBlocks(blocks)
	return wasm, code, nil
}

// Close frees the instrumented module.
func (t *Tracer) Close() { t.probed.Close() }

// An Extent selects the part of a run that an execution trace covers.
type Extent struct {
	Until  sim.Time // virtual time at which the trace ends
	Limit  int      // the highest cost
	Only   []int    // IDs of the only nodes to trace; nil means no restriction
	Stacks bool     // whether to collect the goroutines' stacks at the end
	Stop   bool     // whether to end the run together with the trace

	Follows func(*exectrace.Trace) []exectrace.Variable // as in an exectrace.Recorder
}

// record repeats a run with tracing enabled. It returns the execution trace, and a sim.Recorder that has counted and
// hashed the simulator's events.
func (t *Tracer) record(
	ctx context.Context, test *script.Test, run *grader.RunResult, e Extent,
) (*exectrace.Trace, *sim.Recorder) {
	nodes := test.Servers
	if t.Layer == Service || e.Only != nil {
		nodes += test.Clients
	}
	rec := exectrace.NewRecorder(t.code, nodes, e.Until, e.Limit)
	rec.Log = t.Layer == Service
	rec.Only = e.Only
	rec.Stacks = e.Stacks
	rec.Follows = e.Follows

	records := sim.NewRecorder(false)
	t.probed.Rerun(ctx, grader.Rerun{
		Test: test, Run: run,
		Wrap: func(servers sim.Factory, fuel func() int64) sim.Factory {
			// The servers' loop iterations (fuel) count toward e.Limit only if all nodes are traced. Otherwise, the work
			// of untraced nodes could end the trace early.
			if e.Only == nil {
				rec.Service = t.Layer == Service
				rec.OtherCost = func() int { return int(fuel() / fuelPerCost) }
			}
			return rec.Wrap(servers)
		},
		Watch: func(r *sim.Record) {
			rec.Watch(r)
			records.Watch(r)
		},
		Done: func() bool { return rec.Full() || (e.Stop && rec.Ended()) },
	})
	t.cost.Add(int64(rec.Cost()))
	return rec.Trace(), records
}

// Repeat returns the execution trace of a run, or nil if tracing changes the run's behavior.
func (t *Tracer) Repeat(ctx context.Context, test *script.Test, run *grader.RunResult, e Extent) *exectrace.Trace {
	trace, records := t.record(ctx, test, run, e)
	if records.Hash().String() == run.Hash {
		return trace
	}

	// A different hash may only mean that the traced run stopped at another point than the original. So run the
	// program without probes for the same number of simulator events, and compare again.
	want := sim.NewRecorder(false)
	fuel := t.program.Rerun(ctx, grader.Rerun{
		Test: test, Run: run, Watch: want.Watch, Done: func() bool { return want.Records() >= records.Records() },
	})
	t.cost.Add(fuel / fuelPerCost)
	if want.Hash() != records.Hash() {
		return nil
	}

	// The traced run has the default limit on computation (fuel). If the original run had a higher limit, the traced
	// run can run out of fuel before the time e.Until. Setting Full marks its trace as truncated.
	if e.Only != nil && trace.End < e.Until {
		trace.Full = true
		clear(trace.Stacks)
	}
	return trace
}

// InferRoles finds out which of the program's variables hold Raft's state, such as the term and the log. The first of
// the traces is from the given test and seed. If they are not enough, it records up to four short runs with other seeds.
func (t *Tracer) InferRoles(ctx context.Context, first *script.Test, seed uint64, traces []*exectrace.Trace) *roles.Roles {
	known := roles.Infer(traces, t.program.MessageSchema())

	// Each part of a lab starts with its simplest test, in which even a buggy program gets far.
	simplest := first.Part.Tests[0]
	for i, test := range []*script.Test{first, simplest, simplest, first} {
		if !known.Complete() {
			run := &grader.RunResult{Seed: seed + uint64(i) + 1}
			trace, _ := t.record(ctx, test, run, Extent{Until: sim.Never, Limit: SampleCost})
			traces = append(traces, trace)
			known = roles.Infer(traces, t.program.MessageSchema())
		}
	}
	return known
}
