package editor

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Files is a folder: paths with slashes and their texts. Positions in it are byte offsets.
type Files = map[string]string

// A Workspace keeps what it has learned about a folder between two questions. The zero
// value with a Library is ready to use.
type Workspace struct {
	// Library imports packages of the standard library.
	Library types.Importer
	// Importable lists the packages of the library that code may import.
	Importable []string
	// Docs are the comments of these packages, see AddDocs.
	Docs map[string]string
	// Stubs are the framework's packages, such as labrpc/labrpc.go, for folders without them.
	Stubs Files

	fset     *token.FileSet
	parsed   map[string]*file
	packages map[string]*pkg // by folder
}

// An Edit replaces a part of a file.
type Edit struct {
	File string `json:"file"`
	From int    `json:"from"`
	To   int    `json:"to"`
	Text string `json:"text"`
}

type file struct {
	name, text string
	ast        *ast.File
	tok        *token.File
}

func (f *file) pos(at int) token.Pos { return token.Pos(f.tok.Base() + min(max(at, 0), f.tok.Size())) }

// offset ignores //line comments, as everything here does.
func (f *file) offset(p token.Pos) int { return int(p) - f.tok.Base() }

func (f *file) line(p token.Pos) int { return f.tok.PositionFor(p, false).Line }

func (f *file) edit(from, to token.Pos, text string) Edit {
	return Edit{f.name, f.offset(from), f.offset(to), text}
}

// pkg is a type-checked package.
type pkg struct {
	files  []*file
	deps   map[string]*types.Package // by import path as written
	types  *types.Package
	info   *types.Info
	errors []types.Error
	docs   map[string]string
}

// folder is a Workspace with the files of one question. Stubs are below "/".
type folder struct {
	*Workspace
	texts  Files
	dirs   map[string][]string // names of Go files
	loaded map[string]*pkg     // nil: its types are being checked
}

func (w *Workspace) open(texts Files) *folder {
	if w.fset == nil {
		w.fset = token.NewFileSet()
		w.parsed = make(map[string]*file)
		w.packages = make(map[string]*pkg)
	}
	f := &folder{Workspace: w, texts: maps.Clone(texts), dirs: make(map[string][]string), loaded: make(map[string]*pkg)}
	for name, text := range w.Stubs {
		f.texts["/"+name] = text
	}
	for _, name := range slices.Sorted(maps.Keys(f.texts)) {
		if path.Ext(name) == ".go" {
			f.dirs[path.Dir(name)] = append(f.dirs[path.Dir(name)], name)
		}
	}
	return f
}

// file returns a file of the folder and its package. ok is false if it is not part of one.
func (f *folder) file(name string) (*file, *pkg, bool) {
	if _, ok := f.texts[name]; !ok || path.Ext(name) != ".go" {
		return nil, nil, false
	}
	p := f.load(path.Dir(name))
	i := slices.IndexFunc(p.files, func(x *file) bool { return x.name == name })
	if i < 0 {
		return nil, nil, false
	}
	return p.files[i], p, true
}

// loadAll returns the packages of the student's folder.
func (f *folder) loadAll() []*pkg {
	var all []*pkg
	for _, dir := range slices.Sorted(maps.Keys(f.dirs)) {
		if dir[0] != '/' {
			all = append(all, f.load(dir))
		}
	}
	return all
}

func (f *folder) parse(name string) *file {
	text := f.texts[name]
	old := f.parsed[name]
	if old != nil && old.text == text {
		return old
	}
	if old != nil {
		f.fset.RemoveFile(old.tok)
	}
	n, err := parse(f.fset, name, text)
	if err != nil {
		f.fset.RemoveFile(n.tok)
		n, _ = parse(f.fset, name, repair(text))
		n.text = text
	}
	f.parsed[name] = n
	return n
}

func parse(fset *token.FileSet, name, text string) (*file, error) {
	base := fset.Base()
	tree, err := parser.ParseFile(fset, name, text, parser.ParseComments|parser.AllErrors|parser.SkipObjectResolution)
	return &file{name, text, tree, fset.File(token.Pos(base))}, err
}

// load checks the types of the package in a folder, unless nothing has changed.
func (f *folder) load(dir string) *pkg {
	if p, ok := f.loaded[dir]; ok {
		return p
	}
	f.loaded[dir] = nil
	p := &pkg{deps: make(map[string]*types.Package)}
	names := f.dirs[dir]
	slices.SortStableFunc(names, func(a, b string) int { return testFileRank(a) - testFileRank(b) })
	for _, name := range names {
		// Tests in a package of their own are left out.
		x := f.parse(name)
		if len(p.files) == 0 || x.ast.Name.Name == p.files[0].ast.Name.Name {
			p.files = append(p.files, x)
		}
	}
	for _, x := range p.files {
		for _, spec := range x.ast.Imports {
			if imp, err := strconv.Unquote(spec.Path.Value); err == nil && p.deps[imp] == nil {
				p.deps[imp] = f.importPackage(imp, dir)
			}
		}
	}
	if old := f.packages[dir]; old != nil && slices.Equal(old.files, p.files) && maps.Equal(old.deps, p.deps) {
		p = old
	} else {
		p.check(f.fset, f.importPath(dir))
		f.packages[dir] = p
	}
	f.loaded[dir] = p
	return p
}

func (p *pkg) check(fset *token.FileSet, importPath string) {
	p.info = &types.Info{
		Types: make(map[ast.Expr]types.TypeAndValue), Defs: make(map[*ast.Ident]types.Object),
		Uses: make(map[*ast.Ident]types.Object), Implicits: make(map[ast.Node]types.Object),
		Scopes: make(map[ast.Node]*types.Scope),
	}
	conf := types.Config{Importer: p, Error: func(err error) {
		var e types.Error
		if errors.As(err, &e) && !strings.HasPrefix(e.Msg, "\t") { // that is a detail of the last one
			p.errors = append(p.errors, e)
		}
	}}
	var trees []*ast.File
	p.docs = make(map[string]string)
	for _, x := range p.files {
		trees = append(trees, x.ast)
		AddDocs(p.docs, "", x.ast)
	}
	p.types, _ = conf.Check(importPath, fset, trees, p.info) // errors go to the function Error
}

// Import implements types.Importer.
func (p *pkg) Import(imp string) (*types.Package, error) {
	if d := p.deps[imp]; d != nil {
		return d, nil
	}
	return nil, errors.New("package not found")
}

func testFileRank(name string) int {
	if strings.HasSuffix(name, "_test.go") {
		return 1
	}
	return 0
}

// importPackage returns the package that a file in dir imports, or nil.
func (f *folder) importPackage(imp, dir string) *types.Package {
	if imp == "unsafe" {
		return types.Unsafe
	}
	if d := f.findImportDir(imp, dir); d != "" {
		if p := f.load(d); p != nil {
			return p.types
		}
		return nil // an import cycle
	}
	if p, err := f.Library.Import(imp); err == nil {
		return p
	}
	return nil
}

// findImportDir returns the folder of an import that the folder or the stubs have, or "".
func (f *folder) findImportDir(imp, dir string) string {
	root, module := f.findModule(dir)
	candidates := []string{imp, "src/" + imp} // without modules
	if rest, ok := strings.CutPrefix(imp, module+"/"); ok && module != "" {
		candidates = []string{path.Join(root, rest)}
	} else if strings.HasPrefix(imp, ".") {
		candidates = []string{path.Join(dir, imp)}
	}
	// The course has called some packages tester1 or raft1.
	candidates = append(candidates, "/"+strings.TrimRight(path.Base(imp), "0123456789"))
	for _, d := range candidates {
		if len(f.dirs[d]) > 0 {
			return d
		}
	}
	return ""
}

// findModule returns the folder of the nearest go.mod and its module path, or "".
func (f *folder) findModule(dir string) (root, module string) {
	for at := dir; ; at = path.Dir(at) {
		for line := range strings.Lines(f.texts[path.Join(at, "go.mod")]) {
			if name, ok := strings.CutPrefix(strings.TrimSpace(line), "module "); ok {
				return at, strings.Trim(strings.TrimSpace(name), `"`)
			}
		}
		if at == "." || at == "/" {
			return ".", ""
		}
	}
}

func (f *folder) importPath(dir string) string {
	root, module := f.findModule(dir)
	return path.Join(module, strings.TrimPrefix(dir, root))
}
