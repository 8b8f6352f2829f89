package exectrace

// This file tells whether a statement that the trace lists has really run. The limits in the package's comment are the
// reason why it may not have.

import (
	"go/ast"
	"slices"
)

// MayBeSkipped reports whether the statement at a position may be in the trace although it didn't run.
//
// The compiler can give the first instruction after an if statement a line number from inside a branch. That line then
// appears in the trace even if the branch was skipped. Such a line shares its basic block with code that follows the
// if statement. In an inlined function, that code may belong to the caller.
func (t *Trace) MayBeSkipped(at int) bool {
	s := t.Statement(at)
	if s.Parent == nil {
		return false
	}
	if _, inIf := s.Parent.Node.(*ast.IfStmt); !inIf {
		return false
	}

	// A return statement that seems to be followed by the code below its if statement only shares an instruction with it.
	if _, returns := s.Node.(*ast.ReturnStmt); returns && s.Parent.next != nil && t.nextInGoroutine(at) == s.Parent.next {
		return true
	}

	isPastJoin := func(other *Statement) bool {
		if other.Function == s.Function {
			return other.Node.Pos() >= s.Parent.Node.End()
		}
		return slices.ContainsFunc(t.Statements, func(call *Statement) bool {
			return call.Function == other.Function && call.Call(s.Function.Name.Name) != nil
		})
	}
	last := at
	for last+1 < len(t.Marks) && t.Marks[last+1].InBlock {
		last++
	}
	return t.FindInBlock(last, isPastJoin) >= 0 && !t.hasNoBranch(s.Parent, last)
}

// hasNoBranch reports whether the compiler has removed the jump of an if statement, because it can prove the condition.
// For example, a caller checks that a term is newer, and the inlined becomeFollower checks it again. The condition and
// the body then share the basic block that ends at the position `last`. They also do if the compiler turns assignments
// into conditional moves, so the block must end with a call in the body.
func (t *Trace) hasNoBranch(branch *Statement, last int) bool {
	final := t.Statement(last)
	_, isCall := final.Node.(*ast.ExprStmt)
	hasCondition := t.FindInBlock(last, func(s *Statement) bool { return s == branch }) >= 0
	return hasCondition && isCall && final.Parent == branch
}

// onlyLendsLine reports whether s is in the body of an if statement, while its basic block also has the closing brace of
// the function below it. The block then runs for both outcomes, and only has the line number of s. MayBeSkipped can't
// notice that, because traces omit the brace.
func (s *Statement) onlyLendsLine(block []*Statement) bool {
	if s.Parent == nil {
		return false
	}
	// If an else branch returns, the compiler does join the body with the code below.
	branch, inIf := s.Parent.Node.(*ast.IfStmt)
	if !inIf || branch.Else != nil {
		return false
	}
	// Several return statements can share the code that ends the function.
	if _, returns := s.Node.(*ast.ReturnStmt); returns {
		return false
	}

	return slices.ContainsFunc(block, func(other *Statement) bool {
		_, isBrace := other.Node.(*ast.EmptyStmt)
		return isBrace && other.Function == s.Function && other.Node.Pos() >= branch.End()
	})
}

// nextInGoroutine returns the statement that the goroutine at a position runs next, or nil.
func (t *Trace) nextInGoroutine(at int) *Statement {
	for next, last := at+1, t.GoroutineAt(at).Last; next <= last; next++ {
		if m := t.Marks[next]; m.Kind == Ran && m.Goroutine == t.Marks[at].Goroutine {
			return t.Statement(next)
		}
	}
	return nil
}

// IsListed reports whether the compiler's line table has s. The trace lists any other statement only together with a
// neighbor.
func (s *Statement) IsListed() bool { return s.isListed && !s.isNoise }

// Target returns the left side of the statement's assignment to the named variable, or nil. name has the form that Name
// returns.
func (s *Statement) Target(name string) ast.Expr {
	if i := slices.IndexFunc(s.assignments, func(a assignment) bool { return a.name == name }); i >= 0 {
		return s.assignments[i].to
	}
	return nil
}

// OnlyAppends reports whether s has the form "x = append(x, ...)" for the named variable, and so can't shorten it.
func (s *Statement) OnlyAppends(name string) bool {
	call, ok := s.Assigns(name).(*ast.CallExpr)
	if !ok || Callee(call) != "append" {
		return false
	}
	_, isCut := call.Args[0].(*ast.SliceExpr)
	return !isCut && Name(call.Args[0]) == name
}
