package build

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// Unchanged code is not compiled again, unless its cached module is damaged.
func TestModulesAreKept(t *testing.T) {
	tier.Long(t)
	o := Options{ModuleDir: t.TempDir()}
	build := func() *Module {
		t.Helper()
		m, err := Build(t.Context(), submission.Source{Lab: selfTestLab(), Dir: "../testdata/correct"}, o)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}

	first := build()
	files, err := filepath.Glob(filepath.Join(o.ModuleDir, "*"))
	if err != nil || len(files) != 1 {
		t.Fatalf("expected one kept module, found %v, %v", files, err)
	}

	// A second build uses the cached file, and doesn't replace it.
	before, err := os.Stat(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if again := build(); again.Hash != first.Hash {
		t.Errorf("the kept module has the hash %s, expected %s", again.Hash, first.Hash)
	}
	if after, err := os.Stat(files[0]); err != nil || !os.SameFile(before, after) {
		t.Error("unchanged code was compiled again")
	}

	// After one bit of the cached file is flipped, the module must be compiled again.
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := os.WriteFile(files[0], b, 0o666); err != nil {
		t.Fatal(err)
	}
	if again := build(); !bytes.Equal(again.Wasm, first.Wasm) {
		t.Error("a damaged module was used")
	}

	// An earlier release of raftlab may have cached a module that the linker truncated on a full disk. That file has a
	// valid checksum, but must not be used.
	Keep(files[0], first.Wasm[:len(first.Wasm)/2])
	if again := build(); !bytes.Equal(again.Wasm, first.Wasm) {
		t.Error("half a module was used")
	}

	for n := range first.Wasm {
		if isComplete(first.Wasm[:n]) {
			t.Fatalf("%d of %d bytes count as a whole module", n, len(first.Wasm))
		}
	}
}
