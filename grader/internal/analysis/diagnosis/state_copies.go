package diagnosis

// This file follows a state that functions pass by value and return, instead of changing the server in place.

import (
	"go/ast"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// returnsCopy reports whether a function takes a struct by value, and returns one of the same type.
func (r *replay) returnsCopy(f *ast.FuncDecl) bool {
	if f.Type.Results == nil {
		return false
	}
	inputs := f.Type.Params.List
	if f.Recv != nil {
		inputs = slices.Concat(f.Recv.List, inputs)
	}
	return slices.ContainsFunc(inputs, func(in *ast.Field) bool {
		t, byValue := in.Type.(*ast.Ident)
		return byValue && r.Structs[t.Name] != nil && slices.ContainsFunc(f.Type.Results.List, func(out *ast.Field) bool {
			return exectrace.Name(out.Type) == t.Name
		})
	})
}

// showIgnoredCopy shows the last call between two positions that ignores a copy of the state, although the function leads to a
// statement that target accepts. The compiler may have removed that statement, so it need not be on the tape.
func (r *replay) showIgnoredCopy(server, from, to int, target filter) []Line {
	leads := r.functionsReaching(target)
	copies := map[string]bool{}
	for _, s := range r.Statements {
		name := s.Function.Name.Name
		copies[name] = copies[name] || (leads[name] && r.returnsCopy(s.Function))
	}
	at := r.Last(server, from, to, func(s *statement) bool { return copies[ignoredCall(s)] })
	if at < 0 {
		return nil
	}
	return r.show(i18n.Sprintf("ignores the copy that %s returns", "丢弃了 %s 返回的副本", ignoredCall(r.Statement(at))), at)
}

// inCopyOf selects the statements of the functions that set v in a copy of the state.
func (r *replay) inCopyOf(v variable) filter {
	functions := map[*ast.FuncDecl]bool{}
	for _, s := range r.Statements {
		if r.stateStruct != "" && r.setting(v)(s) && r.returnsCopy(s.Function) {
			functions[s.Function] = true
		}
	}
	return func(s *statement) bool { return functions[s.Function] }
}

// ignoredCall returns the function whose result a statement doesn't use, or "".
func ignoredCall(s *statement) string {
	if n, ok := s.Node.(*ast.ExprStmt); ok {
		if c, ok := n.X.(*ast.CallExpr); ok {
			return exectrace.Callee(c)
		}
	}
	return ""
}

// stateTypeOf returns the type of the struct at a path in the server: the one with the fewest fields that has all of
// its variables. Without such a struct, it returns "".
func stateTypeOf(t *exectrace.Trace, path string) (found string) {
	for _, name := range slices.Sorted(maps.Keys(t.Structs)) {
		lacks := func(v variable) bool {
			rest, within := strings.CutPrefix(string(v.List()), path)
			field, _, _ := strings.Cut(rest, ".")
			return within && !slices.ContainsFunc(t.Structs[name], func(f *ast.Ident) bool { return f.Name == field })
		}
		smaller := found == "" || len(t.Structs[name]) < len(t.Structs[found])
		if path != "" && smaller && !slices.ContainsFunc(t.Variables, lacks) {
			found = name
		}
	}
	return found
}

// buildsState reports whether a statement has a literal of the struct that holds the server's state.
func (r *replay) buildsState(s *statement) (builds bool) {
	s.Inspect(func(n ast.Node) {
		if literal, ok := n.(*ast.CompositeLit); ok && r.stateType != "" {
			builds = builds || exectrace.Name(literal.Type) == r.stateType
		}
	})
	return builds
}

// showOmittedField shows the last literal between two positions that builds the server's state without v. It shows nothing if
// a later statement sets v.
func (r *replay) showOmittedField(server, from, to int, v variable) []Line {
	sets := r.setting(v)
	at := r.Last(server, from, to, func(s *statement) bool { return sets(s) || r.buildsState(s) })
	if at < 0 || sets(r.Statement(at)) {
		return nil
	}
	return r.show(i18n.Sprintf("builds the state without %s", "构造状态时没有设置 %s", nameOf(v)), at)
}
