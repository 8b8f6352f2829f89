package diagnosis

// This file finds the statement that wrote a server's variable or a message's field. lines.go explains the conventions.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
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

// blameWrite returns a lineFinder for the latest write to the variable v on server s, or to one element of v.
func (r *replay) blameWrite(s *server, v variable, element int) lineFinder {
	at := s.at
	return func() []Line { return r.showWrite(r.findWrite(s.id, v, element, at)) }
}

// showChange returns the line that last changed v.
func (r *replay) showChange(server int, v variable, at int) []Line {
	return r.showWrite(r.findWrite(server, v, allElements, at))
}

// showWrite returns the line of an assignment. If it is in a small helper such as becomeFollower, it returns the
// helper's call instead, because the caller made the decision.
func (r *replay) showWrite(at int) []Line {
	s := r.Statement(at)
	if s == nil || !inSmallHelper(s) {
		return r.showAction(at)
	}

	// The trace can list an inlined helper before its call. An earlier call then belongs to another event.
	caller := r.skipHelpers(at)
	if r.StepEnd(caller) < at {
		caller = r.Last(int(r.Marks[at].Server), at, r.StepEnd(at), calling(s.Function.Name.Name))
	}

	// The path through a go statement would not include the assignment.
	if caller < 0 || is[*ast.GoStmt](r.Statement(caller)) || r.Marks[caller].Goroutine != r.Marks[at].Goroutine {
		return r.showAction(at)
	}
	return r.showAction(caller)
}

// fieldValue returns the value that a statement gives to a field, in an assignment or a literal, or nil.
func (r *replay) fieldValue(s *statement, field string) ast.Expr {
	value := s.Assigns("." + field)
	s.Inspect(func(n ast.Node) {
		if pair, ok := n.(*ast.KeyValueExpr); ok && exectrace.Name(pair.Key) == field {
			value = pair.Value
		} else if literal, ok := n.(*ast.CompositeLit); ok {
			i := r.fieldIndex(literal, field)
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

// showField returns the source line that last set a message's field before trace index `at`.
func (r *replay) showField(at int, field string) []Line {
	return r.showFieldWrite(r.findPreceding(at, r.settingField(field)), field)
}

// showFieldWrite returns the line on which the statement at writeAt sets a field, or nil if writeAt is -1.
func (r *replay) showFieldWrite(writeAt int, field string) []Line {
	if writeAt < 0 {
		return nil
	}
	value := r.fieldValue(r.Statement(writeAt), field)
	return []Line{r.showPart(roleSets(field), writeAt, value.Pos())}
}

// showRequestField returns the line that set a field of request c, or else the line that built or sent the request.
func (r *replay) showRequestField(c *call, field string) []Line {
	if built, omits := r.omitsField(c, field); omits {
		return r.show(i18n.Sprintf("builds the request without %s", "构造请求时没有设置 %s", field), built)
	}

	// If the sending goroutine or its ancestors set Term but not this field, then an assignment in another goroutine
	// belongs to a different request.
	senderSets := func(name string) bool { return r.findInAncestors(c.Sent, r.settingField(name)) >= 0 }
	if lines := r.showField(c.Sent, field); lines != nil && (senderSets(field) || !senderSets(c.request.Term.Name())) {
		return lines
	}
	return r.showAction(r.findSend(c))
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
func (r *replay) buildsMessage(s *statement, key, field string) bool {
	hasField := func(literal *ast.CompositeLit) bool { return r.fieldIndex(literal, field) >= 0 }
	return exectrace.Has(s, hasField) && r.fieldValue(s, key) != nil
}

// fieldIndex returns the index of a field in the struct type of a literal, or -1.
func (r *replay) fieldIndex(literal *ast.CompositeLit, field string) int {
	return slices.IndexFunc(r.Structs[exectrace.Name(literal.Type)], func(name *ast.Ident) bool { return name.Name == field })
}
