package lock

// This file implements the data-flow analysis that tracks mutexes through a function's control-flow graph.

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"

	"golang.org/x/tools/go/cfg"

	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
)

// State describes the mutexes at one point of a function. All its maps are keyed by the source text of the mutex, such
// as "rf.mu". [Result.Walk] reuses the State, so a visitor must not keep it after returning.
type State struct {
	Must Locks // held on every path
	May  Locks // held on some path

	// Released contains the mutexes that, on some path, the function unlocked without locking them first. They are
	// assumed to be locked by the function's caller.
	Released map[string]bool
	// Reacquired contains the caller's mutexes that, on some path, the function unlocked and then locked again.
	Reacquired map[string]bool

	// Deferred contains the mutexes that, on some path, a defer statement will unlock.
	Deferred map[string]bool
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

// merge combines s with the state on another path to the same point. s.Must becomes the intersection of both states'
// sets, and the other fields become unions. merge reports whether s changed.
func (s *State) merge(other *State) (changed bool) {
	for name := range s.Must {
		if _, ok := other.Must[name]; !ok {
			delete(s.Must, name)
			changed = true
		}
	}

	for name, pos := range other.May {
		if _, ok := s.May[name]; !ok {
			s.May[name] = pos
			changed = true
		}
	}

	for _, m := range [][2]map[string]bool{
		{s.Released, other.Released}, {s.Reacquired, other.Reacquired}, {s.Deferred, other.Deferred},
	} {
		for name := range m[1] {
			if !m[0][name] {
				m[0][name] = true
				changed = true
			}
		}
	}
	return changed
}

// Walk calls visit once for each reachable node of f, with the state of the locks just before that node. The nodes of
// a basic block are visited in the order of evaluation.
func (r *Result) Walk(f *Func, visit func(n ast.Node, s *State)) {
	before := make([]*State, len(f.CFG.Blocks)) // the state on entry to each block; nil if not reached
	if len(before) == 0 {
		return
	}

	// First propagate the states until they no longer change, so that the visitor sees only final states.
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

// successor returns the i-th successor of b. If that block only repeats or negates b's condition, its outcome is
// already known, so successor returns the block that follows from this outcome. That rules out impossible paths, such
// as the path that skips both Unlock calls here:
//
//	if ok { mu.Unlock(); return }
//	if !ok { mu.Unlock() }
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

	// Both blocks test the same expression, such as ok. `holds` is its value on branch i. Succs[0] is the branch for a
	// true condition.
	if holds := (i == 0) == firstPositive; holds == secondPositive {
		return next.Succs[0]
	}
	return next.Succs[1]
}

// stripNegations removes the leading ! operators from a condition. positive is false if their number is odd.
func stripNegations(e ast.Expr) (_ ast.Expr, positive bool) {
	positive = true
	for {
		e = ast.Unparen(e)
		u, ok := e.(*ast.UnaryExpr)
		if !ok || u.Op != token.NOT {
			return e, positive
		}
		e = u.X
		positive = !positive
	}
}

// isRepeatable reports whether a condition is free of calls and channel receives, so that evaluating it twice in a row
// gives the same result.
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

// walkBlock updates s with the lock operations in b. If visit is not nil, it is called for each node.
func (r *Result) walkBlock(b *cfg.Block, s *State, visit func(ast.Node, *State)) {
	if visit == nil {
		visit = func(ast.Node, *State) {}
	}
	for _, n := range b.Nodes {
		if d, ok := n.(*ast.DeferStmt); ok {
			r.addUnlocked(s.Deferred, d.Call)
			continue
		}

		// The traversal reaches a call before its arguments, but the arguments are evaluated first. So each call stays
		// on this stack until the traversal has passed its end. flush(token.NoPos) empties the stack.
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

		// A return statement takes effect after its results are evaluated, so it is visited last.
		if ret, ok := n.(*ast.ReturnStmt); ok {
			visit(ret, s)
		}
	}
}

// applyCall updates s if call locks or unlocks a mutex.
func (r *Result) applyCall(call *ast.CallExpr, s *State) {
	for _, e := range r.lockOperations(call) {
		switch name := e.path; e.op {
		case opLock:
			s.Must[name] = call.Pos()
			s.May[name] = call.Pos()
			if s.Released[name] {
				delete(s.Released, name)
				s.Reacquired[name] = true
			}
		case opUnlock:
			// The function releases its caller's lock if it didn't lock the mutex itself, or if it had only reacquired the
			// caller's lock.
			if _, ok := s.May[name]; !ok || s.Reacquired[name] {
				s.Released[name] = true
			}
			delete(s.Reacquired, name)
			delete(s.Must, name)
			delete(s.May, name)
		}
	}
}
