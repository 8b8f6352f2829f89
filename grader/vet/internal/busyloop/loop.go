package busyloop

// This file decides whether one for loop is a busy loop. canEndItself first rules out ordinary loops, such as a loop
// that counts. canSpin then searches the control-flow graph for an iteration that neither waits nor makes progress. An
// iteration makes progress if it changes a variable that one of the loop's conditions tests.

import (
	"go/ast"
	"go/token"
	"slices"

	"golang.org/x/tools/go/cfg"

	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// canEndItself reports whether the loop can end without help from another goroutine: it changes a variable in one of
// its exit conditions, or it has an unconditional exit.
func (c *checker) canEndItself(loop *ast.ForStmt) bool {
	exits, always := c.exitConditions(loop)
	if always {
		return true
	}

	changes := false
	change := func(e ast.Expr) {
		if e != nil && exits[c.target(e)] {
			changes = true
		}
	}
	inspect := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, l := range n.Lhs {
				change(l)
			}
		case *ast.IncDecStmt:
			change(n.X)
		case *ast.RangeStmt:
			change(n.Key)
			change(n.Value)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				change(n.X) // after &x, the loop may change x through the pointer
			}
		}
		return true
	}

	ast.Inspect(loop.Body, inspect)
	if loop.Post != nil {
		ast.Inspect(loop.Post, inspect)
	}
	return changes
}

// exitConditions returns the variables that decide whether the loop ends. They appear in the loop's condition, or in a
// condition that guards a return, goto or break. The second result is true if the loop has an unconditional exit.
func (c *checker) exitConditions(loop *ast.ForStmt) (exits variables, always bool) {
	exits = make(variables)
	c.addVariables(exits, loop.Cond)

	ast.PreorderStack(loop.Body, nil, func(n ast.Node, parents []ast.Node) bool {
		if _, ok := n.(*ast.FuncLit); ok {
			return false
		}
		if leavesLoop(n, parents) {
			guarded := c.addGuards(exits, parents)
			if !guarded {
				always = true
			}
		}
		return true
	})
	return exits, always
}

// leavesLoop reports whether n is a return, goto or break that may leave the loop. parents are the nodes that enclose
// n within the loop's body.
func leavesLoop(n ast.Node, parents []ast.Node) bool {
	switch n := n.(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return n.Tok == token.GOTO || (n.Tok == token.BREAK && (n.Label != nil || !hasBreakTarget(parents)))
	}
	return false
}

// hasBreakTarget reports whether parents contains a for, switch or select statement. An unlabeled break then leaves
// that inner statement, and not the loop that is being checked.
func hasBreakTarget(parents []ast.Node) bool {
	for _, n := range parents {
		switch n.(type) {
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return true
		}
	}
	return false
}

// addGuards reports whether a statement, such as a break, runs only conditionally. parents lists the syntax nodes that
// enclose the statement. addGuards also collects in exits the variables that an enclosing if or switch tests. For
// example, "if done { break }" adds the variable done.
func (c *checker) addGuards(exits variables, parents []ast.Node) (guarded bool) {
	for _, p := range parents {
		switch p := p.(type) {
		case *ast.IfStmt:
			c.addVariables(exits, p.Cond)
			guarded = true
		case *ast.SwitchStmt:
			c.addVariables(exits, p.Tag)
			guarded = true
		case *ast.CommClause, *ast.ForStmt, *ast.RangeStmt, *ast.CaseClause:
			guarded = true
		}
	}
	return guarded
}

// A loop is a for statement that is being searched for an iteration that never waits.
type loop struct {
	*checker
	stmt *ast.ForStmt
	// conditionVars contains the variables that appear in the loop's condition, or in a condition inside the loop's
	// body. Variables that are declared in the body are left out. An iteration that changes a variable in this set
	// makes progress, because the next iteration may take another path.
	conditionVars variables
	// waitGuards contains the conditions with which the loop decides whether to wait, such as n == 0 here:
	//
	//	n := applyEntries()
	//	if n == 0 {
	//		time.Sleep(interval)
	//	}
	//
	// The condition must test a variable that the loop assigns, and a branch of the if statement must be able to wait.
	// An iteration that skips this wait is assumed to have done useful work.
	waitGuards map[ast.Node]bool
}

func (c *checker) newLoop(stmt *ast.ForStmt) *loop {
	l := &loop{checker: c, stmt: stmt, conditionVars: make(variables), waitGuards: make(map[ast.Node]bool)}
	l.findConditionVars()
	l.findWaitGuards()
	return l
}

func (l *loop) findConditionVars() {
	l.addVariables(l.conditionVars, l.stmt.Cond)
	rpc.InspectImmediate(l.stmt.Body, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.IfStmt:
			l.addVariables(l.conditionVars, n.Cond)
		case *ast.ForStmt:
			l.addVariables(l.conditionVars, n.Cond)
		case *ast.SwitchStmt:
			l.addVariables(l.conditionVars, n.Tag)
		case *ast.CaseClause:
			for _, e := range n.List {
				l.addVariables(l.conditionVars, e)
			}
		}
	})

	for v := range l.conditionVars {
		if l.stmt.Body.Pos() <= v.Pos() && v.Pos() <= l.stmt.Body.End() {
			delete(l.conditionVars, v)
		}
	}
}

func (l *loop) findWaitGuards() {
	assigned := make(variables)
	rpc.InspectImmediate(l.stmt.Body, func(n ast.Node) {
		if as, ok := n.(*ast.AssignStmt); ok {
			for _, e := range as.Lhs {
				if id, ok := e.(*ast.Ident); ok {
					assigned[l.pass.TypesInfo.ObjectOf(id)] = true
				}
			}
		}
	})

	rpc.InspectImmediate(l.stmt.Body, func(n ast.Node) {
		s, ok := n.(*ast.IfStmt)
		if !ok || (!l.mayWait(s.Body) && (s.Else == nil || !l.mayWait(s.Else))) {
			return
		}
		if nodes.Any(s.Cond, func(id *ast.Ident) bool { return assigned[l.pass.TypesInfo.ObjectOf(id)] }) {
			l.waitGuards[s.Cond] = true
		}
	})
}

// canSpin reports whether an iteration of the loop can finish without waiting, and without changing a variable that
// the loop's conditions test.
func (l *loop) canSpin(g *cfg.CFG) bool {
	var head, body *cfg.Block
	for _, b := range g.Blocks {
		if b.Stmt == l.stmt {
			switch b.Kind {
			case cfg.KindForLoop:
				head = b
			case cfg.KindForBody:
				body = b
			}
		}
	}
	if body == nil {
		return false
	}
	if head == nil {
		// A loop without a condition has no separate head block.
		head = body
	} else if l.blockWaitsOrProgresses(head) {
		return false
	}

	seen := make(map[*cfg.Block]bool)
	var reachesHead func(b *cfg.Block) bool
	reachesHead = func(b *cfg.Block) bool {
		if seen[b] || l.blockWaitsOrProgresses(b) {
			return false
		}
		seen[b] = true
		for _, next := range b.Succs {
			if next == head {
				return true
			}
			if !l.skipsEdge(b, next) && reachesHead(next) {
				return true
			}
		}
		return false
	}
	return reachesHead(body)
}

// skipsEdge reports whether canSpin should ignore the control-flow edge between two blocks. Two edges are ignored: the
// exit from the loop, and the edge that a switch on a value takes when no case matches. A switch such as "switch
// rf.role" usually covers all values, so that edge is never taken.
func (l *loop) skipsEdge(b, next *cfg.Block) bool {
	if next.Stmt == l.stmt && next.Kind == cfg.KindForDone {
		return true
	}
	s, ok := next.Stmt.(*ast.SwitchStmt)
	return ok && s.Tag != nil && next.Kind == cfg.KindSwitchDone && b.Kind == cfg.KindSwitchNextCase
}

// waitsOrProgresses reports whether n may wait, or assigns a variable in l.conditionVars.
func (l *loop) waitsOrProgresses(n ast.Node) bool {
	if l.mayWait(n) {
		return true
	}
	for v := range l.findAssigned(n) {
		if l.conditionVars[v] {
			return true
		}
	}
	return false
}

// blockWaitsOrProgresses reports whether a basic block may wait, or changes a variable that the loop's conditions
// test. The body of an inner loop is assumed to run at least once.
func (l *loop) blockWaitsOrProgresses(b *cfg.Block) bool {
	if slices.ContainsFunc(b.Nodes, l.waitsOrProgresses) {
		return true
	}
	if n := len(b.Nodes); n > 0 && l.waitGuards[b.Nodes[n-1]] {
		return true
	}
	if b.Kind == cfg.KindSelectCaseBody {
		return true // a select case runs only after its send or receive succeeded
	}

	switch s := b.Stmt.(type) {
	case *ast.RangeStmt:
		return l.isChannel(s.X) || l.waitsOrProgresses(s.Body)
	case *ast.ForStmt:
		inside := s != l.stmt && s.Pos() >= l.stmt.Pos() && s.End() <= l.stmt.End()
		return inside && l.waitsOrProgresses(s.Body)
	}
	return false
}
