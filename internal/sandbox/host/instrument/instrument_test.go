package instrument

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
)

// sample is a small WebAssembly module that looks like the output of Go's compiler. It has a memory, a stack pointer
// (SP), and functions that loop, copy, call and exit.
type sample struct {
	names  []string
	bodies [][]byte
	locals []byte // the encoded locals of the last function; the other functions have none
}

// sec encodes a section of a module.
func sec(id byte, body ...byte) []byte {
	return append(appendU([]byte{id}, uint64(len(body))), body...)
}

// str encodes a string, preceded by its length.
func str(s string) []byte { return append(appendU(nil, uint64(len(s))), s...) }

func cat(bs ...[]byte) []byte { return bytes.Join(bs, nil) }

// build encodes the sample as a WebAssembly module. Go's stack pointer SP starts at 512, so a function finds its
// argument at the address 512+8.
func (s sample) build() []byte {
	n := byte(len(s.bodies))
	var funcs, code, names, exports []byte
	for i, b := range s.bodies {
		funcs = append(funcs, 0)
		locals := []byte{0}
		if s.locals != nil && i == len(s.bodies)-1 {
			locals = s.locals
		}
		b = cat(locals, b, []byte{opEnd})
		code = append(appendU(code, uint64(len(b))), b...)
		names = cat(names, []byte{byte(i)}, str(s.names[i]))
		exports = cat(exports, str(s.names[i]), []byte{0, byte(i)})
	}

	exports = cat(exports, str("mem"), []byte{2, 0})
	return cat([]byte(header),
		sec(secType, 1, 0x60, 1, 0x7f, 1, 0x7f),
		sec(secFunc, cat([]byte{n}, funcs)...),
		sec(secMemory, 1, 0, 1),
		sec(secGlobal, 1, 0x7f, 1, opI32Const, 0x80, 0x04, opEnd), // SP = 512
		sec(secExport, cat([]byte{n + 1}, exports)...),
		sec(secCode, cat([]byte{n}, code)...),
		sec(secCustom, cat(str("name"), []byte{1}, appendU(nil, uint64(len(names)+1)), []byte{n}, names)...),
	)
}

func (s sample) clone() sample {
	return sample{names: slices.Clone(s.names), bodies: slices.Clone(s.bodies)}
}

// program is the sample that the tests start from. It has stubs of all functions that Module requires.
var program = sample{
	names: []string{"m/kit_guest.raftlabSpin", "m/kit_guest.raftlabExit", "runtime.sigpanic", "main.loop", "main.copy", "os.Exit", "main.chain", "runtime.loop", "m/kit_guest.raftlabTurn", "runtime.runqget", "runtime.malg"},
	bodies: [][]byte{
		{opI32Const, 1, opUnreachable},
		{opI32Const, 2, opUnreachable},
		{opI32Const, 0},
		{opLoop, blockEmpty, 0x0c, 0, opEnd, opI32Const, 0}, // an endless loop
		{opI32Const, 0, opI32Const, 16, opI32Const, 0x80, 0x08, opPrefix, opMemoryCopy, 0, 0, opI32Const, 0}, // memory.copy of 1024 bytes
		{opI32Const, 0},            // os.Exit
		{opI32Const, 0, opCall, 3}, // calls main.loop
		{opLoop, blockEmpty, 0x0c, 0, opEnd, opI32Const, 0},
		{opGlobalGet, sp, opI32Const, 8, opI32Add, opGlobalSet, sp, opI32Const, 0}, // returns like a Go function
		{opGlobalGet, sp},
		{opGlobalGet, sp, opI32Load, 2, 8}, // returns its argument
	},
}

// load instantiates a module on the interpreter, and closes it when the test ends.
func load(t *testing.T, wasm []byte) api.Module {
	t.Helper()
	ctx := context.Background()
	r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter())
	t.Cleanup(func() { r.Close(ctx) })
	m, err := r.Instantiate(ctx, wasm)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// run instantiates a module, and calls its function fn. `fuel` is the budget of computation, roughly in loop
// iterations.
func run(t *testing.T, wasm []byte, fn string, fuel int64) (api.Module, error) {
	m := load(t, wasm)
	m.ExportedGlobal(FuelGlobal).(api.MutableGlobal).Set(uint64(fuel))
	_, err := m.ExportedFunction(fn).Call(t.Context(), 0)
	return m, err
}

func TestFuel(t *testing.T) {
	wasm, err := fromScratch(program.build(), 16)
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		fn   string
		fuel int64
		left int64
		trap bool
	}{
		{"main.loop", 1000, -1, true},
		{"runtime.loop", 1000, -Overdraft - 1, true},
		{"main.copy", 1000, 1000 - 1024/16, false},
		{"main.chain", 1000, -1, true}, // uses one unit on entry, and the rest in main.loop
		{"os.Exit", 1000, 1000, true},
	} {
		m, err := run(t, wasm, c.fn, c.fuel)
		if (err != nil) != c.trap {
			t.Errorf("%s: want a trap: %v, got %v", c.fn, c.trap, err)
		}
		if left := int64(m.ExportedGlobal(FuelGlobal).Get()); left != c.left {
			t.Errorf("%s: want %d of %d fuel left, got %d", c.fn, c.left, c.fuel, left)
		}
	}
}

// The instrumented code calls a handler when a program loops too long or exits. To Go's traceback, that call must look
// like a nil dereference. So it leaves two return addresses on Go's stack: the lower one is in runtime.sigpanic, and
// the upper one is in the interrupted function.
func TestHookCallLooksLikePanicInBlock(t *testing.T) {
	wasm, err := fromScratch(program.build(), 16)
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		fn    string
		index uint64
	}{{"main.loop", 3}, {"os.Exit", 5}} {
		m, _ := run(t, wasm, c.fn, 0)
		inner, _ := m.Memory().ReadUint64Le(512 - 16)
		outer, _ := m.Memory().ReadUint64Le(512 - 8)
		if inner != (0x1000+2)<<16 || outer != (0x1000+c.index)<<16 {
			t.Errorf("%s: found %#x above %#x", c.fn, outer, inner)
		}
	}
}

// Module makes runtime.runqget call the hook raftlabTurn, which shuffles the run queue. The hook must get runqget's
// argument, and the stack pointer must be restored afterwards.
func TestTurnHookGetsRunQueue(t *testing.T) {
	wasm, err := fromScratch(program.build(), 16)
	if err != nil {
		t.Fatal(err)
	}

	m, _ := run(t, wasm, "main.copy", 1000)
	const queue = 77
	m.Memory().WriteUint64Le(512+8, queue)
	after, err := m.ExportedFunction("runtime.runqget").Call(t.Context(), 0)
	if err != nil || after[0] != 512 {
		t.Errorf("the stack pointer was 512 and is %d: %v", after, err)
	}
	if got, _ := m.Memory().ReadUint64Le(512 - 8); got != queue {
		t.Errorf("raftlabTurn was called with %d, want %d", got, queue)
	}
}

// A request for the default stack of 2 KiB gets 8 KiB. Larger requests, which Go makes for its own goroutines, stay
// unchanged.
func TestStackSize(t *testing.T) {
	wasm, err := fromScratch(program.build(), 16)
	if err != nil {
		t.Fatal(err)
	}

	m, _ := run(t, wasm, "main.copy", 1000)
	for _, c := range []struct {
		asked    uint32
		resumeAt uint64 // 0 for a new call; otherwise malg is being resumed
		want     uint64
	}{{2048, 0, 8192}, {4096, 0, 4096}, {2048, 1, 2048}} {
		m.Memory().WriteUint32Le(512+8, c.asked)
		got, err := m.ExportedFunction("runtime.malg").Call(t.Context(), c.resumeAt)
		if err != nil || got[0] != c.want {
			t.Errorf("malg(%d) at %d gets %v, expected %d: %v", c.asked, c.resumeAt, got, c.want, err)
		}
	}
}

func TestMemoryIsLimited(t *testing.T) {
	wasm, err := fromScratch(program.build(), 3)
	if err != nil {
		t.Fatal(err)
	}

	m, _ := run(t, wasm, "main.copy", 1000)
	if _, ok := m.Memory().Grow(2); !ok {
		t.Error("memory does not grow to its limit")
	}
	if _, ok := m.Memory().Grow(1); ok {
		t.Error("memory grows beyond its limit")
	}
}

func TestOtherModulesAreRejected(t *testing.T) {
	good := program.build()
	change := func(f func(s *sample)) []byte {
		s := program.clone()
		f(&s)
		return s.build()
	}

	for _, c := range []struct {
		name string
		wasm []byte
		want string
	}{
		{"nothing", nil, "not a WebAssembly module"},
		{"text", []byte("package raft\n"), "not a WebAssembly module"},
		{"header only", good[:8], "is missing"},
		{"truncated", good[:len(good)/2], "byte"},
		{"no kit", change(func(s *sample) { s.names[0] = "main.x" }), "link the module with the kit"},
		{"no sigpanic", change(func(s *sample) { s.names[2] = "runtime.other" }), "does not support this Go release"},
		{"another scheduler", change(func(s *sample) { s.names[9] = "runtime.next" }), "does not support this Go release"},
		{"two hooks", change(func(s *sample) { s.names[4] = "x_kit_guest.raftlabSpin" }), "two functions"},
		{"unknown instruction", change(func(s *sample) { s.bodies[3] = []byte{0xfd, 0} }), "does not use instruction 0xfd"},
		{"table.copy", change(func(s *sample) { s.bodies[3] = []byte{opPrefix, 14, 0, 0} }), "fc 14"},
		{"start function", cat(good, sec(secStart, 3)), "start function"},
		{"two memories", cat(good, sec(secMemory, 1, 0, 1)), "duplicate section"},
		{"foreign import", cat(good[:8], sec(secImport, cat([]byte{1}, str("env"), str("f"), []byte{0, 0})...), good[8:]),
			"env.f is neither from raftlab"},
		{"large data", nil, ""},
	} {
		if c.name == "large data" {
			if _, err := fromScratch(good, 0); err == nil || !strings.Contains(err.Error(), "64 KiB of memory; 0 KiB are allowed") {
				t.Errorf("%s: got %v", c.name, err)
			}
			continue
		}
		if _, err := fromScratch(c.wasm, 16); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want an error with %q, got %v", c.name, c.want, err)
		}
	}

	once, err := fromScratch(good, 16)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fromScratch(once, 16); err == nil || !strings.Contains(err.Error(), "already instrumented") {
		t.Errorf("an instrumented module: %v", err)
	}
}

// FuzzModule checks that Module handles any input, and that it keeps valid modules valid.
func FuzzModule(f *testing.F) {
	good := program.build()
	f.Add(good)
	f.Add(good[:40])
	f.Fuzz(func(t *testing.T, b []byte) {
		out, err := fromScratch(b, 16)
		if err != nil {
			return
		}

		ctx := context.Background()
		r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter().WithMemoryLimitPages(16))
		defer r.Close(ctx)
		if _, err := r.CompileModule(ctx, b); err != nil {
			return
		}
		if _, err := r.CompileModule(ctx, out); err != nil {
			t.Fatalf("a valid module became invalid: %v", err)
		}
	})
}

// fromScratch instruments a module without a Model.
func fromScratch(wasm []byte, maxPages uint32) ([]byte, error) {
	out, _, err := Module(wasm, maxPages, nil)
	return out, err
}
