package place

// This file proves the verb "skips". The trace doesn't record the value of a condition, so the proof has two parts. The
// source shows that some statements run only for one outcome, and that they lead to the needed step. The trace shows
// that the goroutine got past the condition without running them.
//
// The label names the skipped statement, because a path may show another assignment to the same variable.

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Step is a kind of statement that a condition can skip.
type Step struct {
	// objectIn returns the variable, the RPC or the channel if s is such a statement, and otherwise "".
	objectIn func(s *exectrace.Statement) string
	// describe returns the words for such a statement, as in "reply.Success = true" or "the send on rf.applyCh".
	describe func(s *exectrace.Statement) i18n.Text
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
	return Step{objectIn: objectIn, maxCalls: 2, describe: func(s *exectrace.Statement) i18n.Text {
		if code := assignmentText(s, field); code != "" && code == shorten(code) {
			return i18n.Verbatim(code)
		}
		return i18n.Sprintf("the assignment to %s", "对 %s 的赋值", objectIn(s))
	}}
}

// assignmentText returns the part of s that assigns to a field, such as "reply.Success = true". It returns "" if that
// part can't stand alone.
func assignmentText(s *exectrace.Statement, field string) string {
	target := types.ExprString(s.Target("." + field))
	switch n := s.Node.(type) {
	case *ast.IncDecStmt:
		return target + n.Tok.String()
	case *ast.AssignStmt:
		if len(n.Lhs) == len(n.Rhs) && slices.Contains(n.Lhs, s.Target("."+field)) {
			return target + " " + n.Tok.String() + " " + types.ExprString(s.Assigns("."+field))
		}
	}
	return ""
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
	return Step{objectIn: objectIn, maxCalls: 4, describe: func(s *exectrace.Statement) i18n.Text {
		return i18n.Sprintf("sending %s", "发送 %s 的语句", objectIn(s))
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
	return Step{objectIn: objectIn, maxCalls: 2, describe: func(s *exectrace.Statement) i18n.Text {
		return i18n.Sprintf("the send on %s", "向 %s 发送的语句", objectIn(s))
	}}
}

// Skips returns the statement at a position if it is a condition that kept the goroutine from a step. That is an if
// statement, a case of a switch without a tag, or the condition of a for statement. The result is nil if the condition
// skipped several different steps, because the trace doesn't tell which of them was needed.
func Skips(t *exectrace.Trace, at int, step Step) *Place {
	skipped := step.SkippedAt(t, at)
	if skipped == nil {
		return nil
	}
	what := step.describe(skipped[0])
	if slices.ContainsFunc(skipped, func(s *exectrace.Statement) bool { return step.describe(s).En != what.En }) {
		return nil
	}

	condition := t.Statement(at).Node.Pos()
	file, line := t.Position(skipped[0].Node.Pos())
	label := i18n.Sprintf("skips %v on line %d", "跳过了第 %[2]d 行：%[1]v", what, line)
	if own, _ := t.Position(condition); own != file {
		label = i18n.Sprintf("skips %v at %s:%d", "跳过了 %[2]s:%[3]d：%[1]v", what, path.Base(file), line)
	}
	return newPlace(t, at, condition, grader.Skips, step.objectIn(skipped[0]), label)
}

// SkippedAt returns the statements of this kind that the condition at a position provably kept from running, or nil.
func (step Step) SkippedAt(t *exectrace.Trace, at int) []*exectrace.Statement {
	condition := t.Statement(at)
	if condition == nil || t.Marks[at].RunsInParent || t.MayBeSkipped(at) {
		return nil
	}
	if b, steps := step.guardedBy(t.Code, condition); steps != nil && b.isSkipped(t, at, step) {
		return steps
	}
	return nil
}

// guardedBy returns the only branch of a condition that leads to the step, and the steps in it. A condition with a step
// in both branches decides only which one is needed, so the result is then nil.
func (step Step) guardedBy(code *exectrace.Code, condition *exectrace.Statement) (branch, []*exectrace.Statement) {
	var only branch
	var steps []*exectrace.Statement
	for _, b := range branchesOf(code, condition) {
		found := step.findIn(code, b.statements)
		if found == nil {
			continue
		}
		if steps != nil {
			return branch{}, nil
		}
		only, steps = b, found
	}
	return only, steps
}

// Guards returns a filter for the conditions that can skip the step, according to the source. It narrows a search for
// the positions to pass to Skips.
func (step Step) Guards(code *exectrace.Code) func(*exectrace.Statement) bool {
	known := map[*exectrace.Statement]bool{}
	return func(s *exectrace.Statement) bool {
		guards, isKnown := known[s]
		if !isKnown {
			_, steps := step.guardedBy(code, s)
			guards = steps != nil
			known[s] = guards
		}
		return guards
	}
}

// findIn returns the steps among the statements. If there are none, it returns those that the fewest calls lead to.
func (step Step) findIn(code *exectrace.Code, statements []*exectrace.Statement) (steps []*exectrace.Statement) {
	seen := map[*exectrace.Statement]bool{}
	for range step.maxCalls + 1 {
		var next []*exectrace.Statement
		for _, s := range statements {
			if step.objectIn(s) != "" {
				steps = append(steps, s)
			}
			for _, call := range s.Calls {
				for _, inner := range bodyOf(code, exectrace.Callee(call)) {
					if !seen[inner] && !isForOtherArgument(inner, call) {
						seen[inner] = true
						next = append(next, inner)
					}
				}
			}
		}
		if steps != nil {
			break
		}
		statements = next
	}
	return steps
}

// isForOtherArgument reports whether s is in a case of a switch over a parameter, and the call doesn't pass that case's
// constant. For example, become(follower) doesn't lead to the statements under "case leader:".
func isForOtherArgument(s *exectrace.Statement, call *ast.CallExpr) bool {
	isPassed := func(constant ast.Expr) bool {
		name := types.ExprString(constant)
		return slices.ContainsFunc(call.Args, func(e ast.Expr) bool { return types.ExprString(e) == name })
	}
	for ; s != nil; s = s.Parent {
		clause, ok := s.Node.(*ast.CaseClause)
		if ok && slices.Contains(exectrace.Names(s.Function.Type.Params), exectrace.Name(tagOf(s))) {
			return !slices.ContainsFunc(clause.List, isPassed)
		}
	}
	return false
}

// tagOf returns the expression with which a case of a switch is compared, or nil.
func tagOf(clause *exectrace.Statement) ast.Expr {
	if head, ok := clause.Parent.Node.(*ast.SwitchStmt); ok {
		return head.Tag
	}
	return nil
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
		// The compiler compares a tag with the cases in any order, so the trace lists cases below the one that matched.
		if _, isPlain := condition.Parent.Node.(*ast.SwitchStmt); !isPlain || tagOf(condition) != nil {
			return nil
		}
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
