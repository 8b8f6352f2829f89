package diagnosis

// This file contains the building blocks for finding the source lines of a cause: filters for statements, searches
// through the execution trace, and the conversion of the results to lines.
//
// A trace position is an index into the execution trace, not a place in the source. Parameters named `at`, `from` and
// `to` hold trace positions. Methods named findX return a trace position, or -1 if they find nothing. Methods named
// showX return source lines for the report. Most methods accept -1 and then return nothing, so calls can be chained
// without checks. Methods named blameX return a lineFinder, which searches only if its finding is chosen.
//
// A search only chooses the quote, and places.go finds the statement that a report marks. So a search only has to
// find the right step of the right goroutine. The report quotes the path around that position, so no search
// looks for the conditions, operands or callers that the path shows anyway.

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Labels for the lines of a cause (Line.Role). A line gets one only if it is certain, and most lines get none.
var (
	roleLast  = i18n.New("a goroutine's last recorded line", "某个 goroutine 最后被记录的一行")
	roleWaits = i18n.New("waits here at the end", "最后在这里等待") // only if a stack trace proves the wait
)

func roleSets(name string) i18n.Text { return i18n.Sprintf("sets %s", "设置 %s", name) }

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

// showLast returns the lines at which goroutines stopped for a while. It labels those at which one stayed to the end.
func (r *replay) showLast(positions ...int) (lines []Line) {
	for _, at := range positions {
		s := r.Statement(at)
		if s == nil {
			continue
		}
		var role i18n.Text
		if r.GoroutineAt(at).Last == at {
			role = roleLast
		}

		// If a blocking statement is followed by continue or break, the trace lists both before the goroutine blocks.
		// Show the blocking statement.
		if is[*ast.BranchStmt](s) && r.Marks[at].InBlock {
			at--
		}
		if r.onlyCompared(at) {
			lines = append(lines, r.showPart(role, at, r.Statement(at).Parent.Node.Pos()))
			continue
		}
		lines = append(lines, r.show(r.describeWait(at, role), at)...)
	}
	return lines
}

// showAction is like show, without a label. For a case that may not have matched, it returns the line of the switch.
func (r *replay) showAction(positions ...int) (lines []Line) {
	for _, at := range positions {
		if s := r.Statement(at); s != nil {
			if r.onlyCompared(at) {
				s = s.Parent
			}
			lines = append(lines, r.showPart(i18n.Text{}, at, s.Node.Pos()))
		}
	}
	return lines
}

// firstFound returns the first of the positions that isn't -1, or -1.
func firstFound(positions ...int) int {
	if i := slices.IndexFunc(positions, func(at int) bool { return at >= 0 }); i >= 0 {
		return positions[i]
	}
	return -1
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
	l := Line{CauseLine: grader.CauseLine{File: file, Line: line, Text: shortLine(code.Text(file, line)), Role: role}}
	if s := code.At(file, line); s != nil {
		l.Function = s.Function.Name.Name
		l.Breakpoint = code.Breakpoint(s)
	}
	return l
}

func declarationLine(code *exectrace.Code, name string, pos token.Pos) Line {
	file, line := code.Position(pos)
	return lineOf(code, file, line, i18n.Sprintf("declares %s", "声明 %s", name))
}

// shortLine cuts a line of code that is too long for a report.
func shortLine(line string) string {
	const maxText = 200
	text := []rune(line)
	return string(text[:min(len(text), maxText)])
}

// firstLines returns the first n distinct lines.
func firstLines(n int, lines []Line) (first []Line) {
	for _, l := range lines {
		if len(first) < n && !slices.ContainsFunc(first, func(k Line) bool { return k.Place() == l.Place() }) {
			first = append(first, l)
		}
	}
	return slices.Clip(first)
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

// findInGoroutine is like findOnServer, but considers only the goroutine that runs at the given trace position. In a
// handler, it finds only statements of the same request.
func (r *replay) findInGoroutine(at int, ok filter) int { return r.LastInGoroutine(at, at-1, ok) }

// findPreceding returns the last statement that matches the filter and may have prepared the message at a trace
// position, or -1. It first tries the sending goroutine and its ancestors. Failing that, it takes a statement of any
// goroutine on the server, because an event loop or a handler may build messages that another goroutine sends. The trace
// doesn't record such a handover, so that statement may have run for another message.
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
	for from, depth := at, 0; from >= 0 && depth < 3; from, depth = r.GoroutineAt(from).Started, depth+1 {
		if depth > 0 && ok(r.Statement(from)) {
			return from
		}
		if found := r.findInGoroutine(from, ok); found >= 0 {
			return found
		}
	}
	return -1
}

// findLatest takes the goroutine that runs at index `member` of the execution trace. It returns the index of that
// goroutine's last statement up to and including index `until`, or -1.
func (r *replay) findLatest(member, until int) int { return r.LastInGoroutine(member, until, anything) }

// findCaller takes the function that runs at index `at` of the execution trace. It returns the index of the statement
// that called this function, or -1.
func (r *replay) findCaller(at int) int {
	s := r.Statement(at)
	if s == nil {
		return -1
	}
	return r.findInAncestors(at, func(c *statement) bool {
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
	return s.Parent == nil && len(body) <= maxStatements && !slices.ContainsFunc(body, exectrace.IsLoop)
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
				return r.findInAncestors(at, func(c *statement) bool { return c == p })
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
	return r.findBlockingTestBy(func(ok filter) int { return r.Last(server, from, to, ok) }, target)
}

// findBlockingTestIn is like findBlockingTest, but searches the handling of request c.
func (r *replay) findBlockingTestIn(c *call, target filter) int {
	return r.findBlockingTestBy(func(ok filter) int { return r.findInHandler(c, ok) }, target)
}

func (r *replay) findBlockingTestBy(search func(filter) int, target filter) int {
	for range 3 {
		end := map[*ast.FuncDecl]token.Pos{}
		var functions []string
		for _, s := range r.Statements {
			if target(s) && s.Function.Name.Name != "Make" {
				end[s.Function] = s.Node.Pos()
				functions = append(functions, s.Function.Name.Name)
			}
		}

		found := search(func(s *statement) bool {
			return s.Tests && s.Node.Pos() < end[s.Function] && s.Call("killed") == nil
		})
		if found >= 0 {
			return found
		}
		target = calling(functions...)
	}
	return -1
}

// isWork reports whether s is more than locking, printing or answering the grader's calls of GetState.
func (r *replay) isWork(s *statement) bool {
	return !activity.IsBoilerplate(s) && !activity.InGetter(s) && !r.ServesGetState(s)
}

// testsField returns a filter for the conditions that mention one of the fields.
func (r *replay) testsField(fields ...string) filter {
	return func(s *statement) bool { return s.Tests && s.Uses(fields...) && !r.ServesGetState(s) }
}

// findInHandler returns the last matching statement that the receiver of c ran while it handled the request. A handler
// may pass its work to an event loop, so the search includes background goroutines. It skips the handlers of other
// requests, and the goroutines that those handlers have started.
func (r *replay) findInHandler(c *call, ok filter) int {
	return r.findInHandlerUpTo(c, len(r.Marks), ok)
}

func (r *replay) findInHandlerUpTo(c *call, to int, ok filter) int {
	for to := min(to, cmp.Or(c.Answered, r.now)); ; {
		at := r.Last(c.To, c.Arrived, to, ok)
		if q := r.RequestAt(at); q == nil || q.Sent == c.Sent {
			return at
		}
		to = at - 1
	}
}

// findAnswer returns the statement that decided whether the handler accepted or refused request c, or else the
// handler's last statement.
func (r *replay) findAnswer(c *call) int {
	answers := r.settingField(c.Reply().AnswerName)
	if sets := r.findInHandler(c, answers); c.Accepted() && sets >= 0 {
		return sets
	}
	inHandler := func(s *statement) bool { return inFunction(c.Method)(s) && r.isWork(s) }
	return firstFound(r.findBlockingTestIn(c, answers), r.findInHandler(c, inHandler))
}

// findRequest returns the statement that built request c, or else the one that sent it.
func (r *replay) findRequest(c *call) int {
	return firstFound(r.findArgsLiteral(c.Sent), r.findSend(c))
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
