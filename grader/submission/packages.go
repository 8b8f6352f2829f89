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
	Dir     string   // the package's folder in Tree.Files
	Files   []string // keys of Tree.Files, sorted
	Imports []string // sorted import paths, except "unsafe"
	// Module is the module that the package belongs to, or nil for the student's module.
	Module *Module
	// Submitted is set if the package depends on the student's choices: it contains the student's code or data, is
	// package main, or belongs to a module that the student picked. Its compiled form must then not be reused for
	// other submissions.
	Submitted bool
}

// Module identifies a module that the student's code depends on. GoLine is its language version, such as "1.22".
type Module struct{ Path, Version, GoLine string }

func (m *Module) String() string { return m.Path + "@" + m.Version }

// Packages returns the tree's packages by import path. It includes only the files whose build constraints match
// WebAssembly and goVersion, such as "go1.26.1".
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
			p = &Package{Path: imp, Dir: dir, Module: t.otherModules[imp], Submitted: dir == t.Main || dir == filesFolder}
			packages[imp] = p
		}
		p.Files = append(p.Files, name)
		p.addImports(file.Imports)

		// Modules from the instructor's list (Source.Modules) are the same for every student, so they don't count as
		// submitted.
		if t.parsedFiles[name] != nil && (p.Module == nil || t.code.modules.allowList == nil) {
			p.Submitted = true
		}
	}
	return packages, nil
}

func (p *Package) addImports(specs []*ast.ImportSpec) {
	for _, spec := range specs {
		imp, err := strconv.Unquote(spec.Path.Value)
		if err == nil && imp != "unsafe" && !slices.Contains(p.Imports, imp) {
			p.Imports = append(p.Imports, imp)
		}
	}
	slices.Sort(p.Imports)
}
