//go:build !js

package host

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tetratelabs/wazero"
)

// These tests cover the disk cache of machine code. A .code file holds a whole module, and a .functions file holds
// single functions for other modules to reuse. Only the patched wazero from the command fastwazero writes .functions
// files, so some tests are skipped with the original wazero.

// moduleStoringAt returns a module with two pages of memory, and with a function f that does memory[at] = uint64(at).
func moduleStoringAt(at uint32) []byte {
	address := []byte{0x42, byte(at) | 0x80, byte(at>>7) | 0x80, byte(at>>14) | 0x80, byte(at>>21) | 0x80, byte(at >> 28)}
	body := slices.Concat([]byte{0}, address, []byte{0xa7}, address, []byte{0x37, 0, 0, 0x0b})
	return slices.Concat([]byte("\x00asm\x01\x00\x00\x00"),
		[]byte{1, 4, 1, 0x60, 0, 0}, []byte{3, 2, 1, 0}, // one function
		[]byte{5, 3, 1, 0, 2},         // the memory
		[]byte{7, 5, 1, 1, 'f', 0, 0}, // the export
		[]byte{10, byte(len(body) + 2), 1, byte(len(body))}, body)
}

// The modules in this test differ only in an address, so the patched wazero compiles their function once. The reused
// machine code must still trap for each address that is out of bounds.
func TestReusedCodeChecksBounds(t *testing.T) {
	const size = 2 * wasmPage
	dir := t.TempDir()
	for _, at := range []uint32{wasmPage, size - 8, size - 7, size, 1<<31 - 1, 1 << 31, 1<<32 - 1, wasmPage + 1} {
		wasm := moduleStoringAt(at)
		e, err := newEngine(t.Context(), [32]byte{}, func() ([]byte, error) { return wasm, nil }, &Options{CacheDir: dir, MemoryPages: 2})
		if err != nil {
			t.Fatal(err)
		}
		w := e.(*wazeroEngine)
		mod, err := w.rt.InstantiateModule(t.Context(), w.code, wazero.NewModuleConfig())
		if err != nil {
			t.Fatal(err)
		}

		_, err = mod.ExportedFunction("f").Call(t.Context())
		trapped := err != nil && strings.Contains(err.Error(), "out of bounds memory access")
		if got, inside := mod.Memory().ReadUint64Le(at); inside == trapped || (inside && got != uint64(at)) {
			t.Errorf("address %#x has %#x, and the error is %v", at, got, err)
		}
		e.close()
	}
}

// withExtraType adds an unused function type to a result of moduleStoringAt. Modules with different types can't share
// cached machine code.
func withExtraType(wasm []byte) []byte {
	return bytes.Replace(wasm, []byte{1, 4, 1, 0x60, 0, 0}, []byte{1, 8, 2, 0x60, 0, 0, 0x60, 1, 0x7f, 0}, 1)
}

// Modules with different types or imports can't share functions, so they get separate .functions files.
func TestEachKindOfModuleKeepsItsFunctions(t *testing.T) {
	dir := t.TempDir()
	compile := func(wasm []byte) (kept []string) {
		e, err := newEngine(t.Context(), [32]byte{}, func() ([]byte, error) { return wasm, nil }, &Options{CacheDir: dir, MemoryPages: 2})
		if err != nil {
			t.Fatal(err)
		}
		e.close()
		files, _ := filepath.Glob(filepath.Join(dir, "*.functions"))
		for _, file := range files {
			b, _ := os.ReadFile(file)
			kept = append(kept, string(b))
		}
		return kept
	}

	first := compile(moduleStoringAt(wasmPage))
	if first == nil {
		t.Skip("this wazero keeps no functions")
	}

	both := compile(withExtraType(moduleStoringAt(wasmPage)))
	if len(both) != 2 || !slices.Contains(both, first[0]) {
		t.Fatalf("another kind of module must add a file and leave the first one. There are %d", len(both))
	}
	if again := compile(moduleStoringAt(wasmPage + 8)); !slices.Equal(again, both) {
		t.Error("a module of the first kind has changed the files")
	}
}

// If a module is instrumented for the race detector, its functions are cached in a separate .functions file. The whole
// module (a .code file) is not cached.
func TestModulesForRacesKeepOnlyTheirOwnFunctions(t *testing.T) {
	dir := t.TempDir()
	compile := func(races bool) (functions, modules []string) {
		code := func() ([]byte, error) { return moduleStoringAt(wasmPage), nil }
		e, err := newEngine(t.Context(), [32]byte{}, code, &Options{CacheDir: dir, MemoryPages: 2, Races: races})
		if err != nil {
			t.Fatal(err)
		}
		e.close()
		functions, _ = filepath.Glob(filepath.Join(dir, "*.functions"))
		modules, _ = filepath.Glob(filepath.Join(dir, "*.code"))
		return functions, modules
	}

	own, modules := compile(true)
	if modules != nil {
		t.Errorf("the cache keeps the whole module: %v", modules)
	}

	both, _ := compile(false)
	if both == nil {
		t.Skip("this wazero keeps no functions")
	}
	if len(own) != 1 || len(both) != 2 {
		t.Errorf("want one file of functions for races and one for other modules, got %v and then %v", own, both)
	}
}

func TestOnlyFunctionsKeepsNoWholeModule(t *testing.T) {
	count := func() (modules, functions int) {
		dir := t.TempDir()
		code := func() ([]byte, error) { return moduleStoringAt(wasmPage), nil }
		e, err := newEngine(t.Context(), [32]byte{}, code, &Options{CacheDir: dir, MemoryPages: 2})
		if err != nil {
			t.Fatal(err)
		}
		e.close()
		moduleFiles, _ := filepath.Glob(filepath.Join(dir, "*.code"))
		functionFiles, _ := filepath.Glob(filepath.Join(dir, "*.functions"))
		return len(moduleFiles), len(functionFiles)
	}

	modules, usual := count()
	if modules != 1 {
		t.Fatalf("by default, the cache must keep the module. It has %d", modules)
	}

	onlyFunctions = "yes" // safe, because this test doesn't run in parallel with others
	defer func() { onlyFunctions = "" }()
	if modules, functions := count(); modules != 0 || functions != usual {
		t.Errorf("want no module and %d files of functions, got %d and %d", usual, modules, functions)
	}
}

func FuzzHashOfImports(f *testing.F) {
	wasm := moduleStoringAt(wasmPage)
	for n := range wasm {
		f.Add(wasm[:n])
	}
	f.Add(slices.Concat(wasm[:9], bytes.Repeat([]byte{0xff}, 9), []byte{1}))
	f.Fuzz(func(t *testing.T, wasm []byte) {
		// Go writes its build ID into a custom section at the start of a module. Such a section must not affect the
		// hash.
		header := min(8, len(wasm))
		withID := slices.Concat([]byte("\x00asm\x01\x00\x00\x00"), []byte{0, 3, 2, 'i', 'd'}, wasm[header:])
		if !bytes.Equal(hashOfImports(wasm), hashOfImports(withID)) {
			t.Error("a custom section changes the hash")
		}
	})
}

func TestOnlyTrustedModulesWriteSharedFunctions(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "runtime.functions")
	compile := func(trusted bool) (content string) {
		code := func() ([]byte, error) { return moduleStoringAt(wasmPage), nil }
		e, err := newEngine(t.Context(), [32]byte{}, code, &Options{Functions: file, Trusted: trusted, MemoryPages: 2})
		if err != nil {
			t.Fatal(err)
		}
		e.close()
		if all, _ := os.ReadDir(dir); len(all) != 1 {
			t.Fatalf("the folder has %v", all)
		}
		b, _ := os.ReadFile(file)
		return string(b)
	}

	if err := os.WriteFile(file, []byte("damaged"), 0o666); err != nil {
		t.Fatal(err)
	}
	if got := compile(false); got != "damaged" {
		t.Errorf("an untrusted module has written %q", got)
	}

	written := compile(true)
	if written == "damaged" {
		t.Skip("this wazero keeps no functions")
	}
	if !strings.Contains(written, functionsPrefix) || compile(false) != written {
		t.Errorf("the trusted module's functions are not kept: %q", written)
	}
}
