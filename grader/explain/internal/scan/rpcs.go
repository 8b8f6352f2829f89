// Package scan finds RPCs, assignments and persisted variables in the student's files, so that reports can refer to
// them by line and by name. It looks only at the syntax, without type information, and skips files that don't parse.
package scan

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// RPCLines maps RPC names to source lines such as "raft/raft.go:42". The key "Raft.RequestVote" gives the line of the
// handler. The key "call Raft.RequestVote" gives the line of the first call with the argument "Raft.RequestVote".
// Every exported method counts as a possible handler.
func RPCLines(files []submission.SourceFile) map[string]string {
	lines := map[string]string{}
	note := func(key string, f submission.SourceFile, fset *token.FileSet, pos token.Pos) {
		if _, ok := lines[key]; !ok {
			lines[key] = f.Path + ":" + strconv.Itoa(fset.Position(pos).Line)
		}
	}

	for _, f := range files {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}

		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && len(n.Recv.List) == 1 && n.Name.IsExported() {
					note(callgraph.Name(n.Recv.List[0].Type)+"."+n.Name.Name, f, fset, n.Name.Pos())
				}
			case *ast.CallExpr:
				for _, a := range n.Args {
					if lit, ok := a.(*ast.BasicLit); ok && lit.Kind == token.STRING {
						if s, err := strconv.Unquote(lit.Value); err == nil && strings.Count(s, ".") == 1 {
							note("call "+s, f, fset, n.Pos())
						}
					}
				}
			}
			return true
		})
	}
	return lines
}
