package staleterm

// This file follows terms into variables with other names, such as t in "go rf.heartbeat(t)".

import (
	"go/ast"
	"go/types"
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
	record := func(to types.Object, from ast.Expr) {
		if to != nil && (c.isTerm(from, nil) || isGetState(from)) && !replies[c.rootVariable(from)] {
			c.termCopies[to] = true
		}
	}

	for known := -1; known < len(c.termCopies); {
		known = len(c.termCopies)
		for _, f := range c.pass.Files {
			for n := range ast.Preorder(f) {
				c.visitCopies(n, record)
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
