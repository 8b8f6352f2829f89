package student

// This file finds the environment variables that a student's code reads. It searches the source, because Go copies the
// environment when a program starts, so the sandbox never sees a lookup.

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// An environmentRead is a call such as os.Getenv("VERBOSE").
type environmentRead struct {
	name  string
	place string // such as raft/util.go:8
}

// environmentReads returns each package's first read of each variable whose name is a constant.
func environmentReads(sources []submission.SourceFile) (reads []environmentRead) {
	packages := map[string][]submission.SourceFile{}
	for _, f := range sources {
		packages[path.Dir(f.Path)] = append(packages[path.Dir(f.Path)], f)
	}

	mayRead := func(f submission.SourceFile) bool {
		return bytes.Contains(f.Data, []byte("Getenv")) || bytes.Contains(f.Data, []byte("LookupEnv"))
	}
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		if slices.ContainsFunc(packages[dir], mayRead) {
			reads = append(reads, readsInPackage(packages[dir])...)
		}
	}
	return reads
}

func readsInPackage(sources []submission.SourceFile) (reads []environmentRead) {
	fset := token.NewFileSet()
	var files []*ast.File
	for _, source := range sources {
		f, err := parser.ParseFile(fset, source.Path, source.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		files = append(files, f)
	}
	calls := slices.Collect(nodes.Of[*ast.CallExpr](files...))

	// Without the imported packages, the check reports many errors. It still resolves names and constants.
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	(&types.Config{Error: func(error) {}}).Check("", fset, files, info)

	// A helper such as getenv(name, fallback) passes one of its parameters to os.Getenv.
	nameParams := map[types.Object]bool{}
	for _, call := range calls {
		if id, ok := variableName(info, call, nil).(*ast.Ident); ok {
			nameParams[info.Uses[id]] = true
		}
	}

	seen := map[string]bool{}
	for _, call := range calls {
		value := info.Types[variableName(info, call, nameParams)].Value
		if value == nil || value.Kind() != constant.String {
			continue
		}
		if name := constant.StringVal(value); !seen[name] {
			seen[name] = true
			at := fset.PositionFor(call.Pos(), false)
			reads = append(reads, environmentRead{name, fmt.Sprintf("%s:%d", at.Filename, at.Line)})
		}
	}
	return reads
}

// variableName returns the argument of a call that names an environment variable, or nil.
func variableName(info *types.Info, call *ast.CallExpr, nameParams map[types.Object]bool) ast.Expr {
	switch fun := call.Fun.(type) {
	case *ast.SelectorExpr:
		id, _ := fun.X.(*ast.Ident)
		pkg, ok := info.Uses[id].(*types.PkgName)
		looksUp := fun.Sel.Name == "Getenv" || fun.Sel.Name == "LookupEnv"
		if ok && pkg.Imported().Path() == "os" && looksUp && len(call.Args) == 1 {
			return call.Args[0]
		}
	case *ast.Ident:
		if helper, ok := info.Uses[fun].(*types.Func); ok {
			params := helper.Signature().Params()
			for i := range min(params.Len(), len(call.Args)) {
				if nameParams[params.At(i)] {
					return call.Args[i]
				}
			}
		}
	}
	return nil
}
