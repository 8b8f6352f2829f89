package build

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// labFiles returns the student's folder that is stored in ../submission/testdata/lab.txt. `more` holds the contents of
// files to add or replace, by path. labFiles marks the calling test as a long test.
func labFiles(t testing.TB, more map[string]string) fstest.MapFS {
	tier.Long(t)
	archive, err := txtar.ParseFile("../submission/testdata/lab.txt")
	if err != nil {
		t.Fatal(err)
	}

	files := make(fstest.MapFS)
	for _, f := range archive.Files {
		files[f.Name] = &fstest.MapFile{Data: f.Data, Mode: 0o444}
	}
	for name, data := range more {
		files[name] = &fstest.MapFile{Data: []byte(data), Mode: 0o444}
	}
	return files
}

// kindOf returns the kind and the text of err, which must be a *submission.Error.
func kindOf(t *testing.T, err error) (submission.Kind, string) {
	t.Helper()
	var e *submission.Error
	if !errors.As(err, &e) {
		t.Fatalf("expected an *Error, found %v", err)
	}
	return e.Kind, e.Error()
}

// The same sources always compile to the same WebAssembly module. The path of the student's folder, the path of the
// temporary folder, and concurrent builds make no difference.
func TestReproducible(t *testing.T) {
	files := labFiles(t, nil)
	ctx := context.Background()
	if err := Warm(ctx, Options{}); err != nil {
		t.Fatal(err)
	}

	var wg sync.WaitGroup
	modules := make([]*Module, 3)
	errs := make([]error, len(modules))
	for i := range modules {
		src := submission.Source{Lab: selfTestLab(), Files: files}
		// One build reads the sources from a folder on disk instead of from memory.
		if i == 1 {
			dir := filepath.Join(t.TempDir(), "Some folder", "of Ann's")
			if err := os.CopyFS(dir, files); err != nil {
				t.Fatal(err)
			}
			src = submission.Source{Lab: selfTestLab(), Dir: dir}
		}
		wg.Go(func() { modules[i], errs[i] = Build(ctx, src, Options{}) })
	}
	wg.Wait()

	t.Setenv("TMPDIR", filepath.Join(t.TempDir()))
	last, err := Build(ctx, submission.Source{Lab: selfTestLab(), Files: files, Confine: true}, Options{})
	for i, m := range append(modules, last) {
		if err := errors.Join(append(errs, err)...); err != nil {
			t.Fatal(err)
		}
		if m.Hash != modules[0].Hash || !bytes.Equal(m.Wasm, modules[0].Wasm) {
			t.Errorf("build %d: expected module %s, found %s", i, modules[0].Hash, m.Hash)
		}
	}

	m := modules[0]
	if !bytes.HasPrefix(m.Wasm, []byte("\x00asm")) {
		t.Errorf("not a WebAssembly module: % x", m.Wasm[:8])
	}
	if m.SourceMap["example.com/lab/raft/raft.go"] != "raft/raft.go" || len(m.SourceMap) != 1 {
		t.Errorf("source map: %v", m.SourceMap)
	}
	if !strings.HasPrefix(m.Go, "go1.") {
		t.Errorf("Go %q", m.Go)
	}
	if bytes.Contains(m.Wasm, []byte(filepath.Join(os.TempDir(), "raftlab-"))) {
		t.Error("the module holds a path of this machine")
	}
	t.Logf("%d bytes; check %v, go build %v", len(m.Wasm), last.Timing.Check, last.Timing.Build)
}

// Once a first build has filled the cache, Build reports only the phases StageCheck and StageBuild.
func TestStages(t *testing.T) {
	var stages []Stage
	src := submission.Source{Lab: selfTestLab(), Files: labFiles(t, nil)}
	o := Options{Progress: func(s Stage) { stages = append(stages, s) }}
	if _, err := Build(context.Background(), src, o); err != nil {
		t.Fatal(err)
	}

	stages = nil
	if _, err := Build(context.Background(), src, o); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(stages); got != "[check go build]" {
		t.Errorf("warm: %s", got)
	}
}

// With an empty cache, Build reports StageLibrary before it spends time compiling the standard library.
func TestColdCache(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	var stages []Stage
	_, err := Build(ctx, submission.Source{Lab: selfTestLab(), Files: labFiles(t, nil)}, Options{CacheDir: t.TempDir(), Progress: func(s Stage) {
		stages = append(stages, s)
		if s == StageLibrary {
			cancel()
		}
	}})

	if got := fmt.Sprint(stages); got != "[check standard library]" {
		t.Errorf("stages %s", got)
	}
	if kind, text := kindOf(t, err); kind != submission.Internal || !errors.Is(err, context.Canceled) {
		t.Errorf("%s: %s", kind, text)
	}
}

// A build that takes too long, or whose output is too large, fails with an error of the right kind.
func TestLimits(t *testing.T) {
	if err := Warm(context.Background(), Options{}); err != nil {
		t.Fatal(err)
	}

	big := strings.Builder{}
	big.WriteString("package raft\n\nvar Big = [...]int{")
	for i := range 100_000 {
		fmt.Fprintf(&big, "%d,", i)
	}
	big.WriteString("}\n")

	for _, test := range []struct {
		name, file string
		limits     Limits
		kind       submission.Kind
		text       string
	}{
		{"time", "", Limits{Time: time.Millisecond}, submission.Internal, "took longer than 1ms"},
		{"module size", big.String(), Limits{ModuleSize: 1 << 20}, submission.Refused, "the limit is 1048576"},
		{"array", "package raft\n\nvar Huge = [1 << 30]int{1<<30 - 1: 1}\n", Limits{}, submission.Compile, ""},
		{"shift", "package raft\n\nconst c = 1 << (1 << 40)\n", Limits{}, submission.Compile, "raft/more.go:3"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := submission.Source{Lab: selfTestLab(), Files: labFiles(t, nil)}
			o := Options{Limits: test.limits}
			if test.file != "" {
				src.Files = labFiles(t, map[string]string{"raft/more.go": test.file})
			}

			begin := time.Now()
			_, err := Build(context.Background(), src, o)
			if kind, text := kindOf(t, err); kind != test.kind || !strings.Contains(text, test.text) {
				t.Errorf("expected %s with %q, found %s: %s", test.kind, test.text, kind, text)
			} else {
				t.Logf("%v: %s", time.Since(begin), text)
			}
		})
	}
}

func TestNoGo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Build(context.Background(), submission.Source{Lab: selfTestLab()}, Options{GoCmd: "no-such-go"})
	kind, text := kindOf(t, err)
	if kind != submission.Toolchain {
		t.Errorf("Kind = %q, want %q", kind, submission.Toolchain)
	}
	for _, want := range []string{"tried no-such-go", "https://go.dev/dl/"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in the error: %s", want, text)
		}
	}
}

// The grader uses the Go release that GOTOOLCHAIN names, or else the first tested one, or else a newer one.
func TestWhichGoIsUsed(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the stand-in for go is a shell script")
	}

	modules := t.TempDir()
	t.Setenv("GOMODCACHE", modules)

	// root installs a fake Go release in the module cache, and returns its GOROOT.
	root := func(release string) string {
		dir := filepath.Join(modules, "golang.org", "toolchain@v0.0.1-"+release+"."+runtime.GOOS+"-"+runtime.GOARCH)
		write(t, dir+"/bin/go", fmt.Appendf(nil, "#!/bin/sh\necho '{\"GOVERSION\":%q}'\n", release))
		if err := os.Chmod(dir+"/bin/go", 0o777); err != nil {
			t.Fatal(err)
		}
		return dir
	}

	bin := func(release string) string { return root(release) + "/bin" }
	retired, oldest, tested, newer := bin("go1.25.1"), bin("go1.26.1"), bin("go1.27.91"), bin("go1.30.1")
	t.Setenv("GOROOT", root("go1.27.92"))
	root("go1.32.1")
	root("go1.26.2")

	for _, c := range []struct{ path, toolchain, want string }{
		{tested, "auto", "go1.27.91"},
		{retired + ":" + oldest + ":" + tested, "", "go1.27.91"},
		{newer + ":" + tested, "", "go1.27.91"},
		{oldest, "local", "go1.27.92"},
		{"", "", "go1.27.92"},
		{tested, "go1.32.1+auto", "go1.32.1"},
		{tested + ":" + newer, "go1.29.0+auto", "go1.30.1"},
		{tested, "go1.26.0+auto", "go1.27.91"},
		{tested, "go1.26.0+path", "go1.27.91"},
		{tested, "path", "go1.27.91"},
		{tested, "go1.26.2", "go1.26.2"},
		{retired + ":" + tested, "go1.25.1", "go1.27.91"},
	} {
		t.Setenv("PATH", c.path)
		t.Setenv("GOTOOLCHAIN", c.toolchain)
		if got, err := Release(t.Context(), Options{}); got != c.want {
			t.Errorf("%+v: found %q, %v", c, got, err)
		}
	}

	// These lists stand for machines without the tested Go, which the search would find on this one.
	usable, err := tryGos(t.Context(), &Options{}, []string{oldest + "/go", newer + "/go"}, "")
	if err != nil || usable[0].version != "go1.30.1" {
		t.Errorf("with an older and a newer Go: found %v, %v", usable, err)
	}
	_, err = tryGos(t.Context(), &Options{}, []string{oldest + "/go"}, "")
	if kind, text := kindOf(t, err); kind != submission.Toolchain || !strings.Contains(text, "=go1.26.1; go version") {
		t.Errorf("with only an older Go: %s: %s", kind, text)
	}

	t.Setenv("GOTOOLCHAIN", "local")
	for release, want := range map[string]bool{"go1.26.2": true, "go1.26.9": false, "go1.25.1": false} {
		if got := CanSelect(t.Context(), release); got != want {
			t.Errorf("CanSelect(%s) = %t", release, got)
		}
	}

	t.Setenv("GOTOOLCHAIN", "go1.33.1")
	if CanSelect(t.Context(), "go1.26.2") {
		t.Error("CanSelect overrides the user's GOTOOLCHAIN")
	}
	_, err = Release(t.Context(), Options{})
	if kind, text := kindOf(t, err); kind != submission.Toolchain || !strings.Contains(text, "=go1.33.1; go version") {
		t.Errorf("with a release that isn't downloaded: %s: %s", kind, text)
	}
}

func TestOldOrBrokenGo(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the stand-in for go is a shell script")
	}

	for _, test := range []struct{ script, text string }{
		{`echo '{"GOVERSION":"go1.25.4","GOROOT":"/nowhere"}'`, "go1.25.4 at "},
		{`echo '{"GOVERSION":"","GOROOT":""}'`, "is too old"},
		{`echo no toolchain >&2; exit 2`, "no toolchain"},
		{`echo this is not JSON`, "does not work"},
	} {
		cmd := filepath.Join(t.TempDir(), "go")
		write(t, cmd, []byte("#!/bin/sh\n"+test.script+"\n"))
		if err := os.Chmod(cmd, 0o777); err != nil {
			t.Fatal(err)
		}

		_, err := Build(context.Background(), submission.Source{Lab: selfTestLab()}, Options{GoCmd: cmd})
		if kind, text := kindOf(t, err); kind != submission.Toolchain || !strings.Contains(text, test.text) {
			t.Errorf("expected %q, found %s: %s", test.text, kind, text)
		}
	}
}

func write(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := writeFile(name, data); err != nil {
		t.Fatal(err)
	}
}
