package activity

// This file finds the helpers that decide a condition. In "if !rf.upToDate(i) || i > rf.last()", that is upToDate. If
// such a condition is wrong, the mistake is as likely to be in the helper.

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// decidesCondition reports whether s computes the result of a helper that decides the condition of the statement `test`.
func decidesCondition(s, test *exectrace.Statement) bool {
	var decides func(ast.Expr) bool
	decides = func(e ast.Expr) bool {
		switch e := ast.Unparen(e).(type) {
		case *ast.UnaryExpr:
			return decides(e.X)
		case *ast.BinaryExpr:
			return (e.Op == token.LAND || e.Op == token.LOR) && (decides(e.X) || decides(e.Y))
		case *ast.CallExpr:
			return exectrace.Callee(e) == s.Function.Name.Name
		}
		return false
	}
	n, ok := test.Node.(*ast.IfStmt)
	return ok && (s.Tests || is[*ast.ReturnStmt](s)) && decides(n.Cond)
}

// calledHelpers returns the deciding calls that a condition must have made, given its outcome: "true", "false", or
// "" if that is unknown.
func calledHelpers(condition ast.Expr, outcome string) []*ast.CallExpr {
	switch e := ast.Unparen(condition).(type) {
	case *ast.CallExpr:
		return []*ast.CallExpr{e}
	case *ast.UnaryExpr:
		return calledHelpers(e.X, map[string]string{"true": "false", "false": "true"}[outcome])
	case *ast.BinaryExpr:
		if (e.Op == token.LAND && outcome == "true") || (e.Op == token.LOR && outcome == "false") {
			return slices.Concat(calledHelpers(e.X, outcome), calledHelpers(e.Y, outcome))
		}
		if e.Op == token.LAND || e.Op == token.LOR {
			return calledHelpers(e.X, "")
		}
	}
	return nil
}

// addInlinedHelpers adds rows after row i for the helpers that decide its condition, but that the trace lacks. The
// compiler can attribute a helper with a single return statement entirely to its caller.
func (e *excerpt) addInlinedHelpers(i int) {
	test := e.rows[i]
	n, ok := test.statement.Node.(*ast.IfStmt)
	if !ok {
		return
	}

	for _, call := range calledHelpers(n.Cond, e.outcome(e.seg, test.statement)) {
		if mayCallLibrary(call, test.statement.Function) {
			continue
		}

		name := exectrace.Callee(call)
		// The list has several statements if the helper does more, or if several functions have its name.
		body := slices.DeleteFunc(slices.Clone(e.Statements), func(s *exectrace.Statement) bool {
			return s.Function.Name.Name != name || is[*ast.EmptyStmt](s)
		})
		isListed := func(c *candidate) bool { return c.statement.Function.Name.Name == name }
		if len(body) == 1 && is[*ast.ReturnStmt](body[0]) && !IsBoilerplate(body[0]) && !slices.ContainsFunc(e.rows, isListed) {
			e.rows = slices.Insert(e.rows, i+1, bareCandidate(body[0], test.at))
		}
	}
}

// mayCallLibrary reports whether a call in the function `caller` can go to another package, as t.After(u) can. The
// types are unknown, so that is any exported method, unless it is called on the caller's own receiver.
func mayCallLibrary(call *ast.CallExpr, caller *ast.FuncDecl) bool {
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && method.Sel.IsExported() && exectrace.Name(method.X) != firstName(caller.Recv)
}
