package runlog

// This file repeats the run with an execution trace, and turns the changes of the student's variables into entries.

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/activity"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/place"
	"github.com/raftlab/raftlab/grader/explain/roles"
	"github.com/raftlab/raftlab/grader/explain/tracer"
	"github.com/raftlab/raftlab/grader/explain/wording"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A change is the new value of one variable.
type change struct {
	name, value string    // the value is "" unless it is a single one
	text        i18n.Text // such as "currentTerm=3"
	meaning     meaning
	// isIncrement is set if a term grows by 1, as it does in each election.
	isIncrement bool
	// isInitial is set for a value with which a server starts.
	isInitial bool
}

// A meaning tells which result of GetState a variable probably stands for.
type meaning uint8

const (
	isOther meaning = iota
	isTerm
	isRole
)

// changes returns an entry for each change of a variable. It follows the code that the test is about: Raft's core
// variables, or all variables of a service. Only a verbose log of a service also follows the student's Raft below it,
// because each operation changes several of its variables on every server.
func (r *repetition) changes(ctx context.Context, o Options) (all []entry) {
	if len(r.program.Sources()) == 0 {
		return nil
	}

	isService := r.test.Clients > 0
	if isService {
		all = r.trace(ctx, tracer.Service, o, (*changeReader).readService)
	}
	hasRaft := slices.ContainsFunc(r.program.Sources(), tracer.IsRaft) && !r.program.Raft().IsReference()
	if hasRaft && (o.Verbose || !isService) {
		showsAll := o.Verbose && !isService
		all = append(all, r.trace(ctx, tracer.Raft, o, func(c *changeReader) { c.readRaft(showsAll) })...)
	}
	sortByRecord(all)
	return all
}

// trace traces one layer of the program, and returns the entries that `read` finds. A note tells if some are missing.
func (r *repetition) trace(ctx context.Context, layer tracer.Layer, o Options, read func(*changeReader)) []entry {
	unreadable := []entry{{record: -1, Row: Row{Kind: Note, Node: -1, Text: i18n.New(
		"the variables of this program can't be read", "无法读取这个程序的变量")}}}
	t, err := tracer.New(ctx, r.program, layer)
	if err != nil {
		return unreadable
	}
	defer t.Close()
	trace := t.Repeat(ctx, r.test, r.run, tracer.Extent{Until: r.end, Limit: tracer.WholeRunCost})
	if trace == nil {
		return unreadable
	}

	c := &changeReader{trace: trace, constants: activity.FindConstants(trace.Code), hidesLines: o.HideLines, found: map[int][]entry{}}
	read(c)
	var entries []entry
	for _, at := range slices.Sorted(maps.Keys(c.found)) {
		entries = append(entries, c.found[at]...)
	}
	if trace.Full {
		entries = append(entries, entry{record: trace.RecordBefore(math.MaxInt), Row: Row{
			Kind: Note, Time: trace.End, Node: -1, Text: i18n.New(
				"the log omits later changes of variables, because reading them takes too long",
				"读取变量耗时太长，日志省略了此后的变量变化"),
		}})
	}
	return entries
}

// A changeReader finds the changes in an execution trace.
type changeReader struct {
	trace      *exectrace.Trace
	constants  activity.Constants
	hidesLines bool
	found      map[int][]entry // by position in the trace
}

// add adds the change at a position of the trace. `by` is the statement that made it, or nil if that isn't proven.
func (c *changeReader) add(at int, printed uint64, what change, by *place.Place) {
	e := entry{
		Row:    Row{Kind: Change, Time: c.trace.Time(at), Node: int(c.trace.Marks[at].Server), Text: what.text},
		record: c.trace.RecordBefore(at), printed: printed, changes: []change{what},
	}
	e.setPlace(by.Stored(), c.hidesLines)

	// The trace lists the changes of one basic block in the order of the fields, so order them by their statements.
	if by != nil {
		at = by.At()
	}
	c.found[at] = append(c.found[at], e)
}

func (r *Row) setPlace(p *grader.Place, hidesLines bool) {
	if p != nil && !hidesLines {
		r.File, r.Lines = p.File, []int{p.Line}
	}
}

// readRaft finds the changes of Raft's core variables, or of all that have a short value.
func (c *changeReader) readRaft(showsAll bool) {
	t := c.trace
	core := roles.GuessCore(t)
	shown := []exectrace.Variable{core.Term, core.Role, core.Vote, core.Log, core.Commit, core.Base}
	for server := range t.Servers {
		boots := c.bootsOf(server)
		for _, v := range t.Variables {
			isInEntries := v != core.Log && v.IsList() && v.List() == core.Log.List()
			if slices.Contains(shown, v) || (showsAll && !isInEntries) {
				c.readVariable(server, v, core, boots)
			}
		}
	}
}

// bootsOf returns the positions at which a server starts.
func (c *changeReader) bootsOf(server int) (boots []int) {
	c.trace.First(0, func(r *sim.Record, at int) bool {
		if r.Kind == sim.RecBoot && r.Node == server {
			boots = append(boots, at)
		}
		return false
	})
	return boots
}

func (c *changeReader) readVariable(server int, v exectrace.Variable, core roles.Core, boots []int) {
	var before exectrace.Version
	starts := 0 // the number of boots so far
	for _, after := range c.trace.Versions(server, v, math.MaxInt) {
		what := change{name: string(v.List())}
		for ; starts < len(boots) && boots[starts] < after.At; starts++ {
			what.isInitial, before = true, exectrace.Version{At: -1}
		}

		switch v {
		case core.Term:
			what.meaning, what.isIncrement = isTerm, after.Element(0) == before.Element(0)+1
		case core.Role:
			what.meaning = isRole
		}
		if v == core.Log {
			what.text = describeLog(what.name, before, after)
		} else if value := c.trace.Format(v, after); value != "" {
			what.value = c.constants.NameOf(v.Field(), value)
			what.text = i18n.Verbatim(what.name + "=" + what.value)
		}

		// Every server begins with the same values, but those after a restart show what it has restored.
		isFirstStart := what.isInitial && starts == 1
		if !what.text.IsZero() && !isFirstStart {
			c.add(after.At, after.Printed, what, place.ChangesVariable(c.trace, after.At, v))
		}
		before = after
	}
}

// describeLog describes a change of the list that holds the term of each log entry, as in "len(log)=5 (-3, +2 of term
// 4)". It names no index, because programs differ in how they map Raft's indexes to positions in the list.
func describeLog(name string, before, after exectrace.Version) i18n.Text {
	if !after.IsKnown() {
		return i18n.Text{}
	}
	length := i18n.Verbatim(fmt.Sprintf("len(%s)=%d", name, len(after.Value)))
	if !before.IsKnown() {
		return length
	}

	old, now := before.Value, after.Value
	kept := 0
	for kept < min(len(old), len(now)) && old[kept] == now[kept] {
		kept++
	}
	// A snapshot removes entries from the front, and many programs put a placeholder in their place.
	if len(now) > 0 && len(now) < len(old) && slices.Equal(now[1:], old[len(old)-len(now)+1:]) {
		kept = len(now)
	}

	var parts []i18n.Text
	if kept < len(old) {
		parts = append(parts, i18n.Verbatim("-"+strconv.Itoa(len(old)-kept)))
	}
	if added := now[kept:]; len(added) > 0 {
		low, high := slices.Min(added), slices.Max(added)
		if low == high {
			parts = append(parts, i18n.Sprintf("+%d of term %d", "+%d 条，任期 %d", len(added), low))
		} else {
			parts = append(parts, i18n.Sprintf("+%d of terms %d-%d", "+%d 条，任期 %d-%d", len(added), low, high))
		}
	}
	return length.Add(i18n.Sprintf(" (%v)", "（%v）", i18n.Join(parts, wording.Comma)))
}

// Limits for the text of one statement's changes to a service, which may replace its whole state.
const (
	maxValues     = 6
	maxValueRunes = 60
)

// readService finds the changes of the numbers, bools and strings that are reachable from a service's servers.
func (c *changeReader) readService() {
	hasStarted := map[int]bool{}
	for _, s := range c.trace.States() {
		isFirstStart := !hasStarted[s.Server]
		hasStarted[s.Server] = true
		differences := exectrace.Differences(s.Previous, s.Value)
		if isFirstStart || len(differences) == 0 {
			continue
		}

		// One basic block can have several assignments, so group the differences by their statement.
		for len(differences) > 0 {
			by := c.statementOf(s, differences[0])
			n := 1
			for n < len(differences) && c.statementOf(s, differences[n]).At() == by.At() {
				n++
			}
			what := change{name: differences[0].Path.String(), text: c.describeDifferences(differences[:n]), isInitial: s.Boot}
			c.add(s.At, s.Printed, what, by)
			differences = differences[n:]
		}
	}
}

func (c *changeReader) statementOf(s exectrace.State, d exectrace.Difference) *place.Place {
	var fields []string
	for _, step := range d.Path {
		if step.Kind == exectrace.Field {
			fields = append(fields, step.Name)
		}
	}
	return place.Changes(c.trace, s.At, fields...)
}

func (c *changeReader) describeDifferences(list []exectrace.Difference) i18n.Text {
	var parts []i18n.Text
	for _, d := range list[:min(maxValues, len(list))] {
		if d.After.IsScalar() {
			parts = append(parts, i18n.Verbatim(d.Path.String()+"="+c.formatValue(d.Path, d.After)))
		} else {
			parts = append(parts, i18n.Sprintf("%s is removed", "%s 被移除", d.Path.String()))
		}
	}
	if len(list) > maxValues {
		parts = append(parts, i18n.Sprintf("and %d more", "以及另外 %d 项", len(list)-maxValues))
	}
	return i18n.Join(parts, i18n.Verbatim(" "))
}

func (c *changeReader) formatValue(path exectrace.Path, v *exectrace.Value) string {
	if !v.Is(exectrace.Text) {
		return c.constants.NameOf(path.LastField(), v.String())
	}
	// Keep the end of a long string, because the tests append to their values.
	if runes := []rune(v.Text); len(runes) > maxValueRunes {
		return "…" + strconv.Quote(string(runes[len(runes)-maxValueRunes:]))
	}
	return strconv.Quote(v.Text)
}
