package diagnosis

// This file finds source lines in programs that pass their state by value, as in "rf.state = rf.state.withTerm(t)",
// instead of changing it in place. Such programs have two typical mistakes: they ignore the returned copy, or they
// build a new state without one of its fields.

import (
	"go/ast"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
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

// findIgnoredCopy finds a call such as "rf.state.withTerm(t)", which discards the returned copy of the state. It
// returns the last such call that the server ran in the range [from, to] of the execution trace.
//
// The called function must contain a statement that matches `target`, possibly in a helper. That is checked in the
// source instead of the trace, because the compiler may have removed the statement as dead code.
func (r *replay) findIgnoredCopy(server, from, to int, target filter) int {
	leads := r.FunctionsReaching(target)
	copies := map[string]bool{}
	for _, s := range r.Statements {
		name := s.Function.Name.Name
		copies[name] = copies[name] || (leads[name] && r.returnsCopy(s.Function))
	}

	return r.Last(server, from, to, func(s *statement) bool { return copies[ignoredCall(s)] })
}

// inCopyOf finds the functions that set v in a copy of the state and return the copy. The resulting filter matches
// every statement in these functions.
func (r *replay) inCopyOf(v variable) filter {
	functions := map[*ast.FuncDecl]bool{}
	for _, s := range r.Statements {
		if r.stateStruct != "" && r.setting(v)(s) && r.returnsCopy(s.Function) {
			functions[s.Function] = true
		}
	}
	return func(s *statement) bool { return functions[s.Function] }
}

// ignoredCall returns the name of the called function if s is a bare call, which discards any result. Otherwise it
// returns "".
func ignoredCall(s *statement) string {
	if n, ok := s.Node.(*ast.ExprStmt); ok {
		if c, ok := n.X.(*ast.CallExpr); ok {
			return exectrace.Callee(c)
		}
	}
	return ""
}

// stateTypeOf guesses the type name of a struct that is nested in the server. For example, given the path "state." and
// the variables state.term and state.log, it picks the smallest struct type with the fields term and log. It returns
// "" if there is none.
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

// buildsState reports whether s contains a literal of the struct type that holds the server's state.
func (r *replay) buildsState(s *statement) bool {
	isState := func(literal *ast.CompositeLit) bool { return exectrace.Name(literal.Type) == r.stateType }
	return r.stateType != "" && exectrace.Has(s, isState)
}
