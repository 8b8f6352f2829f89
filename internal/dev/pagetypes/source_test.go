package pagetypes

import (
	"go/ast"
	"go/constant"
	"go/types"
	"iter"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/raftlab/raftlab/internal/dev/testkit"
)

const module = "github.com/raftlab/raftlab/"

// source holds type-checked packages. Its methods end the test if they don't find a declaration.
type source struct {
	t        *testing.T
	packages map[string]*packages.Package // by folder
}

// load adds the packages of the given declarations, and all that they import, as they build for a platform.
func (s *source) load(goos, goarch string, declarations ...string) {
	testkit.DependOn(s.t, "go.mod", "grader", "internal", "labs", "raft", "wasm")

	var paths []string
	for _, name := range declarations {
		folder, _, _ := strings.Cut(name, ".")
		paths = append(paths, module+folder)
	}
	config := &packages.Config{Mode: packages.LoadAllSyntax, Env: append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch)}
	roots, err := packages.Load(config, paths...)
	if err != nil || packages.PrintErrors(roots) > 0 {
		s.t.Fatal("can't load the packages:", err)
	}

	for p := range packages.Postorder(roots) {
		s.packages[strings.TrimPrefix(p.PkgPath, module)] = p
	}
}

// lookUp returns a declaration such as "grader/web.openRequest".
func (s *source) lookUp(declaration string) types.Object {
	folder, name, _ := strings.Cut(declaration, ".")
	p := s.packages[folder]
	if p == nil || p.Types.Scope().Lookup(name) == nil {
		s.t.Fatalf("%s is not declared", declaration)
	}
	return p.Types.Scope().Lookup(name)
}

// mapLiteral returns the keys and values of the first composite literal in a function, in the order of the source.
func (s *source) mapLiteral(folder, function string) iter.Seq2[string, ast.Expr] {
	p := s.packages[folder]
	var body *ast.BlockStmt
	for _, file := range p.Syntax {
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Name.Name == function {
				body = f.Body
			}
		}
	}
	if body == nil {
		s.t.Fatalf("%s has no function %s", folder, function)
	}

	return func(yield func(string, ast.Expr) bool) {
		for node := range ast.Preorder(body) {
			if table, ok := node.(*ast.CompositeLit); ok {
				for _, element := range table.Elts {
					entry := element.(*ast.KeyValueExpr)
					if !yield(constant.StringVal(p.TypesInfo.Types[entry.Key].Value), entry.Value) {
						return
					}
				}
				return
			}
		}
	}
}

// nameOf returns a name such as "grader/web.openRequest", or "" if t has no name or is predeclared.
func nameOf(t types.Type) string {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil {
		return ""
	}
	return strings.TrimPrefix(named.Obj().Pkg().Path(), module) + "." + named.Obj().Name()
}

func isError(t types.Type) bool { return t == types.Universe.Lookup("error").Type() }

func isBytes(t types.Type) bool { return types.Identical(t, types.NewSlice(types.Typ[types.Byte])) }

// typeArgument returns the T of a type such as jsObject[T].
func typeArgument(t types.Type) types.Type { return t.(*types.Named).TypeArgs().At(0) }

// constants returns a package's constants, sorted by name.
func constants(p *types.Package) []*types.Const {
	var list []*types.Const
	for _, name := range p.Scope().Names() {
		if c, ok := p.Scope().Lookup(name).(*types.Const); ok {
			list = append(list, c)
		}
	}
	return list
}

// literal returns a constant's value in TypeScript.
func literal(c *types.Const) string {
	if c.Val().Kind() == constant.String {
		return "'" + constant.StringVal(c.Val()) + "'"
	}
	return c.Val().ExactString()
}
