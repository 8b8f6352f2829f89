package scan

// This file recovers the names of a server's persisted variables. The saved bytes are a sequence of unnamed values, so
// the names are taken from the order of the Encode calls in the student's code.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/protocol/payload"
)

// SavedFields lists the names of the variables that a server saves together, in the order of encoding. The key is the
// number of variables, as in 3: {"currentTerm", "votedFor", "log"}. That number distinguishes Raft's state from the
// snapshot of a service.
type SavedFields map[int][]string

// Named pairs the values that were decoded from a server's saved state with their variable names. If the server saved
// a single struct, Named uses the struct's fields. It returns only integers and booleans. Other types are formatted
// differently on disk and in memory, so equal values would look different.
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

// FindSavedFields collects the variable names from the methods that save state with a series of calls such as
// e.Encode(rf.currentTerm).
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
				// Two methods save equally many variables, but not the same ones. Saved data is matched to a method
				// only by the number of values, which is now ambiguous. So leave the names empty.
				names = make([]string, len(names))
			}
			saved[len(names)] = names
		}
	}
	return saved
}

// encodedFields returns the source text of the argument of each Encode call in body, without a leading & and without
// the receiver. For example, e.Encode(&rf.log) gives "log".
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
