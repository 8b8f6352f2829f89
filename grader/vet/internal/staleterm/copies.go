package staleterm

// This file follows terms into variables with other names, such as t in "go rf.heartbeat(t)".

import (
	"go/ast"
	"go/types"
	"slices"
)

// findTermCopies fills c.termCopies. A copy can be copied again, so it repeats until nothing changes.
func (c *checker) findTermCopies() {
	// A copy of a reply's term can't show that the server's own term is unchanged.
	replies := make(map[types.Object]bool)
	for _, site := range c.calls.Sites {
		if reply := c.rootVariable(site.Reply); reply != nil {
			replies[reply] = true
		}
	}
	isOtherValue := func(e ast.Expr) bool { return replies[c.rootVariable(e)] || !(c.isTerm(e, nil) || isGetState(e)) }

	values := make(map[types.Object][]ast.Expr) // without constants, which can be the initial value of a copy
	for _, f := range c.pass.Files {
		for n := range ast.Preorder(f) {
			c.visitCopies(n, func(to types.Object, from ast.Expr) {
				if to != nil && c.pass.TypesInfo.Types[from].Value == nil {
					values[to] = append(values[to], from)
				}
			})
		}
	}

	// A copy receives nothing but terms. The parameters of a helper such as max may also receive indexes.
	for known := -1; known < len(c.termCopies); {
		known = len(c.termCopies)
		for to, from := range values {
			if !slices.ContainsFunc(from, isOtherValue) {
				c.termCopies[to] = true
			}
		}
	}
}

// visitCopies calls visit for each value that n stores in a variable, a parameter, or a field of a struct literal. Of a
// call with several results, it visits only the first.
func (c *checker) visitCopies(n ast.Node, visit func(to types.Object, from ast.Expr)) {
	info := c.pass.TypesInfo
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			if name, ok := n.Lhs[i].(*ast.Ident); ok {
				visit(info.ObjectOf(name), value)
			}
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			visit(info.ObjectOf(n.Names[i]), value)
		}
	case *ast.KeyValueExpr:
		if name, ok := n.Key.(*ast.Ident); ok {
			visit(info.ObjectOf(name), n.Value)
		}
	case *ast.CallExpr:
		if signature, ok := info.TypeOf(n.Fun).(*types.Signature); ok {
			for i := range min(len(n.Args), signature.Params().Len()) {
				visit(signature.Params().At(i), n.Args[i])
			}
		}
	}
}

// isGetState reports whether e calls GetState, whose first result is the term.
func isGetState(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && method.Sel.Name == "GetState"
}
