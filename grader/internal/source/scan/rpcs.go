// Package scan finds RPCs, assignments and saved variables in the student's files, by their syntax alone.
package scan

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// RPCLines returns the lines that grader.RPCLines describes.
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
			continue // it compiled, so another reader will do better
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && len(n.Recv.List) == 1 && n.Name.IsExported() {
					note(receiverTypeName(n.Recv.List[0].Type)+"."+n.Name.Name, f, fset, n.Name.Pos())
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

// receiverTypeName is the name of a method's type, without the star.
func receiverTypeName(t ast.Expr) string {
	switch t := t.(type) {
	case *ast.StarExpr:
		return receiverTypeName(t.X)
	case *ast.Ident:
		return t.Name
	}
	return ""
}
