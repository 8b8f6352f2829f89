package submission

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
)

// Tree is the complete input of the compiler. It is a module that contains the student's packages, a generated package
// main, and the kit, which is the grader's replacement for labrpc and the lab's other support packages.
type Tree struct {
	Module string // module path
	GoLine string // language version in go.mod, such as "1.22"
	// Main is the folder of package main in Files.
	Main string
	// Files maps slash-separated paths to file contents. It includes go.mod.
	Files   map[string][]byte
	Edition Edition
	// Sources lists the student's files that are compiled. The files in Edition.Dir come first, and the rest are
	// sorted by path.
	Sources []SourceFile
	// Skipped lists the files in the student's packages that are not compiled.
	Skipped []Skipped
	// Checkout describes the data files that the program gets, and the files that it doesn't. It is nil if the program
	// reads no files.
	Checkout *datafile.Checkout

	parsedFiles  map[string]*file   // the files that the grader didn't supply itself, by path in Files
	otherModules map[string]*Module // the module of each package outside the student's module, by import path
	code         *adaptedCode
}

// SourceFile is one of the student's Go files.
type SourceFile struct {
	Path   string // relative to the student's folder
	Module string // the file's name in stack traces, such as 6.5840/raft1/raft.go
	Data   []byte // the source without the code that the grader inserts
}

// Skipped is a file that is not compiled, with the reason.
type Skipped struct {
	Path string
	Why  i18n.Text
}

// layOut returns a Tree with the student's packages, the grader's support packages (the kit) and the generated files.
func layOut(a *adaptedCode) (*Tree, error) {
	l := a.layout
	t := &Tree{
		Module: l.edition.Module, GoLine: l.goLine, Edition: l.edition, Skipped: a.skipped,
		Files: make(map[string][]byte), parsedFiles: make(map[string]*file), code: a,
	}
	// Without the patch number, an earlier patch release of Go accepts the module too.
	t.Files["go.mod"] = fmt.Appendf(nil, "module %s\n\ngo %s\n", l.edition.Module, languageVersion("go"+l.goLine))
	if defaults := t.RuntimeDefaults(); defaults != GoMinor("go"+l.goLine) {
		t.Files["go.mod"] = fmt.Appendf(t.Files["go.mod"], "\ngodebug default=go1.%d\n", defaults)
	}

	a.shareCounters()
	t.provideFiles()
	mainFiles := 0 // number of t.Sources that belong to the first package, usually raft
	for i, p := range a.pkgs {
		for k, file := range p.files {
			t.provideProgramName(file)
			file.instrumentLoops(a.kitPath("sched"), k)
			t.Files[file.path] = file.rewritten()
			t.parsedFiles[file.path] = file
			if p.module == nil && !file.given {
				t.Sources = append(t.Sources, SourceFile{
					Path: file.displayPath, Module: p.importPath + "/" + path.Base(file.path), Data: file.src,
				})
			}
		}
		if i == 0 {
			mainFiles = len(t.Sources)
		}
	}
	t.addModules()

	// The grader replaces support packages such as labrpc and tester. Carry over the student's changes to them.
	if own := a.testerPersister; own != nil {
		t.parsedFiles[own.file.path] = own.file
		t.Sources = append(t.Sources, SourceFile{
			Path: own.file.displayPath, Module: a.kitPaths["tester"] + "/persister.go", Data: own.file.src,
		})
	}
	for _, f := range a.additions {
		t.Files[f.path] = f.rewritten()
		t.parsedFiles[f.path] = f
		t.Sources = append(t.Sources, SourceFile{Path: f.displayPath, Module: t.Module + "/" + f.path, Data: f.src})
	}
	slices.SortFunc(t.Sources[mainFiles:], func(a, b SourceFile) int { return strings.Compare(a.Path, b.Path) })

	if err := t.addKit(); err != nil {
		return nil, fail(Internal, err, i18n.Sprintf("the grader's kit: %s", "评分器的套件：%s", err.Error()), i18n.Text{})
	}
	return t, nil
}

// The go line of a go.mod also selects the defaults of GODEBUG. Go 1.24 made rand.Seed a no-op, which a server notices.
// The changes since then, up to lastEqualDefaults, mean nothing in the sandbox: they concern containers, profiles, TLS
// and the like. Yet any other defaults give other runs, because the runtime allocates memory and draws random numbers
// for them. So these versions share one set of defaults, and a student who raises the go line keeps the same runs.
const (
	firstEqualDefaults = 24
	lastEqualDefaults  = 27
)

// RuntimeDefaults returns the minor number of the Go version whose defaults of GODEBUG the program gets.
func (t *Tree) RuntimeDefaults() int {
	minor := GoMinor("go" + t.GoLine)
	switch {
	case t.Edition.GoMod == "":
		// With GO111MODULE=off, Go combines its newest language version with old run-time defaults. For example,
		// rand.Seed still works.
		return 22
	case firstEqualDefaults <= minor && minor <= lastEqualDefaults:
		return firstEqualDefaults
	}
	return minor
}

// Hash returns the SHA-256 of everything that the compiler reads, in hex.
func (t *Tree) Hash() string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(t.Files)) {
		fmt.Fprintf(h, "%s %d\n%s", name, len(t.Files[name]), t.Files[name])
	}
	return hex.EncodeToString(h.Sum(nil))
}

// gluePath returns the path of the file that the grader adds to package raft to connect it to the simulator. The file
// is for code that declares ApplyMsg itself, as in MIT's labs until early 2025.
func (t *Tree) gluePath() string {
	dir := strings.TrimPrefix(strings.TrimPrefix(t.Edition.Import, t.Module), "/")
	return path.Join(dir, "raftlab_generated.go")
}
