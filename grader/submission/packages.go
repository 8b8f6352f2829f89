package submission

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Package is one package of a [Tree].
type Package struct {
	Path    string   // import path
	Dir     string   // in Tree.Files
	Files   []string // names in Tree.Files, sorted
	Imports []string // without unsafe, sorted
	// Module is the module that the package belongs to, or nil if that is the
	// student's.
	Module *Module
	// Submitted reports whether the student wrote or chose any of the code. Then
	// nothing compiled from it may be used for other submissions.
	Submitted bool
}

// Module is a module other than the student's and the standard library.
type Module struct{ Path, Version, GoLine string }

func (m *Module) String() string { return m.Path + "@" + m.Version }

// Packages returns the packages that a Go release compiles, by import path.
func (t *Tree) Packages(goVersion string) (map[string]*Package, error) {
	packages := make(map[string]*Package)
	match := build.Context{GOOS: "wasip1", GOARCH: "wasm", Compiler: "gc", ReleaseTags: releaseTags(goVersion)}
	fset := token.NewFileSet()
	for _, name := range slices.Sorted(maps.Keys(t.Files)) {
		if path.Ext(name) != ".go" {
			continue
		}
		src := t.Files[name]
		match.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(src)), nil }
		if ok, err := match.MatchFile(path.Dir(name), path.Base(name)); err != nil || !ok {
			if err != nil {
				return nil, err
			}
			continue
		}
		file, err := parser.ParseFile(fset, name, src, parser.ImportsOnly)
		if err != nil {
			return nil, err
		}
		dir := path.Dir(name)
		imp := path.Join(t.Module, dir)
		if p, ok := strings.CutPrefix(dir, "vendor/"); ok {
			imp = p
		}
		p := packages[imp]
		if p == nil {
			p = &Package{Path: imp, Dir: dir, Module: t.otherModules[imp], Submitted: dir == t.Main}
			packages[imp] = p
		}
		p.Files = append(p.Files, name)
		p.addImports(file.Imports)
		// Modules from the course's list are the same for every submission.
		if t.parsedFiles[name] != nil && (p.Module == nil || t.code.modules.allowList == nil) {
			p.Submitted = true
		}
	}
	return packages, nil
}

func (p *Package) addImports(specs []*ast.ImportSpec) {
	for _, spec := range specs {
		if imp, err := strconv.Unquote(spec.Path.Value); err == nil && imp != "unsafe" && !slices.Contains(p.Imports, imp) {
			p.Imports = append(p.Imports, imp)
		}
	}
	slices.Sort(p.Imports)
}
