package recording

// This file describes the changes of a service's state, and finds the lines from which a lock sends its requests.

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Limits for the text of one statement's changes, which may replace the whole state.
const (
	maxValues     = 6
	maxValueRunes = 60
)

// readService describes the changes of everything that is reachable from a service's servers.
func (c *traceReader) readService() {
	hasStarted := map[int]bool{}
	changes, _ := steps.Read(c.trace)
	for _, s := range changes {
		if !hasStarted[s.Server] {
			hasStarted[s.Server] = true // every server begins with the same state
			continue
		}

		// One basic block can have several assignments, so group the differences by their statement.
		for list := chooseDifferences(s.State); len(list) > 0; {
			by := c.statementOf(s.State, list[0])
			n := 1
			for n < len(list) && c.statementOf(s.State, list[n]).At() == by.At() {
				n++
			}
			what := c.changeOf(list[:n])
			what.isInitial = s.Boot
			c.add(s.At, s.Printed, what, by.At()).index = uint64(s.Entry)
			list = list[n:]
		}
	}
}

// changeOf returns the change for the differences of one statement.
func (c *traceReader) changeOf(list []exectrace.Difference) change {
	what := change{name: list[0].Path.String(), text: c.describeDifferences(list)}
	for _, d := range list {
		what.paths = append(what.paths, d.Path.String())
		what.digest += digestOf(d.Path.String(), d.After)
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

// chooseDifferences lists the differences that get a text. An entry that a map or a list gains or loses is shown as a
// whole, and a new struct by its fields that aren't zero.
func chooseDifferences(s exectrace.State) (list []exectrace.Difference) {
	isRead := func(_ exectrace.Path, before, after *exectrace.Value) bool {
		return !before.Is(exectrace.Unread) && !after.Is(exectrace.Unread)
	}
	steps.Compare(s.Previous, s.Value, isRead, func(d exectrace.Difference) bool {
		isNewField := d.Before == nil && !d.Path.Last().IsEntry()
		if d.After != nil && !d.After.IsScalar() && (isNewField || d.Before != nil) {
			return true
		}
		if !isNewField || !isZero(d.After) {
			d.Path = slices.Clone(d.Path)
			list = append(list, d)
		}
		return false
	})
	slices.SortStableFunc(list, func(a, b exectrace.Difference) int { return strings.Compare(a.Path.String(), b.Path.String()) })
	return list
}

func isZero(v *exectrace.Value) bool {
	return v == nil || (v.Number == 0 && v.Text == "" && !slices.ContainsFunc(v.Parts, func(p exectrace.Part) bool {
		return p.Step.IsEntry() || !isZero(p.Value)
	}))
}

func (c *traceReader) statementOf(s exectrace.State, d exectrace.Difference) *place.Place {
	return place.Changes(c.trace, s.At, d.Path.Fields()...)
}

// describeDifferences returns a text such as `data["k"].Value="x" .Version=2`. A path that begins with a dot continues
// the map's entry or list's element before it.
func (c *traceReader) describeDifferences(list []exectrace.Difference) i18n.Text {
	var parts []i18n.Text
	previous := ""
	for _, d := range list[:min(maxValues, len(list))] {
		name := longIndex.ReplaceAllString(d.Path.String(), "[…$1]")
		entry := name[:strings.LastIndexByte(name, ']')+1]
		if entry != "" && entry == previous && entry != name {
			name = strings.TrimPrefix(name, entry)
		}
		previous = entry

		if d.After == nil {
			parts = append(parts, i18n.Sprintf("%s removed", "删除 %s", name))
		} else {
			parts = append(parts, i18n.Verbatim(name+"="+c.formatValue(d.Path.LastField(), d.After)))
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
