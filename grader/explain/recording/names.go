package recording

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// Names converts between the values of variables and the student's constants for them, as the log does. A variable is
// given by its path, such as "Raft.role".
type Names struct{ constants activity.Constants }

// NamesIn returns the names in a program's source code. A program without sources has none.
func NamesIn(p *grader.Program) Names {
	return Names{activity.FindConstants(tracer.Parse(p.Sources()))}
}

// Of returns the name of a variable's value, such as "leader" for "2", or else the value.
func (n Names) Of(variable, value string) string {
	return n.constants.NameOf(exectrace.Variable(variable).Field(), value)
}

// Value is the inverse of Of.
func (n Names) Value(variable, name string) string {
	return n.constants.ValueOf(exectrace.Variable(variable).Field(), name)
}

// add returns `known` with the name of a value, if it has one. The map may be nil.
func (n Names) add(known map[string]string, variable, value string) map[string]string {
	if name := n.Of(variable, value); name != value {
		if known == nil {
			known = map[string]string{}
		}
		known[value] = name
	}
	return known
}
