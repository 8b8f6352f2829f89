package recording

// This file repeats the run with execution traces, which yield the changes of the variables and the lines of the code.

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A change is the new value of one variable, or a field of a message.
type change struct {
	name, value string    // the value is "" unless it is a single one
	text        i18n.Text // such as "currentTerm=3"
	meaning     meaning
	// digest is a hash of a service's new values. It tells changes apart whose texts omit the part that differs.
	digest uint64
	paths  []string // of those values
	// isIncrement is set if a counter grows by 1: the term in each election, or a number in each request of a client.
	isIncrement bool
	// isInitial is set for a value with which a server starts.
	isInitial bool
}

// A meaning tells which result of GetState a variable probably stands for, or that entries are appended to the log.
type meaning uint8

const (
	isOther meaning = iota
	isTerm
	isRole
	isAppend
)

// A sourceLine is a line of the student's code.
type sourceLine struct {
	file string
	line int
}

// A traceReader collects the facts from the execution traces of a run.
type traceReader struct {
	changes []entry
	senders map[int]sourceLine // by the number of a RecSend: the line that sent the request

	// The other fields belong to the trace that is being read.
	trace     *exectrace.Trace
	constants activity.Constants
	found     map[int][]entry // by position in the trace
}

// readTraces follows the code that the test is about. The layers below it would fill the log, because each operation
// changes several of their variables on every server. So only a verbose log has them too.
func (r *repetition) readTraces(ctx context.Context, about subject, verbose bool) *traceReader {
	c := &traceReader{senders: map[int]sourceLine{}}
	if len(r.program.Sources()) == 0 {
		return c
	}

	if about != aboutRaft {
		c.read(ctx, r, tracer.Service, nil, func() {
			c.readSenders()
			if about == aboutLock {
				c.readLockCalls()
			}
			if about == aboutService || verbose {
				c.readService()
			}
		})
	}

	hasRaft := slices.ContainsFunc(r.program.Sources(), tracer.IsRaft) && !r.program.Raft().IsReference()
	if hasRaft && (about == aboutRaft || verbose) {
		choice := &variableChoice{showsAll: verbose && about == aboutRaft}
		c.read(ctx, r, tracer.Raft, choice.choose, func() {
			c.readSenders()
			c.readRaft(choice)
		})
	}

	// Changes between the same two records keep their order.
	slices.SortStableFunc(c.changes, func(a, b entry) int { return cmp.Compare(a.record, b.record) })
	return c
}

// read traces one layer of the program, and calls `find` for that trace. A note tells if changes are missing.
func (c *traceReader) read(
	ctx context.Context, r *repetition, layer tracer.Layer, follows func(*exectrace.Trace) []exectrace.Variable, find func(),
) {
	c.trace = nil
	if t, err := tracer.New(ctx, r.program, layer); err == nil {
		c.trace = t.Repeat(ctx, r.test, r.run, tracer.Extent{Until: r.end, Limit: tracer.WholeRunCost, Follows: follows})
		t.Close()
	}
	if c.trace == nil {
		c.addNote(-1, 0, i18n.New("the variables of this program can't be read", "无法读取这个程序的变量"))
		return
	}

	c.constants, c.found = activity.FindConstants(c.trace.Code), map[int][]entry{}
	find()
	for _, at := range slices.Sorted(maps.Keys(c.found)) {
		c.changes = append(c.changes, c.found[at]...)
	}
	if c.trace.Full {
		c.addNote(c.trace.RecordBefore(math.MaxInt), c.trace.End, i18n.New(
			"the log omits later changes of variables and their lines, because reading them takes too long",
			"读取变量耗时太长，日志省略了此后的变量变化和代码行"))
	}
}

func (c *traceReader) addNote(record int, at sim.Time, text i18n.Text) {
	c.changes = append(c.changes, entry{LogRow: LogRow{Kind: NoteRow, Time: at, Node: -1, Text: text}, record: record})
}

// readSenders finds the line that sent each request.
func (c *traceReader) readSenders() {
	for at := range c.trace.Marks {
		if p := place.SendsRPC(c.trace, at).Stored(); p != nil {
			c.senders[c.trace.RecordNumber(at)] = sourceLine{p.File, p.Line}
		}
	}
}

// add adds the change at a position of the trace. `by` is the position of the statement that made it, or -1.
func (c *traceReader) add(at int, printed uint64, what change, by int) *entry {
	e := entry{
		LogRow: LogRow{
			Kind: ChangeRow, Time: c.trace.Time(at), Node: int(c.trace.Marks[at].Server), Step: c.trace.StepAt(at),
			Text: what.text,
		},
		record: c.trace.RecordBefore(at), printed: printed, changes: []change{what},
	}

	// The trace lists the changes of one basic block in the order of the fields, so order them by their statements.
	if by >= 0 {
		at = by
		c.setLine(&e, cmp.Or(c.callerOfSetter(by), c.trace.Statement(by)))
	}
	c.found[at] = append(c.found[at], e)
	return &c.found[at][len(c.found[at])-1]
}

// setLine gives e the line of s, which may be nil.
func (c *traceReader) setLine(e *entry, s *exectrace.Statement) {
	if s != nil {
		file, line := c.trace.Position(s.Node.Pos())
		e.File, e.Lines = file, []int{line}
	}
}

// maxSetterStatements is enough for an assignment between Lock and Unlock.
const maxSetterStatements = 3

// callerOfSetter returns the statement that called the function at a position, if that is a setter such as setTerm. The
// setter's own line would be the same for every change. The result is nil for other functions.
func (c *traceReader) callerOfSetter(at int) *exectrace.Statement {
	t := c.trace
	setter := t.Statement(at).Function
	isSimple := t.Statement(at).Parent == nil && len(setter.Body.List) <= maxSetterStatements
	if !isSimple {
		return nil
	}

	// The trace may lack an inlined call. So look only at the statement just before the setter, and never further back.
	caller := t.Statement(t.LastInGoroutine(at, at, func(s *exectrace.Statement) bool { return s.Function != setter }))
	if caller == nil || caller.Call(setter.Name.Name) == nil {
		return nil
	}
	return caller
}

func joinTexts(changes []change) i18n.Text {
	texts := make([]i18n.Text, len(changes))
	for i, c := range changes {
		texts[i] = c.text
	}
	return i18n.Join(texts, i18n.Verbatim(" "))
}
