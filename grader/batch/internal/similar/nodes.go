package similar

// This file reduces a function to a sequence of nodes that the usual disguises don't change. Two ways to write the
// same thing, such as "a > b" and "b < a", give the same sequence.

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// A node is a keyword, an operator or an operand, without its name or value.
type node struct {
	kind token.Token
	pos  token.Pos
}

// A flattener lists the nodes of a syntax tree in prefix order.
type flattener struct{ nodes []node }

func (f *flattener) add(kind token.Token, pos token.Pos) {
	f.nodes = append(f.nodes, node{kind: kind, pos: pos})
}

func (f *flattener) walk(trees ...ast.Node) {
	for _, n := range trees {
		if n != nil {
			ast.Walk(f, n)
		}
	}
}

// Visit implements ast.Visitor.
func (f *flattener) Visit(n ast.Node) ast.Visitor {
	descend := true
	switch n := n.(type) {
	case ast.Expr:
		descend = f.expression(n)
	case ast.Stmt:
		descend = f.statement(n)
	case *ast.ValueSpec:
		if len(n.Values) > 0 && (n.Names[0].Name != "_" || hasFuncLit(n)) {
			f.add(token.ASSIGN, n.Pos())
			for _, name := range n.Names {
				f.walk(name)
			}
			for _, value := range n.Values {
				f.walk(value)
			}
		}
		descend = false
	}
	if !descend {
		return nil
	}
	return f
}

// statement adds the nodes of s, and reports whether its children remain to be added.
func (f *flattener) statement(s ast.Stmt) (descend bool) {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return !isRoutine(s.X)
	case *ast.DeferStmt:
		return !isRoutine(s.Call)
	case *ast.AssignStmt:
		return f.assignment(s)
	case *ast.IncDecStmt:
		operator := token.ADD
		if s.Tok == token.DEC {
			operator = token.SUB
		}
		f.update(s.X, operator, &ast.BasicLit{ValuePos: s.TokPos})
		return false
	case *ast.IfStmt:
		f.ifStatement(s)
		return false
	case *ast.SwitchStmt:
		f.switchStatement(s)
		return false
	case *ast.ForStmt:
		// A loop with a counter can be written with range, so both kinds of loop lose their headers.
		f.add(token.FOR, s.Pos())
		if s.Post == nil {
			f.walk(s.Cond)
		}
		f.walk(s.Body)
		return false
	case *ast.RangeStmt:
		f.add(token.FOR, s.Pos())
		f.walk(s.Body)
		return false
	case *ast.BranchStmt:
		f.add(s.Tok, s.Pos())
	case *ast.ReturnStmt:
		f.add(token.RETURN, s.Pos())
	case *ast.GoStmt:
		f.add(token.GO, s.Pos())
	case *ast.SendStmt:
		f.add(token.CHAN, s.Pos())
	case *ast.CommClause, *ast.CaseClause:
		f.add(token.CASE, s.Pos())
	}
	return true
}

func (f *flattener) assignment(s *ast.AssignStmt) (descend bool) {
	switch {
	case len(s.Lhs) == 1 && nameOf(s.Lhs[0]) == "_":
		return hasFuncLit(s)
	case s.Tok == token.ADD_ASSIGN:
		f.update(s.Lhs[0], token.ADD, s.Rhs[0])
		return false
	case s.Tok == token.SUB_ASSIGN:
		f.update(s.Lhs[0], token.SUB, s.Rhs[0])
		return false
	}
	f.add(token.ASSIGN, s.Pos())
	return true
}

// update adds "x += y" as "x = x + y".
func (f *flattener) update(x ast.Expr, operator token.Token, y ast.Expr) {
	f.add(token.ASSIGN, x.Pos())
	start := len(f.nodes)
	f.walk(x)
	// x may contain functions with further updates. Without a limit, each level would double the number of nodes.
	target := f.nodes[start:min(len(f.nodes), start+windowSize)]

	f.add(operator, x.Pos())
	left := len(f.nodes)
	f.nodes = append(f.nodes, target...)
	right := len(f.nodes)
	f.walk(y)
	if operator == token.ADD {
		f.order(left, right)
	}
}

func (f *flattener) ifStatement(s *ast.IfStmt) {
	f.walk(s.Init)
	if nameOf(s.Cond) == "false" {
		f.walk(s.Else)
		return
	}

	start := len(f.nodes)
	f.add(token.IF, s.Pos())
	f.walk(s.Cond)
	body := len(f.nodes)
	f.walk(s.Body)
	otherwise := len(f.nodes)
	f.walk(s.Else)
	f.order(body, otherwise)

	// Nothing is left of the branches, as in "if verbose { log.Print(x) }".
	if len(f.nodes) == body {
		f.nodes = f.nodes[:start]
	}
}

// switchStatement adds s as a chain of if statements.
func (f *flattener) switchStatement(s *ast.SwitchStmt) {
	var chain ast.Stmt
	for _, c := range slices.Backward(s.Body.List) {
		c := c.(*ast.CaseClause)
		body := &ast.BlockStmt{List: c.Body}
		if c.List == nil {
			chain = &ast.BlockStmt{List: []ast.Stmt{cmp.Or[ast.Stmt](chain, &ast.EmptyStmt{}), body}}
			continue
		}

		condition := c.List[0]
		if s.Tag != nil {
			var tag ast.Expr = &ast.Ident{NamePos: c.Pos()}
			if _, isField := s.Tag.(*ast.SelectorExpr); isField {
				tag = &ast.SelectorExpr{X: tag, Sel: tag.(*ast.Ident)}
			}
			condition = &ast.BinaryExpr{X: tag, OpPos: c.Pos(), Op: token.EQL, Y: condition}
		}
		chain = &ast.IfStmt{If: c.Pos(), Cond: condition, Body: body, Else: chain}
	}
	f.walk(s.Init, chain)
}

// expression adds the nodes of e, and reports whether its children remain to be added.
func (f *flattener) expression(e ast.Expr) (descend bool) {
	switch e := e.(type) {
	case *ast.Ident, *ast.BasicLit:
		f.add(token.IDENT, e.Pos())
	case *ast.SelectorExpr:
		f.add(token.PERIOD, e.Sel.Pos())
		if _, plain := e.X.(*ast.Ident); !plain {
			f.walk(e.X)
		}
		return false
	case *ast.BinaryExpr:
		f.binary(e)
		return false
	case *ast.UnaryExpr:
		if e.Op != token.NOT {
			f.add(e.Op, e.OpPos)
		}
	case *ast.CallExpr:
		f.add(token.LPAREN, e.Lparen)
	case *ast.IndexExpr:
		f.add(token.LBRACK, e.Lbrack)
	case *ast.SliceExpr:
		f.add(token.COLON, e.Lbrack)
	case *ast.CompositeLit:
		f.add(token.LBRACE, e.Lbrace)
	case *ast.KeyValueExpr:
		f.walk(e.Value)
		return false
	case *ast.FuncType:
		f.add(token.FUNC, e.Pos())
		return false
	}
	return true
}

// binary adds e so that it equals its mirrored and its negated form, which a copy needs to swap two branches.
func (f *flattener) binary(e *ast.BinaryExpr) {
	operator := e.Op
	switch operator {
	case token.GTR, token.LEQ, token.GEQ:
		operator = token.LSS
	case token.NEQ:
		operator = token.EQL
	case token.LOR:
		operator = token.LAND
	}
	x, y := e.X, e.Y
	if e.Op == token.GTR || e.Op == token.LEQ {
		x, y = y, x
	}

	f.add(operator, e.OpPos)
	left := len(f.nodes)
	f.walk(x)
	right := len(f.nodes)
	f.walk(y)
	if operator == token.EQL || operator == token.ADD || operator == token.MUL {
		f.order(left, right)
	}
}

// maxSwapped limits the nodes that one call of order moves, so that deeply nested code doesn't take quadratic time.
const maxSwapped = 500

// order puts f.nodes[left:right] and f.nodes[right:] into an order that doesn't depend on their order in the source.
func (f *flattener) order(left, right int) {
	a, b := f.nodes[left:right], f.nodes[right:]
	if len(a)+len(b) > maxSwapped {
		return
	}
	c := cmp.Or(len(a)-len(b), slices.CompareFunc(a, b, func(x, y node) int { return cmp.Compare(x.kind, y.kind) }))
	if c > 0 {
		slices.Reverse(a)
		slices.Reverse(b)
		slices.Reverse(f.nodes[left:])
	}
}

// nameOf returns "x" for the expressions x and a.x, and "" for all others.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// isRoutine reports whether e is a call that logs or locks. Such calls are in everyone's code, and are easy to add.
func isRoutine(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok || hasFuncLit(call) {
		return false
	}
	switch name := strings.ToLower(nameOf(call.Fun)); name {
	case "lock", "unlock", "rlock", "runlock":
		return true
	default:
		return strings.Contains(name, "print") || hasStringArgument(call)
	}
}

// hasFuncLit reports whether n contains a function literal. Such a statement is never ignored, because it may wrap the
// whole body of a function, as in rf.locked("vote", func() { ... }).
func hasFuncLit(n ast.Node) (found bool) {
	ast.Inspect(n, func(n ast.Node) bool {
		_, isFuncLit := n.(*ast.FuncLit)
		found = found || isFuncLit
		return !found
	})
	return found
}
