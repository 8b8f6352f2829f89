package wazevo

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
	"github.com/tetratelabs/wazero/internal/wasm"
)

// functions are the compiled functions of one module. A file in the cache keeps them for the next
// module, which shares most of them if it is the same program after an edit.
type functions struct {
	env   [sha256.Size]byte // the hash of what all functions depend on
	known map[functionKey]*function

	mu       sync.Mutex
	used     map[functionKey]*function
	compiled int // bytes of those that weren't known
	size     int // bytes of all
}

type functionKey [sha256.Size]byte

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

// functionsFile returns the name of the file. Package host recognizes it by its leading zeros.
func functionsFile() [sha256.Size]byte {
	key := fileCacheKey(&wasm.Module{})
	clear(key[:8])
	return key
}

// withFunctions reads the functions of the previous module. keep writes those of this one if many
// are new.
func (e *engine) withFunctions(ctx context.Context, m *wasm.Module, listeners, ensureTermination bool) (_ context.Context, keep func()) {
	onlyFunctions := int(m.ImportFunctionCount) == len(m.ImportSection) && len(m.TagSection) == 0
	if e.fileCache == nil || m.IsHostModule || m.DWARFLines != nil || listeners || ensureTermination || !onlyFunctions {
		return ctx, func() {}
	}
	f := &functions{env: environment(m), used: make(map[functionKey]*function)}
	if r, ok, err := e.fileCache.Get(functionsFile()); ok && err == nil {
		b, _ := io.ReadAll(r)
		r.Close()
		f.known = parseFunctions(b)
	}
	return context.WithValue(ctx, functionsKey{}, f), func() {
		if f.compiled > f.size/16 {
			e.fileCache.Add(functionsFile(), bytes.NewReader(f.marshal())) // only saves time
		}
	}
}

func functionsIn(ctx context.Context) *functions {
	f, _ := ctx.Value(functionsKey{}).(*functions)
	return f
}

// environment returns the hash of what the code of a function depends on, besides the function.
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
	// The types of the functions that are called. Those at the end may have any number: a
	// function that calls the last one says in its code that it exists.
	last := len(m.FunctionSection)
	for last > 1 && m.FunctionSection[last-1] == m.FunctionSection[last-2] {
		last--
	}
	add(m.FunctionSection[:last])
	return sha256.Sum256(b)
}

// find returns a function of the module, and whether it is already compiled. If not, the caller
// must call set.
func (f *functions) find(m *wasm.Module, i wasm.Index) (*function, bool) {
	if f == nil {
		return &function{}, false
	}
	code := &m.CodeSection[i]
	h := sha256.New()
	h.Write(f.env[:])
	fmt.Fprintln(h, m.FunctionSection[i], code.LocalTypes)
	h.Write(code.Body)
	var key functionKey
	h.Sum(key[:0])
	known := f.known[key]

	f.mu.Lock()
	defer f.mu.Unlock()
	f.size += len(code.Body)
	if known != nil {
		f.used[key] = known
		return known, true
	}
	f.compiled += len(code.Body)
	made := &function{}
	f.used[key] = made
	return made, false
}

func (f *function) set(body []byte, rels []backend.RelocationInfo) {
	f.body, f.rels = body, slices.Clone(rels)
}

func (f *functions) marshal() []byte {
	var b []byte
	for key, x := range f.used {
		b, _ = binary.Append(b, binary.LittleEndian, functionHeader{key, uint32(len(x.rels)), uint32(len(x.body))})
		b, _ = binary.Append(b, binary.LittleEndian, x.rels)
		b = append(b, x.body...)
	}
	sum := sha256.Sum256(b)
	return append(b, sum[:]...)
}

// parseFunctions returns nil if the file is damaged.
func parseFunctions(b []byte) map[functionKey]*function {
	end := len(b) - sha256.Size
	if end < 0 || sha256.Sum256(b[:end]) != [sha256.Size]byte(b[end:]) {
		return nil
	}
	known := make(map[functionKey]*function)
	for b = b[:end]; len(b) > 0; {
		var h functionHeader
		n, err := binary.Decode(b, binary.LittleEndian, &h)
		if err != nil {
			return nil
		}
		x := &function{rels: make([]backend.RelocationInfo, h.Rels)}
		m, err := binary.Decode(b[n:], binary.LittleEndian, x.rels)
		if b = b[n+m:]; err != nil || len(b) < int(h.Body) {
			return nil
		}
		x.body, b = b[:h.Body:h.Body], b[h.Body:]
		known[h.Key] = x
	}
	return known
}
