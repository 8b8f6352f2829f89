//go:build !js

package host

import (
	"bytes"
	"runtime"
	"slices"
	"testing"

	"github.com/tetratelabs/wazero"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// An instance is reused only if its program did not crash. Nothing of the previous server is
// left in it.
func TestReusedInstanceIsReset(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	e := m.engine.(*wazeroEngine)
	runServer := func(words ...string) *wazeroInstance {
		s := m.Factory(t.Context())(0, 1, 9).(*server)
		s.Step(0, &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}, nil)
		in := s.instance.(*wazeroInstance)
		for _, w := range words {
			request := &sim.Request{Op: "start", Data: wire.AppendCommand(nil, w)}
			s.Step(1, &sim.Event{Kind: sim.RequestOp, Req: request}, nil)
		}
		s.Close()
		return in
	}

	in := runServer("random", "locks", "logfiles")
	mem, _ := in.mod.Memory().Read(0, in.mod.Memory().Size())
	used := 0
	for i, b := range mem {
		if i >= len(e.initial.memory) && b != 0 {
			used++
		}
	}
	if used < 1000 {
		t.Fatalf("the server changed only %d bytes, too few for this test", used)
	}

	for i := range mem { // a program can write anywhere
		mem[i] ^= 0x55
	}
	again := e.reuseInstance()
	if again != in {
		t.Fatal("the instance of a closed server is not reused")
	}
	if now := in.captureState(); now.size != e.initial.size || string(now.memory) != string(e.initial.memory) {
		t.Error("the memory differs from that of a new instance")
	}
	if rest := mem[e.initial.size:]; len(rest) == 0 || len(bytes.Trim(rest, "\x00")) > 0 {
		t.Errorf("the %d bytes into which the memory grows are not all zero", len(rest))
	}
	for i, g := range in.globals {
		if g.Get() != e.initial.globals[i] {
			t.Errorf("global %d is %d, expected %d", i, g.Get(), e.initial.globals[i])
		}
	}
	again.close()

	runServer("panic")
	if e.reuseInstance() != nil {
		t.Error("the instance of a crashed program is reused")
	}
}

// Machine code must produce the same run as wazero's interpreter. This applies to the original wazero, and also to the
// patched wazero that the command fastwazero creates.
func TestCompiledCodeBehavesLikeInterpreter(t *testing.T) {
	run := func(m *Module) sim.Hash {
		defer m.Close()
		rec := sim.NewRecorder(false)
		w := sim.New(sim.Config{
			Servers: 3, New: m.Factory(t.Context()), Seed: 1, TimerRaces: true, ServerConfig: wire.ServerConfig{Preempt: 2},
		}, rec)
		defer w.Close()
		w.BootAll()
		w.RunUntil(sim.Second)
		w.Request(0, "start", 0, wire.AppendCommand(nil, "x"), nil)
		w.RunUntil(2 * sim.Second)
		return rec.Hash()
	}

	wasm := buildGuest(t, "raft")
	dir := t.TempDir()
	compiled := func(wasm []byte, dir string) *Module {
		m, err := Compile(t.Context(), wasm, Options{CacheDir: dir})
		if err != nil {
			t.Fatal(err)
		}
		return m
	}

	// Fill the machine code cache from a build without inlining, which has different addresses and function indexes.
	// Then compile the normal build twice: without a cache, and with this cache. In the second case, the patched
	// wazero reuses cached functions.
	compiled(buildGuest(t, "raft", "-gcflags=-l"), dir).Close()
	first := compiled(wasm, "")
	second := compiled(wasm, dir)
	want := run(first)
	if got := run(second); got != want {
		t.Errorf("the second module's run has the hash %v, the first one's %v", got, want)
	}

	// Run the same program on the interpreter.
	code, _, err := instrument.Module(wasm, 512, nil)
	if err != nil {
		t.Fatal(err)
	}
	slow := *first
	slow.options.CacheDir = ""
	slow.engine, err = newWazero(t.Context(), wazero.NewRuntimeConfigInterpreter(), code, &slow.options)
	if err != nil {
		t.Fatal(err)
	}
	if got := run(&slow); got != want {
		t.Errorf("the interpreter's run has the hash %v, the compiled code's %v", got, want)
	}
}

func TestCloseFreesMemory(t *testing.T) {
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // collects the memory that finalizers released
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}

	wasm := buildGuest(t, "raft")
	before := heap()
	m, err := Compile(t.Context(), wasm, Options{})
	if err != nil {
		t.Fatal(err)
	}

	w := sim.New(sim.Config{Servers: 5, New: m.Factory(t.Context()), Seed: 1})
	w.BootAll()
	w.RunUntil(sim.Second)
	w.Close()

	open := heap() - before
	m.Close()
	if closed := heap() - before; open < 4*memoryReserve || closed > memoryReserve/4 {
		t.Errorf("the module holds %d MiB, and %d MiB after Close", open>>20, closed>>20)
	}
	runtime.KeepAlive(m)
}

// To read a server's state, the engine copies the server into a spare WebAssembly instance. That instance must be
// reused, even if its memory is too large for the normal pool of instances.
func TestLargeServerIsInspectedInOneCopy(t *testing.T) {
	m := compileGuest(t, "raft", Options{})
	s := m.Factory(t.Context())(0, 1, 9).(*server)
	defer s.Close()
	s.Step(0, &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}, nil)
	want := s.State()

	in := s.instance.(*wazeroInstance)
	in.mod.Memory().Grow(memoryReserve / wasmPage)
	s.State()
	first := in.engine.largeSpare.Load()
	if got := s.State(); len(got) == 0 || !slices.Equal(got, want) {
		t.Errorf("the variables are %v, expected %v", got, want)
	}
	if first == nil || in.engine.largeSpare.Load() != first {
		t.Error("the copy is not reused")
	}
}
