package gotest

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
)

// TestGoTestProblems in grader/internal/acceptance compares Problems with the real "go test".

// Only a package that the standard library lacks on every system may be reported as missing.
func TestLibrary(t *testing.T) {
	lib := newLibrary(fstest.MapFS{
		"sort/sort.go":          {Data: []byte("package sort; func Ints([]int) {}")},
		"syscall/syscall.go":    {Data: []byte("package syscall")},
		"plugin/load_linux.go":  {Data: []byte("package plugin")},
		"future/new_syntax.go":  {Data: []byte("package future; func {")},
		"vendor/a.example/a.go": {Data: []byte("package a")},
	})
	for path, want := range map[string]string{
		"sort":    "loaded",
		"syscall": "unknown", "plugin": "unknown", "future": "unknown",
		"sorts": "missing", "a.example": "missing", "../labrpc": "missing",
	} {
		got := "loaded"
		if _, err := lib.Import(path); errors.Is(err, fs.ErrNotExist) {
			got = "missing"
		} else if err != nil {
			got = "unknown"
		}
		if got != want {
			t.Errorf("package %s is %s, want %s", path, got, want)
		}
	}
}

// .ci/other-go runs this test with the next Go release too.
func TestAnalyzersAreThoseOfGoTest(t *testing.T) {
	root, release, err := build.FindGo(t.Context(), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	src, err := os.ReadFile(filepath.Join(root, "src/cmd/go/internal/test/test.go"))
	if err != nil {
		t.Fatal(err)
	}
	_, list, _ := strings.Cut(string(src), "var defaultVetFlags = []string{")
	list, _, _ = strings.Cut(list, "\n}")

	oldNames := map[string]string{"bool": "bools", "buildtags": "buildtag"}
	var want, got []string
	for _, flag := range regexp.MustCompile(`(?m)^\s*"-(.+)",`).FindAllStringSubmatch(list, -1) {
		want = append(want, cmp.Or(oldNames[flag[1]], flag[1]))
	}
	for _, a := range analyzers(release) {
		got = append(got, a.Name)
	}
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("we run the checks %q, but go test of %s runs %q", got, release, want)
	}
}

// A stuckFS stands for a check that takes forever. Open calls cancel, and then waits until `release` is closed.
type stuckFS struct {
	cancel  func()
	release <-chan struct{}
}

func (s stuckFS) Open(string) (fs.File, error) {
	s.cancel()
	<-s.release
	return nil, fs.ErrNotExist
}

func TestProblemsStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	src := submission.Source{Files: stuckFS{cancel, t.Context().Done()}, Lab: submission.Lab{Packages: []string{"a"}}}
	if _, err := Problems(ctx, src, build.Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("expected a cancellation, found %v", err)
	}
}

// A worker may have no home folder. The check must then use the build's cache folder, and never be skipped silently.
func TestProblemsWithoutHome(t *testing.T) {
	for _, name := range []string{"HOME", "GOCACHE", "XDG_CACHE_HOME", "LocalAppData"} {
		t.Setenv(name, "")
	}
	if _, err := Problems(t.Context(), submission.Source{}, build.Options{CacheDir: t.TempDir()}); err != nil {
		t.Errorf("with a cache folder: %v", err)
	}
	if _, err := Problems(t.Context(), submission.Source{}, build.Options{}); err == nil {
		t.Error("expected an error without a cache folder")
	}
}
