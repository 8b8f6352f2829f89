package recording

// This file puts the parts of a step in the order in which they happened. A Step lists its changes and its events
// separately, which hides whether a server saved its state before or after it set a variable.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A StepTrace complements a [Step] with the order of its assignments, and with its output.
type StepTrace struct {
	Writes    []Write // in the order of execution, beginning with those whose moment is unknown
	Output    string  // the text that the server printed
	OutputCut bool    // Output lacks its beginning
}

// A Write is a [Change], or a part of one, with its moment in the step.
type Write struct {
	Field, Before, After, Code, Source string

	Events int // the number of the step's events that came first, or UnknownMoment
}

// UnknownMoment is the value of Write.Events for a change that the execution trace doesn't show.
const UnknownMoment = -1

// TraceStep returns the writes and the output of r.Steps[i]. The moments of the writes are known only after
// [Recording.Trace] has succeeded.
func (r *Recording) TraceStep(i int) StepTrace {
	r.spanOf(i) // loads the step's Changes if necessary
	step := &r.Steps[i]
	out := StepTrace{Output: string(step.output), OutputCut: step.outputCut}

	var writes []tracedWrite
	for _, c := range step.Changes {
		if hasParts := strings.ContainsAny(c.Before, "[{"); hasParts && c.Code == "" {
			if inner := r.addInnerWrites(nil, step, c.Field); inner != nil {
				c.Code, c.Source = inner[0].Code, inner[0].Source
			}
		}
		writes = append(writes, r.writesOf(step, c)...)
	}

	// The trace notices all changes of a basic block at the block's end. Only their statements tell their order.
	for k, w := range writes {
		if t := r.execTrace; w.at >= 0 {
			if at := t.Last(step.Server, t.PositionAtOrAfter(step.record), w.at, setting(w.Field)); at >= 0 {
				writes[k].at = at
			}
		}
	}
	slices.SortStableFunc(writes, func(a, b tracedWrite) int { return cmp.Compare(a.at, b.at) })
	for _, w := range writes {
		out.Writes = append(out.Writes, w.Write)
	}
	return out
}

// setting returns a predicate for the statements that assign to a field.
func setting(field string) func(*exectrace.Statement) bool {
	return func(s *exectrace.Statement) bool { return s.Sets(exectrace.Variable(field)) != nil }
}

// A tracedWrite is a write with its position in the execution trace, or with -1 if that is unknown.
type tracedWrite struct {
	Write
	at int
}

// writesOf finds out when a step made the change c. If a number changed both before and after one of the step's events,
// the result has a write for each value. Any other variable gets one write, at its last change.
func (r *Recording) writesOf(step *Step, c Change) []tracedWrite {
	last := tracedWrite{at: -1, Write: Write{
		Field: c.Field, Before: c.Before, After: c.After, Code: c.Code, Source: c.Source, Events: UnknownMoment,
	}}
	t := r.execTrace
	if t == nil {
		return []tracedWrite{last}
	}
	from := t.PositionAtOrAfter(step.record)
	to := t.StepEnd(from)
	if to >= len(t.Marks) || (t.Full && t.Marks[to].Kind != exectrace.Idle) {
		return []tracedWrite{last} // the trace ends before the step does
	}

	// Prefer the moment at which the value changed, because a later statement may assign the same value again.
	v := exectrace.Variable(c.Field)
	sets := setting(c.Field)
	if c.Before != "" { // while a server starts, the trace doesn't know its variables yet
		last.at = lastChange(t, step.Server, c.Field, to)
	}
	if last.at < from {
		last.at = t.Last(step.Server, from, to, sets)
	}
	if last.at < 0 {
		return []tracedWrite{last}
	}
	last.Events = r.eventsBefore(step, last.at)

	// The trace has only plain numbers, so it can't supply earlier values of a variable that is shown in another form.
	versions := t.Versions(step.Server, v, to)
	if c.Before == "" || t.Format(v, t.Version(step.Server, v, to)) != c.After {
		return []tracedWrite{last}
	}

	writes := []tracedWrite{last}
	for _, version := range slices.Backward(versions) {
		value := t.Format(v, version)
		if version.At < from || value == "" {
			break
		}
		if events := r.eventsBefore(step, version.At); events < writes[0].Events {
			w := Write{Field: c.Field, Before: c.Before, After: value, Events: events}
			if s := t.Statement(t.Last(step.Server, from, version.At, sets)); s != nil {
				file, line := t.Position(s.Node.Pos())
				w.Code, w.Source = fmt.Sprintf("%s:%d", file, line), t.Text(file, line)
			}
			writes[0].Before = value
			writes = slices.Insert(writes, 0, tracedWrite{w, version.At})
		}
	}
	return slices.DeleteFunc(writes, func(w tracedWrite) bool { return w.Before == w.After })
}

// lastChange returns the last position up to `to` at which a server's field or a part of it changed, or -1.
func lastChange(t *exectrace.Trace, server int, field string, to int) int {
	at := -1
	for _, v := range t.Variables {
		if isWithin(v, field) {
			at = max(at, t.Version(server, v, to).At)
		}
	}
	return at
}

// isWithin reports whether v is the given field or a part of it. For example, "log[].Term" is within "log", but
// "logSize" is not.
func isWithin(v exectrace.Variable, field string) bool {
	rest, ok := strings.CutPrefix(string(v), field)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// eventsBefore returns how many of a step's events happened before a position in the execution trace.
func (r *Recording) eventsBefore(step *Step, at int) (n int) {
	for n < len(step.Events) && r.execTrace.PositionAtOrAfter(step.Events[n].Record) < at {
		n++
	}
	return n
}
