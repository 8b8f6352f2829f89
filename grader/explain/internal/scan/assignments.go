package scan

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/submission"
)

// Assignments maps field names to the lines that assign the field or one of its elements. For example,
// "rf.nextIndex[i]--" adds a line such as "raft/raft.go:42" under the key "nextIndex".
func Assignments(files []submission.SourceFile) map[string][]string {
	lines := make(map[string][]string)
	for _, f := range files {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}

		set := func(e ast.Expr) {
			for {
				switch x := e.(type) {
				case *ast.IndexExpr:
					e = x.X
					continue
				case *ast.SelectorExpr:
					place := fmt.Sprintf("%s:%d", f.Path, fset.Position(x.Pos()).Line)
					if list := lines[x.Sel.Name]; !slices.Contains(list, place) {
						lines[x.Sel.Name] = append(list, place)
					}
				}
				return
			}
		}

		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				for _, e := range n.Lhs {
					set(e)
				}
			case *ast.IncDecStmt:
				set(n.X)
			}
			return true
		})
	}
	return lines
}
