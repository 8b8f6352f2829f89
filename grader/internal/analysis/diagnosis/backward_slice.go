package diagnosis

// This file computes a short backward slice: it follows a value back through the execution trace to the lines that
// computed it. For example, "rf.commitIndex = n" leads to the statement that set n. A slice starts at a server
// variable (blameWrite, showAssignment) or at a field of a message (showField).
//
// A position is an index into the trace. Methods named findX return a position, or -1 if they find nothing. Methods
// named showX return source lines for the report.

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// allElements is passed instead of an element index to select the whole variable.
const allElements = -1

// findChange searches the execution trace backward from index `at`, and returns the index at which v, or the given
// element of v, last changed. A restart that restores the same value is not a change. The result is -1 if the trace
// has no value for v.
func (r *replay) findChange(server int, v variable, element, at int) int {
	versions := r.Versions(server, v, at)
	for n := len(versions); n > 1; n-- {
		same := element != allElements && versions[n-1].Element(element) == versions[n-2].Element(element)
		restored := versions[n-2].At < r.bootOf(versions[n-1].At) && r.Persistent(v) && slices.Equal(versions[n-1].Value, versions[n-2].Value)
		if !same && !restored {
			return versions[n-1].At
		}
	}

	if len(versions) == 0 {
		return -1
	}
	return versions[0].At
}

// findWrite searches the execution trace backward from index `at` for the statement that last changed v, or the given
// element of v. It returns the statement's index, or -1. A restart that restores the same value is not a change.
func (r *replay) findWrite(server int, v variable, element, at int) int {
	if changed := r.findChange(server, v, element, at); changed >= 0 {
		return r.findWriteOfChange(v, changed)
	}
	return r.Last(server, 0, at, r.setting(v))
}

// The execution trace has separate entries for statements and for changes of variables. findWriteOfChange takes the
// index of a change of v, and returns the index of the statement that caused it, or -1.
func (r *replay) findWriteOfChange(v variable, changed int) int {
	before := r.Version(int(r.Marks[changed].Server), v, changed-1).At
	writeAt := r.findInGoroutine(changed, r.setting(v))
	if inMake := before < r.bootOf(changed) || before < 0; inMake {
		return writeAt
	}

	// The assignment is usually at most maxDistance trace entries before the change. It may be further back if the
	// program edits a copy of its state struct, and stores the copy later.
	const maxDistance = 24
	toCopy := r.stateStruct != "" && writeAt > before
	if writeAt >= 0 && (changed-writeAt <= maxDistance || toCopy) {
		return writeAt
	}

	// If a function sets v in a copy of the state struct, the trace may lack that assignment. Use another statement of
	// the same function instead.
	if near := r.findInGoroutine(changed, r.inCopyOf(v)); near > before {
		return near
	}

	// The compiler may have reordered the code, so that the change appears before its statement.
	for next := changed; next < min(changed+maxDistance, len(r.Marks)); next++ {
		if s := r.Statement(next); s != nil && r.Marks[next].Goroutine == r.Marks[changed].Goroutine && r.setting(v)(s) {
			return next
		}
	}
	return r.findInGoroutine(changed, anything)
}

// showAssignment returns the source lines that explain an assignment to v: where the value came from, the assignment
// itself, its callers, and the condition that guards it. writeAt is the assignment's index in the execution trace, or
// -1 if it is unknown.
func (r *replay) showAssignment(v variable, writeAt int) []Line {
	if writeAt < 0 {
		return nil
	}
	sources := r.showSources(writeAt, r.valueFor(r.Statement(writeAt), v))

	outer := r.skipHelpers(writeAt)
	lines := append(firstLines(1, sources), r.showWrite(v, writeAt)...)
	return slices.Concat(lines, r.showCall(outer), sources, r.show(roleCondition, r.findGuard(outer)),
		r.showCall(r.findCaller(outer)))
}

// blameWrite returns a function that finds the source lines that gave v, or one element of v, its current value on
// server s.
func (r *replay) blameWrite(s *server, v variable, element int) lineFinder {
	at := s.at
	return func() []Line { return r.showAssignment(v, r.findWrite(s.id, v, element, at)) }
}

// showChange returns the line that last changed v, and the line that called the enclosing function.
func (r *replay) showChange(server int, v variable, at int) []Line {
	writeAt := r.findWrite(server, v, allElements, at)
	return append(r.showWrite(v, writeAt), r.showCall(r.findCaller(writeAt))...)
}

// maxSources is the number of statements through which showSources follows a value back. It is enough for about two
// helper functions, each with a parameter and a result.
const maxSources = 5

// showSources follows a value back through local variables, parameters, function results and RPC replies. It returns
// the lines on the way, the earliest first.
func (r *replay) showSources(at int, value ast.Expr) (lines []Line) {
	copied := true // true as long as the value was only copied, without arithmetic
	for range maxSources {
		switch v := value.(type) {
		case *ast.BinaryExpr:
			copied = false
		case *ast.SelectorExpr:
			if copied {
				return append(r.showAction(r.findReplyWrite(at, v.Sel.Name)), lines...)
			}
		}

		at, value = r.findSource(at, value)
		if at < 0 {
			break
		}
		lines = append(r.showAction(at), lines...)
	}
	return lines
}

// findSource follows an expression back by one statement. For example, after "n := len(log)", it leads from n+1 to
// len(log). It uses the first operand whose origin is in the execution trace, and returns the trace index and the
// expression of that origin, or -1 and nil.
func (r *replay) findSource(at int, value ast.Expr) (int, ast.Expr) {
	var parts []ast.Expr
	switch v := value.(type) {
	case *ast.Ident:
		return r.findDefinition(at, v.Name)
	case *ast.ParenExpr:
		parts = []ast.Expr{v.X}
	case *ast.UnaryExpr:
		parts = []ast.Expr{v.X}
	case *ast.BinaryExpr:
		parts = []ast.Expr{v.X, v.Y}
	case *ast.CallExpr:
		if found, result := r.findResult(at, v); found >= 0 {
			return found, result
		}
		if _, plain := v.Fun.(*ast.Ident); (plain && exectrace.Callee(v) != "len") || exectrace.Callee(v) == "Add" {
			parts = v.Args
		}
	}

	for _, p := range parts {
		if found, e := r.findSource(at, p); found >= 0 {
			return found, e
		}
	}
	return -1, nil
}

// findReplyWrite follows a field of a received reply, such as ConflictIndex, to the statement in the peer's handler
// that set it. It returns that statement's trace index, or -1. It skips the reply's term and success flag, because
// other diagnosis rules check them when the reply is sent.
func (r *replay) findReplyWrite(at int, field string) int {
	c := r.lastReply(at)
	if c == nil || !slices.ContainsFunc(c.Reply().Others, func(f schema.Field) bool { return f.Name == field }) {
		return -1
	}
	return r.Last(c.To, c.Arrived, c.Answered, r.settingField(field))
}

// lastReply returns the most recently answered RPC of the goroutine that is running at trace index `at`, or nil.
func (r *replay) lastReply(at int) *schema.Call {
	for i := at; i > r.bootOf(at); i-- {
		rec := r.Record(i)
		if rec == nil || rec.Kind != sim.RecReceive {
			continue
		}
		if c := r.calls.Of(rec.ID); c != nil && c.ID != rec.ID && r.Marks[c.Sent].Goroutine == r.Marks[at].Goroutine {
			return c
		}
	}
	return nil
}

// findDefinition finds where a local variable got the value that it has at trace index `at`. It returns the
// assignment's trace index and its right-hand side, or -1 and nil. For a parameter, it returns the call and the
// argument.
func (r *replay) findDefinition(at int, name string) (int, ast.Expr) {
	s := r.Statement(at)
	found := r.findPreceding(at, func(d *statement) bool {
		return d != s && d.Function == s.Function && d.Assigns(name) != nil
	})
	if i, callerAt := slices.Index(parameters(s.Function), name), r.findCaller(at); i >= 0 && callerAt > found {
		if args := r.Statement(callerAt).Call(s.Function.Name.Name).Args; i < len(args) {
			return callerAt, args[i]
		}
	}

	if found < 0 || is[*ast.RangeStmt](r.Statement(found)) {
		return -1, nil
	}
	return found, r.Statement(found).Assigns(name)
}

// findResult finds the return statement that ended the method call c. It returns the statement's trace index and its
// first expression, or -1 and nil. It skips trivial methods such as lastIndex, which consist of a single return
// without a comparison.
func (r *replay) findResult(at int, c *ast.CallExpr) (int, ast.Expr) {
	returns := func(s *statement) bool {
		n, ok := s.Node.(*ast.ReturnStmt)
		return ok && len(n.Results) > 0 && inFunction(exectrace.Callee(c))(s) && s.Function.Recv != nil &&
			(len(s.Function.Body.List) > 1 || s.Tests)
	}

	// The calling statement can appear in the trace before the callee's statements, after them, or both. So search
	// from the caller's previous statement to its next statement.
	s, end := r.Statement(at), at+1
	for ; end < len(r.Marks) && r.Marks[end].Goroutine == r.Marks[at].Goroutine; end++ {
		if next := r.Statement(end); next != nil && next != s && next.Function == s.Function {
			break
		}
	}

	from := r.findInGoroutine(at, func(d *statement) bool { return d != s && d.Function == s.Function })
	if found := r.Last(int(r.Marks[at].Server), from, end-1, returns); found >= 0 {
		return found, r.Statement(found).Node.(*ast.ReturnStmt).Results[0]
	}
	return -1, nil
}

func parameters(f *ast.FuncDecl) (names []string) {
	for _, p := range f.Type.Params.List {
		for _, n := range p.Names {
			names = append(names, n.Name)
		}
	}
	return names
}

// showTests returns the source lines of the conditions that depend on any of the given fields, the latest first. It
// considers the conditions that the server evaluated between the trace indexes `from` and `to`, inclusive. A condition
// also counts if a field's value reaches it through local variables or parameters.
func (r *replay) showTests(server, from, to int, fields ...string) []Line {
	type local struct {
		function string
		name     any // the variable's name, or the index of a parameter
	}
	depend := map[local]bool{}
	var found []int
	for at := from; at <= to; at++ {
		s := r.Statement(at)
		if s == nil || int(r.Marks[at].Server) != server || inFunction("GetState")(s) {
			continue
		}

		function := s.Function.Name.Name
		depends := func(name string) bool {
			return (name[0] == '.' && slices.Contains(fields, name[1:])) ||
				depend[local{function, name}] || depend[local{function, slices.Index(parameters(s.Function), name)}]
		}

		if s.Tests && slices.ContainsFunc(s.Names, depends) {
			found = append(found, at)
		}

		// Propagate the dependency to the assigned local variables, and to the parameters of the called functions.
		for _, name := range s.Names {
			value := s.Assigns(name)
			if value != nil && name[0] != '.' && slices.ContainsFunc(exectrace.Names(value), depends) {
				depend[local{function, name}] = true
			}
		}
		for _, c := range s.Calls {
			for i, arg := range c.Args {
				depend[local{exectrace.Callee(c), i}] = slices.ContainsFunc(exectrace.Names(arg), depends)
			}
		}
	}

	if found == nil {
		return r.showInlinedTest(server, from, to, fields)
	}
	slices.Reverse(found)
	return firstLines(maxLines, r.show(roleCondition, found...))
}

// showInlinedTest handles a condition that passes a whole message to a helper, as in "if rf.isUpToDate(args)". The
// compiler can merge the helper into the condition, and then the trace lacks the helper's statements. showInlinedTest
// looks in the source instead, and returns the helper's first comparison of the fields.
func (r *replay) showInlinedTest(server, from, to int, fields []string) []Line {
	for _, inner := range r.Statements {
		if !inner.Tests || inner.Parent != nil || !inner.Uses(fields...) {
			continue
		}
		at := r.Last(server, from, to, func(s *statement) bool {
			return s.Tests && s.Call(inner.Function.Name.Name) != nil
		})
		if at >= 0 {
			return []Line{r.showPart(roleCondition, at, inner.Node.Pos())}
		}
	}
	return nil
}

// fieldValue returns the value that a statement gives to a field, in an assignment or a literal, or nil.
func (r *replay) fieldValue(s *statement, field string) ast.Expr {
	value := s.Assigns("." + field)
	s.Inspect(func(n ast.Node) {
		if pair, ok := n.(*ast.KeyValueExpr); ok && exectrace.Name(pair.Key) == field {
			value = pair.Value
		} else if literal, ok := n.(*ast.CompositeLit); ok {
			i := slices.IndexFunc(r.Structs[exectrace.Name(literal.Type)], func(name *ast.Ident) bool {
				return name.Name == field
			})
			if 0 <= i && i < len(literal.Elts) {
				if _, named := literal.Elts[i].(*ast.KeyValueExpr); !named {
					value = literal.Elts[i]
				}
			}
		}
	})
	return value
}

// settingField returns a filter for the statements that set a field, in an assignment or in a struct literal.
func (r *replay) settingField(field string) filter {
	return func(s *statement) bool { return r.fieldValue(s, field) != nil }
}

// showField returns the source line that last set a message's field before trace index `at`, and the lines that
// computed the value.
func (r *replay) showField(at int, field string) []Line {
	writeAt := r.findPreceding(at, r.settingField(field))
	if writeAt < 0 {
		return nil
	}
	value := r.fieldValue(r.Statement(writeAt), field)
	return append([]Line{r.showPart(roleSets(field), writeAt, value.Pos())}, r.showSources(writeAt, value)...)
}

// showRequestField is like showField for a field of request c.
func (r *replay) showRequestField(c *call, field string) []Line {
	senderSets := func(name string) bool { return r.findInAncestors(c.Sent, r.settingField(name)) >= 0 }
	// Show nothing if the request was built without the field: the sending goroutine, or a goroutine that started it,
	// set Term but not this field. showField could find an assignment in another goroutine, but that would belong to a
	// different request.
	if senderSets(c.request.Term.Name()) && !senderSets(field) {
		return nil
	}
	return r.showField(c.Sent, field)
}

// showFieldAndSend returns the lines that set a field of request c, followed by the line that sent the request. If the
// field was never set, the lines show where the request was built without the field.
func (r *replay) showFieldAndSend(c *call, field string) []Line {
	lines := r.showRequestField(c, field)
	if built, omits := r.omitsField(c, field); omits {
		lines = append(r.showDecision(r.findBlockingTest(c.From, built, r.StepEnd(built), r.settingField(field))),
			r.show(i18n.Sprintf("builds the request without %s", "构造请求时没有设置 %s", field), built)...)
	}
	return append(lines, r.show(roleSends, r.findSend(c))...)
}

// omitsField returns the trace index of the statement that built request c, and reports whether the given field was
// left unset. An assignment long before that statement doesn't count, because it belongs to an earlier request.
func (r *replay) omitsField(c *call, field string) (built int, omits bool) {
	built = r.findPreceding(c.Sent, func(s *statement) bool { return r.buildsMessage(s, c.request.Term.Name(), field) })
	set := r.findPreceding(c.Sent, r.settingField(field))
	return built, built >= 0 && (set < 0 || r.afterPause(set) <= built)
}

// buildsMessage reports whether s contains a literal of a struct type that has `field`, and sets the field `key`. For
// example, AppendEntriesArgs{Term: t} matches the key "Term" and the field "LeaderCommit".
func (r *replay) buildsMessage(s *statement, key, field string) (builds bool) {
	s.Inspect(func(n ast.Node) {
		if literal, ok := n.(*ast.CompositeLit); ok {
			hasField := slices.ContainsFunc(r.Structs[exectrace.Name(literal.Type)], func(name *ast.Ident) bool {
				return name.Name == field
			})
			builds = builds || (hasField && r.fieldValue(s, key) != nil)
		}
	})
	return builds
}

// showConstants returns the declarations of the package-level constants and variables, such as a timeout, that appear
// in the given lines. It skips enumerations.
func (r *replay) showConstants(lines []Line) (found []Line) {
	for _, l := range lines {
		s := r.At(l.File, l.Line)
		if s == nil {
			continue
		}
		for _, name := range s.Names {
			d := r.Globals[name]
			if d != nil && len(d.Values) > 0 && !slices.Contains(exectrace.Names(d.Values[0]), "iota") {
				found = append(found, declarationLine(r.Code, name, d.Pos()))
			}
		}
	}
	return found
}

func declarationLine(code *exectrace.Code, name string, pos token.Pos) Line {
	file, line := code.Position(pos)
	return lineOf(code, file, line, i18n.Sprintf("declares %s", "声明 %s", name))
}
