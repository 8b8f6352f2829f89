package diagnosis

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// Labels for the lines of a cause. The choice of lines is a guess, so a label only says what its line does.
var (
	roleCondition = i18n.Text{} // the line shows that itself, and the tape can't tell whether it has mattered
	roleReturns   = i18n.New("returns here", "在这里返回")
	roleSends     = i18n.New("sends the request", "发出请求")
	roleSaves     = i18n.New("saves the state", "保存状态")
	roleReads     = i18n.New("reads the saved state", "读取保存的状态")
	roleApplies   = i18n.New("sends to the service", "发送给服务")
	roleStarts    = i18n.New("starts the goroutine", "启动 goroutine")
	roleLast      = i18n.New("a goroutine's last recorded line", "某个 goroutine 最后被记录的一行")
	roleWaits     = i18n.New("waits here at the end", "最后在这里等待") // only for a place in a stack
	roleTimer     = i18n.New("sets a timer", "设置定时器")
)

func roleSets(name string) i18n.Text { return i18n.Sprintf("sets %s", "设置 %s", name) }
func roleUses(v variable) i18n.Text  { return i18n.Sprintf("reads %s", "读取 %s", nameOf(v)) }

// A filter selects statements.
type filter = func(*statement) bool

func anything(*statement) bool { return true }

func isSave(s *statement) bool { return s.Call("Save", "SaveRaftState", "SaveStateAndSnapshot") != nil }

func is[T ast.Stmt](s *statement) bool {
	_, ok := s.Node.(T)
	return ok
}

// isWait reports whether a goroutine is done with a change when it gets to s.
func isWait(s *statement) bool {
	if n, ok := s.Node.(*ast.SelectStmt); ok {
		return !slices.ContainsFunc(n.Body.List, func(c ast.Stmt) bool { return c.(*ast.CommClause).Comm == nil })
	}
	return s.Call("Wait", "Sleep") != nil
}

// isIncrement reports whether a statement computes a new value of a variable from its old one. name is a result of exectrace.Name.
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

// setting selects the statements that give v a value.
func (r *replay) setting(v variable) filter {
	return func(s *statement) bool { return r.valueFor(s, v) != nil }
}

// valueFor returns the value that a statement gives to v, or nil. The fields of a log's entries have common names,
// so only its slice counts. Copying the server's whole state sets no variable, and neither does copying a field into
// another struct.
func (r *replay) valueFor(s *statement, v variable) ast.Expr {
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

// nameOf returns what the code calls a variable.
func nameOf(v variable) string {
	if ast.IsExported(v.Field()) {
		v = v.List()
	}
	return v.Field()
}

// show returns the lines of the statements at some positions.
func (r *replay) show(role i18n.Text, positions ...int) (lines []Line) {
	for _, at := range positions {
		if s := r.Statement(at); s != nil {
			lines = append(lines, r.showPart(role, at, s.Node.Pos()))
		}
	}
	return lines
}

// showLast shows the last statements of some goroutines. The tape lists the continue after a wait before it has run.
func (r *replay) showLast(positions ...int) (lines []Line) {
	for _, at := range positions {
		if s := r.Statement(at); s != nil && is[*ast.BranchStmt](s) && r.Marks[at].InBlock {
			at--
		}
		lines = append(lines, r.show(roleLast, at)...)
	}
	return lines
}

// showAction shows a statement with what it does, as far as its syntax says.
func (r *replay) showAction(at int) []Line {
	if s := r.Statement(at); s != nil {
		if i := slices.IndexFunc(s.Names, func(name string) bool { return name != "_" && s.Assigns(name) != nil }); i >= 0 {
			return r.show(roleSets(strings.TrimPrefix(s.Names[i], ".")), at)
		}
		if is[*ast.ReturnStmt](s) {
			return r.show(roleReturns, at)
		}
	}
	return r.showCall(at)
}

// showCall shows a statement with the first of the student's functions that it calls.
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

// showWrite is show for statements that change v, or that may lead to one.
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

// showPart returns one of the lines of the statement at a position.
func (r *replay) showPart(role i18n.Text, at int, part token.Pos) Line {
	file, line := r.Position(part)
	l := lineOf(r.Code, file, line, role)
	l.Server, l.Time = int(r.Marks[at].Server), r.Time(at)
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

// firstLines returns the first n lines that differ.
func firstLines(n int, lines []Line) []Line {
	var c Cause
	c.addLines(lines)
	return slices.Clip(c.Lines[:min(n, len(c.Lines))])
}

// bootOf returns the position at which the server of a position last started.
func (r *replay) bootOf(at int) (boot int) {
	for _, crash := range r.servers[r.Marks[at].Server].crashes {
		if crash < at {
			boot = crash
		}
	}
	return boot
}

// findOnServer returns the last statement before a position that the same server ran and that ok accepts.
func (r *replay) findOnServer(at int, ok filter) int {
	if at < 0 {
		return -1
	}
	return r.Last(int(r.Marks[at].Server), r.bootOf(at), at-1, ok)
}

// findInGoroutine is like before, but only for the same goroutine.
func (r *replay) findInGoroutine(at int, ok filter) int {
	found := r.findOnServer(at, ok)
	for found >= 0 && r.Marks[found].Goroutine != r.Marks[at].Goroutine {
		found = r.findOnServer(found, ok)
	}
	return found
}

// findPreceding is like inherited, but searches all goroutines if that finds nothing.
func (r *replay) findPreceding(at int, ok filter) int {
	if found := r.findInAncestors(at, ok); found >= 0 {
		return found
	}
	return r.findOnServer(at, ok)
}

// findInAncestors is like own, but also searches the goroutine's ancestors.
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

// findGoStatement returns the go statement that has started the goroutine of a position.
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
		if r.findInGoroutine(found, anything) >= 0 { // else it is the first statement of a sibling
			return found
		}
	}
	return -1
}

// findLatest returns the last statement up to a position in the goroutine of another one.
func (r *replay) findLatest(member, until int) int {
	for at := until; member >= 0 && at >= 0; at-- {
		if m := r.Marks[at]; m.Kind == exectrace.Ran && m.Goroutine == r.Marks[member].Goroutine {
			return at
		}
	}
	return -1
}

// findCaller returns the statement that has called the function of a statement.
func (r *replay) findCaller(at int) int {
	s := r.Statement(at)
	if s == nil {
		return -1
	}
	return r.findPreceding(at, func(c *statement) bool { return c.Function != s.Function && c.Call(s.Function.Name.Name) != nil })
}

// skipHelpers leaves small helpers that decide nothing themselves.
func (r *replay) skipHelpers(at int) int {
	for range 2 {
		if s := r.Statement(at); s == nil || !inSmallHelper(s) || r.findCaller(at) < 0 {
			break
		}
		at = r.findCaller(at)
	}
	return at
}

// inSmallHelper reports whether a statement runs without a condition in a short function without loops.
func inSmallHelper(s *statement) bool {
	const maxStatements = 5 // statements, as in a becomeFollower
	body := s.Function.Body.List
	return s.Parent == nil && len(body) <= maxStatements && !slices.ContainsFunc(body, isLoop)
}

// inLoop reports whether a statement is within a loop, also through function literals.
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

// findGuard returns the innermost condition around a statement, or else the last one before it in its function
// or in the caller.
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

// findBlockingTest returns the last condition between two positions that stands before a statement which target accepts,
// or before a call that leads to one.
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

// showSkippedIf shows the condition around a statement that target accepts, if the handler of a call has gone past that
// statement without running it. The tape can lack a condition of which only the first part has run.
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

// showDecision shows a condition, and where its values come from. If a loop has ended without a match, that is the last
// condition in its body.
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

// showReply shows what has decided a reply.
func (r *replay) showReply(c *call) []Line {
	yes := c.Reply().AnswerName
	sets := r.Last(c.To, c.Arrived, c.Answered, r.settingField(yes))
	if c.Accepted() && sets >= 0 {
		return append(r.show(roleSets(yes), sets), r.show(roleCondition, r.findGuard(sets))...)
	}
	return r.showDecision(r.findBlockingTest(c.To, c.Arrived, c.Answered, r.settingField(yes)))
}

// findSend returns the statement that makes a call, outside of helpers such as sendRequestVote.
func (r *replay) findSend(c *call) int {
	return r.skipHelpers(r.findInGoroutine(c.Sent, calling("Call")))
}

// replyHandlingEnd returns the position up to which a server has dealt with a reply. The simulation can pause it for a
// few milliseconds.
func (r *replay) replyHandlingEnd(c *call) int {
	const pauses = 10 * sim.Millisecond
	return max(r.StepEnd(c.Returned), r.findLatest(c.Sent, r.Since(r.Time(c.Returned)+pauses)-1))
}

// firstLineUses reports whether the first of some lines mentions a field.
func (r *replay) firstLineUses(lines []Line, field string) bool {
	if len(lines) == 0 {
		return false
	}
	s := r.At(lines[0].File, lines[0].Line)
	return s != nil && s.Uses(field)
}

// findNext returns the first statement from a position on that a node ran and that ok accepts.
func (r *replay) findNext(node, from int, ok filter) int {
	for at := from; at < len(r.Marks); at++ {
		if s := r.Statement(at); s != nil && int(r.Marks[at].Server) == node && ok(s) {
			return at
		}
	}
	return -1
}

func isBranch(s *statement) bool { return s.Tests && (is[*ast.IfStmt](s) || is[*ast.CaseClause](s)) }
