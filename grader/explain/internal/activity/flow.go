package activity

// This file recovers the control flow within a segment: calls, iterations of loops, and the outcomes of conditions.

import (
	"go/ast"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// segmentAround returns the segment that contains a spot. Of the loops around the spot, it keeps only one iteration.
// `final` is the position of a statement that never finished, or -1.
func (r *reader) segmentAround(spot Spot, final int) *segment {
	segments := splitIntoSegments(r.Trace, r.Node)
	i := slices.IndexFunc(segments, func(seg *segment) bool { return slices.Contains(seg.positions, spot.At) })
	if i < 0 {
		return &segment{positions: []int{spot.At}}
	}

	seg := segments[i]
	seg.isCutShort = slices.Contains(seg.positions, final)
	stack := r.callStack(seg, spot.At)
	for i, s := range slices.Backward(stack) {
		r.keepOnePass(seg, spot.At, s.Function.Body, stack[i:])
		for outer := s.Parent; outer != nil; outer = outer.Parent {
			switch loop := outer.Node.(type) {
			case *ast.ForStmt:
				r.keepOnePass(seg, spot.At, loop.Body, stack[i:])
			case *ast.RangeStmt:
				r.keepOnePass(seg, spot.At, loop.Body, stack[i:])
			}
		}
	}

	if seg.isCutShort {
		r.cutAfter(seg, spot.At, stack)
	}
	return seg
}

// cutAfter ends seg at a position with the given call stack. The trace lists a whole basic block in advance, and the
// compiler may start on a later line first. So a statement that was never reached can precede the position.
func (r *reader) cutAfter(seg *segment, end int, stack []*exectrace.Statement) {
	seg.sentMessage = nil
	seg.positions = slices.DeleteFunc(seg.positions, func(at int) bool {
		s := r.Statement(at)
		if s == stack[0] {
			return at != end
		}
		return at > end || slices.ContainsFunc(stack, func(stuck *exectrace.Statement) bool { return isBelow(s, stuck) })
	})
}

// callStack returns the statement at a position, followed by its callers as far as seg shows them.
func (r *reader) callStack(seg *segment, at int) []*exectrace.Statement {
	stack := []*exectrace.Statement{r.Statement(at)}
	for {
		callee := stack[len(stack)-1].Function

		// The trace can list an inlined function before the statement that calls it.
		var caller *exectrace.Statement
		for _, p := range seg.positions {
			isBetter := p < at || caller == nil
			if s := r.Statement(p); isBetter && s.Call(callee.Name.Name) != nil && !isOnStack(s, stack) {
				caller = s
			}
		}
		if caller == nil {
			return stack
		}
		stack = append(stack, caller)
	}
}

// keepOnePass removes from seg all passes through the body of a loop or a function, except the one that includes the
// position `at`. A new pass begins whenever the first statement that ran in the body runs again. `stack` is the
// call stack of the body's function.
func (r *reader) keepOnePass(seg *segment, at int, body *ast.BlockStmt, stack []*exectrace.Statement) {
	var entry, previous *exectrace.Statement
	from, to := 0, len(r.Marks)
	previousAt, loopsFrom := 0, 0 // the head of an inner loop may run just before a pass's first statement
	for _, p := range seg.positions {
		s := r.Statement(p)
		if isLoop(s) && s.Node.End() == body.End() {
			previous = nil // the body may have only one statement
		}
		// The trace can list a hidden statement that didn't run. It also repeats the head of an inner loop, and the
		// statement in which the goroutine has waited. So none of them shows that a pass begins.
		isUnreliable := r.importance[s] == hidden || s == seg.waitedAt || isLoop(s)
		if !contains(body, s) || isUnreliable {
			continue
		}
		switch {
		case entry == nil:
			entry = s
		case s != entry || s == previous:
		case p <= at:
			from, loopsFrom = p, previousAt
		default:
			to = min(to, p)
		}
		previous, previousAt = s, p
	}

	// The functions that another pass has called go too, or they would show that pass's values.
	var kept []int
	inBody := false
	for _, p := range seg.positions {
		s := r.Statement(p)
		if isOnStack(s, stack) {
			inBody = contains(body, s)
		}
		isEarlyLoopHead := p >= loopsFrom && isLoop(s) && contains(body, s)
		inPass := p < to && (p >= from || isEarlyLoopHead)
		if inPass || !inBody {
			kept = append(kept, p)
		}
	}
	seg.positions = kept
}

// isOnStack reports whether the function of s is in a call stack.
func isOnStack(s *exectrace.Statement, stack []*exectrace.Statement) bool {
	return slices.ContainsFunc(stack, func(caller *exectrace.Statement) bool { return caller.Function == s.Function })
}

func contains(n ast.Node, s *exectrace.Statement) bool {
	return n.Pos() <= s.Node.Pos() && s.Node.Pos() < n.End()
}

// ranInBranch reports whether a row's statement, which the trace may list without cause, certainly ran.
func (r *reader) ranInBranch(seg *segment, row row) bool {
	s := row.statement
	doesNoWork := IsBoilerplate(s) || isLoop(s) || is[*ast.DeclStmt](s)
	if s.Parent == nil || doesNoWork {
		return false
	}
	n, inIf := s.Parent.Node.(*ast.IfStmt)
	inThenBranch := inIf && contains(n.Body, s)
	return r.provesBranch(row.at) || (inThenBranch && r.outcome(seg, s.Parent) == "true")
}

// provesBranch reports whether the statement at a position is one that the compiler can't compute before its condition.
func (r *reader) provesBranch(at int) bool {
	s := r.Statement(at)
	jumpsToReturn := is[*ast.ReturnStmt](s) && !r.Marks[at].InBlock
	return (s.LeavesTrace() || jumpsToReturn) && !r.MayBeSkipped(at)
}

// outcome returns "true" or "false" if s is an if statement whose condition provably had that value each time in seg.
// Otherwise it returns "".
func (r *reader) outcome(seg *segment, s *exectrace.Statement) (result string) {
	if !is[*ast.IfStmt](s) {
		return ""
	}

	own := slices.DeleteFunc(slices.Clone(seg.positions), func(at int) bool { return r.Statement(at).Function != s.Function })
	for i, at := range own {
		if result == "" && isInside(r.Statement(at), s) {
			return "" // the segment begins inside the branch, or the compiler has reordered the code
		}
		isRepeated := i+1 < len(own) && r.Statement(own[i+1]) == s
		if r.Statement(at) != s || (isRepeated && r.staysInCondition(seg, at)) {
			continue
		}

		taken, proven := r.branchTaken(seg, s, own[i+1:])
		if !proven || result == strconv.FormatBool(!taken) {
			return ""
		}
		result = strconv.FormatBool(taken)
	}
	return result
}

// staysInCondition reports whether the position after `at` is still part of the condition at `at`, or of a function that
// the condition calls. Otherwise, an inlined function may have returned without a trace, and the next mark of its
// condition belongs to another call.
func (r *reader) staysInCondition(seg *segment, at int) bool {
	i, _ := slices.BinarySearch(seg.positions, at)
	condition, next := r.Statement(at), r.Statement(seg.positions[i+1])
	return next == condition || condition.Call(next.Function.Name.Name) != nil
}

// branchTaken reports whether the body of the if statement s ran. `next` lists the positions that follow the condition
// in the same function.
func (r *reader) branchTaken(seg *segment, s *exectrace.Statement, next []int) (taken, proven bool) {
	body := s.Node.(*ast.IfStmt).Body
	for _, at := range next {
		if !isInside(r.Statement(at), s) {
			break
		}
		// A function literal in the condition is inside s too.
		if r.provesBranch(at) && r.Statement(at).Node.Pos() > body.Pos() {
			return contains(body, r.Statement(at)), true
		}
	}

	return false, r.skipsBody(seg, s, next)
}

// skipsBody reports whether the trace proves that the body of the if statement s didn't run.
func (r *reader) skipsBody(seg *segment, s *exectrace.Statement, next []int) bool {
	body := s.Node.(*ast.IfStmt).Body
	bodyHas := func(ok func(*exectrace.Statement) bool) bool {
		return slices.ContainsFunc(r.Statements, func(inner *exectrace.Statement) bool {
			return inner.Parent == s && contains(body, inner) && ok(inner)
		})
	}
	wouldShow := bodyHas((*exectrace.Statement).LeavesTrace)

	// The code below the body ran next, although the body would have returned or shown in the trace. The first
	// statements there may prove nothing, because they share a basic block with an inlined function.
	for _, at := range next {
		below := r.Statement(at)
		if below.Parent != s.Parent || below.Node.Pos() < body.End() {
			break
		}
		if r.ProvesBranch(at) {
			return wouldShow || bodyHas(is[*ast.ReturnStmt])
		}
	}

	// If no code follows, a loop starts over or a handler replies. An untraced return in the body would look the same.
	startsOver := len(next) > 0 && r.startsOverAt(s, next[0])
	entersBranch := slices.ContainsFunc(next, func(at int) bool { return isInside(r.Statement(at), s) })
	sent := seg.sentMessage
	replies := exectrace.IsReply(sent) && s.Function.Name.Name == methodName(sent)
	endsHandler := replies && s.Parent == nil && !entersBranch
	return wouldShow && (startsOver || endsHandler)
}

// startsOverAt reports whether a loop's next iteration begins at a position, directly after the condition s.
func (r *reader) startsOverAt(s *exectrace.Statement, at int) bool {
	if !isLoop(s.Parent) || r.Statement(at-1) != s || r.Marks[at].InBlock {
		return false
	}
	// The jump at the end of the body may have the condition's line too.
	isNeighbor := func(other *exectrace.Statement) bool { return other.Function == s.Function && other != s }
	before := r.Statement(r.Last(r.Node, 0, at-1, isNeighbor))
	comesFromOutside := before != nil && !isInside(before, s)
	jumpsBack := s.Next() == nil && r.Statement(at).Node.Pos() < s.Node.Pos()
	return comesFromOutside && jumpsBack
}
