package vet

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"path"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/internal/source/outline"
)

// Library is a types.Importer that loads the standard library from its source code, without the go command. It caches
// the packages in memory, and is safe for concurrent use.
type Library struct {
	src fs.FS // GOROOT/src
	ctx build.Context

	mu      sync.Mutex
	pkgs    map[string]*types.Package // by import path; the value is nil while the package is being loaded
	partial map[string]bool           // the import paths of packages with syntax errors
}

// NewLibrary returns a Library for the folder GOROOT/src of a Go release.
func NewLibrary(src fs.FS) *Library {
	l := &Library{src: src, pkgs: make(map[string]*types.Package), partial: make(map[string]bool)}
	l.ctx = build.Context{GOOS: "wasip1", GOARCH: "wasm", Compiler: "gc", ReleaseTags: build.Default.ReleaseTags}
	l.ctx.ToolTags = []string{"goexperiment.jsonv2"} // the default since Go 1.27; it only adds to encoding/json's API
	l.ctx.OpenFile = func(name string) (io.ReadCloser, error) { return src.Open(name) }
	l.ctx.JoinPath = path.Join
	return l
}

// Import implements types.Importer.
func (l *Library) Import(importPath string) (*types.Package, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.load(importPath)
}

// Partial reports whether an imported package may lack declarations, because it has syntax of a newer Go.
func (l *Library) Partial(importPath string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.partial[importPath]
}

// loader is the importer for a package's dependencies. It doesn't lock Library.mu, because the outer call of
// Library.Import already holds that mutex.
type loader struct{ *Library }

func (l loader) Import(importPath string) (*types.Package, error) { return l.load(importPath) }

// load returns a package from the cache, or parses and type-checks it. The caller must hold l.mu.
func (l *Library) load(importPath string) (*types.Package, error) {
	if importPath == "unsafe" {
		return types.Unsafe, nil
	}
	if p, ok := l.pkgs[importPath]; ok {
		if p == nil {
			return nil, fmt.Errorf("import cycle in the standard library at package %s", importPath)
		}
		return p, nil
	}
	l.pkgs[importPath] = nil

	fset := token.NewFileSet()
	files, err := l.parse(fset, importPath)
	if err != nil {
		delete(l.pkgs, importPath)
		return nil, err
	}

	// Keep only the package's API, so that far fewer dependencies have to be loaded.
	outline.DropHidden(files)
	for _, f := range files {
		outline.DropImports(f, func(string) bool { return true })
	}

	conf := types.Config{
		Importer: loader{l}, IgnoreFuncBodies: true, FakeImportC: true, Sizes: types.SizesFor("gc", "wasm"),
		// Ignore errors, such as a function without a body. The rest of the package is still usable.
		Error: func(error) {},
	}
	p, _ := conf.Check(importPath, fset, files, nil)
	if p == nil {
		return nil, fmt.Errorf("package %s of the standard library cannot be read", importPath)
	}
	p.MarkComplete()
	l.pkgs[importPath] = p
	return p, nil
}

// parse parses the files of a package that belong to a WebAssembly build (GOOS=wasip1).
func (l *Library) parse(fset *token.FileSet, importPath string) ([]*ast.File, error) {
	dir := importPath
	entries, err := fs.ReadDir(l.src, dir)
	if err != nil {
		dir = "vendor/" + importPath
		entries, err = fs.ReadDir(l.src, dir)
		if err != nil {
			return nil, fmt.Errorf("package %s is not in the standard library", importPath)
		}
	}

	var files []*ast.File
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if ok, err := l.ctx.MatchFile(dir, name); err != nil || !ok {
			continue
		}
		b, err := fs.ReadFile(l.src, dir+"/"+name)
		if err != nil {
			return nil, err
		}
		// The library may be newer than this parser, as with the generic methods of Go 1.27. The declarations that the
		// parser understands are still usable. Without AllErrors, it would give up after ten errors.
		f, err := parser.ParseFile(fset, name, outline.DropBodies(b), parser.SkipObjectResolution|parser.AllErrors)
		if err != nil {
			l.partial[importPath] = true
		}
		files = append(files, f)
	}
	return files, nil
}
