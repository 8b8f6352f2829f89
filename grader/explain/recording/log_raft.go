package recording

// This file finds the changes of the variables of a Raft server.

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// A variableChoice holds the variables that the log shows: Raft's core variables, or all that have a short value.
type variableChoice struct {
	showsAll bool
	core     roles.Core
	shown    []exectrace.Variable
	seen     int // the number of variables from which they were chosen
}

// choose implements exectrace.Recorder.Follows.
func (c *variableChoice) choose(t *exectrace.Trace) []exectrace.Variable {
	if len(t.Variables) == c.seen {
		return c.shown
	}

	core := roles.GuessCore(t)
	c.core, c.seen = core, len(t.Variables)
	c.shown = slices.DeleteFunc(slices.Clone(t.Variables), func(v exectrace.Variable) bool {
		isCore := slices.Contains([]exectrace.Variable{core.Term, core.Role, core.Vote, core.Log, core.Commit, core.Base}, v)
		isInEntries := v.IsList() && v.List() == core.Log.List()
		return !isCore && (!c.showsAll || isInEntries)
	})
	return c.shown
}

// readRaft finds the changes of the chosen variables.
func (c *traceReader) readRaft(choice *variableChoice) {
	// Every Raft has a term, so the names are unusual if none is found.
	if choice.core.Term == "" && !choice.showsAll {
		c.addNote(-1, 0, i18n.New("variables with unusual names are left out; -v shows them",
			"省略了名字不常见的变量，-v 可以显示它们"))
	}
	for server := range c.trace.Servers {
		boots := c.bootsOf(server)
		for _, v := range choice.shown {
			c.readVariable(server, v, choice.core, boots)
		}
	}
}

// bootsOf returns the positions at which a server starts.
func (c *traceReader) bootsOf(server int) (boots []int) {
	c.trace.First(0, func(r *sim.Record, at int) bool {
		if r.Kind == sim.RecBoot && r.Node == server {
			boots = append(boots, at)
		}
		return false
	})
	return boots
}

func (c *traceReader) readVariable(server int, v exectrace.Variable, core roles.Core, boots []int) {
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
			if n := len(before.Value); before.IsKnown() && n < len(after.Value) && slices.Equal(before.Value, after.Value[:n]) {
				what.meaning, what.value = isAppend, strconv.Itoa(len(after.Value))
			}
		} else if value := c.trace.Format(v, after); value != "" {
			what.value = c.constants.NameOf(v.Field(), value)
			what.text = i18n.Verbatim(what.name + "=" + what.value)
		}

		// Every server begins with the same values, but those after a restart show what it has restored.
		isFirstStart := what.isInitial && starts == 1
		if !what.text.IsZero() && !isFirstStart {
			by := place.ChangesVariable(c.trace, after.At, v).At()
			e := c.add(after.At, after.Printed, what, by)
			if by < 0 && !what.isInitial {
				c.setLine(e, c.unlistedAssignment(after.At, v))
			}
		}
		before = after
	}
}

// unlistedAssignment finds the statement behind a change of v if the trace lacks it or lists it too late, as it may a
// simple store. It must then stand among the statements that ran around the change. The result is nil unless only one
// assignment to v does.
func (c *traceReader) unlistedAssignment(change int, v exectrace.Variable) (found *exectrace.Statement) {
	ran := c.statementsAround(change)
	for _, s := range c.trace.Statements {
		ranAtOrBefore := func(r *exectrace.Statement) bool { return r.Function == s.Function && r.Node.Pos() <= s.Node.Pos() }
		ranAtOrAfter := func(r *exectrace.Statement) bool { return r.Function == s.Function && r.Node.Pos() >= s.Node.Pos() }
		if !slices.ContainsFunc(ran, ranAtOrBefore) || !slices.ContainsFunc(ran, ranAtOrAfter) || !s.SetsOwn(v.List()) {
			continue
		}
		if found != nil {
			return nil
		}
		found = s
	}
	return found
}

// statementsAround returns the few statements that the goroutine at a position runs just before and after it.
func (c *traceReader) statementsAround(middle int) (list []*exectrace.Statement) {
	const reach = 6 // marks in each direction
	t := c.trace
	for at := max(0, middle-reach); at < min(len(t.Marks), middle+reach); at++ {
		if s := t.Statement(at); s != nil && t.Marks[at].Goroutine == t.Marks[middle].Goroutine {
			list = append(list, s)
		}
	}
	return list
}

// describeLog describes a change of the list that holds the term of each log entry, as in "len(log)=5 (-3, +2 of term
// 4)". It names no index, because programs differ in how they map Raft's indexes to positions in the list.
func describeLog(name string, before, after exectrace.Version) i18n.Text {
	if !after.IsKnown() {
		return i18n.Text{}
	}
	subject := i18n.Verbatim(fmt.Sprintf("len(%s)=%d", name, len(after.Value)))
	if !before.IsKnown() {
		return subject
	}

	old, now := before.Value, after.Value
	kept := 0
	for kept < min(len(old), len(now)) && old[kept] == now[kept] {
		kept++
	}
	switch {
	case len(now) > 0 && len(now) < len(old) && slices.Equal(now[1:], old[len(old)-len(now)+1:]):
		// A snapshot removes entries from the front, and many programs put a placeholder in their place.
		kept = len(now)
	case len(now) > 1 && len(now) == len(old) && old[len(old)-1] == 0:
		// The list was allocated in advance. Its length says nothing, so name the elements that change.
		old, now = withoutUnused(old, kept), withoutUnused(now, kept)
		subject = i18n.Verbatim(fmt.Sprintf("%s[%d:%d]", name, kept, max(len(old), len(now))))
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
	return subject.Add(i18n.Sprintf(" (%v)", "（%v）", i18n.Join(parts, wording.Comma)))
}

// withoutUnused cuts the elements of term 0 from the end of a list, but leaves at least `keep` elements.
func withoutUnused(terms []int64, keep int) []int64 {
	for len(terms) > keep && terms[len(terms)-1] == 0 {
		terms = terms[:len(terms)-1]
	}
	return terms
}
