package place

// This file proves the verb "skips". The trace doesn't record the value of a condition, so the proof has two parts. The
// source shows that some statements run only for one outcome, and that they lead to the needed step. The trace shows
// that the goroutine got past the condition without running them.

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Step is a kind of statement that a condition can skip.
type Step struct {
	// objectIn returns the variable, the RPC or the channel if s is such a statement, and otherwise "".
	objectIn func(s *exectrace.Statement) string
	label    func(object string) i18n.Text
	// maxCalls is the number of calls through which a skipped statement may lead to the step. Without a limit, the
	// condition that starts an election would skip everything that a leader does.
	maxCalls int
}

// Assignment returns the step that assigns to a field, such as "commitIndex". If `only` isn't nil, it selects the
// statements that count.
func Assignment(field string, only func(*exectrace.Statement) bool) Step {
	objectIn := func(s *exectrace.Statement) string {
		name, _ := assigned(s, field)
		if name == "" || (only != nil && !only(s)) {
			return ""
		}
		return name
	}
	return Step{objectIn: objectIn, maxCalls: 2, label: func(variable string) i18n.Text {
		return i18n.Sprintf("skips the assignment to %s", "跳过了对 %s 的赋值", variable)
	}}
}

// RPC returns the step that sends a request, such as "Raft.AppendEntries".
func RPC(method string) Step {
	objectIn := func(s *exectrace.Statement) string {
		namesMethod := func(call *ast.CallExpr) bool {
			return slices.ContainsFunc(call.Args, func(e ast.Expr) bool {
				text, ok := stringIn(e)
				return ok && text == method
			})
		}
		if s.Prints() || !slices.ContainsFunc(s.Calls, namesMethod) {
			return ""
		}
		return shorten(method)
	}
	return Step{objectIn: objectIn, maxCalls: 4, label: func(method string) i18n.Text {
		return i18n.Sprintf("skips sending %s", "跳过了 %s 的发送", method)
	}}
}

// ChannelSend returns the step that sends on a channel. `only` selects the statements that count.
func ChannelSend(only func(*exectrace.Statement) bool) Step {
	objectIn := func(s *exectrace.Statement) (channel string) {
		s.Inspect(func(n ast.Node) {
			if send, ok := n.(*ast.SendStmt); ok && only(s) {
				channel = nameOf(send.Chan)
			}
		})
		return channel
	}
	return Step{objectIn: objectIn, maxCalls: 2, label: func(channel string) i18n.Text {
		return i18n.Sprintf("skips the send on %s", "跳过了向 %s 的发送", channel)
	}}
}

// Skips returns the statement at a position if it is a condition that kept the goroutine from a step. That is an if
// statement, a case of a switch, or the condition of a for statement.
func Skips(t *exectrace.Trace, at int, step Step) *Place {
	condition := t.Statement(at)
	if condition == nil || t.Marks[at].RunsInParent || t.MayBeSkipped(at) {
		return nil
	}

	for _, b := range branchesOf(t.Code, condition) {
		if object := step.findIn(t.Code, b.statements); object != "" && b.isSkipped(t, at, step) {
			return newPlace(t, at, condition.Node.Pos(), grader.Skips, object, step.label(object))
		}
	}
	return nil
}

// Guards returns a filter for the conditions that can skip the step, according to the source. It narrows a search for
// the positions to pass to Skips.
func (step Step) Guards(code *exectrace.Code) func(*exectrace.Statement) bool {
	known := map[*exectrace.Statement]bool{}
	return func(s *exectrace.Statement) bool {
		guards, isKnown := known[s]
		if !isKnown {
			hasStep := func(b branch) bool { return step.findIn(code, b.statements) != "" }
			guards = slices.ContainsFunc(branchesOf(code, s), hasStep)
			known[s] = guards
		}
		return guards
	}
}

// findIn returns the object of the step if the statements include or call one, and otherwise "".
func (step Step) findIn(code *exectrace.Code, statements []*exectrace.Statement) string {
	called := map[string]bool{}
	for range step.maxCalls + 1 {
		var next []*exectrace.Statement
		for _, s := range statements {
			if object := step.objectIn(s); object != "" {
				return object
			}
			for _, call := range s.Calls {
				if name := exectrace.Callee(call); !called[name] {
					called[name] = true
					next = append(next, bodyOf(code, name)...)
				}
			}
		}
		statements = next
	}
	return ""
}

// A branch is the code that runs for only one outcome of a condition.
type branch struct {
	statements []*exectrace.Statement // in the order of the source, with the nested ones
	opposite   []*exectrace.Statement // the statements that run only for the other outcome
}

// branchesOf returns the branches of a condition, or nil for another statement. If the body of an if statement ends
// with a jump such as return, the statements below are a branch too.
func branchesOf(code *exectrace.Code, condition *exectrace.Statement) []branch {
	if !condition.Tests {
		return nil
	}
	between := func(from, to token.Pos) (list []*exectrace.Statement) {
		for _, s := range code.Statements {
			if s.Function == condition.Function && from <= s.Node.Pos() && s.Node.Pos() < to {
				list = append(list, s)
			}
		}
		return list
	}

	switch n := condition.Node.(type) {
	case *ast.ForStmt:
		return []branch{{statements: between(n.Body.Pos(), n.End())}}
	case *ast.CaseClause:
		return []branch{{statements: between(n.Colon, n.End())}}
	case *ast.IfStmt:
		body, otherwise := between(n.Body.Pos(), n.Body.End()), between(n.Body.End(), n.End())
		below := between(n.End(), endOfList(condition))
		elseBlock, _ := n.Else.(*ast.BlockStmt)
		switch {
		case endsWithJump(n.Body):
			return []branch{{body, otherwise}, {slices.Concat(otherwise, below), body}}
		case endsWithJump(elseBlock):
			return []branch{{slices.Concat(body, below), otherwise}, {otherwise, body}}
		}
		return []branch{{body, otherwise}, {otherwise, body}}
	}
	return nil
}

// endOfList returns the end of the last statement between the same braces as s. For an "else if", it is the end of s,
// because other branches lead to the statements below.
func endOfList(s *exectrace.Statement) token.Pos {
	for s.Next() != nil {
		s = s.Next()
	}
	return s.Node.End()
}

func endsWithJump(block *ast.BlockStmt) bool {
	return block != nil && len(block.List) > 0 && isJump(block.List[len(block.List)-1])
}

func isJump(n ast.Stmt) bool {
	switch n.(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// isSkipped reports whether the execution of the condition at a position provably left out b, and didn't get to the
// step in another way.
func (b branch) isSkipped(t *exectrace.Trace, at int, step Step) bool {
	condition := t.Statement(at)
	// The jump at the end of a branch can have the line of the condition, which then only seems to run again.
	isNeighbor := func(s *exectrace.Statement) bool { return s.Function == condition.Function && s != condition }
	if before := t.Statement(t.LastInGoroutine(at, at, isNeighbor)); before != nil && contains(condition.Node, before) {
		return false
	}

	witnesses := b.witnesses(t.Code)
	tookOpposite := false
	for _, later := range untilNextExecution(t, at) {
		s := t.Statement(later)
		isInBranch := slices.Contains(b.statements, s) || slices.Contains(witnesses, s)
		switch {
		case isInBranch, step.objectIn(s) != "":
			if !t.MayBeSkipped(later) {
				return false
			}
		case slices.Contains(b.opposite, s):
			tookOpposite = tookOpposite || (s.LeavesTrace() && isReached(t, later))
		}
	}
	return tookOpposite || (witnesses != nil && goesOn(t, at))
}

// witnesses returns statements of which the trace lists at least one whenever the branch runs. It returns nil if the
// branch can run without a trace.
func (b branch) witnesses(code *exectrace.Code) []*exectrace.Statement {
	var enclosing *exectrace.Statement // a compound statement that may not show
	for _, s := range b.statements {
		_, isElse := s.Node.(*ast.BlockStmt)
		switch {
		case isJump(s.Node):
			return nil
		case isElse, enclosing != nil && contains(enclosing.Node, s):
			continue
		case s.LeavesTrace(), s.Tests && s.IsListed():
			return []*exectrace.Statement{s}
		}
		enclosing = s

		// The line table lacks a call that the compiler has inlined, but it has the statements of that function.
		if _, onlyCalls := s.Node.(*ast.ExprStmt); onlyCalls && s.Calls != nil {
			inlined := branch{statements: bodyOf(code, exectrace.Callee(s.Calls[0]))}
			if !slices.Contains(inlined.statements, s) && inlined.leavesTrace() {
				return inlined.statements
			}
		}
	}
	return nil
}

// leavesTrace reports whether b has a statement that shows in the trace, before any jump and outside any condition.
func (b branch) leavesTrace() bool {
	for _, s := range b.statements {
		if isJump(s.Node) {
			return false
		}
		if s.Parent == nil && s.LeavesTrace() {
			return true
		}
	}
	return false
}

// untilNextExecution returns the positions of the goroutine's statements after the condition at a position, up to the
// next execution of that condition. One execution can be listed several times, for example after each call in it, or
// after the compiler has moved the computation of an operand into it.
func untilNextExecution(t *exectrace.Trace, at int) (positions []int) {
	condition := t.Statement(at)
	callees := calleesOf(t.Code, condition)
	isOver := false
	for later := range following(t, at) {
		s := t.Statement(later)
		if s == condition && isOver {
			break
		}
		positions = append(positions, later)

		switch {
		case s == condition, callees[s.Function.Name.Name]:
		case s.LeavesTrace(), s.Function == condition.Function && exectrace.IsLoop(s.Node):
			isOver = true
		}
	}
	return positions
}
