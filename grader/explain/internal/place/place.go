// Package place makes the places that reports mark. A place is a statement with a verb that the run proves, such as
// "assigns rf.log". No other package may make a [grader.Place].
//
// Searches through an execution trace often settle for a statement nearby, which is good enough to choose a quote. So
// each function here checks its verb against the trace, and returns nil if that proves nothing. All of them accept the
// position -1. A caller can therefore pass whatever its search has found, and pick the first place with cmp.Or.
//
//	verb     functions
//	assigns  [Assigns], [Changes]
//	sends    [SendsRPC], [SendsOnChannel], [WaitsToSend]
//	returns  [Returns]
//	panics   [Panics]
//	exits    [Exits]
//	skips    [Skips]
//
// The functions prove only the verb. The caller must make sure that its sentence is about that action.
package place

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Place is a proven [grader.Place], together with its execution in the trace.
type Place struct {
	stored grader.Place
	at     int
	part   token.Pos
}

// Stored returns the part of p that results store, or nil if p is nil.
func (p *Place) Stored() *grader.Place {
	if p == nil {
		return nil
	}
	return new(p.stored)
}

// At returns the trace position of the statement. It is -1 if p is nil, or comes from a stack trace.
func (p *Place) At() int {
	if p == nil {
		return -1
	}
	return p.at
}

// Part returns a source position on the marked line, which need not be the first line of the statement.
func (p *Place) Part() token.Pos { return p.part }

// Noting returns p with a remark after its label, or nil if p is nil. The remark connects the statement with a sentence
// about another action. The caller must have proven it.
func (p *Place) Noting(remark i18n.Text) *Place {
	if p == nil {
		return nil
	}
	noted := *p
	noted.stored.Label = i18n.Sprintf("%v; %v", "%v；%v", p.stored.Label, remark)
	return &noted
}

func newPlace(t *exectrace.Trace, at int, part token.Pos, verb grader.Verb, object string, label i18n.Text) *Place {
	file, line := t.Position(part)
	return &Place{at: at, part: part, stored: grader.Place{
		File: file, Line: line, Function: t.Statement(at).Function.Name.Name,
		Verb: verb, Object: object, Label: label,
		Server: int(t.Marks[at].Server), Time: t.Time(at),
	}}
}

// SendsRPC returns the call of Call that sent a request. `sent` is the position of the simulator's record, as in
// [exectrace.Request.Sent].
func SendsRPC(t *exectrace.Trace, sent int) *Place {
	rec := t.Record(sent)
	if rec == nil || rec.Kind != sim.RecSend || rec.MsgKind() == sim.MsgReply {
		return nil
	}

	// The goroutine is blocked in Call, so that is its last call of that name. The trace may lack an inlined one.
	at := t.LastInGoroutine(sent, sent, func(s *exectrace.Statement) bool { return s.Call("Call") != nil })
	if at < 0 || sendsBetween(t, at, sent) {
		return nil
	}
	call := t.Statement(at).Call("Call")
	if len(call.Args) == 0 {
		return nil
	}
	if name, isLiteral := stringIn(call.Args[0]); isLiteral && name != rec.Name {
		return nil
	}
	method := shorten(rec.Name)
	return newPlace(t, at, call.Pos(), grader.Sends, method, i18n.Sprintf("sends %s", "发送 %s", method))
}

// sendsBetween reports whether the goroutine at `from` sent a message before the position `to`.
func sendsBetween(t *exectrace.Trace, from, to int) bool {
	for at := from; at < to; at++ {
		if rec := t.Record(at); rec != nil && rec.Kind == sim.RecSend && t.Marks[at].Goroutine == t.Marks[from].Goroutine {
			return true
		}
	}
	return false
}

// SendsOnChannel returns the statement at a position if it is a send statement that the goroutine has reached. The send
// may still wait for a receiver. A case of a select counts only if the goroutine took it.
func SendsOnChannel(t *exectrace.Trace, at int) *Place {
	s := t.Statement(at)
	if s == nil || !isReached(t, at) {
		return nil
	}

	send, ok := s.Node.(*ast.SendStmt)
	if !ok {
		send = takenSend(t, at)
	}
	if send == nil {
		return nil
	}
	channel := nameOf(send.Chan)
	return newPlace(t, at, send.Pos(), grader.Sends, channel, i18n.Sprintf("sends on %s", "向 %s 发送", channel))
}

// takenSend returns the send of the case that the select at a position took, or nil.
func takenSend(t *exectrace.Trace, at int) *ast.SendStmt {
	head := t.Statement(at)
	if _, isSelect := head.Node.(*ast.SelectStmt); !isSelect {
		return nil
	}

	cases := t.FindCases()
	for later := range following(t, at) {
		if taken := cases.Taken(later); taken != nil && taken.Parent == head {
			send, _ := taken.Node.(*ast.CommClause).Comm.(*ast.SendStmt)
			return send
		}
		if t.Statement(later).Function == head.Function && !contains(head.Node, t.Statement(later)) {
			break
		}
	}
	return nil
}

// Returns returns the statement at a position if it is a return statement that ran.
func Returns(t *exectrace.Trace, at int) *Place {
	s := t.Statement(at)
	if s == nil {
		return nil
	}
	n, ok := s.Node.(*ast.ReturnStmt)
	if !ok || !isReached(t, at) || !goesOn(t, at) {
		return nil
	}

	var results []string
	for _, e := range n.Results {
		results = append(results, types.ExprString(e))
	}
	object := strings.Join(results, ", ")
	if object == "" || len(object) > maxObject {
		return newPlace(t, at, n.Pos(), grader.Returns, "", i18n.New("returns", "返回"))
	}
	return newPlace(t, at, n.Pos(), grader.Returns, object, i18n.Sprintf("returns %s", "返回 %s", object))
}

// Panics returns the student's innermost statement in the stack trace of a panic.
func Panics(code *exectrace.Code, stack string, server int, time sim.Time) *Place {
	return stops(code, stack, grader.Place{
		Verb: grader.Panics, Label: i18n.New("panics", "发生 panic"), Server: server, Time: time,
	})
}

// Exits is like Panics, for the stack trace of a goroutine that ended the program.
func Exits(code *exectrace.Code, stack string, server int, time sim.Time) *Place {
	return stops(code, stack, grader.Place{
		Verb: grader.Exits, Label: i18n.New("ends the program", "结束程序"), Server: server, Time: time,
	})
}

// WaitsToSend returns the student's innermost statement in the stack trace of a goroutine, if that is blocked in a send
// statement.
func WaitsToSend(code *exectrace.Code, stack string, server int, time sim.Time) *Place {
	p := stops(code, stack, grader.Place{Verb: grader.Sends, Server: server, Time: time})
	if p == nil || !strings.Contains(stack, " [chan send") {
		return nil
	}
	send, ok := code.At(p.stored.File, p.stored.Line).Node.(*ast.SendStmt)
	if !ok {
		return nil
	}

	p.stored.Object = nameOf(send.Chan)
	p.stored.Label = i18n.Sprintf("waits to send on %s", "等待向 %s 发送", p.stored.Object)
	return p
}

// frameLocation matches the file and the line of a frame in a stack trace.
var frameLocation = regexp.MustCompile(`(?m)^\t(\S.*\.go):(\d+)`)

// stops completes p with the student's innermost statement in a stack trace.
func stops(code *exectrace.Code, stack string, p grader.Place) *Place {
	// A panic's message comes first. It may contain anything, even another stack trace.
	if i := strings.LastIndex(stack, "\n\ngoroutine "); i >= 0 {
		stack = stack[i:]
	}
	callers, _, _ := strings.Cut(stack, "\ncreated by ")

	for _, m := range frameLocation.FindAllStringSubmatch(callers, -1) {
		line, _ := strconv.Atoi(m[2])
		if code.Text(m[1], line) == "" {
			continue // a library's frame
		}
		s := code.At(m[1], line)
		if s == nil || onlyEndsFunction(s) {
			return nil
		}
		p.File, p.Line, p.Function = m[1], line, s.Function.Name.Name
		return &Place{stored: p, at: -1, part: code.PartOn(s, line)}
	}
	return nil
}

// onlyEndsFunction reports whether s is a closing brace, or a return statement that computes nothing. A stack trace has
// such a line if a deferred call has failed.
func onlyEndsFunction(s *exectrace.Statement) bool {
	switch n := s.Node.(type) {
	case *ast.EmptyStmt:
		return true
	case *ast.ReturnStmt:
		return !slices.ContainsFunc(n.Results, func(e ast.Expr) bool {
			_, isName := e.(*ast.Ident)
			return !isName
		})
	}
	return false
}

// isReached reports whether the goroutine certainly got to the statement at a position.
func isReached(t *exectrace.Trace, at int) bool {
	if t.Marks[at].RunsInParent || t.MayBeSkipped(at) {
		return false
	}

	// The compiler may compute a small branch before its condition. That is ruled out if the statement, or another one
	// between the same braces, can't be computed in advance.
	s := t.Statement(at)
	if s.Parent == nil || t.ProvesBranch(at) {
		return true
	}
	return t.FindInBlock(at, func(other *exectrace.Statement) bool {
		return other.First() == s.First() && other.LeavesTrace()
	}) >= 0
}

// goesOn reports whether the goroutine got past the statement at a position. The trace lists a basic block when it
// begins, so the goroutine may have panicked or blocked before the end of its last one.
func goesOn(t *exectrace.Trace, at int) bool {
	id := t.Marks[at].Goroutine
	if t.Exited[id] {
		return true
	}

	s := t.Statement(at)
	callees := calleesOf(t.Code, s)
	for later := at + 1; later < len(t.Marks); later++ {
		m := t.Marks[later]
		if m.Goroutine != id || m.InBlock {
			continue
		}
		if next := t.Statement(later); next != nil && next != s && !callees[next.Function.Name.Name] {
			return true
		}
		if m.Kind == exectrace.Recorded && len(callees) == 0 {
			return true // the goroutine sent or saved something
		}
	}
	return false
}

// calleesOf returns the names of the functions that s calls, directly or through the student's functions.
func calleesOf(code *exectrace.Code, s *exectrace.Statement) map[string]bool {
	callees := map[string]bool{}
	for todo := []*exectrace.Statement{s}; len(todo) > 0; todo = todo[1:] {
		for _, call := range todo[0].Calls {
			if name := exectrace.Callee(call); !callees[name] {
				callees[name] = true
				todo = append(todo, bodyOf(code, name)...)
			}
		}
	}
	return callees
}

// bodyOf returns all statements of the student's functions with the given name.
func bodyOf(code *exectrace.Code, function string) (body []*exectrace.Statement) {
	for _, s := range code.Statements {
		if s.Function.Name.Name == function {
			body = append(body, s)
		}
	}
	return body
}

// following yields the positions of the statements that the goroutine at a position runs later.
func following(t *exectrace.Trace, at int) func(yield func(int) bool) {
	return func(yield func(int) bool) {
		for later, last := at+1, t.GoroutineAt(at).Last; later <= last; later++ {
			m := t.Marks[later]
			if m.Kind == exectrace.Ran && m.Goroutine == t.Marks[at].Goroutine && !yield(later) {
				return
			}
		}
	}
}

func contains(n ast.Node, s *exectrace.Statement) bool {
	return n.Pos() <= s.Node.Pos() && s.Node.Pos() < n.End()
}

// stringIn returns the value of a string literal.
func stringIn(n ast.Node) (text string, ok bool) {
	literal, ok := n.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(literal.Value)
	return text, err == nil
}

// maxObject is the maximum length of a verb's object. It comes from the student's program, which is untrusted.
const maxObject = 48

func shorten(object string) string {
	if text := []rune(object); len(text) > maxObject {
		return string(text[:maxObject-1]) + "…"
	}
	return object
}

// nameOf returns a variable as the student wrote it, but without a final index: "rf.next" for rf.next[peer].
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return nameOf(e.X)
	case *ast.SliceExpr:
		return nameOf(e.X)
	case *ast.UnaryExpr: // the argument of Decode or of atomic.StoreInt32
		return nameOf(e.X)
	}
	return shorten(types.ExprString(e))
}
