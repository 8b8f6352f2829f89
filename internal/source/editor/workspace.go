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

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// Files maps the slash-separated paths in a student's folder to the files' contents. Positions in the files are byte
// offsets.
type Files = map[string]string

// A Workspace answers an editor's queries about a student's folder. It caches parsed files and type-checked packages
// between queries. Only Library must be set before use.
type Workspace struct {
	// Library imports packages of the standard library.
	Library types.Importer
	// Importable lists the import paths of the standard packages that the student's code may use.
	Importable []string
	// Docs contains the doc comments of the standard library, under keys such as "sync.Mutex.Lock". [AddDocs] collects
	// them.
	Docs map[string]string
	// Stubs contains the source files of the lab's support packages, such as labrpc/labrpc.go. They are used if the
	// student's folder lacks these packages.
	Stubs Files

	fset     *token.FileSet
	parsed   map[string]*file // the latest version of each file, by path
	packages map[string]*pkg  // the latest version of each package, by directory
}

// An Edit replaces the bytes [From, To) of a file with Text.
type Edit struct {
	File string `json:"file"`
	From int    `json:"from"`
	To   int    `json:"to"`
	Text string `json:"text"`
}

// A file is a parsed Go file. If the text has syntax errors, the syntax tree comes from a copy with the faulty lines
// blanked.
type file struct {
	name, text string
	ast        *ast.File
	tok        *token.File
}

// pos converts a byte offset to a position. Offsets outside of the file are clamped.
func (f *file) pos(at int) token.Pos { return token.Pos(f.tok.Base() + min(max(at, 0), f.tok.Size())) }

// offset converts a position to a byte offset. Like the rest of the package, it ignores //line directives.
func (f *file) offset(p token.Pos) int { return int(p) - f.tok.Base() }

func (f *file) line(p token.Pos) int { return f.tok.PositionFor(p, false).Line }

func (f *file) edit(from, to token.Pos, text string) Edit {
	return Edit{File: f.name, From: f.offset(from), To: f.offset(to), Text: text}
}

// pkg is a type-checked package.
type pkg struct {
	files  []*file
	deps   map[string]*types.Package // the imported packages by import path; nil if an import failed
	types  *types.Package
	info   *types.Info
	errors []types.Error
	docs   map[string]string // doc comments, under keys such as "Raft.Start"
}

// A folder holds the state of one query: the Workspace, and the current text of the files.
type folder struct {
	*Workspace
	// texts contains the student's files and Workspace.Stubs. The paths of the stubs get the prefix "/", which
	// distinguishes them from the student's files.
	texts Files
	// dirs maps each directory to the paths of its Go files.
	dirs map[string][]string
	// loaded contains the packages that this query loaded, by directory. The value is nil while a package is being
	// loaded, which reveals import cycles.
	loaded map[string]*pkg
}

// open starts a query about the given files. They are parsed and type-checked later, on demand.
func (w *Workspace) open(texts Files) *folder {
	if w.fset == nil {
		w.fset = token.NewFileSet()
		w.parsed = make(map[string]*file)
		w.packages = make(map[string]*pkg)
	}

	f := &folder{
		Workspace: w,
		texts:     maps.Clone(texts),
		dirs:      make(map[string][]string),
		loaded:    make(map[string]*pkg),
	}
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

// file returns the named Go file and its type-checked package. The last result is false if the file doesn't exist or
// doesn't belong to its directory's package.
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

// loadAll returns all of the student's packages, type-checked and sorted by directory. It leaves out the lab's support
// packages (Workspace.Stubs), whose directories begin with "/".
func (f *folder) loadAll() []*pkg {
	var all []*pkg
	for _, dir := range slices.Sorted(maps.Keys(f.dirs)) {
		if dir[0] != '/' {
			all = append(all, f.load(dir))
		}
	}
	return all
}

// parse returns the named file, from the cache if its text is unchanged.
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
	return &file{name: name, text: text, ast: tree, tok: fset.File(token.Pos(base))}, err
}

// load returns the type-checked package in dir. It reuses the cached package if its files and dependencies are
// unchanged. It returns nil if dir is already being loaded, as in an import cycle.
func (f *folder) load(dir string) *pkg {
	if p, ok := f.loaded[dir]; ok {
		return p
	}
	f.loaded[dir] = nil

	// The first file that isn't a test determines the package's name. Files of another package, such as raft_test, are
	// left out.
	p := &pkg{deps: make(map[string]*types.Package)}
	names := f.dirs[dir]
	slices.SortStableFunc(names, func(a, b string) int { return testFileRank(a) - testFileRank(b) })
	for _, name := range names {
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
		// A message that starts with a tab continues the previous error.
		if errors.As(err, &e) && !strings.HasPrefix(e.Msg, "\t") {
			p.errors = append(p.errors, e)
		}
	}}

	var trees []*ast.File
	p.docs = make(map[string]string)
	for _, x := range p.files {
		trees = append(trees, x.ast)
		AddDocs(p.docs, "", x.ast)
	}
	p.types, _ = conf.Check(importPath, fset, trees, p.info) // conf.Error collects the errors
}

// Import implements types.Importer.
func (p *pkg) Import(imp string) (*types.Package, error) {
	if d := p.deps[imp]; d != nil {
		return d, nil
	}
	return nil, errors.New("package not found")
}

// testFileRank is a sort key that puts test files after all other files.
func testFileRank(name string) int {
	if strings.HasSuffix(name, "_test.go") {
		return 1
	}
	return 0
}

// importPackage resolves the import path imp for a file in dir. It returns nil if the import fails.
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

// findImportDir resolves the import path imp for a file in dir. It returns the imported directory among the student's
// files or Workspace.Stubs, or "" if there is none.
func (f *folder) findImportDir(imp, dir string) string {
	root, module := f.findModule(dir)
	candidates := []string{imp, "src/" + imp} // the layout of GOPATH, for code without a go.mod
	if rest, ok := strings.CutPrefix(imp, module+"/"); ok && module != "" {
		candidates = []string{path.Join(root, rest)}
	} else if strings.HasPrefix(imp, ".") {
		candidates = []string{path.Join(dir, imp)}
	}

	// Fall back on Workspace.Stubs. MIT's directory tester1 matches the stub tester, and so does any other number.
	candidates = append(candidates, "/"+strings.TrimRight(courseyear.Package(path.Base(imp)), "0123456789"))
	for _, d := range candidates {
		if len(f.dirs[d]) > 0 {
			return d
		}
	}
	return ""
}

// findModule returns the directory and the module path of the nearest go.mod in or above dir. Without a go.mod, it
// returns "." and "".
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
