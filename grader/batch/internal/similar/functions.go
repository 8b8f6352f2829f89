package similar

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"slices"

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
			if function := describe(fset, fn); function.Size >= minFunction {
				list = append(list, function)
			}
		}
	}
	return list
}

// minFunction is the size of the smallest function that FunctionsOf lists, in syntax nodes.
const minFunction = 40

func describe(fset *token.FileSet, fn *ast.FuncDecl) Function {
	var shape bytes.Buffer
	size := writeShape(&shape, fn.Body)
	sum := sha256.Sum256(shape.Bytes())
	at := fset.PositionFor(fn.Pos(), false)
	return Function{Name: fn.Name.Name, File: at.Filename, Line: at.Line, Size: size, Shape: hex.EncodeToString(sum[:8])}
}

// writeShape writes the node types and operators of a syntax tree to w, and returns the number of nodes. It skips
// logging statements.
func writeShape(w *bytes.Buffer, root ast.Node) (nodes int) {
	ast.Inspect(root, func(n ast.Node) bool {
		if s, ok := n.(*ast.ExprStmt); ok && isLog(s) {
			return false
		}
		if n == nil {
			w.WriteString(")")
			return true
		}

		nodes++
		w.WriteString("(")
		w.WriteString(reflect.TypeOf(n).String())
		switch n := n.(type) {
		case *ast.BinaryExpr:
			w.WriteString(n.Op.String())
		case *ast.UnaryExpr:
			w.WriteString(n.Op.String())
		case *ast.AssignStmt:
			w.WriteString(n.Tok.String())
		case *ast.BranchStmt:
			w.WriteString(n.Tok.String())
		}
		return true
	})
	return nodes
}

// isLog reports whether a statement looks like logging: a call with a string literal as an argument.
func isLog(s *ast.ExprStmt) bool {
	call, ok := s.X.(*ast.CallExpr)
	return ok && hasStringArgument(call)
}

func hasStringArgument(call *ast.CallExpr) bool {
	return slices.ContainsFunc(call.Args, func(a ast.Expr) bool {
		lit, ok := a.(*ast.BasicLit)
		return ok && lit.Kind == token.STRING
	})
}
