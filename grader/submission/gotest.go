package submission

// This file predicts whether "go test" can build the tests of a course's checkout. The grader's own build doesn't show
// that, because it replaces the course's support packages, skips the tests and their harness, and targets WebAssembly.
//
// So the checkout's unchanged files are type-checked, together with the standard library. Nothing is compiled or run.
// Other modules are not loaded, because the result would then depend on the machine's module cache. Whenever the answer
// is uncertain, nothing is reported (see gotestcertain.go).

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/scanner"
	"go/token"
	gotypes "go/types"
	"io"
	"io/fs"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// GoTestProblems returns the errors that keep "go test" from building the lab's tests in a checkout of MIT's course.
// The code need not compile. It returns nil if src is no such checkout, or if it lacks some of the course's packages,
// as an upload of only the student's own files does.
//
// library imports the standard packages. For a path that is not in the standard library, its error must wrap
// fs.ErrNotExist. vet returns the findings of "go vet" in the tested package. Its argument `imported`
// holds the checkout's packages that the tested one depends on, each before its importers.
func GoTestProblems(
	src Source, library gotypes.Importer, vet func(tested Typed, imported []Typed) []gotypes.Error,
) []Problem {
	f, err := src.open()
	if err != nil {
		return nil
	}
	defer f.close()

	l, err := recognize(f, &src)
	if err != nil || l.edition.Number == "" || l.lab.Given != nil || f.list(path.Join(l.root, "labrpc")) == nil {
		return nil
	}

	// The grader's copy of go/types would reject the features of a later Go release. Without a go.mod, a test may use
	// every feature of the installed Go.
	if needsNewerGo(languageVersion("go"+l.goLine), runtime.Version()) {
		return nil
	}

	// The lab's tests are in its first package. Broken tests in the packages that it imports don't affect them.
	i := slices.IndexFunc(l.packages, func(p labPackage) bool { return p.name == l.lab.Packages[0] })
	if i < 0 {
		return nil
	}

	// We don't know the student's system, so the checkout must be broken on all the common ones.
	var found []Problem
	for _, system := range [][2]string{{"windows", "amd64"}, {"darwin", "arm64"}, {"linux", "amd64"}} {
		b := testBuild{folder: f, layout: l, src: &src, library: library, vet: vet, tested: l.packages[i].dir}
		found = b.run(system[0], system[1])
		if len(found) == 0 {
			return nil
		}
	}
	return found
}

// A testBuild type-checks the files that "go test" compiles for one package.
type testBuild struct {
	folder  *folder
	layout  *layout
	src     *Source
	library gotypes.Importer
	vet     func(tested Typed, imported []Typed) []gotypes.Error
	tested  string // the folder whose _test.go files are included

	system build.Context
	fset   *token.FileSet
	found  problems

	checked      map[string]*gotypes.Package // by folder; nil if the package is unusable
	typed        []Typed                     // the checked packages, with dependencies before their importers
	importers    []string                    // the folders whose imports are being loaded, to detect cycles
	size         int64                       // bytes read so far
	incomplete   bool                        // a package is missing, unreadable or too large
	usesModule   bool                        // a file imports a package by the module's path
	wrongImports problems                    // imports that don't work in the module
}

// run returns the errors of "go test" on one operating system and architecture. It may be called only once.
func (b *testBuild) run(goos, goarch string) []Problem {
	b.system = b.folder.buildContext
	b.system.GOOS, b.system.GOARCH, b.system.CgoEnabled = goos, goarch, true
	b.fset = token.NewFileSet()
	b.found.max, b.wrongImports.max = b.folder.limits.Problems, b.folder.limits.Problems
	b.checked = make(map[string]*gotypes.Package)

	b.checkDir(b.tested)
	if b.incomplete {
		return nil
	}

	// If no file imports from the module, the student may run Go with GO111MODULE=off, where other paths work.
	if b.usesModule {
		return append(b.wrongImports.list, b.found.list...)
	}
	return b.found.list
}

// checkDir type-checks the package in a folder, after the packages that it imports. It returns nil if the package has
// a syntax error, or can't be read.
func (b *testBuild) checkDir(dir string) *gotypes.Package {
	if pkg, ok := b.checked[dir]; ok {
		return pkg
	}
	b.checked[dir] = nil

	files, ok := b.parseDir(dir)
	if !ok {
		return nil
	}

	// The tests may form a second package, such as raft_test, which imports the first.
	var own, external []*ast.File
	for _, f := range files {
		if strings.HasSuffix(b.fset.File(f.Pos()).Name(), "_test.go") && f.Name.Name == files[0].Name.Name+"_test" {
			external = append(external, f)
		} else {
			own = append(own, f)
		}
	}

	importPath := b.layout.importPath(dir)
	b.importers = append(b.importers, dir)
	b.checked[dir] = b.checkFiles(dir, importPath, own)
	b.importers = b.importers[:len(b.importers)-1]
	if len(external) > 0 {
		b.checkFiles(dir, importPath+"_test", external)
	}
	return b.checked[dir]
}

// parseDir parses the files that Go compiles in a folder. ok is false if there are none, or if one has a syntax error.
func (b *testBuild) parseDir(dir string) (files []*ast.File, ok bool) {
	entries, _ := fs.ReadDir(b.folder.fsys, dir) // an unreadable folder has no files, which is handled below
	ok = true
	for _, e := range entries {
		name := e.Name()
		isTest := strings.HasSuffix(name, "_test.go")
		if e.IsDir() || path.Ext(name) != ".go" || name[0] == '.' || name[0] == '_' || (isTest && dir != b.tested) {
			continue
		}

		src, err := b.folder.readFile(path.Join(dir, name), b.folder.limits.FileSize)
		b.size += int64(len(src))
		if err != nil || b.size > b.folder.limits.SourceSize {
			b.incomplete = true
			return nil, false
		}
		b.system.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(src)), nil }
		if matches, err := b.system.MatchFile(dir, name); err == nil && !matches {
			continue
		}

		shown := b.folder.displayPath(path.Join(dir, name))
		f, err := parser.ParseFile(b.fset, shown, src, parser.ParseComments)
		if list, _ := err.(scanner.ErrorList); len(list) > 0 {
			b.found.add(syntaxProblem(shown, src, list))
			ok = false
			continue
		}
		files = append(files, f)
	}

	if ok && len(files) == 0 {
		b.incomplete = true
		return nil, false
	}
	// The first file determines the package's name, so it should not be a test.
	rank := func(f *ast.File) int { return strings.Count(b.fset.File(f.Pos()).Name(), "_test.go") }
	slices.SortStableFunc(files, func(f, g *ast.File) int { return rank(f) - rank(g) })
	return files, ok
}

// checkFiles type-checks the files of one package, and records the errors.
func (b *testBuild) checkFiles(dir, importPath string, files []*ast.File) *gotypes.Package {
	imported := make(loadedPackages)
	for _, f := range files {
		for _, spec := range f.Imports {
			imported[importPathOf(spec)] = b.load(dir, spec)
		}
	}

	var typeErrors []gotypes.Error
	conf := gotypes.Config{Importer: imported, Error: func(err error) {
		if e, ok := errors.AsType[gotypes.Error](err); ok {
			typeErrors = append(typeErrors, e)
		}
	}}
	if b.layout.edition.GoMod != "" {
		conf.GoVersion = "go" + b.layout.goLine
	}
	p := Typed{Fset: b.fset, Files: files, Info: newTypeInfo()}
	p.Pkg, _ = conf.Check(importPath, b.fset, files, p.Info) // conf.Error receives the errors

	var uncertain []ast.Node
	for _, f := range files {
		uncertain = append(uncertain, uncertainCode(f, p, imported)...)
	}
	b.report(typeErrors, uncertain, i18n.Text{})

	// The analyzers of "go vet" assume that every expression has a type, so they get only the certain code.
	for _, f := range files {
		f.Decls = slices.DeleteFunc(f.Decls, func(d ast.Decl) bool { return slices.Contains(uncertain, ast.Node(d)) })
	}

	// "go test" vets only the tested package, and only if it compiles.
	compiles := len(b.found.list) == 0 && len(b.wrongImports.list) == 0
	if dir == b.tested && compiles {
		b.report(b.vet(p, b.typed), nil, i18n.Sprintf(
			"In Go %s, go test runs go vet first and stops at this finding. Older releases may accept the code.",
			"在 Go %s 中，go test 会先运行 go vet，遇到这个问题就会停止。更早的版本可能不会报错。",
			languageVersion(b.src.GoVersion)))
	}

	b.typed = append(b.typed, p)
	return p.Pkg
}

// maxErrorLength is the number of characters to keep of an error. Its message may quote an expression of any size.
const maxErrorLength = 500

// report records the errors that are not in uncertain code.
func (b *testBuild) report(list []gotypes.Error, uncertain []ast.Node, advice i18n.Text) {
	for _, group := range sortedGroups(list) {
		if slices.ContainsFunc(uncertain, func(n ast.Node) bool { return encloses(n, group[0].Pos) }) {
			continue
		}
		for _, e := range group {
			if e.Pos.IsValid() {
				message := fmt.Sprintf("%.*s", maxErrorLength, strings.Join(strings.Fields(e.Msg), " "))
				b.found.add(b.problem(e.Pos, i18n.Verbatim(message), advice))
			}
		}
	}
}

// sortedGroups sorts errors by position, because go/types finds some of them in map order. Each group holds an error
// and the indented ones that continue it, such as "other declaration of config". A continuation may be the only line
// that names the student's file.
func sortedGroups(list []gotypes.Error) [][]gotypes.Error {
	var groups [][]gotypes.Error
	for _, e := range list {
		if last := len(groups) - 1; last >= 0 && strings.HasPrefix(e.Msg, "\t") {
			groups[last] = append(groups[last], e)
		} else {
			groups = append(groups, []gotypes.Error{e})
		}
	}

	slices.SortFunc(groups, func(g, h []gotypes.Error) int {
		return slices.CompareFunc(g, h, func(a, b gotypes.Error) int {
			return cmp.Or(cmp.Compare(a.Pos, b.Pos), strings.Compare(a.Msg, b.Msg))
		})
	})
	return groups
}

func (b *testBuild) problem(pos token.Pos, reason, advice i18n.Text) Problem {
	at := b.fset.PositionFor(pos, false)
	return Problem{File: at.Filename, Line: at.Line, Col: at.Column, Reason: reason, Advice: advice}
}
