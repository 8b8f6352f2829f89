package acceptance

// This file tests submissions that vendor third-party Go modules, which were not written for the WebAssembly sandbox.

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// withModules returns the correct server, plus the vendored Go modules in testdata/modules.txtar.
func withModules(t *testing.T) fstest.MapFS {
	t.Helper()
	archive, err := txtar.ParseFile("../../testdata/modules.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	return solutions.Overlay(t, os.DirFS("../../testdata/correct"), files)
}

// addModuleFiles adds the given number of packages to the vendored module example.com/note, and makes the module
// import them. Each new package has n empty files.
func addModuleFiles(files fstest.MapFS, packages, n int) {
	list := files["vendor/modules.txt"]
	for p := range packages {
		imp := fmt.Sprint("example.com/note/p", p)
		list.Data = []byte(strings.Replace(string(list.Data), "note/tty\n", "note/tty\n"+imp+"\n", 1))
		files["vendor/"+imp+".go"] = &fstest.MapFile{Data: fmt.Appendf(nil, "package note\nimport _ %q", imp)}
		for i := range n {
			files[fmt.Sprintf("vendor/%s/f%d.go", imp, i)] = &fstest.MapFile{Data: []byte("package p")}
		}
	}
}

func TestModulesArePorted(t *testing.T) {
	t.Parallel()
	files := withModules(t)
	addModuleFiles(files, 2, 150)
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files, Match: regexp.MustCompile("^election/initial$"), Seeds: 1}))
}

// A batch can't know that a module reads files, so no grading provides them. The failure says so.
func TestFileThatOnlyAModuleOpensIsReported(t *testing.T) {
	t.Parallel()
	files := withModules(t)
	for name, text := range map[string]string{
		"vendor/example.com/note/load.go": `package note; import "os"
			func Load(name string) { if _, err := os.Stat(name); err != nil { panic(err) } }`,
		"raft/load.go":     `package raft; import "example.com/note"; func init() { note.Load("config.json") }`,
		"raft/config.json": "{}",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	res := grade(t, setup{Dir: ".", Files: files, Match: regexp.MustCompile("^election/initial$"), Seeds: 1})
	f := res.Parts[0].Tests[0].Failure
	if f == nil || len(f.Withheld) != 1 {
		t.Fatalf("got the failure %+v, want one that lists one withheld file", f)
	}
	const want = `raft/load.go:1: Your code asked for "config.json", which the sandbox lacks. Servers get no files if only`
	if got := f.Withheld[0].Text().En; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}

// If a vendored module can't be used, the error must give the reason and the student's line that imports the module.
func TestModuleProblemNamesTheImport(t *testing.T) {
	t.Parallel()
	const note = "vendor/example.com/note/"
	set := func(name, text string) func(fstest.MapFS) {
		return func(f fstest.MapFS) { f[note+name] = &fstest.MapFile{Data: []byte(text)} }
	}

	for name, x := range map[string]struct {
		change func(fstest.MapFS)
		says   string
	}{
		"system calls":      {func(f fstest.MapFS) { delete(f, note+"tty/tty_js.go") }, "doesn't compile for WebAssembly"},
		"a ported file":     {set("x_linux.go", "package note\n//go:linkname a b\n"), "//go:linkname is not allowed"},
		"too many files":    {func(f fstest.MapFS) { addModuleFiles(f, 4, 150) }, "600 Go files in other modules"},
		"a crowded package": {func(f fstest.MapFS) { addModuleFiles(f, 1, 300) }, "200 Go files"},
		"too much data":     {set("verb.txt", strings.Repeat("\x00", 1<<20)), "4 MiB in total"},
		"an embedded link": {func(f fstest.MapFS) {
			f[note+"verb.txt"] = &fstest.MapFile{Data: []byte("posix.go"), Mode: fs.ModeSymlink}
			set("use.go", "package note\nvar _ = verb")(f)
		}, "because it imports embed"},
		"an embedded file outside": {func(f fstest.MapFS) {
			set("data.go", "package note\nimport _ \"embed\"\n\n//go:embed ../../../go.mod\nvar data string")(f)
			set("use.go", "package note\nvar _ = data")(f)
		}, "because it imports embed"},
	} {
		files := withModules(t)
		x.change(files)
		_, err := setup{Dir: ".", Files: files}.build(t)
		for _, want := range []string{x.says, `raft/debug.go:6 imports "example.com/note"`} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: expected %q, found %v", name, want, err)
			}
		}
	}
}
