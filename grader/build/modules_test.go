package build

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
)

// moduleCache writes files to a temporary folder with the layout of Go's module cache, and returns the folder. The
// keys have the form module@version/file. Each go.mod is also copied to cache/download, where Go looks first.
func moduleCache(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, data := range files {
		write(t, filepath.Join(dir, filepath.FromSlash(name)), []byte(data))
		if mod, ok := strings.CutSuffix(name, "/go.mod"); ok {
			mod, version, _ := strings.Cut(mod, "@")
			write(t, filepath.Join(dir, "cache", "download", filepath.FromSlash(mod), "@v", version+".mod"), []byte(data))
		}
	}
	return dir
}

// loggers contains the files of fake third-party modules. Like a typical logging library, example.org/log has parts
// that are hard to build for the sandbox: cgo, assembly, an HTTP handler, and a dependency on another module.
var loggers = map[string]string{
	"example.org/log@v1.2.0/go.mod": "module example.org/log\n\ngo 1.21\n\nrequire example.org/text v1.1.0\n",
	"example.org/log@v1.2.0/log.go": `package log

import (
	"os"
	"sync"

	"example.org/log/internal/level"
	"example.org/text"
)

var mu sync.Mutex

func Print(s string) {
	mu.Lock()
	defer mu.Unlock()
	os.Stderr.WriteString(text.Join(level.Info, s) + now() + home())
}
`,
	"example.org/log@v1.2.0/internal/level/level.go": "package level\n\nconst Info = \"info\"\n",
	"example.org/log@v1.2.0/http.go":                 "package log\n\nimport \"net/http\"\n\nfunc Serve(http.ResponseWriter) {}\n",
	"example.org/log@v1.2.0/home.go": `package log

import "os/user"

func home() string {
	if u, err := user.Current(); err == nil {
		return u.HomeDir
	}
	return ""
}
`,
	"example.org/fork@v0.3.0/go.mod":      "module example.org/log\n",
	"example.org/fork@v0.3.0/log.go":      "package log\n\nfunc Print(string) {}\n",
	"example.org/log@v1.2.0/cgo.go":       "package log\n\nimport \"C\"\n\nfunc now() string { return C.now }\n",
	"example.org/log@v1.2.0/nocgo.go":     "//go:build !cgo\n\npackage log\n\nfunc now() string { return \"\\n\" }\n",
	"example.org/log@v1.2.0/fast_amd64.s": "TEXT",
	"example.org/text@v1.0.0/go.mod":      "module example.org/text\n",
	"example.org/text@v1.0.0/text.go":     "package text // without Join\n",
	"example.org/text@v1.1.0/go.mod":      "module example.org/text\n\ngo 1.18\n",
	"example.org/text@v1.1.0/text.go":     "package text\n\nfunc Join[T ~string](a, b T) T { return a + \" \" + b }\n",
	"example.org/tricks@v0.1.0/go.mod":    "module example.org/tricks\n",
	"example.org/tricks@v0.1.0/tricks.go": "package tricks\n\nimport _ \"unsafe\"\n\n//go:linkname nanotime runtime.nanotime\nfunc nanotime() int64\n",
}

const (
	usesLog    = "package raft\n\nimport \"example.org/log\"\n\nfunc init() { log.Print(\"hello\") }\n"
	requireLog = "\nrequire example.org/log v1.2.0\n"
)

// A server may import third-party modules from the module cache, in the versions that its go.mod requires.
func TestModuleCache(t *testing.T) {
	cache := moduleCache(t, loggers)
	for _, c := range []struct {
		name, goMod, code string
		modules           []string        // the modules that the instructor allows; nil allows all
		kind              submission.Kind // the kind of the expected error, or "" if the build must succeed
		says              string          // a part of the expected error message
	}{
		{name: "an old go.mod names direct modules only", goMod: "module example.com/lab\n\ngo 1.16\n" + requireLog, code: usesLog},
		{name: "the highest version that is asked for", goMod: "module example.com/lab\n\ngo 1.16\n" + requireLog + "require example.org/text v1.0.0\n", code: usesLog},
		{name: "a new go.mod names all", goMod: "module example.com/lab\n\ngo 1.22\n" + requireLog + "require example.org/text v1.1.0 // indirect\n", code: usesLog},
		{"go.mod lacks the module", "module example.com/lab\n\ngo 1.22\n", usesLog, nil, submission.Compile,
			"raft/log.go:3:8: can't import \"example.org/log\": no module in go.mod provides this package\n    Run in the folder of go.mod: go get example.org/log"},
		{"the machine lacks the module", "module example.com/lab\n\ngo 1.22\n\nrequire example.org/log v1.3.0\n", usesLog, nil, submission.Compile,
			"module example.org/log@v1.3.0 is not on this machine\n    Run in the folder of go.mod: go mod download"},
		{"a folder that isn't there", "module example.com/lab\n\ngo 1.22\n" + requireLog + "replace example.org/log => ../log\n", usesLog, nil, submission.Compile,
			"go.mod replaces module example.org/log with ../log, and there is no such folder here\n    Move that folder"},
		{name: "a fork", goMod: "module example.com/lab\n\ngo 1.22\n\nrequire example.org/log v1.3.0\n\nreplace example.org/log => example.org/fork v0.3.0\n", code: usesLog},
		{"a directive that is not allowed", "module example.com/lab\n\ngo 1.22\n\nrequire example.org/tricks v0.1.0\n", "package raft\n\nimport _ \"example.org/tricks\"\n", nil, submission.Refused,
			"example.org/tricks@v0.1.0/tricks.go:5:1: //go:linkname is not allowed: it gives access to private parts of other packages\n    It belongs to example.org/tricks@v0.1.0."},
		{"a function in a file that is left out", "module example.com/lab\n\ngo 1.16\n" + requireLog, "package raft\n\nimport \"example.org/log\"\n\nfunc init() { log.Serve(nil) }\n", nil, submission.Compile,
			"Serve is declared in example.org/log@v1.2.0/http.go, which isn't compiled because it imports net/http."},

		{name: "a course that allows the module", goMod: "module example.com/lab\n\ngo 1.22\n", code: usesLog, modules: []string{"example.org/log@v1.2.0"}},
		{"a course that allows none", "module example.com/lab\n\ngo 1.16\n" + requireLog, usesLog, []string{}, submission.Refused,
			"can't import \"example.org/log\": this course allows only the standard library"},
		{"a course that allows another", "module example.com/lab\n\ngo 1.16\n" + requireLog, usesLog, []string{"example.org/text@v1.0.0"}, submission.Refused,
			"this course allows only these modules: example.org/text"},
		{"a module that the course's machine lacks", "module example.com/lab\n\ngo 1.16\n", usesLog, []string{"example.org/log@v1.5.0"}, submission.Toolchain,
			"module example.org/log@v1.5.0 is not on this machine"},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := labFiles(t, map[string]string{"go.mod": c.goMod, "raft/log.go": c.code})
			_, err := Build(t.Context(), submission.Source{Lab: selfTestLab(), Files: files, ModCache: cache, Modules: c.modules}, Options{})
			if c.kind == "" {
				if err != nil {
					t.Error(err)
				}
				return
			}

			if err == nil {
				t.Fatal("it was built")
			}
			if kind, text := kindOf(t, err); kind != c.kind || !strings.Contains(text, c.says) {
				t.Errorf("expected %s\n%s\nfound %s\n%s", c.kind, c.says, kind, text)
			}
		})
	}
}

// The third-party modules that an instructor allows are compiled once, and not again for each submission.
func TestCourseModulesAreCached(t *testing.T) {
	o := cacheServerOptions(t)
	src := submission.Source{
		Lab:      selfTestLab(),
		Files:    labFiles(t, map[string]string{"raft/log.go": usesLog}),
		ModCache: moduleCache(t, loggers), Modules: []string{"example.org/log@v1.2.0"},
	}
	if _, err := Build(t.Context(), src, o); err != nil {
		t.Fatal(err)
	}

	tc, err := findGo(t.Context(), &o)
	if err != nil {
		t.Fatal(err)
	}
	src.GoVersion = tc.version
	tree, err := submission.Prepare(src)
	if err != nil {
		t.Fatal(err)
	}

	files, packages := findReusable(tree, tc.version)
	for name, want := range map[string]bool{
		"example.org/log": true, "example.com/lab/raftlabkit/guest": true, "example.com/lab/raft": false,
	} {
		if got := slices.Contains(packages, name); got != want {
			t.Errorf("%s is reusable: %v, want %v; the reusable packages are %q", name, got, want, packages)
		}
	}
	if !tc.hasMarker(tc.kitMarker(tree, files)) {
		t.Error("they are not in the cache")
	}
}
