package submission

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// InsertBefore adds code to the compiled copies of the student's files. code returns what to insert
// before the statements of a line, such as raft/raft.go:42, or "". Files that change also get the
// imports. All lines keep their numbers. A loop without statements gets the code for its own line.
// Functions that only return a value, such as killed, stay as they are: nothing happens there.
func (t *Tree) InsertBefore(imports string, code func(place string) string) {
	for name, f := range t.parsedFiles {
		if strings.HasPrefix(name, "vendor/") {
			continue // of another module
		}
		before := len(f.edits)
		insert := func(pos token.Pos) {
			if text := code(fmt.Sprintf("%s:%d", f.displayPath, f.fset.PositionFor(pos, false).Line)); text != "" {
				f.insert(pos, text)
			}
		}
		insertAll := func(list []ast.Stmt) {
			for _, s := range list {
				if _, empty := s.(*ast.EmptyStmt); !empty {
					insert(s.Pos())
				}
			}
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				return n.Body != nil && !onlyReturns(n.Body)
			case *ast.BlockStmt:
				if len(n.List) == 0 || !isClause(n.List[0]) {
					insertAll(n.List)
				}
			case *ast.ForStmt:
				if len(n.Body.List) == 0 {
					insert(n.Body.Lbrace + 1)
				}
			case *ast.CaseClause:
				insertAll(n.Body)
			case *ast.CommClause:
				insertAll(n.Body)
			}
			return true
		})
		if len(f.edits) > before {
			f.insert(f.ast.Name.End(), "; import "+imports)
			t.Files[name] = f.rewritten()
		}
	}
}

func onlyReturns(body *ast.BlockStmt) bool {
	if len(body.List) != 1 {
		return false
	}
	_, ok := body.List[0].(*ast.ReturnStmt)
	return ok
}

// isClause reports whether s is a case of a switch or a select.
func isClause(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}
