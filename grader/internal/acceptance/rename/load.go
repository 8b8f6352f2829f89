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

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// A program is the parsed and type-checked package of a Raft server.
type program struct {
	sources map[string][]byte // by file name
	fset    *token.FileSet
	pkg     *types.Package
	info    types.Info
	words   []ast.Node // identifiers and literals, in the order of the source
}

// load parses and type-checks a package. It ignores errors about imports of third-party modules.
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

// declaration returns the object that an identifier declares or refers to, or nil if it is unknown. For an embedded
// field, it returns the field's type, because both must be renamed together.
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

// errOtherModule is the importer's error for a third-party package. The package's types then remain unknown, which is
// usually harmless. Renaming fails only if the program uses a third-party field with the same name as a message field,
// such as Term.
var errOtherModule = errors.New("the package belongs to another module")

// kit maps the names of the lab's framework packages to their folders in labs/kit. The key is only the last element of
// the import path, because the prefix, such as "6.5840/", differs between versions of the lab.
var kit = map[string]string{"labgob": "labgob", "labrpc": "labrpc", "raftapi": "raftapi", "tester": "tester"}

// A sharedImporter loads the standard library and the lab's packages, once for all programs.
type sharedImporter struct {
	mu       sync.Mutex
	compiled types.Importer
}

var imports = sharedImporter{compiled: importer.ForCompiler(token.NewFileSet(), "gc", exportData)}

func (s *sharedImporter) Import(name string) (*types.Package, error) {
	host, _, _ := strings.Cut(name, "/")
	if folder, ok := kit[courseyear.Package(path.Base(name))]; ok {
		name = "github.com/raftlab/raftlab/labs/kit/" + folder
	} else if strings.Contains(host, ".") {
		return nil, errOtherModule
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.compiled.Import(name)
}

// exportData opens the compiler's type information for a package. The go command builds the package if necessary.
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
