package scan

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/submission"
)

// SavedFields has the names of the variables that a server saves together, in order. The key is
// how many they are, which tells the variables of a service from those of its Raft.
type SavedFields map[int][]string

// Named returns those of a server's saved values that have a known name and are shown in the
// same way as a variable: numbers and bools.
func (s SavedFields) Named(values []payload.Value) []payload.Field {
	var fields []payload.Field
	if names := s[len(values)]; names != nil {
		for i, v := range values {
			fields = append(fields, payload.Field{Name: names[i], Value: v})
		}
	}
	if len(values) == 1 {
		fields = append(fields, values[0].Fields...)
	}
	return slices.DeleteFunc(fields, func(f payload.Field) bool {
		return f.Value.Kind != "int" && f.Value.Kind != "uint" && f.Value.Kind != "bool"
	})
}

// FindSavedFields finds the methods that call Encode(rf.x) for each variable that they save.
func FindSavedFields(files []submission.SourceFile) SavedFields {
	saved := SavedFields{}
	for _, f := range files {
		file, err := parser.ParseFile(token.NewFileSet(), f.Path, f.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		for _, d := range file.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Recv == nil || fn.Body == nil || len(fn.Recv.List[0].Names) == 0 {
				continue
			}
			names := encodedFields(fn.Body, fn.Recv.List[0].Names[0].Name)
			if old, ok := saved[len(names)]; ok && !slices.Equal(old, names) {
				names = make([]string, len(names)) // which ones is unknown
			}
			saved[len(names)] = names
		}
	}
	return saved
}

// encodedFields returns what a method's body hands to Encode: the names of fields, and other
// expressions as they are.
func encodedFields(body *ast.BlockStmt, receiver string) []string {
	var names []string
	ast.Inspect(body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) != 1 {
			return true
		}
		if sel, ok := call.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "Encode" {
			value := strings.TrimPrefix(types.ExprString(call.Args[0]), "&")
			names = append(names, strings.TrimPrefix(value, receiver+"."))
		}
		return true
	})
	return names
}
