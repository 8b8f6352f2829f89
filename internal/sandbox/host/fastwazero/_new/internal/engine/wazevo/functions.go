package wazevo

// The command fastwazero adds this file to wazero. It caches machine code per function, so that a module can reuse the
// functions of the previously compiled module. Functions are compared by their templates (template.go), which leave
// out the addresses that change from build to build.

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"sync"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
	"github.com/tetratelabs/wazero/internal/wasm"
)

// functions is the function cache during the compilation of one module. A file keeps it for the next module, which
// shares most functions if it was built with the same Go release.
type functions struct {
	env   [sha256.Size]byte         // the result of environment for this module
	known map[functionKey]*function // the functions read from the cache file

	mu       sync.Mutex
	used     map[functionKey]*function // the functions of this module so far
	compiled int                       // bytes of WebAssembly code that missed the cache
	size     int                       // bytes of WebAssembly code that were looked up
}

type functionKey [sha256.Size]byte

// A function is the machine code of a template.
type function struct {
	body []byte
	rels []backend.RelocationInfo
}

// functionHeader precedes each function in the file, followed by relocations and machine code.
type functionHeader struct {
	Key        functionKey
	Rels, Body uint32
}

type functionsKey struct{}

// functionsFile returns the key of the functions' file in wazero's cache. raftlab's package host recognizes the file
// by the key's leading zeros.
func functionsFile() [sha256.Size]byte {
	key := fileCacheKey(&wasm.Module{})
	clear(key[:8])
	return key
}

// withFunctions returns a context that carries the cached functions of the previous module. Call keep after compiling
// m. It replaces the cache file if more than 1/16 of the code was new.
func (e *engine) withFunctions(ctx context.Context, m *wasm.Module, listeners, ensureTermination bool) (_ context.Context, keep func()) {
	onlyFunctions := int(m.ImportFunctionCount) == len(m.ImportSection) && len(m.TagSection) == 0
	if m.IsHostModule || m.DWARFLines != nil || listeners || ensureTermination || !onlyFunctions {
		return ctx, func() {}
	}

	f := &functions{env: environment(m), used: make(map[functionKey]*function)}
	ctx = context.WithValue(ctx, functionsKey{}, f)
	if e.fileCache == nil {
		return ctx, func() {}
	}

	if r, ok, err := e.fileCache.Get(functionsFile()); ok && err == nil {
		b, _ := io.ReadAll(r)
		r.Close()
		f.known = parseFunctions(b)
	}
	return ctx, func() {
		if f.compiled > f.size/16 {
			e.fileCache.Add(functionsFile(), bytes.NewReader(f.marshal())) // a failed write only costs time
		}
	}
}

func functionsIn(ctx context.Context) *functions {
	f, _ := ctx.Value(functionsKey{}).(*functions)
	return f
}

// environment returns a hash of the parts of a module that affect the machine code of every function.
func environment(m *wasm.Module) [sha256.Size]byte {
	var b []byte
	add := func(v any) { b = fmt.Appendf(b, "%v\n", v) }
	add(wazevoapi.NewModuleContextOffsetData(m, false))
	for i := range m.TypeSection {
		add(m.TypeSection[i].String())
	}
	for i := range m.ImportSection {
		add(m.ImportSection[i].DescFunc)
	}
	for i := range m.GlobalSection {
		add(m.GlobalSection[i].Type)
	}
	add(m.MemorySection != nil && m.MemorySection.IsShared)
	return sha256.Sum256(b)
}

// compileFunc compiles a function with the given body.
type compileFunc func(body []byte) ([]byte, []backend.RelocationInfo, error)

// get returns the machine code and relocations of function i. It calls compile unless the function's template is
// cached. A nil receiver caches nothing.
func (f *functions) get(m *wasm.Module, i wasm.Index, compile compileFunc) (_ []byte, _ []backend.RelocationInfo, err error) {
	code := &m.CodeSection[i]
	t := newTemplate(m, code.Body)
	if f == nil || t == nil {
		return compile(code.Body)
	}

	h := sha256.New()
	h.Write(f.env[:])
	fmt.Fprintln(h, m.FunctionSection[i], code.LocalTypes)
	h.Write(t.text)
	key := functionKey(h.Sum(nil))

	f.mu.Lock()
	x := cmp.Or(f.known[key], f.used[key])
	if f.size += len(code.Body); x == nil {
		f.compiled += len(code.Body)
	}
	f.mu.Unlock()

	if x == nil {
		if x, err = t.compile(code.Body, compile); err != nil {
			return nil, nil, err
		}
	}

	f.mu.Lock()
	f.used[key] = x
	f.mu.Unlock()
	body, calls := t.fill(x)
	return body, calls, nil
}

// marshal encodes this module's functions for the cache file. It adds no checksum, because package host
// verifies each file before wazero gets it.
func (f *functions) marshal() []byte {
	var b []byte
	for key, x := range f.used {
		b, _ = binary.Append(b, binary.LittleEndian, functionHeader{key, uint32(len(x.rels)), uint32(len(x.body))})
		for _, r := range x.rels { // templates have no tail calls
			b = binary.LittleEndian.AppendUint64(b, uint64(r.Offset)<<32|uint64(r.FuncRef))
		}
		b = append(b, x.body...)
	}
	return b
}

// parseFunctions decodes the result of marshal. It returns nil if the data is cut off.
func parseFunctions(b []byte) map[functionKey]*function {
	known := make(map[functionKey]*function)
	for len(b) > 0 {
		var h functionHeader
		n, err := binary.Decode(b, binary.LittleEndian, &h)
		if b = b[n:]; err != nil || len(b) < 8*int(h.Rels)+int(h.Body) {
			return nil
		}

		x := &function{rels: make([]backend.RelocationInfo, h.Rels)}
		for i := range x.rels {
			r := binary.LittleEndian.Uint64(b)
			x.rels[i], b = backend.RelocationInfo{Offset: int64(r >> 32), FuncRef: ssa.FuncRef(r)}, b[8:]
		}
		x.body, b = b[:h.Body:h.Body], b[h.Body:]
		known[h.Key] = x
	}
	return known
}
