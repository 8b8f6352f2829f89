package rename

import (
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
)

// A program is a package with its types.
type program struct {
	sources map[string][]byte
	fset    *token.FileSet
	pkg     *types.Package
	info    types.Info
	words   []ast.Node // identifiers and literals, in the order of the source
}

func load(sources map[string][]byte) (*program, error) {
	p := &program{
		sources: sources,
		fset:    token.NewFileSet(),
		info:    types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
	}
	var files []*ast.File
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		file, err := parser.ParseFile(p.fset, name, sources[name], parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
		for node := range ast.Preorder(file) {
			switch node.(type) {
			case *ast.Ident, *ast.BasicLit:
				p.words = append(p.words, node)
			}
		}
	}

	var mistakes []error
	config := types.Config{Importer: &imports, Error: func(err error) {
		if !strings.Contains(err.Error(), errOtherModule.Error()) {
			mistakes = append(mistakes, err)
		}
	}}
	p.pkg, _ = config.Check("raft", p.fset, files, &p.info) // config.Error gets all errors
	return p, errors.Join(mistakes...)
}

// declaration returns the object that gives an identifier its name, or nil if that is unknown.
func (p *program) declaration(id *ast.Ident) types.Object {
	switch object := p.info.ObjectOf(id).(type) {
	case *types.Var:
		if named, ok := withoutPointer(object.Type()).(*types.Named); ok && object.Embedded() {
			return named.Obj()
		}
		return object.Origin()
	default:
		return object
	}
}

// errOtherModule leaves the types of a package unknown. That is harmless unless the program uses a field
// of that package with the same name as a field of a message.
var errOtherModule = errors.New("the package belongs to another module")

// kit has the lab's packages by the last element of their import paths, which differ between courses.
var kit = map[string]string{"labgob": "labgob", "labrpc": "labrpc", "raftapi": "raftapi", "tester": "tester", "tester1": "tester"}

// A sharedImporter loads the standard library and the lab's packages, once for all programs.
type sharedImporter struct {
	mu       sync.Mutex
	compiled types.Importer
}

var imports = sharedImporter{compiled: importer.ForCompiler(token.NewFileSet(), "gc", exportData)}

func (s *sharedImporter) Import(name string) (*types.Package, error) {
	host, _, _ := strings.Cut(name, "/")
	if folder, ok := kit[path.Base(name)]; ok {
		name = "github.com/raftlab/raftlab/labs/kit/" + folder
	} else if strings.Contains(host, ".") {
		return nil, errOtherModule
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.compiled.Import(name)
}

func exportData(name string) (io.ReadCloser, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", "list", "-export", "-f", "{{.Export}}", name)
	cmd.Stderr = &stderr
	file, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%v: %w: %s", cmd, err, &stderr)
	}
	return os.Open(strings.TrimSpace(string(file)))
}
