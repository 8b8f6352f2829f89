package grader

import (
	"context"
	"go/parser"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/grader/submission"
)

// code parses the student's files.
func (p *Program) code() *exectrace.Code { return parseSources(p.Sources()) }

func parseSources(sources []submission.SourceFile) *exectrace.Code {
	var files []exectrace.File
	for _, f := range sources {
		files = append(files, exectrace.File{Path: f.Path, Compiled: f.Module, Data: f.Data})
	}
	return exectrace.Parse(files)
}

// withProbes returns a module's code with probes, and the statements that they stand for.
func withProbes(m *build.Module) ([]byte, *exectrace.Code, error) {
	wasm, blocks, err := instrument.Probes(m.Wasm, func(file string) bool { return m.SourceMap[file] != "" })
	if err != nil {
		return nil, nil, err
	}
	code := parseSources(m.Sources)
	code.SetBlocks(blocks)
	return wasm, code, nil
}

// A tracer repeats runs of a program with probes.
type tracer struct {
	program *Program
	probed  *host.Module
	code    *exectrace.Code
	service bool         // the probes are in the service and its clients, and not in Raft
	cost    int          // of all runs so far: see exectrace.Recorder
	roles   *roles.Roles // of the variables; nil until the first inquiry, and for a service
}

// fuelPerCost is how much fuel takes as long as one unit of a taper's cost.
const fuelPerCost = 40

// newTracer adds probes to the program's module. That can fail, for example with an unknown Go release.
func (p *Program) newTracer(ctx context.Context) (*tracer, error) {
	return p.newTracerFor(ctx, p.module)
}

func (p *Program) newTracerFor(ctx context.Context, m *build.Module) (*tracer, error) {
	wasm, code, err := withProbes(m)
	if err != nil {
		return nil, err
	}
	caches := host.Options{CacheDir: p.compileOptions.CacheDir, Functions: p.compileOptions.Functions, Like: p.compiled}
	probed, err := host.Compile(ctx, wasm, caches)
	if err != nil {
		return nil, err
	}
	return &tracer{program: p, probed: probed, code: code}, nil
}

func (t *tracer) close() { t.probed.Close() }

// An traceExtent says how much of a run a tape covers.
type traceExtent struct {
	until  sim.Time
	limit  int   // of its cost
	only   []int // see exectrace.Recorder
	stacks bool  // likewise
}

// record repeats a run up to a time, or until it has cost limit. It also returns what the run's records were.
func (t *tracer) record(ctx context.Context, test *script.Test, seed uint64, until sim.Time, limit int) (*exectrace.Trace,
	*sim.Recorder) {
	return t.recordRun(ctx, test, &RunResult{Seed: seed}, traceExtent{until: until, limit: limit})
}

// recordRun is like record, and also repeats the run's strike.
func (t *tracer) recordRun(ctx context.Context, test *script.Test, run *RunResult, e traceExtent) (*exectrace.Trace, *sim.Recorder) {
	nodes := test.Servers
	if t.service || e.only != nil {
		nodes += test.Clients
	}
	rec := exectrace.NewRecorder(t.code, nodes, e.until, e.limit)
	records := sim.NewRecorder(false)
	rec.Only = e.only
	rec.Stacks = e.stacks

	factory, fuel := t.probed.FactoryWithFuel(ctx, Spec{}.runFuel(test))
	if e.only == nil { // otherwise the work of the other nodes must not end the tape
		rec.Maps = t.service
		rec.OtherCost = func() int { return int(fuel() / fuelPerCost) }
	}
	t.program.watch(ctx, test, run, rec.Wrap(factory), func(r *sim.Record) {
		rec.Watch(r)
		records.Watch(r)
	}, rec.Full)
	t.cost += rec.Cost()
	return rec.Tape(), records
}

// repeat returns the tape of a run that had this result, or nil if the probes have changed it.
func (t *tracer) repeat(ctx context.Context, test *script.Test, run *RunResult, e traceExtent) *exectrace.Trace {
	trace, records := t.recordRun(ctx, test, run, e)
	if records.Hash().String() == run.Hash {
		return trace
	}
	// The tape ends elsewhere, so compare it with as many records of the program itself.
	want := sim.NewRecorder(false)
	factory, fuel := t.program.start(ctx, Run{test.Part.Name, test.Name, run.Seed}, Spec{}.runFuel(test))
	t.program.watch(ctx, test, run, factory, want.Watch, func() bool { return want.Records() >= records.Records() })
	t.cost += int(fuel() / fuelPerCost)
	if want.Hash() != records.Hash() {
		return nil
	}

	// A tape of some nodes can outlast the fuel of its repetition, if the run itself was given more.
	if e.only != nil && trace.End < e.until {
		trace.Full = true
		clear(trace.Stacks)
	}
	return trace
}

// watch repeats a run, and passes its records to see, until it has seen enough. It also asks for that between records,
// because a server can compute for a long time without causing one.
func (p *Program) watch(ctx context.Context, t *script.Test, run *RunResult, factory sim.Factory, see func(*sim.Record), enough func() bool) {
	w := &watcher{see: see, enough: enough}
	p.runTest(t, script.RunConfig{
		Seed: run.Seed, Strike: run.Strike, NoHolds: run.NoHolds, Factory: factory, Watch: []sim.Watcher{w},
		AllowRollback: run.Status == Passed, // if a run with a rollback has passed, it was allowed
		Cancelled:     func() bool { return enough() || ctx.Err() != nil },
	})
}

type watcher struct {
	see    func(*sim.Record)
	enough func() bool
}

func (w *watcher) Watch(r *sim.Record) {
	if !w.enough() {
		w.see(r)
	}
}

// newServiceTracer is like taper, but leaves Raft without probes.
func (p *Program) newServiceTracer(ctx context.Context) (*tracer, error) {
	module := *p.module
	module.Sources = slices.DeleteFunc(slices.Clone(module.Sources), isRaft)
	module.SourceMap = map[string]string{}
	for _, f := range module.Sources {
		module.SourceMap[f.Module] = f.Path
	}
	t, err := p.newTracerFor(ctx, &module)
	if err == nil {
		t.service = true
	}
	return t, err
}

func isRaft(f submission.SourceFile) bool {
	file, err := parser.ParseFile(token.NewFileSet(), f.Path, f.Data, parser.PackageClauseOnly)
	return err == nil && file.Name.Name == "raft"
}
