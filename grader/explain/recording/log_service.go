package recording

// This file finds the changes of a service's state, and the lines from which its clients send their requests.

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Limits for the text of one statement's changes, which may replace the whole state.
const (
	maxValues     = 6
	maxValueRunes = 60
)

// A difference is a value that a statement has changed, added or removed. `after` is nil if it is removed.
type difference struct {
	path  exectrace.Path
	after *exectrace.Value
}

// readService finds the changes of everything that is reachable from a service's servers.
func (c *traceReader) readService() {
	hasStarted := map[int]bool{}
	for _, s := range c.trace.States() {
		if !hasStarted[s.Server] {
			hasStarted[s.Server] = true // every server begins with the same state
			continue
		}

		// One basic block can have several assignments, so group the differences by their statement.
		for list := differences(s); len(list) > 0; {
			by := c.statementOf(s, list[0])
			n := 1
			for n < len(list) && c.statementOf(s, list[n]).At() == by.At() {
				n++
			}
			what := c.changeOf(list[:n])
			what.isInitial = s.Boot
			c.add(s.At, s.Printed, what, by.At())
			list = list[n:]
		}
	}
}

// changeOf returns the change for the differences of one statement.
func (c *traceReader) changeOf(list []difference) change {
	what := change{name: list[0].path.String(), text: c.describeDifferences(list)}
	for _, d := range list {
		what.digest += digestOf(d.path.String(), d.after)
	}
	return what
}

// digestOf hashes a named value. It adds up the hashes of the parts, because a map's entries are in no particular order.
func digestOf(name string, v *exectrace.Value) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, name)
	if v != nil {
		var parts uint64
		for _, p := range v.Parts {
			parts += digestOf(p.Step.Name, p.Value)
		}
		fmt.Fprintln(h, "=", v.Number, v.Text, parts)
	}
	return h.Sum64()
}

// differences compares a state with the previous one. An entry that a map or a list gains or loses is one difference.
func differences(s exectrace.State) (list []difference) {
	exectrace.Compare(s.Previous, s.Value, func(p exectrace.Path, before, after *exectrace.Value) bool {
		switch {
		case before.Is(exectrace.Unread), after.Is(exectrace.Unread):
			return false
		case after.IsScalar():
			isNews := !before.IsScalar() || before.String() != after.String()
			if isNews && (before != nil || !isZero(after) || p.Last().IsEntry()) {
				list = append(list, difference{slices.Clone(p), after})
			}
			return false
		case after == nil, before == nil && p.Last().IsEntry():
			list = append(list, difference{slices.Clone(p), after})
			return false
		}
		return true
	})
	slices.SortStableFunc(list, func(a, b difference) int { return strings.Compare(a.path.String(), b.path.String()) })
	return list
}

func isZero(v *exectrace.Value) bool {
	return v == nil || (v.Number == 0 && v.Text == "" && !slices.ContainsFunc(v.Parts, func(p exectrace.Part) bool {
		return p.Step.IsEntry() || !isZero(p.Value)
	}))
}

func (c *traceReader) statementOf(s exectrace.State, d difference) *place.Place {
	var fields []string
	for _, step := range d.path {
		if step.Kind == exectrace.Field {
			fields = append(fields, step.Name)
		}
	}
	return place.Changes(c.trace, s.At, fields...)
}

// describeDifferences returns a text such as `data["k"].Value="x" .Version=2`. A path that begins with a dot continues
// the map's entry or list's element before it.
func (c *traceReader) describeDifferences(list []difference) i18n.Text {
	var parts []i18n.Text
	previous := ""
	for _, d := range list[:min(maxValues, len(list))] {
		name := longIndex.ReplaceAllString(d.path.String(), "[…$1]")
		entry := name[:strings.LastIndexByte(name, ']')+1]
		if entry != "" && entry == previous && entry != name {
			name = strings.TrimPrefix(name, entry)
		}
		previous = entry

		if d.after == nil {
			parts = append(parts, i18n.Sprintf("%s is removed", "%s 被移除", name))
		} else {
			parts = append(parts, i18n.Verbatim(name+"="+c.formatValue(d.path.LastField(), d.after)))
		}
	}
	if len(list) > maxValues {
		parts = append(parts, i18n.Sprintf("and %d more", "以及另外 %d 项", len(list)-maxValues))
	}
	return i18n.Join(parts, i18n.Verbatim(" "))
}

// longIndex matches a map's key that is probably a client's random ID. Its last digits tell it from the others.
var longIndex = regexp.MustCompile(`\[-?\d{8,}(\d{4})\]`)

// formatValue formats the value of a field like a Go literal, without the fields that are zero.
func (c *traceReader) formatValue(field string, v *exectrace.Value) string {
	switch {
	case v == nil:
		return "nil"
	case v.Is(exectrace.Unread):
		return "…"
	case v.Is(exectrace.Text):
		// Keep the end of a long string, because the tests append to their values.
		if runes := []rune(v.Text); len(runes) > maxValueRunes {
			return "…" + strconv.Quote(string(runes[len(runes)-maxValueRunes:]))
		}
		return strconv.Quote(v.Text)
	case v.IsScalar():
		return c.constants.NameOf(field, v.String())
	}

	parts := slices.DeleteFunc(slices.Clone(v.Parts), func(p exectrace.Part) bool {
		return !p.Step.IsEntry() && isZero(p.Value)
	})
	if v.Is(exectrace.Map) {
		slices.SortFunc(parts, func(a, b exectrace.Part) int { return strings.Compare(a.Step.Name, b.Step.Name) })
	}
	var texts []string
	for _, p := range parts[:min(maxValues, len(parts))] {
		switch text := c.formatValue(p.Step.Name, p.Value); {
		case v.Is(exectrace.List):
			texts = append(texts, text)
		case p.Step.Kind == exectrace.Key:
			texts = append(texts, strconv.Quote(p.Step.Name)+":"+text)
		default:
			texts = append(texts, p.Step.Name+":"+text)
		}
	}
	if len(parts) > maxValues {
		texts = append(texts, "…")
	}
	return "{" + strings.Join(texts, " ") + "}"
}

// readLockCalls finds the line of the lock behind each request of a client. That is the lock's latest call in the same
// goroutine. A clerk may start a goroutine for each try, which then has the line of its parent.
func (c *traceReader) readLockCalls() {
	t := c.trace
	isInLock := t.InPackageOf("MakeLock")
	latest := map[int32]*exectrace.Statement{}             // by goroutine
	latestAt := make([]*exectrace.Statement, len(t.Marks)) // by position, for the goroutine that runs there
	for at, m := range t.Marks {
		if g := t.GoroutineAt(at); g.First == at && g.Started >= 0 {
			latest[m.Goroutine] = latestAt[g.Started]
		}
		if s := t.Statement(at); s != nil && s.Calls != nil && isInLock(s) {
			latest[m.Goroutine] = s
		}

		call := latest[m.Goroutine]
		latestAt[at] = call
		if r := t.Record(at); r != nil && r.Kind == sim.RecSend && call != nil {
			file, line := t.Position(call.Node.Pos())
			c.senders[t.RecordNumber(at)] = sourceLine{file, line}
		}
	}
}
