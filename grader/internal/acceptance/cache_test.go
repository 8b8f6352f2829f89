package acceptance

// This file checks that a missing, damaged or unwritable build cache never changes a result.

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// hashWithCaches grades one run of the correct server with the caches in o. It returns the hash of the compiled module
// followed by the hash of the result.
func hashWithCaches(t *testing.T, o build.Options) string {
	t.Helper()
	tier.Long(t)
	p, err := explain.Build(t.Context(), labNamed(t, ""), submission.Source{Dir: "../../testdata/correct"}, o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()

	spec := grader.Spec{Match: regexp.MustCompile("^election/initial$"), Seeds: 1}
	r, err := grader.Grade(t.Context(), p, spec, grader.Options{PassedDir: o.ModuleDir})
	if err != nil {
		t.Fatal(err)
	}
	checkAllPass(t, r)
	return r.Module + r.Hash
}

// zeroBlock overwrites the second 4 KiB block of a file with zeros, or the second half if the file is smaller than 8
// KiB.
func zeroBlock(file string) error {
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	clear(b[min(4096, len(b)/2):min(8192, len(b))])
	return os.WriteFile(file, b, 0o666)
}

// uncreatableDir returns the path of a folder that not even root can create, because its parent is a regular file.
func uncreatableDir(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(file, "cache")
}

// Each round of this test damages every file in the cache. If one file stayed intact, a cache hit in that file could
// keep the grader from reading the damaged files.
func TestCacheNeverChangesResult(t *testing.T) {
	t.Parallel()
	o := build.Options{ModuleDir: t.TempDir()}
	want := hashWithCaches(t, o)
	files, _ := filepath.Glob(filepath.Join(o.ModuleDir, "*"))
	if len(files) < 3 {
		t.Fatalf("expected a module, machine code and passed runs, found %q", files)
	}

	damages := []func(string) error{zeroBlock, func(file string) error { return os.Truncate(file, 0) }, os.Remove}

	if hashWithCaches(t, build.Options{ModuleDir: uncreatableDir(t)}) != want {
		t.Error("a cache that can't be written changed the result")
	}
	for i, damage := range damages {
		for _, file := range files {
			if err := damage(file); err != nil {
				t.Fatal(err)
			}
		}
		if hashWithCaches(t, o) != want {
			t.Errorf("damage %d changed the result", i)
		}
		for _, file := range files {
			if build.ReadKept(file) == nil {
				t.Errorf("damage %d: %s was not rebuilt", i, file)
			}
		}
	}
}

// This test damages Go's build cache by changing a string in the compiled package runtime. The linker doesn't notice
// the change, so the grader must detect it.
func TestGoCacheNeverChangesModule(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	o := build.Options{CacheDir: t.TempDir()}
	module := func() string {
		src := submission.Source{Dir: "../../testdata/correct", Lab: labNamed(t, "").Submission()}
		m, err := build.Build(t.Context(), src, o)
		if err != nil {
			t.Fatal(err)
		}
		return m.Hash
	}

	want := module()
	changed := 0
	files, _ := filepath.Glob(filepath.Join(o.CacheDir, "go-build", "*", "*-d"))
	for _, file := range files {
		b, _ := os.ReadFile(file)
		damaged := bytes.ReplaceAll(b, []byte("are asleep"), []byte("are awake!"))
		if bytes.Equal(b, damaged) {
			continue
		}
		if err := os.WriteFile(file, damaged, 0o666); err == nil {
			changed++
		}
	}

	if got := module(); got != want || changed == 0 {
		t.Errorf("after damage to %d packages, the module is %s, expected %s", changed, got, want)
	}
}
