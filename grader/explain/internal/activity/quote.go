package activity

// This file quotes the code that ran around given positions of the execution trace. A segment usually has more
// statements than a report has room for, so each statement is ranked by its distance from those positions.

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Spot is one execution of a statement.
type Spot struct {
	At      int       // the position in the execution trace
	Part    token.Pos // selects a line of a long statement, such as one field of a literal
	IsFinal bool      // the statement never finished, because it panicked or blocked
	// IsExtra adds only the statement's line to the quote of the earlier spots, so that it pushes out no other code.
	IsExtra bool
	// IsOrigin is set for an earlier step from which the other spots follow. Its path comes last, where a report ends.
	IsOrigin bool
}

// An excerpt is a segment that is being turned into a Path.
type excerpt struct {
	*reader
	spot Spot // the first one in the segment
	seg  *segment
	rows []*candidate
}

// A candidate is a row of a path, with its relevance.
type candidate struct {
	row
	lines    []grader.SourceLine
	distance int // 0 for a Spot, which is always shown
	rank     int // for SourceLine.Rank
}

// Quote returns the paths through a few spots, in the order of execution, except for an origin. Spots in the same
// segment share a path. Quote ignores the nodes and times in q.
func Quote(t *exectrace.Trace, q Query, spots ...Spot) (paths []grader.Path) {
	var excerpts []*excerpt
	r := newReader(t, q)
	for _, spot := range spots {
		i := slices.IndexFunc(excerpts, func(e *excerpt) bool { return slices.Contains(e.seg.positions, spot.At) })
		isExtra := spot.IsExtra && excerpts != nil
		if i < 0 {
			i = len(excerpts)
			excerpts = append(excerpts, r.forNode(int(t.Marks[spot.At].Server)).newExcerpt(spot, finalIn(t, spots, spot)))
		}
		if isExtra {
			excerpts[i].pin(spot)
		} else {
			excerpts[i].focusOn(spot)
		}
	}

	rankRows(excerpts)
	slices.SortFunc(excerpts, func(a, b *excerpt) int { return cmp.Compare(a.spot.At, b.spot.At) })
	if i := slices.IndexFunc(excerpts, func(e *excerpt) bool { return e.spot.IsOrigin }); i >= 0 {
		excerpts = slices.Concat(excerpts[:i], excerpts[i+1:], excerpts[i:i+1])
	}
	for _, e := range excerpts {
		paths = append(paths, e.path())
	}
	return paths
}

// finalIn returns the position of the final spot in the goroutine of `spot`, or -1.
func finalIn(t *exectrace.Trace, spots []Spot, spot Spot) int {
	for _, s := range spots {
		if s.IsFinal && t.Marks[s.At].Goroutine == t.Marks[spot.At].Goroutine {
			return s.At
		}
	}
	return -1
}

// unrelated is the distance of a row that only a verbose report shows.
const unrelated = 1 << 30

func (r *reader) newExcerpt(spot Spot, final int) *excerpt {
	e := &excerpt{reader: r, spot: spot, seg: r.segmentAround(spot, final)}
	for _, row := range r.shownRows(e.seg, hidden) {
		isRelevantLock := r.AboutLocks && usesLock(row.statement)
		if r.importanceAt(row.statement, row.at) == hidden && !r.ranInBranch(e.seg, row) && !isRelevantLock {
			continue
		}
		// Skip the lines in which an event loop serves the grader's calls of GetState. Keep those of GetState itself,
		// which is on a path only if the student's code called it.
		if s := row.statement; r.ServesGetState(s) && s.Function.Name.Name != "GetState" {
			continue
		}
		for _, s := range e.missingBefore(row.statement, row.at) {
			e.rows = append(e.rows, bareCandidate(s, row.at))
		}
		e.add(row)
		for _, s := range r.mergedWrites(e.seg, row) {
			e.rows = append(e.rows, bareCandidate(s, row.at))
		}
	}
	return e
}

// add appends a row. The proof that a case was taken may come late in its body, so a case and its switch go above that.
func (e *excerpt) add(row row) {
	s := row.statement
	i := slices.IndexFunc(e.rows, func(c *candidate) bool { return isInside(c.statement, s) })
	if i < 0 || !(s.IsCase() || is[*ast.SwitchStmt](s)) {
		i = len(e.rows)
	}
	e.rows = slices.Insert(e.rows, i, &candidate{row: row, distance: unrelated})
}

// missingBefore returns the statements that must have run between the rows so far and the statement `next`, but have no
// row. That happens if the compiler attributes their instructions to another line. It returns only if statements, and
// assignments that read or write a field.
func (e *excerpt) missingBefore(next *exectrace.Statement, nextAt int) (found []*exectrace.Statement) {
	var above *exectrace.Statement // the last row in a block around `next`
	for _, c := range e.rows {
		if s := c.statement; s.Function == next.Function && (s.Parent == nil || isInside(next, s.Parent)) {
			above = s
		}
	}

	first := above
	if above != nil && above == next.Parent {
		first = next.First() // the goroutine has just entered this branch
	}

	for s := first; s != nil; s = s.Next() {
		isTraced := func(at int) bool { return e.Statement(at) == s }
		isTracedLater := func(at int) bool { return at >= nextAt && isTraced(at) }
		isShown := func(c *candidate) bool { return c.statement == s }
		usesField := slices.ContainsFunc(s.Names, func(name string) bool { return name[0] == '.' })

		lacksCondition := is[*ast.IfStmt](s) && !slices.ContainsFunc(e.seg.positions, isTraced)
		lacksWrite := is[*ast.AssignStmt](s) && usesField && !slices.ContainsFunc(e.seg.positions, isTracedLater)
		if (lacksCondition || lacksWrite) && !slices.ContainsFunc(e.rows, isShown) && !IsBoilerplate(s) {
			found = append(found, s)
		}
		if contains(s.Node, next) {
			return found
		}
	}
	return nil
}

// bareCandidate returns a candidate that shows no values.
func bareCandidate(s *exectrace.Statement, at int) *candidate {
	return &candidate{row: row{statement: s, at: at}, distance: unrelated}
}

// rowOf returns the index of a spot's row. It adds a row for a statement that is usually hidden, such as a Lock.
func (e *excerpt) rowOf(spot Spot) int {
	s := e.Statement(spot.At)
	if spot.Part < s.Node.Pos() && s.IsCase() {
		s = s.Parent
	}
	if i := slices.IndexFunc(e.rows, func(c *candidate) bool { return c.statement == s }); i >= 0 {
		return i
	}

	i := 0
	for i < len(e.rows) && e.rows[i].at < spot.At {
		i++
	}
	e.rows = slices.Insert(e.rows, i, bareCandidate(s, spot.At))
	return i
}

// pin makes sure that a report shows the line of a spot.
func (e *excerpt) pin(spot Spot) {
	row := e.rows[e.rowOf(spot)]
	row.distance = 0
	e.includePart(row, spot.Part)
}

// focusOn measures the distance of each row from a spot. The code that led to the spot counts as nearer than the code
// after it. Outside the spot's function, its callers and its callees, only decisions and changes of state count at all.
// The course's code never counts, because its caller is what the student can change.
func (e *excerpt) focusOn(spot Spot) {
	const stepBack, stepForward = 2, 3
	const helperBefore, helperAfter = 4, 10 // a helper needs a heading, and a later one rarely explains the spot
	center := e.rowOf(spot)
	e.addInlinedHelpers(center)
	stack := e.callStack(e.seg, spot.At)
	outermost := e.functionName(e.seg) // the stack lacks an event loop that calls a function value
	isMain := func(s *exectrace.Statement) bool {
		// A condition such as "if votes > half" leads to the calls in its branch too.
		isCallee := inLongMethod(s) && slices.ContainsFunc(e.rows, func(c *candidate) bool {
			inBranch := c.statement.Parent == stack[0] && is[*ast.IfStmt](stack[0]) && is[*ast.ExprStmt](c.statement)
			return (c.statement == stack[0] || inBranch) && c.statement.Call(s.Function.Name.Name) != nil
		})
		return s.Function.Name.Name == outermost || isCallee || isOnStack(s, stack)
	}

	measure := func(direction, step, helperPenalty int) {
		distance := 0
		for i := center + direction; 0 <= i && i < len(e.rows); i += direction {
			c := e.rows[i]
			switch {
			case c.statement.IsGiven:
			case e.AboutSaving && e.callsSave(c.statement), decidesCondition(c.statement, stack[0]):
				c.distance = min(c.distance, stepBack)
			case direction > 0 && isOnStack(c.statement, stack[1:]):
				distance += step
				c.distance = min(c.distance, distance+helperPenalty) // the spot's function has returned by now
			case isMain(c.statement):
				distance += step
				c.distance = min(c.distance, distance)
			case e.mattersInHelper(c.statement):
				distance += step / 2
				c.distance = min(c.distance, distance+helperPenalty)
			}
		}
	}
	measure(-1, stepBack, helperBefore)
	measure(+1, stepForward, helperAfter)

	e.pin(spot)
	for _, c := range e.rows {
		if i := slices.Index(stack, c.statement); i > 0 {
			e.includePart(c, c.statement.Call(stack[i-1].Function.Name.Name).Pos())
		}
	}
}

// callsSave reports whether s calls one of the student's functions that save the state, such as persist.
func (r *reader) callsSave(s *exectrace.Statement) bool {
	return callsAny(s, r.savers()) && !is[*ast.GoStmt](s)
}

// includePart makes sure that the lines of c include the given part of its statement.
func (e *excerpt) includePart(c *candidate, pos token.Pos) {
	if c.lines == nil {
		c.lines = e.linesOf(c.row)
	}
	if part := sourceLine(e.Code, c.statement, pos); !(grader.Path{Lines: c.lines}).Shows(part.Place()) {
		c.lines = append(c.lines, part)
		slices.SortFunc(c.lines, func(a, b grader.SourceLine) int { return cmp.Compare(a.Line, b.Line) })
	}
}

// mattersInHelper reports whether s decides something or changes the state. Plain functions such as min don't count.
func (r *reader) mattersInHelper(s *exectrace.Statement) bool {
	decides := (s.Tests && s.Function.Recv != nil && s.Call("Encode") == nil) || (inLongMethod(s) && r.computesResult(s))
	return decides || s.WritesField() || usesChannel(s) || is[*ast.GoStmt](s) || s.Call("Reset", "Signal", "Broadcast") != nil
}

// computesResult reports whether s computes a result of its function. For "return n", that is the assignment to n.
func (r *reader) computesResult(s *exectrace.Statement) bool {
	if n, ok := s.Node.(*ast.ReturnStmt); ok {
		return slices.ContainsFunc(n.Results, func(e ast.Expr) bool {
			name, isName := e.(*ast.Ident)
			return !isName || isBoolean(name.Name) || name.IsExported()
		})
	}

	isAssigned := func(e ast.Expr) bool { return s.Assigns(exectrace.Name(e)) != nil }
	return slices.ContainsFunc(r.Statements, func(other *exectrace.Statement) bool {
		n, returns := other.Node.(*ast.ReturnStmt)
		return returns && other.Function == s.Function && slices.ContainsFunc(n.Results, isAssigned)
	})
}

// inLongMethod reports whether s is in a method that is more than a getter such as lastIndex.
func inLongMethod(s *exectrace.Statement) bool {
	return s.Function.Recv != nil && !InGetter(s)
}

// rankRows ranks the rows of all excerpts by their distances. A line can hold several statements, and two paths can
// share a function, so only the nearest row of each line counts.
func rankRows(excerpts []*excerpt) {
	var all []*candidate
	for i, e := range excerpts {
		for _, c := range e.rows {
			if c.lines == nil {
				c.lines = e.linesOf(c.row)
			}
			if c.distance != unrelated {
				c.distance += c.distance * i / 2 // the first spot is the more important one
			}
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(a.distance, b.distance) })

	ranked := map[string]bool{} // by place
	for i, c := range all {
		c.rank = 1
		if c.distance > 0 {
			c.rank += i
		}
		if place := c.lines[0].Place(); !ranked[place] {
			ranked[place] = true
		} else if c.distance > 0 {
			c.distance = unrelated
		}
	}
}

// linesOf returns the first line of a row with its values, and the next few lines if a condition continues there.
func (e *excerpt) linesOf(row row) []grader.SourceLine {
	const maxLines = 3
	s := row.statement
	first := sourceLine(e.Code, s, s.Node.Pos())
	first.Values = e.annotate(e.seg, row)

	lines := []grader.SourceLine{first}
	s.Inspect(func(n ast.Node) {
		if l := sourceLine(e.Code, s, n.Pos()); s.Tests && l.Line > lines[len(lines)-1].Line && len(lines) < maxLines {
			lines = append(lines, l)
		}
	})

	// Without the line "} else {", the rows below would look like the body of the if statement.
	if n, ok := s.Node.(*ast.IfStmt); ok {
		if block, ok := n.Else.(*ast.BlockStmt); ok && e.hasRowIn(block) && !e.hasRowIn(n.Body) {
			lines = append(lines, sourceLine(e.Code, s, block.Pos()))
		}
	}
	return slices.CompactFunc(lines, func(a, b grader.SourceLine) bool { return a.Line == b.Line })
}

func (e *excerpt) hasRowIn(block *ast.BlockStmt) bool {
	return slices.ContainsFunc(e.rows, func(c *candidate) bool { return contains(block, c.statement) })
}

func (e *excerpt) path() grader.Path {
	byPosition := func(a, b *candidate) int { return cmp.Compare(a.at, b.at) }
	p := grader.Path{Count: 1, Time: e.Time(slices.MinFunc(e.rows, byPosition).at), Sends: e.describeSend(e.seg)}
	for _, c := range inSourceOrder(e.reader, e.rows, func(c *candidate) row { return c.row }) {
		for i, l := range c.lines {
			l.Rank, l.IsDetail = c.rank, c.distance == unrelated
			if i == 0 && e.OnQuote != nil && e.Statement(c.at) == c.statement {
				e.OnQuote(l, c.at)
			}
			addLine(&p, l)
		}
	}

	who := i18n.Sprintf("Server %d", "服务器 %d", e.Node)
	if e.Node >= e.Query.Servers {
		who = i18n.Sprintf("Client %d", "客户端 %d", e.Node-e.Query.Servers)
	}

	// Time passes within a segment if the goroutine waits for a lock, or is paused.
	seconds := func(t sim.Time) string { return fmt.Sprintf("%.3f s", float64(t)/float64(sim.Second)) }
	from, to := seconds(p.Time), seconds(e.Time(slices.MaxFunc(e.rows, byPosition).at))
	p.Title = i18n.Sprintf("%v ran this code at %v.", "%v 在 %v 执行了这段代码。", who, from)
	if from != to {
		p.Title = i18n.Sprintf("%v ran this code from %v to %v.", "%v 在 %v 到 %v 之间执行了这段代码。", who, from, to)
	}
	return Bounded(p)
}

// addLine appends l to the path. If the path has that line already, it keeps the more relevant one of the two.
func addLine(p *grader.Path, l grader.SourceLine) {
	i := slices.IndexFunc(p.Lines, func(other grader.SourceLine) bool { return other.File == l.File && other.Line == l.Line })
	switch {
	case i < 0:
		p.Lines = append(p.Lines, l)
	case !l.IsDetail && (p.Lines[i].IsDetail || l.Rank < p.Lines[i].Rank):
		p.Lines[i] = l
	}
}
