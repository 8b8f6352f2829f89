package submission

// This file predicts whether "go test" can build the tests of a course's checkout. The grader's own build doesn't show
// that, because it replaces the course's support packages, skips the tests and their harness, and targets WebAssembly.
//
// So the checkout's unchanged files are type-checked. Packages outside the checkout, including the standard library,
// are not loaded. That keeps the check fast and independent of the machine, but it can only trust errors about
// names and imports (see isCertain). Whenever the answer is uncertain, nothing is reported.

import (
	"bytes"
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/scanner"
	"go/token"
	gotypes "go/types"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// GoTestProblems returns the errors that keep "go test" from building the lab's tests in a checkout of MIT's course.
// It is meant for code that the grader could compile. It returns nil if src is no such checkout, or if it lacks some
// of the course's packages, as an upload of only the student's own files does.
func GoTestProblems(src Source) []Problem {
	f, err := src.open()
	if err != nil {
		return nil
	}
	defer f.close()

	l, err := recognize(f, &src)
	if err != nil || l.edition.Number == "" || l.lab.Given != nil || f.list(path.Join(l.root, "labrpc")) == nil {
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
		found = l.goTestProblemsOn(f, l.packages[i].dir, system[0], system[1])
		if len(found) == 0 {
			return nil
		}
	}
	return found
}

// goTestProblemsOn returns the errors of "go test" in a folder, on one operating system and architecture.
func (l *layout) goTestProblemsOn(f *folder, dir, goos, goarch string) []Problem {
	system := f.buildContext
	system.GOOS, system.GOARCH, system.CgoEnabled = goos, goarch, true

	b := testBuild{
		folder: f, layout: l, system: system, tested: dir, found: problems{max: f.limits.Problems},
		fset: token.NewFileSet(), checked: make(map[string]*gotypes.Package),
	}
	b.checkDir(dir)
	if b.incomplete {
		return nil
	}

	// If no file imports from the module, the student may run Go with GO111MODULE=off, where other paths work.
	if b.usesModule {
		return append(b.wrongImports, b.found.list...)
	}
	return b.found.list
}

// A testBuild type-checks the files that "go test" compiles for one package.
type testBuild struct {
	folder *folder
	layout *layout
	system build.Context
	tested string // the folder whose _test.go files are included
	fset   *token.FileSet
	found  problems

	checked      map[string]*gotypes.Package // by folder; nil while the package's imports are being checked
	size         int64                       // bytes read so far
	incomplete   bool                        // a package is missing, unreadable or too large
	usesModule   bool                        // a file imports a package by the module's path
	wrongImports []Problem                   // imports of the course's packages that don't work in the module
}

// checkDir type-checks the package in a folder, after the packages that it imports. It returns nil if the package has
// a syntax error, or is part of an import cycle.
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
	b.checked[dir] = b.checkFiles(dir, own)
	b.checkFiles(dir, external)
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
func (b *testBuild) checkFiles(dir string, files []*ast.File) *gotypes.Package {
	imported := make(loadedPackages)
	// In a file that is missing from this map, we don't know which names the imports declare.
	understood := make(map[*token.File]*ast.File)
	for _, f := range files {
		understood[b.fset.File(f.Pos())] = f
		for _, spec := range f.Imports {
			imp := unquote(spec.Path.Value)
			imported[imp] = b.load(dir, spec)
			if imported[imp] == nil && !b.checkUnloadedImport(f, spec) {
				delete(understood, b.fset.File(f.Pos()))
			}
		}
	}

	var all []gotypes.Error
	conf := gotypes.Config{Importer: imported, GoVersion: "go" + b.layout.goLine, Error: func(err error) {
		if e, ok := errors.AsType[gotypes.Error](err); ok {
			all = append(all, e)
		}
	}}
	info := &gotypes.Info{Types: make(map[ast.Expr]gotypes.TypeAndValue)}
	pkg, _ := conf.Check(b.folder.displayPath(dir), b.fset, files, info) // conf.Error receives the errors

	certain := false
	for _, e := range all {
		// An indented error belongs to the previous one, as in "other declaration of config". Keep it, because it may
		// be the only one that names the student's file.
		if !strings.HasPrefix(e.Msg, "\t") {
			f := understood[b.fset.File(e.Pos)]
			certain = f != nil && isCertain(e, f, info)
		}
		if certain && e.Pos.IsValid() {
			b.found.add(b.problem(e.Pos, i18n.Verbatim(strings.TrimSpace(e.Msg)), i18n.Text{}))
		}
	}
	return pkg
}

// load returns the package that a file in the folder `from` imports. It returns nil if the package is not in the
// student's module, or is unusable.
func (b *testBuild) load(from string, spec *ast.ImportSpec) *gotypes.Package {
	l := b.layout
	imp := unquote(spec.Path.Value)
	rest, inModule := strings.CutPrefix(imp, l.edition.Module+"/")
	dir := path.Join(l.root, rest)
	switch {
	case b.isDependency(imp):
		return nil
	case inModule:
		b.usesModule = l.edition.GoMod != ""
	case l.edition.GoMod != "":
		b.checkCoursePath(spec)
		return nil
	case build.IsLocalImport(imp):
		dir = path.Join(from, imp)
	case framework[imp] == "" && !slices.ContainsFunc(l.packages, func(p labPackage) bool { return p.dir == dir }):
		// In a GOPATH, a folder such as src/log doesn't hide the standard package, so only known folders count.
		return nil
	}

	if b.folder.list(dir) == nil {
		// Unlike the grader, Go follows symbolic links.
		if _, link := b.folder.isDir(dir); link != "" || !b.checkCoursePath(spec) {
			b.incomplete = true
		}
		return nil
	}
	return b.checkDir(dir)
}

// isDependency reports whether an import path belongs to another module that go.mod or go.work names.
func (b *testBuild) isDependency(imp string) bool {
	l := b.layout
	modules := slices.Concat(slices.Collect(maps.Keys(l.mod.requires)), slices.Collect(maps.Keys(l.localModules)))
	return slices.ContainsFunc(modules, func(m string) bool { return strings.HasPrefix(imp+"/", m+"/") })
}

// checkCoursePath handles an import that Go can't resolve. If it means one of the course's support packages, which the
// grader accepts under any path, checkCoursePath records the right path and returns true.
func (b *testBuild) checkCoursePath(spec *ast.ImportSpec) bool {
	imp := unquote(spec.Path.Value)
	name := framework[path.Base(imp)]
	if name == "" {
		return false
	}

	for _, folder := range []string{name + "1", name} { // since 2025, some of MIT's folder names end with a 1
		if b.folder.list(path.Join(b.layout.root, folder)) != nil {
			b.wrongImports = append(b.wrongImports, b.problem(spec.Path.Pos(), i18n.Sprintf(
				"Go can't find package %s in this checkout",
				"Go 在这份代码里找不到包 %s", imp), i18n.Sprintf(
				"Import %q instead.",
				"请改为导入 %q。", b.layout.edition.Module+"/"+folder)))
			return true
		}
	}
	return false
}

// checkUnloadedImport reports an unused import of a package that was not loaded, which go/types doesn't do. It returns
// false if the names that the import declares are unknown.
func (b *testBuild) checkUnloadedImport(f *ast.File, spec *ast.ImportSpec) (known bool) {
	imp := unquote(spec.Path.Value)
	name := guessPackageName(imp)
	if spec.Name != nil {
		name = spec.Name.Name
	}

	switch {
	case name == "_", imp == "C", imp == "unsafe":
	case name == ".":
		return false
	case slices.ContainsFunc(f.Unresolved, func(id *ast.Ident) bool { return id.Name == name }):
	case spec.Name == nil && !isKnownStandard(imp):
		return false // the package's name may differ from its folder's
	default:
		b.found.add(b.problem(spec.Pos(), i18n.Sprintf(
			"%q is imported and not used",
			"导入了 %q 但没有使用", imp), i18n.Text{}))
	}
	return true
}

// isKnownStandard reports whether an import path is certain to name a package of the standard library. A path without a dot
// may also name a folder in a GOPATH or a module, so the packages that the grader allows serve as the list.
func isKnownStandard(imp string) bool {
	allowed, _, _ := Allowed(imp)
	return allowed || imp == "testing"
}

func (b *testBuild) problem(pos token.Pos, reason, advice i18n.Text) Problem {
	at := b.fset.PositionFor(pos, false)
	return Problem{File: at.Filename, Line: at.Line, Col: at.Column, Reason: reason, Advice: advice}
}

// loadedPackages is an importer for packages that are already type-checked, by import path.
type loadedPackages map[string]*gotypes.Package

// Import implements gotypes.Importer. For a package that was not loaded, it returns an empty package and an error.
// go/types then accepts every use of the package.
func (loaded loadedPackages) Import(imp string) (*gotypes.Package, error) {
	if imp == "unsafe" {
		return gotypes.Unsafe, nil
	}
	if pkg := loaded[imp]; pkg != nil {
		return pkg, nil
	}
	return gotypes.NewPackage(imp, guessPackageName(imp)), errors.New("not loaded")
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// guessPackageName returns the usual name of the package with an import path, such as "rand" for "math/rand/v2".
func guessPackageName(imp string) string {
	last := path.Base(majorVersion.ReplaceAllString(imp, ""))
	if name := framework[last]; name != "" {
		return name
	}
	return last
}
