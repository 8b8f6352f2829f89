package diagnosis

// This file contains the building blocks for finding the source lines of a cause: filters for statements, searches
// through the execution trace, and the conversion of the results to lines.
//
// A trace position is an index into the execution trace, not a place in the source. Parameters named `at`, `from` and
// `to` hold trace positions. Methods named findX return a trace position, or -1 if they find nothing. Methods named
// showX return source lines for the report. Most methods accept -1 and then return nothing, so calls can be chained
// without checks.

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// Labels for the lines of a cause (Line.Role). The choice of lines is a heuristic, so a label only describes what the
// line does, and never claims that the line is wrong.
var (
	// A condition gets no label. The code is self-explanatory, and the trace doesn't show whether the condition
	// mattered.
	roleCondition = i18n.Text{}

	roleReturns = i18n.New("returns here", "在这里返回")
	roleSends   = i18n.New("sends the request", "发出请求")
	roleSaves   = i18n.New("saves the state", "保存状态")
	roleReads   = i18n.New("reads the saved state", "读取保存的状态")
	roleApplies = i18n.New("sends to the service", "发送给服务")
	roleStarts  = i18n.New("starts the goroutine", "启动 goroutine")
	roleLast    = i18n.New("a goroutine's last recorded line", "某个 goroutine 最后被记录的一行")
	roleWaits   = i18n.New("waits here at the end", "最后在这里等待") // only if a stack trace proves the wait
	roleTimer   = i18n.New("sets a timer", "设置定时器")
)

func roleSets(name string) i18n.Text { return i18n.Sprintf("sets %s", "设置 %s", name) }
func roleUses(v variable) i18n.Text  { return i18n.Sprintf("reads %s", "读取 %s", nameOf(v)) }

// A filter selects statements.
type filter = func(*statement) bool

func anything(*statement) bool { return true }

func isSave(s *statement) bool { return s.Call("Save", "SaveRaftState", "SaveStateAndSnapshot") != nil }

// is[T] reports whether s is a statement of type T, such as *ast.IfStmt.
func is[T ast.Stmt](s *statement) bool {
	_, ok := s.Node.(T)
	return ok
}

// isWait reports whether s is a select without a default case, or a call of Wait or Sleep. A goroutine that reaches
// such a statement has finished changing the server's state.
func isWait(s *statement) bool {
	if n, ok := s.Node.(*ast.SelectStmt); ok {
		return !slices.ContainsFunc(n.Body.List, func(c ast.Stmt) bool { return c.(*ast.CommClause).Comm == nil })
	}
	return s.Call("Wait", "Sleep") != nil
}

// isIncrement reports whether s computes the named variable's new value from its old value, as in x++, x += 1 or x = x
// + 1. The name of a field begins with a dot, as in ".term".
func isIncrement(s *statement, name string) bool {
	value := s.Assigns(name)
	if value == nil {
		return false
	}
	n, assigns := s.Node.(*ast.AssignStmt)
	_, computed := value.(*ast.BinaryExpr)
	return !assigns || n.Tok == token.ADD_ASSIGN || (computed && slices.Contains(exectrace.Names(value), name))
}

func inFunction(function string) filter {
	return func(s *statement) bool { return s.Function.Name.Name == function }
}

func calling(names ...string) filter {
	return func(s *statement) bool { return s.Call(names...) != nil }
}

// setting returns a filter for the statements that assign to v.
func (r *replay) setting(v variable) filter {
	return func(s *statement) bool { return r.valueFor(s, v) != nil }
}

// valueFor returns the expression that s assigns to v, or nil. Copying the server's whole state struct doesn't count
// as an assignment to v, and neither does copying v into another struct.
func (r *replay) valueFor(s *statement, v variable) ast.Expr {
	// For a field of the log entries, such as log[].Term, look for assignments to the slice `log` instead. The name
	// Term alone would also match unrelated structs.
	if ast.IsExported(v.Field()) {
		v = v.List()
	}

	if field, ok := strings.CutPrefix(string(v), r.stateStruct); ok && r.stateStruct != "" {
		if value := s.Sets(variable(field)); value != nil || !r.buildsState(s) {
			return value
		}
		return r.fieldValue(s, v.Field())
	}
	return s.Sets(v)
}

// nameOf returns the short name of v in the student's code, such as "log" for "log[].Term".
func nameOf(v variable) string {
	if ast.IsExported(v.Field()) {
		v = v.List()
	}
	return v.Field()
}

// show returns the source lines of the statements at the given indexes of the execution trace, with `role` as their
// label. It skips -1, and indexes at which the trace has no statement.
func (r *replay) show(role i18n.Text, positions ...int) (lines []Line) {
	for _, at := range positions {
		if s := r.Statement(at); s != nil {
			lines = append(lines, r.showPart(role, at, s.Node.Pos()))
		}
	}
	return lines
}

// showLast returns the lines at the given trace positions, each labeled as the last recorded line of a goroutine.
func (r *replay) showLast(positions ...int) (lines []Line) {
	for _, at := range positions {
		// If a blocking statement is followed by continue or break, the trace lists both before the goroutine blocks.
		// Show the blocking statement.
		if s := r.Statement(at); s != nil && is[*ast.BranchStmt](s) && r.Marks[at].InBlock {
			at--
		}
		if r.onlyCompared(at) {
			lines = append(lines, r.showPart(roleLast, at, r.Statement(at).Parent.Node.Pos()))
			continue
		}
		lines = append(lines, r.show(r.describeWait(at, roleLast), at)...)
	}
	return lines
}

// showAction returns the line of a statement, with a label derived from its syntax: "sets x", "returns here" or "calls
// f".
func (r *replay) showAction(at int) []Line {
	if s := r.Statement(at); s != nil {
		i := slices.IndexFunc(s.Names, func(name string) bool { return name != "_" && s.Assigns(name) != nil })
		if i >= 0 {
			return r.show(roleSets(strings.TrimPrefix(s.Names[i], ".")), at)
		}
		if is[*ast.ReturnStmt](s) {
			return r.show(roleReturns, at)
		}
	}
	return r.showCall(at)
}

// showCall returns the line of a statement, labeled with the first of the student's functions that it calls.
func (r *replay) showCall(at int) []Line {
	if s := r.Statement(at); s != nil {
		for _, c := range s.Calls {
			if name := exectrace.Callee(c); slices.ContainsFunc(r.Statements, inFunction(name)) {
				return r.show(i18n.Sprintf("calls %s", "调用 %s", name), at)
			}
		}
	}
	return r.show(i18n.Text{}, at)
}

// showWrite returns the source lines at the given trace positions. An assignment to v gets the label "sets v", and
// other statements are labeled as in showAction.
func (r *replay) showWrite(v variable, positions ...int) (lines []Line) {
	for _, at := range positions {
		if at >= 0 && r.setting(v)(r.Statement(at)) {
			lines = append(lines, r.show(roleSets(nameOf(v)), at)...)
		} else {
			lines = append(lines, r.showAction(at)...)
		}
	}
	return lines
}

// showPart returns one source line of the statement at index `at` of the execution trace. If the statement spans
// several lines, it returns the line that contains `part`.
func (r *replay) showPart(role i18n.Text, at int, part token.Pos) Line {
	file, line := r.Position(part)
	l := lineOf(r.Code, file, line, role)
	l.Server = int(r.Marks[at].Server)
	l.Time = r.Time(at)
	l.spot = activity.Spot{At: at, Part: part}
	return l
}

func lineOf(code *exectrace.Code, file string, line int, role i18n.Text) Line {
	l := Line{File: file, Line: line, Text: shortLine(code.Text(file, line)), Role: role}
	if s := code.At(file, line); s != nil {
		l.Function = s.Function.Name.Name
		l.Breakpoint = code.Breakpoint(s)
	}
	return l
}

// shortLine cuts a line of code that is too long for a report.
func shortLine(line string) string {
	const maxText = 200
	text := []rune(line)
	return string(text[:min(len(text), maxText)])
}

// firstLines returns the first n distinct lines, but no more than maxLines.
func firstLines(n int, lines []Line) []Line {
	var c Cause
	c.addLines(lines)
	return slices.Clip(c.Lines[:min(n, len(c.Lines))])
}

// bootOf takes an event at index `at` of the execution trace. It returns the index of the same server's last crash
// before that event, or 0 if the server had not crashed yet.
func (r *replay) bootOf(at int) (boot int) {
	for _, crash := range r.servers[r.Marks[at].Server].crashes {
		if crash < at {
			boot = crash
		}
	}
	return boot
}

// findOnServer searches the execution trace backward from index `at`, and returns the index of a statement that
// matches the filter, or -1. It considers only the server that runs at `at`, and stops at that server's previous
// crash.
func (r *replay) findOnServer(at int, ok filter) int {
	if at < 0 {
		return -1
	}
	return r.Last(int(r.Marks[at].Server), r.bootOf(at), at-1, ok)
}

// findInGoroutine is like findOnServer, but considers only the goroutine that runs at the given trace position.
func (r *replay) findInGoroutine(at int, ok filter) int {
	found := r.findOnServer(at, ok)
	for found >= 0 && r.Marks[found].Goroutine != r.Marks[at].Goroutine {
		found = r.findOnServer(found, ok)
	}
	return found
}

// findPreceding searches the execution trace backward from index `at`, and returns the index of a statement that
// matches the filter, or -1. It first tries the running goroutine and the goroutines that started it, and then all
// goroutines of the server.
func (r *replay) findPreceding(at int, ok filter) int {
	if found := r.findInAncestors(at, ok); found >= 0 {
		return found
	}
	return r.findOnServer(at, ok)
}

// findInAncestors searches backward from a trace position for a statement that matches the filter. It searches the
// running goroutine first. It then continues from the go statement in the goroutine's parent, and then in its
// grandparent.
func (r *replay) findInAncestors(at int, ok filter) int {
	for from, depth := at, 0; from >= 0 && depth < 3; from, depth = r.findGoStatement(from), depth+1 {
		if depth > 0 && ok(r.Statement(from)) {
			return from
		}
		if found := r.findInGoroutine(from, ok); found >= 0 {
			return found
		}
	}
	return -1
}

// findGoStatement takes the goroutine that runs at index `at` of the execution trace. It returns the index of the go
// statement that started this goroutine, or -1.
func (r *replay) findGoStatement(at int) int {
	if at < 0 {
		return -1
	}
	first := slices.IndexFunc(r.Marks, func(m exectrace.Mark) bool {
		return m.Kind == exectrace.Ran && m.Goroutine == r.Marks[at].Goroutine
	})

	s := r.Statement(first)
	for found := first; found >= 0; {
		found = r.findOnServer(found, func(g *statement) bool {
			return is[*ast.GoStmt](g) && (g == s || g == s.Parent || g.Call(s.Function.Name.Name) != nil)
		})
		// The trace can also list a go statement as the first statement of each goroutine that it starts. Skip those
		// entries. In the real parent goroutine, other statements come before the go statement.
		if r.findInGoroutine(found, anything) >= 0 {
			return found
		}
	}
	return -1
}

// findLatest takes the goroutine that runs at index `member` of the execution trace. It returns the index of that
// goroutine's last statement up to and including index `until`, or -1.
func (r *replay) findLatest(member, until int) int {
	for at := until; member >= 0 && at >= 0; at-- {
		if m := r.Marks[at]; m.Kind == exectrace.Ran && m.Goroutine == r.Marks[member].Goroutine {
			return at
		}
	}
	return -1
}

// findCaller takes the function that runs at index `at` of the execution trace. It returns the index of the statement
// that called this function, or -1.
func (r *replay) findCaller(at int) int {
	s := r.Statement(at)
	if s == nil {
		return -1
	}
	return r.findPreceding(at, func(c *statement) bool {
		return c.Function != s.Function && c.Call(s.Function.Name.Name) != nil
	})
}

// skipHelpers takes a statement's index in the execution trace. If the statement is in a small helper, such as
// becomeFollower, it returns the index of the helper's call instead, because the caller made the decision. It goes up
// at most two levels.
func (r *replay) skipHelpers(at int) int {
	for range 2 {
		if s := r.Statement(at); s == nil || !inSmallHelper(s) || r.findCaller(at) < 0 {
			break
		}
		at = r.findCaller(at)
	}
	return at
}

// inSmallHelper reports whether s is a top-level statement of a short function that has no loops.
func inSmallHelper(s *statement) bool {
	const maxStatements = 5 // the size of a typical becomeFollower
	body := s.Function.Body.List
	return s.Parent == nil && len(body) <= maxStatements && !slices.ContainsFunc(body, isLoop)
}

// inLoop reports whether s is inside a loop, even if there is a function literal in between.
func inLoop(s *statement) bool {
	for p := s.Parent; p != nil; p = p.Parent {
		if isLoop(p.Node) {
			return true
		}
	}
	return false
}

func isLoop(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}

// findGuard returns the trace position of the condition that allowed a statement to run. That is the innermost
// condition that encloses the statement. If there is none, it is the last earlier condition in the same function, such
// as the condition of an early return. Failing that, findGuard tries up to two levels of callers.
func (r *replay) findGuard(at int) int {
	for range 3 {
		s := r.Statement(at)
		if s == nil {
			break
		}

		for p := s.Parent; p != nil; p = p.Parent {
			if p.Tests && !is[*ast.ForStmt](p) {
				return r.findPreceding(at, func(c *statement) bool { return c == p })
			}
		}

		earlier := func(c *statement) bool { return c.Function == s.Function && c.Tests && c.Node.Pos() < s.Node.Pos() }
		if found := r.findInGoroutine(at, earlier); found >= 0 {
			return found
		}
		at = r.findCaller(at)
	}
	return -1
}

// findBlockingTest looks for the condition that kept a server from reaching a target statement, such as the "if" of an
// early return. It searches the range [from, to] of the execution trace backward, for a condition that is written
// above a target in the same function. It returns the condition's index, or -1.
//
// If there is no such condition, the calls of the target's function become the new targets, for up to two levels of
// callers.
func (r *replay) findBlockingTest(server, from, to int, target filter) int {
	for range 3 {
		end := map[*ast.FuncDecl]token.Pos{}
		var functions []string
		for _, s := range r.Statements {
			if target(s) && s.Function.Name.Name != "Make" {
				end[s.Function] = s.Node.Pos()
				functions = append(functions, s.Function.Name.Name)
			}
		}

		found := r.Last(server, from, to, func(s *statement) bool {
			return s.Tests && s.Node.Pos() < end[s.Function] && s.Call("killed") == nil
		})
		if found >= 0 {
			return found
		}
		target = calling(functions...)
	}
	return -1
}

// showSkippedIf returns the line of an "if" whose body contains a target statement and was skipped by the handler of
// RPC c. The trace doesn't always list conditions. So the body counts as skipped if the handler ran a statement after
// the "if", and none inside it.
func (r *replay) showSkippedIf(c *call, target filter) []Line {
	ran := func(ok filter) bool { return r.Last(c.To, c.Arrived, c.Answered, ok) >= 0 }
	for _, t := range r.Statements {
		outer := t.Parent
		if !target(t) || outer == nil || !is[*ast.IfStmt](outer) {
			continue
		}

		past := r.Last(c.To, c.Arrived, c.Answered, func(s *statement) bool {
			return s.Function == t.Function && s.Parent == outer.Parent && s.Node.Pos() > outer.Node.End()
		})
		if past >= 0 && !ran(func(s *statement) bool { return s.Parent == outer }) {
			return []Line{r.showPart(roleCondition, past, outer.Node.Pos())}
		}
	}
	return nil
}

// showDecision returns the line of the condition at index `at` of the execution trace, and the lines that computed its
// operands. For a loop such as "for ... { if match { ... } }" that ended without a match, it shows the inner "if"
// before the loop's header.
func (r *replay) showDecision(at int) []Line {
	if s := r.Statement(at); s != nil {
		last := r.findInGoroutine(at, func(c *statement) bool { return c != s && c.Function == s.Function })
		if inner := r.Statement(last); isLoop(s.Node) && inner != nil && inner.Parent == s && is[*ast.IfStmt](inner) {
			return append(r.showDecision(last), r.show(roleCondition, at)...)
		}
		if n, ok := s.Node.(*ast.IfStmt); ok {
			return append(r.show(roleCondition, at), r.showSources(at, n.Cond)...)
		}
	}
	return r.show(roleCondition, at)
}

// showReply returns the lines that decided whether the handler accepted or refused request c.
func (r *replay) showReply(c *call) []Line {
	yes := c.Reply().AnswerName
	sets := r.Last(c.To, c.Arrived, c.Answered, r.settingField(yes))
	if c.Accepted() && sets >= 0 {
		return append(r.show(roleSets(yes), sets), r.show(roleCondition, r.findGuard(sets))...)
	}
	return r.showDecision(r.findBlockingTest(c.To, c.Arrived, c.Answered, r.settingField(yes)))
}

// findSend returns the index in the execution trace of the statement that sent request c. If that statement is in a
// small helper such as sendRequestVote, it returns the call of the helper instead.
func (r *replay) findSend(c *call) int {
	return r.skipHelpers(r.findInGoroutine(c.Sent, calling("Call")))
}

// replyHandlingEnd returns the index in the execution trace at which the sender of RPC c finished handling the reply.
// It allows for a few milliseconds in which the simulator may pause the goroutine.
func (r *replay) replyHandlingEnd(c *call) int {
	const pauses = 10 * sim.Millisecond
	return max(r.StepEnd(c.Returned), r.findLatest(c.Sent, r.Since(r.Time(c.Returned)+pauses)-1))
}

// firstLineUses reports whether lines[0] exists and mentions the given field.
func (r *replay) firstLineUses(lines []Line, field string) bool {
	if len(lines) == 0 {
		return false
	}
	s := r.At(lines[0].File, lines[0].Line)
	return s != nil && s.Uses(field)
}

// findNext searches forward from a trace position for the first statement that runs on the given node and matches the
// filter.
func (r *replay) findNext(node, from int, ok filter) int {
	for at := from; at < len(r.Marks); at++ {
		if s := r.Statement(at); s != nil && int(r.Marks[at].Server) == node && ok(s) {
			return at
		}
	}
	return -1
}

func isBranch(s *statement) bool { return s.Tests && (is[*ast.IfStmt](s) || is[*ast.CaseClause](s)) }

// onlyCompared reports whether the statement at a trace position is a case of a switch that may not have matched.
// Quoting that line would suggest that its body ran.
func (r *replay) onlyCompared(at int) bool {
	s := r.Statement(at)
	return s != nil && s.IsCase() && r.cases().OnlyCompared(at)
}

// findBranch is like Last, but returns only an "if", or a case that matched.
func (r *replay) findBranch(node, from, to int, ok filter) int {
	for {
		at := r.Last(node, from, to, func(s *statement) bool { return isBranch(s) && ok(s) })
		if !r.onlyCompared(at) {
			return at
		}
		to = at - 1
	}
}
