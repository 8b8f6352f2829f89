package lock

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"

	"golang.org/x/tools/go/cfg"

	"github.com/raftlab/raftlab/grader/vet/rpc"
)

// State contains what is known about locks at a point of a function. It is only valid during the
// call of a visitor.
type State struct {
	Must Locks // held on every path
	May  Locks // held on some path

	// The caller of the function may have locked mutexes before. On some path, the function has
	// unlocked those in Released, and unlocked and locked again those in Reacquired.
	Released   map[string]bool
	Reacquired map[string]bool

	Deferred map[string]bool // unlocked by a defer statement on some path
}

func newState() *State {
	return &State{
		Must: Locks{}, May: Locks{},
		Released: map[string]bool{}, Reacquired: map[string]bool{}, Deferred: map[string]bool{},
	}
}

func (s *State) clone() *State {
	return &State{
		Must: maps.Clone(s.Must), May: maps.Clone(s.May),
		Released: maps.Clone(s.Released), Reacquired: maps.Clone(s.Reacquired), Deferred: maps.Clone(s.Deferred),
	}
}

// merge adds what is known on another path to the same point, and reports whether s has changed.
func (s *State) merge(t *State) (changed bool) {
	for name := range s.Must {
		if _, ok := t.Must[name]; !ok {
			delete(s.Must, name)
			changed = true
		}
	}
	for name, pos := range t.May {
		if _, ok := s.May[name]; !ok {
			s.May[name] = pos
			changed = true
		}
	}
	for _, m := range [][2]map[string]bool{
		{s.Released, t.Released}, {s.Reacquired, t.Reacquired}, {s.Deferred, t.Deferred},
	} {
		for name := range m[1] {
			if !m[0][name] {
				m[0][name], changed = true, true
			}
		}
	}
	return changed
}

// Walk calls visit once for each node that f evaluates, with the state before it. Within a block,
// it visits them in the order of evaluation.
func (r *Result) Walk(f *Func, visit func(n ast.Node, s *State)) {
	before := make([]*State, len(f.CFG.Blocks))
	if len(before) == 0 {
		return
	}

	// Repeat blocks until their states no longer change, and only then visit them.
	before[0] = newState()
	work := []int32{0}
	for len(work) > 0 {
		index := work[len(work)-1]
		work = work[:len(work)-1]
		b := f.CFG.Blocks[index]
		s := before[index].clone()
		r.walkBlock(b, s, nil)
		for i := range b.Succs {
			next := successor(b, i).Index
			if before[next] == nil {
				before[next] = s.clone()
				work = append(work, next)
			} else if before[next].merge(s) {
				work = append(work, next)
			}
		}
	}

	for i, b := range f.CFG.Blocks {
		if before[i] != nil {
			r.walkBlock(b, before[i].clone(), visit)
		}
	}
}

// successor returns the i-th successor of b. If that block only tests the condition of b again, or
// its opposite, the result is known, so successor returns the block after it.
func successor(b *cfg.Block, i int) *cfg.Block {
	next := b.Succs[i]
	if len(b.Nodes) == 0 || len(b.Succs) != 2 || len(next.Succs) != 2 || len(next.Nodes) != 1 {
		return next
	}
	first, ok := b.Nodes[len(b.Nodes)-1].(ast.Expr)
	second, alsoExpr := next.Nodes[0].(ast.Expr)
	if !ok || !alsoExpr || !isRepeatable(first) {
		return next
	}
	first, firstPositive := stripNegations(first)
	second, secondPositive := stripNegations(second)
	if types.ExprString(first) != types.ExprString(second) {
		return next
	}

	// The first successor is for a true condition.
	if holds := (i == 0) == firstPositive; holds == secondPositive {
		return next.Succs[0]
	}
	return next.Succs[1]
}

// stripNegations removes the negations from a condition. positive is false if their number is odd.
func stripNegations(e ast.Expr) (_ ast.Expr, positive bool) {
	positive = true
	for {
		e = ast.Unparen(e)
		u, ok := e.(*ast.UnaryExpr)
		if !ok || u.Op != token.NOT {
			return e, positive
		}
		e, positive = u.X, !positive
	}
}

// isRepeatable reports whether a condition gives the same result when it is evaluated again
// immediately. Calls and receives may not.
func isRepeatable(e ast.Expr) bool {
	ok := true
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			ok = false
		case *ast.UnaryExpr:
			ok = ok && n.Op != token.ARROW
		}
		return ok
	})
	return ok
}

// walkBlock applies a block to s. It calls visit, if not nil, for each node.
func (r *Result) walkBlock(b *cfg.Block, s *State, visit func(ast.Node, *State)) {
	if visit == nil {
		visit = func(ast.Node, *State) {}
	}
	for _, n := range b.Nodes {
		if d, ok := n.(*ast.DeferStmt); ok {
			r.walkDefer(d, s)
			continue
		}

		// A call comes after the calls in its arguments, so it waits here until they are done.
		var calls []*ast.CallExpr
		flush := func(end token.Pos) {
			for len(calls) > 0 && (end == token.NoPos || calls[len(calls)-1].End() <= end) {
				call := calls[len(calls)-1]
				calls = calls[:len(calls)-1]
				visit(call, s)
				r.applyCall(call, s)
			}
		}
		rpc.InspectImmediate(n, func(n ast.Node) {
			flush(n.Pos())
			if call, ok := n.(*ast.CallExpr); ok {
				calls = append(calls, call)
			} else if _, isReturn := n.(*ast.ReturnStmt); !isReturn {
				visit(n, s)
			}
		})
		flush(token.NoPos)

		if ret, ok := n.(*ast.ReturnStmt); ok {
			visit(ret, s)
		}
	}
}

func (r *Result) walkDefer(d *ast.DeferStmt, s *State) {
	ast.Inspect(d.Call, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			if name, op := r.lockOperation(call); op == opUnlock {
				s.Deferred[name] = true
			}
		}
		return true
	})
}

func (r *Result) applyCall(call *ast.CallExpr, s *State) {
	switch name, op := r.lockOperation(call); op {
	case opLock:
		s.Must[name], s.May[name] = call.Pos(), call.Pos()
		if s.Released[name] {
			delete(s.Released, name)
			s.Reacquired[name] = true
		}
	case opUnlock:
		if _, ok := s.May[name]; !ok || s.Reacquired[name] {
			s.Released[name] = true
		}
		delete(s.Reacquired, name)
		delete(s.Must, name)
		delete(s.May, name)
	}
}
