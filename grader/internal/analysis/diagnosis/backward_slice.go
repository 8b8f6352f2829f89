package diagnosis

// This file follows a value back to the line that has computed it. The rules start it at a variable, with wrote
// or assigned, or at a field of a message, with filled.

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// allElements stands for all elements of a list.
const allElements = -1

// findChange returns the position at which a variable, or one of its elements, has got the value that it has at
// another position. It is -1 if the tape lacks the variable.
func (r *replay) findChange(server int, v variable, element, at int) int {
	h := r.Versions(server, v, at)
	for n := len(h); n > 1; n-- {
		same := element != allElements && h[n-1].Element(element) == h[n-2].Element(element)
		restored := h[n-2].At < r.bootOf(h[n-1].At) && r.Persistent(v) && slices.Equal(h[n-1].Value, h[n-2].Value)
		if !same && !restored {
			return h[n-1].At
		}
	}
	if len(h) == 0 {
		return -1
	}
	return h[0].At
}

// findWrite returns the statement that has given a variable its value, or that of one of its elements. A restart that
// has only restored the value doesn't count.
func (r *replay) findWrite(server int, v variable, element, at int) int {
	if changed := r.findChange(server, v, element, at); changed >= 0 {
		return r.findWriteOfChange(v, changed)
	}
	return r.Last(server, 0, at, r.setting(v))
}

// findWriteOfChange returns the statement that has changed a variable at a position.
func (r *replay) findWriteOfChange(v variable, changed int) int {
	before := r.Version(int(r.Marks[changed].Server), v, changed-1).At
	w := r.findInGoroutine(changed, r.setting(v))
	if inMake := before < r.bootOf(changed) || before < 0; inMake {
		return w
	}
	// The statement is among the last few, unless it writes through a pointer, or to a copy of the state.
	const maxDistance = 24
	toCopy := r.stateStruct != "" && w > before
	if w >= 0 && (changed-w <= maxDistance || toCopy) {
		return w
	}
	if near := r.findInGoroutine(changed, r.inCopyOf(v)); near > before {
		return near // the tape lacks the assignment itself
	}
	for next := changed; next < min(changed+maxDistance, len(r.Marks)); next++ {
		if s := r.Statement(next); s != nil && r.Marks[next].Goroutine == r.Marks[changed].Goroutine && r.setting(v)(s) {
			return next // the compiler has moved it forward
		}
	}
	return r.findInGoroutine(changed, anything)
}

// showAssignment shows an assignment to v: where the value comes from, the statement, and the condition before it.
func (r *replay) showAssignment(v variable, w int) []Line {
	if w < 0 {
		return nil
	}
	sources := r.showSources(w, r.valueFor(r.Statement(w), v))
	outer := r.skipHelpers(w)
	lines := append(firstLines(1, sources), r.showWrite(v, w)...)
	return slices.Concat(lines, r.showCall(outer), sources, r.show(roleCondition, r.findGuard(outer)),
		r.showCall(r.findCaller(outer)))
}

// blameWrite blames the last change of a variable up to now.
func (r *replay) blameWrite(s *server, v variable, element int) lineFinder {
	at := s.at
	return func() []Line { return r.showAssignment(v, r.findWrite(s.id, v, element, at)) }
}

// showChange shows the last change of a variable, and the call that has led to it.
func (r *replay) showChange(server int, v variable, at int) []Line {
	w := r.findWrite(server, v, allElements, at)
	return append(r.showWrite(v, w), r.showCall(r.findCaller(w))...)
}

// maxSources limits a trail to about two helpers, each with a parameter and a result.
const maxSources = 5

// showSources follows a value back through local variables, parameters, results and replies. The earliest line
// comes first.
func (r *replay) showSources(at int, value ast.Expr) (lines []Line) {
	copied := true // nothing has been computed from the value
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

// findSource returns the statement and the expression that have computed the first part of a value.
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

// findReplyWrite returns where a handler has set a field of the reply that the goroutine at a position has got. It leaves
// out the term and the answer, because other rules have judged those when the reply left.
func (r *replay) findReplyWrite(at int, field string) int {
	c := r.lastReply(at)
	if c == nil || !slices.ContainsFunc(c.Reply().Others, func(f schema.Field) bool { return f.Name == field }) {
		return -1
	}
	return r.Last(c.To, c.Arrived, c.Answered, r.settingField(field))
}

// lastReply returns the last call that has returned to the goroutine at a position, or nil.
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

// findDefinition returns where a local variable or a parameter has got its value.
func (r *replay) findDefinition(at int, name string) (int, ast.Expr) {
	s := r.Statement(at)
	found := r.findPreceding(at, func(d *statement) bool { return d != s && d.Function == s.Function && d.Assigns(name) != nil })
	if i, c := slices.Index(parameters(s.Function), name), r.findCaller(at); i >= 0 && c > found {
		if args := r.Statement(c).Call(s.Function.Name.Name).Args; i < len(args) {
			return c, args[i]
		}
	}
	if found < 0 || is[*ast.RangeStmt](r.Statement(found)) {
		return -1, nil
	}
	return found, r.Statement(found).Assigns(name)
}

// findResult returns the return statement of a method that the statement at a position calls. It leaves out methods
// without a choice, such as lastIndex.
func (r *replay) findResult(at int, c *ast.CallExpr) (int, ast.Expr) {
	returns := func(s *statement) bool {
		n, ok := s.Node.(*ast.ReturnStmt)
		return ok && len(n.Results) > 0 && inFunction(exectrace.Callee(c))(s) && s.Function.Recv != nil &&
			(len(s.Function.Body.List) > 1 || s.Tests)
	}
	// The tape has a statement with a call before the callee, after it, or both.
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

// showTests shows the conditions between two positions that depend on some fields, the last one first. It follows
// the fields through local variables and parameters.
func (r *replay) showTests(server, from, to int, fields ...string) []Line {
	type local struct {
		function string
		name     any // or the number of a parameter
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
		for _, name := range s.Names {
			if value := s.Assigns(name); value != nil && name[0] != '.' && slices.ContainsFunc(exectrace.Names(value), depends) {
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

// showInlinedTest shows the first comparison of some fields in a function that a condition between two positions calls
// with a whole message. The compiler can merge such a function into the condition, and then the tape lacks it.
func (r *replay) showInlinedTest(server, from, to int, fields []string) []Line {
	for _, inner := range r.Statements {
		if !inner.Tests || inner.Parent != nil || !inner.Uses(fields...) {
			continue
		}
		at := r.Last(server, from, to, func(s *statement) bool { return s.Tests && s.Call(inner.Function.Name.Name) != nil })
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

func (r *replay) settingField(field string) filter {
	return func(s *statement) bool { return r.fieldValue(s, field) != nil }
}

// showField shows where a field of a message has got its value before a position.
func (r *replay) showField(at int, field string) []Line {
	w := r.findPreceding(at, r.settingField(field))
	if w < 0 {
		return nil
	}
	value := r.fieldValue(r.Statement(w), field)
	return append([]Line{r.showPart(roleSets(field), w, value.Pos())}, r.showSources(w, value)...)
}

// showRequestField is filled for a request. If the sending goroutine or its starters have built the request, an assignment
// in any other goroutine belongs to another request.
func (r *replay) showRequestField(c *call, field string) []Line {
	senderSets := func(name string) bool { return r.findInAncestors(c.Sent, r.settingField(name)) >= 0 }
	if senderSets(c.request.Term.Name()) && !senderSets(field) {
		return nil
	}
	return r.showField(c.Sent, field)
}

// showFieldAndSend is showRequestField, followed by the call.
func (r *replay) showFieldAndSend(c *call, field string) []Line {
	lines := r.showRequestField(c, field)
	if built, omits := r.omitsField(c, field); omits {
		lines = append(r.showDecision(r.findBlockingTest(c.From, built, r.StepEnd(built), r.settingField(field))),
			r.show(i18n.Sprintf("builds the request without %s", "构造请求时没有设置 %s", field), built)...)
	}
	return append(lines, r.show(roleSends, r.findSend(c))...)
}

// omitsField returns the statement that has built a request, and reports whether no statement has set a field since the
// request before.
func (r *replay) omitsField(c *call, field string) (built int, omits bool) {
	built = r.findPreceding(c.Sent, func(s *statement) bool { return r.buildsMessage(s, c.request.Term.Name(), field) })
	set := r.findPreceding(c.Sent, r.settingField(field))
	return built, built >= 0 && (set < 0 || r.afterPause(set) <= built)
}

// buildsMessage reports whether a statement has a literal of a struct with a field, and names a key in it.
func (r *replay) buildsMessage(s *statement, key, field string) (builds bool) {
	s.Inspect(func(n ast.Node) {
		if literal, ok := n.(*ast.CompositeLit); ok {
			hasField := slices.ContainsFunc(r.Structs[exectrace.Name(literal.Type)], func(name *ast.Ident) bool { return name.Name == field })
			builds = builds || (hasField && r.fieldValue(s, key) != nil)
		}
	})
	return builds
}

// showConstants shows the declarations of the package's numbers that some lines use.
func (r *replay) showConstants(lines []Line) (found []Line) {
	for _, l := range lines {
		s := r.At(l.File, l.Line)
		if s == nil {
			continue
		}
		for _, name := range s.Names {
			if d := r.Globals[name]; d != nil && len(d.Values) > 0 && !slices.Contains(exectrace.Names(d.Values[0]), "iota") {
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
