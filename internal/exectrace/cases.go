package exectrace

// This file finds out which case of a switch or a select a goroutine took. The trace doesn't tell directly. It lists
// the line of a switch's case whenever the program compares with that case, whether it matches or not, and it never
// lists the cases of a select. The evidence is the statement that runs next.

import "go/ast"

// Cases holds the cases that the goroutines of a Trace took. It omits a case if the trace has no evidence for it, for
// example because the compiler left no code for the body.
type Cases struct {
	trace   *Trace
	taken   map[int]*Statement // by the position of the first statement after the choice
	matched map[int]bool       // the positions of the comparisons that matched

	empty map[*Statement]*Statement // see findEmptyCases
}

// Taken returns the case that a goroutine took just before the statement at a position, or nil. It may be a default
// case.
func (c Cases) Taken(at int) *Statement { return c.taken[at] }

// TakenLast returns the empty case with which the select at a position ended its function, or nil. No statement follows
// that case, so Taken doesn't have it. The function must have returned.
func (c Cases) TakenLast(at int) *Statement {
	t, head := c.trace, c.trace.Statement(at)
	for next, last := at+1, t.GoroutineAt(at).Last; next <= last; next++ {
		if s := t.Statement(next); s != nil && t.Marks[next].Goroutine == t.Marks[at].Goroutine {
			if taken := c.taken[next]; s.caseOf(head) != nil || (taken != nil && taken.Parent == head) {
				return nil
			}
		}
	}
	return c.empty[head]
}

// OnlyCompared reports whether the statement at a position is a switch's case for which there is no evidence that it
// matched. Showing that line would suggest that its body ran.
func (c Cases) OnlyCompared(at int) bool { return c.trace.Statement(at).IsCase() && !c.matched[at] }

// IsCase reports whether s is a case of a switch or a select. Its Parent is then the switch or the select.
func (s *Statement) IsCase() bool {
	switch s.Node.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

// HasCases reports whether s is a switch or a select.
func (s *Statement) HasCases() bool {
	switch s.Node.(type) {
	case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		return true
	}
	return false
}

// A choice is a switch or a select that a goroutine has reached, and whose outcome isn't known yet.
type choice struct {
	head     *Statement
	compared []int // the positions of the switch's comparisons
}

// FindCases returns the cases that were taken in t.
func (t *Trace) FindCases() Cases {
	// A case can call a function that has its own switch, so a goroutine has one open choice for each function.
	type frame struct {
		goroutine int32
		function  *ast.FuncDecl
	}
	open := map[frame]*choice{}
	c := Cases{trace: t, taken: map[int]*Statement{}, matched: map[int]bool{}, empty: t.findEmptyCases()}

	for at, m := range t.Marks {
		s := t.Statement(at)
		if s == nil || m.RunsInParent {
			continue
		}

		f := frame{m.Goroutine, s.Function}
		if ch := open[f]; ch != nil && s != ch.head && s.Parent != ch.head {
			switch taken := s.caseOf(ch.head); {
			case taken == nil:
				if empty := c.empty[ch.head]; c.isPossible(empty, ch) && !m.InBlock && s.mayFollow(ch.head) {
					c.take(at, empty, ch)
				}
				delete(open, f)
			case t.ProvesBranch(at):
				c.take(at, taken, ch)
				delete(open, f)
			}
		}

		head := s
		if s.IsCase() {
			head = s.Parent
		}
		if head.HasCases() && (open[f] == nil || open[f].head != head) {
			open[f] = &choice{head: head}
		}
		if s.IsCase() {
			open[f].compared = append(open[f].compared, at)
		}
	}
	return c
}

// ProvesBranch reports whether the statement at a position shows that its branch was taken. The compiler may compute a
// small body such as "n++" before it compares.
func (t *Trace) ProvesBranch(at int) bool {
	return !t.Marks[at].InBlock || t.Statement(at).isAction() || t.Statement(at).Stores()
}

// LeavesTrace reports whether s can't run without appearing in the trace.
func (s *Statement) LeavesTrace() bool { return s.isListed && (s.isAction() || s.Stores()) }

// take records that a choice ended with the given case, whose body begins at a position.
func (c Cases) take(at int, taken *Statement, ch *choice) {
	c.taken[at] = taken
	// A loop may have reached the switch several times without evidence of a match. Only the last comparison matched.
	if c.comparedLast(taken, ch) {
		c.matched[ch.compared[len(ch.compared)-1]] = true
	}
}

func (c Cases) comparedLast(clause *Statement, ch *choice) bool {
	n := len(ch.compared)
	return n > 0 && c.trace.Statement(ch.compared[n-1]) == clause
}

// isPossible reports whether a choice can have ended with the given case, which may be nil.
func (c Cases) isPossible(clause *Statement, ch *choice) bool {
	_, inSelect := ch.head.Node.(*ast.SelectStmt)
	return clause != nil && (inSelect || c.comparedLast(clause, ch))
}

// caseOf returns the case of a switch or a select that contains s, or nil.
func (s *Statement) caseOf(head *Statement) *Statement {
	for ; s != nil; s = s.Parent {
		if s.Parent == head && s.IsCase() {
			return s
		}
	}
	return nil
}

// mayFollow reports whether s proves that a goroutine has got past a switch or a select: s is below it, or begins the
// next iteration of a loop around it. A plain assignment above it proves nothing, because the trace can list that
// assignment again while the choice is still open.
func (s *Statement) mayFollow(head *Statement) bool {
	if s.Node.Pos() >= head.Node.End() {
		return true
	}
	for outer := head.Parent; outer != nil; outer = outer.Parent {
		if _, isLoop := outer.Node.(*ast.ForStmt); isLoop && s.Node.Pos() >= outer.Node.Pos() {
			return s == outer || s.isAction()
		}
	}
	return false
}

// isAction reports whether s is a call, a send or a receive, which the compiler can't do in advance.
func (s *Statement) isAction() bool {
	switch s.Node.(type) {
	case *ast.ExprStmt, *ast.GoStmt, *ast.SendStmt:
		return !s.isNoise
	}
	return false
}

// findEmptyCases maps a switch or a select to its only case that may leave nothing in the trace, such as
// "case <-rf.heartbeat:" without a body. If a goroutine gets past the choice without a trace of any case, it took this
// one. That doesn't hold for a switch without a default case, in which no case need match.
func (c *Code) findEmptyCases() map[*Statement]*Statement {
	leavesTrace := map[*Statement]bool{} // by case
	mustChoose := map[*Statement]bool{}  // by switch or select
	for _, s := range c.Statements {
		if clause, inSwitch := s.Node.(*ast.CaseClause); s.IsCase() && (!inSwitch || clause.List == nil) {
			mustChoose[s.Parent] = true
		}

		// The line table lacks a call that the compiler has inlined, and the called function may be empty.
		_, returns := s.Node.(*ast.ReturnStmt)
		if s.Parent != nil && s.Parent.IsCase() && ((s.isListed && returns) || s.LeavesTrace()) {
			leavesTrace[s.Parent] = true
		}
	}

	empty := map[*Statement]*Statement{}
	for _, s := range c.Statements {
		if !s.IsCase() || !mustChoose[s.Parent] || leavesTrace[s] {
			continue
		}
		if _, ambiguous := empty[s.Parent]; ambiguous {
			empty[s.Parent] = nil
		} else {
			empty[s.Parent] = s
		}
	}
	return empty
}
