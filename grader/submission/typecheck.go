package submission

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	gotypes "go/types"
	"runtime"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/outline"
)

// TypeChecker finds type errors without running the compiler, for use in an editor. Between checks, it caches the
// types of the packages that the student cannot edit.
type TypeChecker struct {
	// Library imports packages of the standard library.
	Library gotypes.Importer
	// GoVersion is the release to check for, such as "go1.26.1".
	GoVersion string

	cache map[string]cachedTypes // by import path
}

// cachedTypes is a type-checked package of the grader or of another module.
type cachedTypes struct {
	source string // the package's concatenated files, to detect changes
	pkg    *gotypes.Package
}

// Check returns the type errors in the files of t as an *Error, or nil. The compiler would report the same errors.
func (c *TypeChecker) Check(t *Tree) error {
	_, err := c.Types(t)
	return err
}

// Typed is one of the student's packages, with its syntax trees and type information.
type Typed struct {
	Fset  *token.FileSet
	Files []*ast.File
	Pkg   *gotypes.Package
	Info  *gotypes.Info
}

// Types returns the student's packages with their types, or the type errors as an *Error. t holds copies of the
// student's files that the grader has edited, and source positions refer to these copies. [Tree.Original] maps a
// position back to the student's file.
func (c *TypeChecker) Types(t *Tree) ([]Typed, error) {
	packages, err := t.Packages(c.GoVersion)
	if err != nil {
		return nil, fail(Internal, err, i18n.Verbatim(err.Error()), i18n.Text{})
	}
	if c.cache == nil {
		c.cache = make(map[string]cachedTypes)
	}

	run := typeRun{
		c: c, t: t, packages: packages, started: make(map[string]bool), done: make(map[string]*gotypes.Package),
		ps: problems{max: t.code.folder.limits.Problems},
	}
	if _, err := run.check(t.Module + "/" + t.Main); err != nil {
		return nil, fail(Internal, err, i18n.Verbatim(err.Error()), i18n.Text{})
	}

	err = run.ps.err(Compile)
	if e, ok := err.(*Error); ok {
		e.Edition = &t.Edition
	}
	if err != nil {
		return nil, err
	}
	return run.typed, nil
}

// typeRun holds the state of one call of Types. Its maps are keyed by import path.
type typeRun struct {
	c        *TypeChecker
	t        *Tree
	packages map[string]*Package
	started  map[string]bool // for detecting import cycles: the packages whose check has begun
	done     map[string]*gotypes.Package
	ps       problems
	typed    []Typed // the student's packages, with dependencies before their importers
}

// Import implements gotypes.Importer.
func (r *typeRun) Import(importPath string) (*gotypes.Package, error) {
	if importPath == "unsafe" {
		return gotypes.Unsafe, nil
	}
	if r.packages[importPath] != nil {
		return r.check(importPath)
	}
	return r.c.Library.Import(importPath)
}

// check type-checks a package of the tree, or returns the cached result. Type errors are added to r.ps.
func (r *typeRun) check(importPath string) (*gotypes.Package, error) {
	if p := r.done[importPath]; p != nil {
		return p, nil
	}
	sources := r.packages[importPath]
	if r.started[importPath] {
		return nil, errors.New("import cycle not allowed")
	}
	r.started[importPath] = true

	// The student's packages and package main are checked in full each time. For all other packages, only the
	// declarations are checked, and the result is cached.
	editable := false
	source := ""
	goLine := r.t.GoLine
	other := r.t.otherModules[importPath]
	if other != nil {
		goLine = other.GoLine
	}
	// The installed Go may be newer than the release that built the grader, whose go/types rejects later versions.
	if needsNewerGo(goLine, runtime.Version()) {
		goLine = languageVersion(runtime.Version())
	}
	for _, name := range sources.Files {
		byStudent := other == nil && r.t.parsedFiles[name] != nil
		editable = editable || byStudent
		source += string(r.t.Files[name])
	}
	editable = editable || sources.Dir == r.t.Main

	cached := r.c.cache[importPath]
	unchanged := cached.pkg != nil && cached.source == source
	if !editable && unchanged && r.importsUnchanged(cached.pkg) {
		r.done[importPath] = cached.pkg
		return cached.pkg, nil
	}

	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range sources.Files {
		f, err := parser.ParseFile(fset, name, r.t.Files[name], parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			return nil, err // unexpected, because Prepare already parsed the file
		}
		removeTurns(f) // removes the calls that the grader inserted into loops
		if !editable && other == nil {
			// This is one of the grader's packages, so its function bodies are not checked. Drop the standard imports
			// that only the bodies use, to avoid loading them.
			outline.DropImports(f, func(path string) bool { return r.packages[path] == nil })
		}
		files = append(files, f)
	}

	conf := gotypes.Config{
		Importer: r, GoVersion: "go" + goLine, Sizes: gotypes.SizesFor("gc", "wasm"), IgnoreFuncBodies: !editable,
		Error: func(err error) { r.recordError(fset, err) },
	}
	var info *gotypes.Info
	if editable && sources.Dir != r.t.Main {
		info = newTypeInfo()
	}

	pkg, _ := conf.Check(importPath, fset, files, info) // conf.Error receives the errors
	r.done[importPath] = pkg
	if info != nil {
		r.typed = append(r.typed, Typed{fset, files, pkg, info})
	}
	if !editable {
		r.c.cache[importPath] = cachedTypes{source, pkg}
	}
	return pkg, nil
}

// newTypeInfo returns an Info that records everything that an analyzer may need.
func newTypeInfo() *gotypes.Info {
	return &gotypes.Info{
		Types: make(map[ast.Expr]gotypes.TypeAndValue), Instances: make(map[*ast.Ident]gotypes.Instance),
		Defs: make(map[*ast.Ident]gotypes.Object), Uses: make(map[*ast.Ident]gotypes.Object),
		Implicits: make(map[ast.Node]gotypes.Object), Selections: make(map[*ast.SelectorExpr]*gotypes.Selection),
		Scopes: make(map[ast.Node]*gotypes.Scope), FileVersions: make(map[*ast.File]string),
	}
}

// importsUnchanged reports whether a cached package is still valid, which requires that none of its imports was
// type-checked again since. The student's packages are checked again every time, so a cached package that imports one
// of them is never valid.
func (r *typeRun) importsUnchanged(pkg *gotypes.Package) bool {
	for _, used := range pkg.Imports() {
		if now, err := r.Import(used.Path()); err != nil || now != used {
			return false
		}
	}
	return true
}

// recordError adds a type error to r.ps, with its position translated to the student's files.
func (r *typeRun) recordError(fset *token.FileSet, err error) {
	var e gotypes.Error
	if !errors.As(err, &e) {
		return
	}

	at := fset.PositionFor(e.Pos, false)
	f := r.t.parsedFiles[at.Filename]
	switch {
	case f != nil:
		if strings.HasPrefix(e.Msg, "\t") { // details about the previous error
			if n := len(r.ps.list); n > 0 {
				details := i18n.Verbatim("\n" + r.t.restoreNames(strings.TrimSpace(e.Msg)))
				r.ps.list[n-1].Reason = r.ps.list[n-1].Reason.Add(details)
			}
			return
		}
		r.ps.add(r.t.addAdvice(Problem{
			File: f.displayPath, Line: at.Line, Col: f.originalColumn(at.Line, at.Column),
			Reason: i18n.Verbatim(r.t.restoreNames(e.Msg)),
		}))
	case r.t.callsStudentCode(at.Filename):
		r.ps.add(*r.t.signatureError(at.Filename, at.Line, e.Msg))
	}
}

// Original maps a source position in the grader's edited copy of a file back to the student's file. ok is false for a
// position in generated code.
func (t *Tree) Original(at token.Position) (file string, line, col int, ok bool) {
	f := t.parsedFiles[at.Filename]
	if f == nil {
		return "", 0, 0, false
	}
	return f.displayPath, at.Line, f.originalColumn(at.Line, at.Column), true
}
