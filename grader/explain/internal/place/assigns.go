package place

// This file proves the verb "assigns". Fields are named without their struct, as in "votedFor" or "Term".

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Assigns returns the statement at a position if it ran and gave a value to the field, in an assignment or in a struct
// literal. The value may be the old one. Use Changes if the sentence is about a change.
func Assigns(t *exectrace.Trace, at int, field string) *Place {
	if t.Statement(at) == nil || !isReached(t, at) || !goesOn(t, at) {
		return nil
	}
	return assignment(t, at, field)
}

// assignment is like Assigns, for a statement that is known to have run.
func assignment(t *exectrace.Trace, at int, field string) *Place {
	s := t.Statement(at)
	object, part := assigned(s, field)
	if object == "" {
		object, part = inLiteral(t.Code, s, field)
	}
	if object == "" {
		return nil
	}
	return newPlace(t, at, part, grader.Assigns, object, i18n.Sprintf("assigns %s", "给 %s 赋值", object))
}

// assigned returns the left side of the assignment to a field in s, and its position. The name is "" if there is none.
func assigned(s *exectrace.Statement, field string) (name string, part token.Pos) {
	// Only one case of a select runs, and the header of a loop has several parts.
	if s.HasCases() || exectrace.IsLoop(s.Node) {
		return "", token.NoPos
	}
	if target := s.Target("." + field); target != nil {
		return nameOf(target), target.Pos()
	}
	return "", token.NoPos
}

// inLiteral is like assigned, for a field in a struct literal. The name has the form "AppendEntriesArgs.Term".
func inLiteral(code *exectrace.Code, s *exectrace.Statement, field string) (name string, part token.Pos) {
	s.Inspect(func(n ast.Node) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok {
			return
		}
		structName := exectrace.LastName(literal.Type)
		declared := code.Structs[structName]
		for i, element := range literal.Elts {
			key := ""
			if pair, hasKey := element.(*ast.KeyValueExpr); hasKey {
				key = exectrace.Name(pair.Key)
			} else if len(declared) == len(literal.Elts) {
				key = declared[i].Name
			}
			if key == field {
				name, part = shorten(strings.TrimPrefix(structName+"."+field, ".")), element.Pos()
			}
		}
	})
	return name, part
}

// Changes returns the statement that made a change of the server's state. `change` is the position of that change, as
// in [exectrace.Version.At] or [exectrace.State.At], and `fields` lists the fields on the way to the changed value. The
// result is nil if several statements can have made the change.
func Changes(t *exectrace.Trace, change int, fields ...string) *Place {
	return changes(t, change, fields, func(*exectrace.Statement, string) bool { return true })
}

// ChangesVariable is like Changes for a variable of Raft. If a list gets shorter, it rules out a statement that only
// appends.
func ChangesVariable(t *exectrace.Trace, change int, v exectrace.Variable) *Place {
	if change < 0 || t.Marks[change].Kind != exectrace.Wrote {
		return nil
	}
	server := int(t.Marks[change].Server)
	before, after := t.Version(server, v, change-1), t.Version(server, v, change)
	if after.At != change {
		return nil
	}

	shrinks := len(after.Value) < len(before.Value)
	return changes(t, change, strings.Split(string(v.List()), "."), func(s *exectrace.Statement, field string) bool {
		return !shrinks || !s.OnlyAppends("."+field)
	})
}

func changes(t *exectrace.Trace, change int, fields []string, canMake func(*exectrace.Statement, string) bool) *Place {
	if change < 0 || t.Marks[change].Kind != exectrace.Wrote {
		return nil
	}

	// A change is noticed after the basic block that made it. That block may lack the statement's line, as it does
	// after a bounds check. The statement then belongs to one of the blocks just before.
	const maxBlocks = 3
	var found []*Place
	blocks := 0
	for at := change - 1; at >= 0 && blocks < maxBlocks; at-- {
		m := t.Marks[at]
		if m.Kind == exectrace.Wrote {
			continue
		}
		if m.Kind != exectrace.Ran || m.Goroutine != t.Marks[change].Goroutine {
			break
		}

		s := t.Statement(at)
		i := slices.IndexFunc(fields, func(field string) bool { return s.Assigns("."+field) != nil && canMake(s, field) })
		if i >= 0 && !t.MayBeSkipped(at) {
			found = append(found, assignment(t, at, fields[i]))
		}
		if !m.InBlock {
			if found != nil {
				break
			}
			blocks++
		}
	}

	if len(found) != 1 {
		return nil
	}
	return found[0]
}
