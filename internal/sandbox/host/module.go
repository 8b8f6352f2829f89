package host

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// Options configures the compilation of a module and the resource limits of its servers. Zero values select the
// defaults.
type Options struct {
	// CacheDir is the directory for compiled modules. If it is empty, they are not cached.
	CacheDir string

	// Races is set if the module is instrumented for the race detector. That changes much of Go's runtime, so the
	// functions of such modules are cached in a separate file in CacheDir. The whole module is not cached, because it
	// is needed only once.
	Races bool

	// Like is the same program compiled without probes (inserted calls that report what the code does), or nil.
	// Compile saves time by copying the functions that are equal in both modules.
	Like *Module

	// Functions is the path of a file with the machine code of another module. Functions that are equal in both
	// modules are not compiled again. It is ignored if CacheDir is set.
	Functions string
	// Trusted makes Compile write the Functions file instead of reading it. Don't set it for a student's module.
	Trusted bool

	// Workers is the number of goroutines that compile; default 2.
	Workers int

	// MemoryPages limits a server's memory, in pages of 64 KiB. The default is 512, about twice as much as the largest
	// known solution needs.
	MemoryPages uint32

	// StepFuel limits the work for handling one event, and for starting the program. One unit of fuel is about one
	// iteration of a loop. Default: 25 million, about a third of a second.
	StepFuel int64

	// RunFuel limits the total work of all servers in a simulation, across restarts. The default is the constant
	// RunFuel.
	RunFuel int64

	// Probed allows the module to contain probes, which are inserted calls that report what the code does. Servers
	// then ignore these calls until SetProbe installs a callback. If Probed is false, a probe without a callback makes
	// the server fail.
	Probed bool

	// Interpreted selects wazero's interpreter instead of generating machine code. Runs are the same but much slower.
	// A program that nests more calls than the interpreter allows ends with sim.FaultEngine. The browser ignores it.
	Interpreted bool
}

// RunFuel is the default of Options.RunFuel. The most wasteful solution that we know needs 40 million.
const RunFuel = 160_000_000

// Limits for the output of a server, in bytes.
const (
	PrintKept = 256 << 10 // more output is counted but not recorded
	PrintMax  = 64 << 20  // more output makes the server fail
)

// Module is a compiled server. Several simulations can use it at the same time.
type Module struct {
	options Options
	engine  engine
	hash    string
	types   func() (json.RawMessage, error)
	model   *instrument.Model // for Options.Like; nil after Close, or if the engine reused a compiled module
}

// Compile instruments a WebAssembly module that the go command built, and loads it into a WebAssembly runtime. It
// returns an error if wasm is not a Go program linked with our support code (labs/kit), or if its data does not fit
// into opt.MemoryPages.
func Compile(ctx context.Context, wasm []byte, opt Options) (*Module, error) {
	setDefault := func(v *int64, d int64) {
		if *v == 0 {
			*v = d
		}
	}
	setDefault(&opt.StepFuel, instrument.StartFuel)
	setDefault(&opt.RunFuel, RunFuel)
	if opt.MemoryPages == 0 {
		opt.MemoryPages = limits.Memory >> 16
	}
	if opt.Workers == 0 {
		opt.Workers = 2
	}

	var like, model *instrument.Model
	if opt.Like != nil {
		like = opt.Like.model
	}
	instrumented := func() (code []byte, err error) {
		code, model, err = instrument.Module(wasm, opt.MemoryPages, like)
		return code, err
	}
	sum := sha256.Sum256(wasm)
	eng, err := newEngine(ctx, sum, instrumented, &opt)
	if err != nil {
		return nil, fmt.Errorf("host: compiling the module: %w", err)
	}

	m := &Module{options: opt, engine: eng, hash: hex.EncodeToString(sum[:]), model: model}
	m.types = sync.OnceValues(m.queryTypes)
	return m, nil
}

// Hash returns the SHA-256 of the original module in hexadecimal.
func (m *Module) Hash() string { return m.hash }

// Close frees the module. Close all of its servers first.
func (m *Module) Close() error {
	m.model = nil
	return m.engine.close()
}

// GiveMemory hands m's spare memory buffers over to another module, whose servers can then reuse them.
func (m *Module) GiveMemory(to *Module) { m.engine.giveMemory(to.engine) }

// Types returns the server's RPC methods and their types as JSON:
//
//	{"methods": {"Raft.X": [type of arguments, type of reply]}, "types": ...}
//
// Package labgob describes the format of the value under "types". The first call boots a separate server to get this
// information.
func (m *Module) Types() (json.RawMessage, error) { return m.types() }

func (m *Module) queryTypes() (json.RawMessage, error) {
	s := newServer(context.Background(), m, 0, new(m.options.RunFuel), new(Counters))
	defer s.Close()
	boot := sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}
	fx, _ := s.Step(0, &boot, nil)
	fx, at := s.deliver(1, typesRequest, fx)

	// The student's Make function may sleep before it returns, so let up to a second of virtual time pass.
	for i := 0; i < 1000 && s.process.types == nil && at != sim.Never && at < sim.Second; i++ {
		fx, at = s.Step(at, &sim.Event{Kind: sim.Tick}, fx)
	}

	for _, e := range fx {
		if e.Kind == sim.Fault {
			return nil, fmt.Errorf("host: the server stopped before it reported its types: %s: %s", e.Text, e.Data)
		}
	}
	if !json.Valid(s.process.types) {
		return nil, errors.New("host: the server did not report its types: Make has not returned within a second")
	}
	return json.RawMessage(s.process.types), nil
}

// Factory returns a factory for the servers of one simulation. Once ctx is done, each server stops at its next event
// with sim.FaultEngine, which doesn't count as a failure of the student's code.
func (m *Module) Factory(ctx context.Context) sim.Factory {
	factory, _ := m.FactoryWithFuel(ctx, 0)
	return factory
}

// FactoryWithFuel is like Factory, but limits the servers' total fuel (roughly, loop iterations). A limit of 0 means
// Options.RunFuel. The function `used` returns the fuel consumed so far. Don't call it while a server is handling an
// event.
func (m *Module) FactoryWithFuel(ctx context.Context, limit int64) (factory sim.Factory, used func() int64) {
	limit = cmp.Or(limit, m.options.RunFuel)
	left := limit
	counters := new(Counters)
	factory = func(node, incarnation int, seed uint64) sim.Server {
		return newServer(ctx, m, seed, &left, counters)
	}
	return factory, func() int64 { return limit - left }
}

// engine is a WebAssembly runtime that has loaded one module.
type engine interface {
	// instantiate creates an instance whose host functions use p. It does not run any of
	// the module's code.
	instantiate(p *process) (instance, error)
	// giveMemory transfers unused memory buffers to another engine of the same type.
	giveMemory(to engine)
	close() error
}

// instance is a running program.
type instance interface {
	// initialize starts Go's runtime and initializes the program's packages. It returns an error if the program traps
	// or a host function stops it.
	initialize() error
	// step lets the program handle process.event at the given virtual time. n is the event's length in bytes, or 0 if
	// only time has passed. The errors are the same as for the method initialize.
	step(n int32, now int64) error

	fuel() int64
	setFuel(int64)
	exitCode() int64
	stackPointer() uint32

	// unreadOutput returns, during a probe, the number of printed bytes that the process has not received yet. The
	// JavaScript engine passes them on only at the end of a step.
	unreadOutput() uint64

	// checkpoint saves the state of the program between two steps. It returns a function that restores the state, or
	// nil if saving failed.
	checkpoint() (undo func())
	close()
}
