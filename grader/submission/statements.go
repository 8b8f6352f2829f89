package submission

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// InsertBefore inserts code, such as breakpoints, into t's copies of the student's files. The callback `code` receives
// the file and line of each statement, such as "raft/raft.go:42". It returns the Go source to insert before that
// statement, or "". Line numbers stay the same.
//
// Each changed file also gets the declaration "import " + imports.
//
// If a for loop has an empty body, the source is inserted between its braces too. Functions that consist of a single
// return statement, such as simple getters, are left unchanged.
func (t *Tree) InsertBefore(imports string, code func(place string) string) {
	for name, f := range t.parsedFiles {
		if strings.HasPrefix(name, "vendor/") {
			continue // the file belongs to another module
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
				// The body of a switch or select is a list of cases, and no statement may be inserted before a case.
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
