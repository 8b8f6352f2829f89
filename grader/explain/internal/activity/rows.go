package activity

// This file turns the statements of a segment into the rows of a path. Most rows are statements from the execution
// trace. For a switch or a select, the rows are its first line and the case that the goroutine took.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A row is one statement of a path.
type row struct {
	statement *exectrace.Statement
	at        int // the position in the execution trace from which the row was derived
	// reads lists the code whose values are shown next to the statement. That is usually the statement itself. A switch
	// also has the values of the cases that didn't match, because those have no rows.
	reads []read
}

// A read is a statement, and the position in the execution trace at which it reads its operands.
type read struct {
	statement *exectrace.Statement
	at        int
}

// shownRows returns the rows of seg that have an importance of at least minLevel. A statement in a loop is included
// only once.
func (r *reader) shownRows(seg *segment, minLevel importance) (rows []row) {
	seen := map[*exectrace.Statement]bool{}
	add := func(s *exectrace.Statement, at int, reads ...read) {
		if !seen[s] && r.importanceAt(s, at) >= minLevel {
			seen[s] = true
			rows = append(rows, row{s, at, reads})
			moveHeadToCase(rows)
		}
	}

	for i, at := range seg.positions {
		s := r.Statement(at)
		if taken := r.cases.Taken(at); taken != nil {
			add(taken, at)
		}

		// Skip the first statement of seg if it is the one in which the goroutine was blocked, or the go statement
		// that started the goroutine. It is already shown with the code that ran before.
		continues := s == seg.waitedAt || (seg.isFirst && is[*ast.GoStmt](s))
		repeated := i == 0 && len(seg.positions) > 1 && !s.Tests && continues
		switch {
		case repeated, r.MayBeSkipped(at):
		case r.cases.OnlyCompared(at):
			// The compiler usually leaves no code on the first line of a switch, so the trace lacks that line.
			add(s.Parent, at, read{s.Parent, at})
			addComparison(rows, read{s, at})
		case s.IsCase() && !isTagless(s.Parent):
			add(s.Parent, at, read{s.Parent, at})
			add(s, at, read{s, at})
		case !isTagless(s): // a bare "switch {" says nothing without the values of a comparison
			add(s, at, read{s, at})
		}
	}
	return rows
}

// moveHeadToCase applies if the last row is the first case that a path shows of a switch or a select. It moves the row
// of that switch or select directly before the case. The statements in between, such as those of an inlined function,
// would look like a part of the switch.
func moveHeadToCase(rows []row) {
	last := len(rows) - 1
	taken := rows[last].statement
	head := slices.IndexFunc(rows, func(r row) bool { return r.statement == taken.Parent })
	isSibling := func(r row) bool { return r.statement.Parent == taken.Parent }
	if !taken.IsCase() || head < 0 || slices.ContainsFunc(rows[head:last], isSibling) {
		return
	}

	moved := rows[head]
	copy(rows[head:], rows[head+1:last])
	rows[last-1] = moved
}

// addComparison adds the values of a case that didn't match to the row of its switch. It does nothing in later
// iterations of a loop, because the row has the values of the first one.
func addComparison(rows []row, comparison read) {
	head := comparison.statement.Parent
	for i := range slices.Backward(rows) {
		row := &rows[i]
		if row.statement.Function != head.Function {
			continue // an earlier case called that function
		}
		isKnown := slices.ContainsFunc(row.reads, func(other read) bool { return other.statement == comparison.statement })
		if row.statement == head && !isKnown {
			row.reads = append(row.reads, comparison)
		}
		return
	}
}

// inSourceOrder returns a copy of the items in which straight code has the order of the source. The compiler reorders
// independent statements, and the trace follows the compiled code.
func inSourceOrder[T any](r *reader, items []T, rowOf func(T) row) (sorted []T) {
	for _, item := range items {
		s := rowOf(item).statement
		i := slices.IndexFunc(sorted, func(other T) bool {
			// A path often ends at the head of a range loop, to wait for the next message. Below its body, that line
			// would look like an empty loop.
			later := rowOf(other).statement
			return r.leadsTo(s, later) || (is[*ast.RangeStmt](s) && isInside(later, s))
		})
		if i < 0 {
			i = len(sorted)
		}
		sorted = slices.Insert(sorted, i, item)
	}
	return sorted
}

// leadsTo reports whether a goroutine can get to the statement `later` only through s, and can't block in between.
// If it can block, a path may begin there, and reach s only in the next iteration of a loop.
func (r *reader) leadsTo(s, later *exectrace.Statement) bool {
	if s.Function != later.Function || s.Node.Pos() >= later.Node.Pos() || s.IsCase() {
		return false
	}
	sibling := later
	for sibling != nil && sibling.Parent != s.Parent {
		sibling = sibling.Parent
	}
	if sibling == nil {
		return false
	}

	end := sibling.Node.End()
	if sibling == later {
		end = later.Node.Pos()
	}
	return !slices.ContainsFunc(r.Statements, func(between *exectrace.Statement) bool {
		pos := between.Node.Pos()
		return s.Node.Pos() <= pos && pos < end && (mayWait(r.Code, between) || callsAny(between, r.waiters()))
	})
}

func isTagless(s *exectrace.Statement) bool {
	n, ok := s.Node.(*ast.SwitchStmt)
	return ok && n.Tag == nil && n.Init == nil
}

// importanceAt returns the importance of a statement that runs at a position.
//
// In a client, the result of a clerk's method decides what its caller does, and it can differ from the server's reply:
// Put may turn ErrVersion into ErrMaybe. So the return statement is shown. It certainly ran if it begins a basic block.
func (r *reader) importanceAt(s *exectrace.Statement, at int) importance {
	if r.Node >= r.Query.Servers && r.returnsResult[s] && !r.Marks[at].InBlock {
		return major
	}
	return r.importance[s]
}
