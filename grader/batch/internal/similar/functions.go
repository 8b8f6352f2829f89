package similar

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"

	"github.com/raftlab/raftlab/grader/submission"
)

// A Function is a function of a student's code.
type Function struct {
	Name string `json:"name"`
	File string `json:"file"`
	Line int    `json:"line"`
	// Size is the number of syntax nodes in the body.
	Size int `json:"size"`
	// Shape is a hash of the body's syntax without names, values, comments and log messages. Renaming the variables of
	// a copied function doesn't change its shape.
	Shape string `json:"shape"`
}

// FunctionsOf returns the functions in the files, except small ones, which look the same in
// everyone's code.
func FunctionsOf(files []submission.SourceFile) []Function {
	var list []Function
	for _, f := range files {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}

		for _, d := range file.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Body == nil {
				continue
			}
			h := sha256.New()
			if size := writeShape(h, fn.Body); size >= minFunction {
				list = append(list, Function{Name: fn.Name.Name, File: f.Path, Line: fset.Position(fn.Pos()).Line,
					Size: size, Shape: hex.EncodeToString(h.Sum(nil)[:8])})
			}
		}
	}
	return list
}

// writeShape writes the node types and operators of a syntax tree to w, and returns the number of nodes. It skips
// logging statements.
func writeShape(w io.Writer, root ast.Node) (nodes int) {
	ast.Inspect(root, func(n ast.Node) bool {
		if s, ok := n.(*ast.ExprStmt); ok && isLog(s) {
			return false
		}
		if n == nil {
			io.WriteString(w, ")")
			return true
		}

		nodes++
		fmt.Fprintf(w, "(%T", n)
		switch n := n.(type) {
		case *ast.BinaryExpr:
			io.WriteString(w, n.Op.String())
		case *ast.UnaryExpr:
			io.WriteString(w, n.Op.String())
		case *ast.AssignStmt:
			io.WriteString(w, n.Tok.String())
		case *ast.BranchStmt:
			io.WriteString(w, n.Tok.String())
		}
		return true
	})
	return nodes
}

// isLog reports whether a statement looks like logging: a call with a string literal as an argument.
func isLog(s *ast.ExprStmt) bool {
	call, ok := s.X.(*ast.CallExpr)
	if !ok {
		return false
	}
	for _, a := range call.Args {
		if lit, ok := a.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			return true
		}
	}
	return false
}
