package exectrace

import (
	"reflect"
	"sort"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

// A Trace is a run as a list of marks. A position is an index of that list, and -1 stands for none.
type Trace struct {
	*Code
	Servers   int
	Marks     []Mark
	Variables []Variable // in the order of their declarations
	Prints    []sim.Record
	End       sim.Time
	Full      bool // the run went on after End

	// Stacks has the dumps of the nodes that run at End. See Recorder.Stacks.
	Stacks map[int]string
	// Exited is the set of IDs of the goroutines that have ended.
	Exited map[int32]bool
	// ServerTypes has the name of the struct that holds each server's Variables, if it is known.
	ServerTypes map[int]string

	violated bool
	records  []record
	changes  []Change
	optional map[Variable]bool // see cell
	kinds    map[Variable]reflect.Kind
	history  map[variableKey][]Version
}

// A Mark is something that happened on a server.
type Mark struct {
	Kind         Kind
	Server       uint8
	InBlock      bool  // the statement is in the same block of code as the one before it
	RunsInParent bool  // the statement doesn't run here: see Code.runsInParent
	Goroutine    int32 // unique within the run
	index        int32 // of the statement, record or pending write
}

// Kind is the type of a Mark.
type Kind uint8

// The kinds of marks.
const (
	Ran      Kind = iota // a statement is about to run
	Wrote                // a variable has changed
	Recorded             // an event or an effect
	Idle                 // a step has ended
)

type record struct {
	sim.Record
	at     int
	number int // among all records of the run
}

// A Variable is the path to a number or a list of numbers in a server, such as "log[].Term". Strings and
// bytes count as their checksums, and an interface as the int or string in it. Empty ones are 0.
type Variable string

// IsList reports whether v has a number for each element of a slice or map.
func (v Variable) IsList() bool { return strings.Contains(string(v), "[]") }

// Field returns the last name in the path.
func (v Variable) Field() string {
	return strings.TrimSuffix(string(v[strings.LastIndexByte(string(v), '.')+1:]), "[]")
}

// List returns the path to the slice that v is in.
func (v Variable) List() Variable {
	list, _, _ := strings.Cut(string(v), "[]")
	return Variable(list)
}

type variableKey struct {
	server int
	name   Variable
}

// A Version is the value of a variable from a position on.
type Version struct {
	At    int
	Value []int64
}

// Element returns the number at an index, or 0.
func (v Version) Element(i int) int64 {
	if i < 0 || i >= len(v.Value) {
		return 0
	}
	return v.Value[i]
}

// Versions returns the values that a variable has had up to a position. The first one after each start is
// that from the end of Make.
func (t *Trace) Versions(server int, v Variable, at int) []Version {
	h := t.history[variableKey{server, v}]
	return h[:sort.Search(len(h), func(i int) bool { return h[i].At > at })]
}

// Version returns the value of a variable at a position. If it has none, At is -1.
func (t *Trace) Version(server int, v Variable, at int) Version {
	if h := t.Versions(server, v, at); len(h) > 0 {
		return h[len(h)-1]
	}
	return Version{At: -1}
}

// Number returns the value of a variable that isn't a list.
func (t *Trace) Number(server int, v Variable, at int) int64 {
	return t.Version(server, v, at).Element(0)
}

// Statement returns the statement at a position, or nil.
func (t *Trace) Statement(at int) *Statement {
	if at < 0 || t.Marks[at].Kind != Ran {
		return nil
	}
	return t.Statements[t.Marks[at].index]
}

// Record returns the record at a position, or nil.
func (t *Trace) Record(at int) *sim.Record {
	if at < 0 || t.Marks[at].Kind != Recorded {
		return nil
	}
	return &t.records[t.Marks[at].index].Record
}

// Broke reports whether the run has broken a property right after the record at a position.
func (t *Trace) Broke(at int) bool {
	last := t.records[len(t.records)-1]
	return t.violated && last.at == at && last.T == t.End
}

// Time returns the virtual time of a position.
func (t *Trace) Time(at int) sim.Time {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].at > at }); n > 0 {
		return t.records[n-1].T
	}
	return 0
}

// Since returns the first position at or after a time.
func (t *Trace) Since(time sim.Time) int {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].T >= time }); n < len(t.records) {
		return t.records[n].at
	}
	return len(t.Marks)
}

// Of returns the position of a record, by its number in the trace. If the tape lacks it, it takes the next one.
func (t *Trace) Of(number int) int {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].number >= number }); n < len(t.records) {
		return t.records[n].at
	}
	return len(t.Marks)
}

// Numbered is like Of, but returns -1 if the tape lacks the record.
func (t *Trace) Numbered(number int) int {
	if at := t.Of(number); at < len(t.Marks) && t.records[t.Marks[at].index].number == number {
		return at
	}
	return -1
}

// First returns the position of the first record from a position on that ok accepts, or -1.
func (t *Trace) First(from int, ok func(rec *sim.Record, at int) bool) int {
	for i := range t.records {
		if r := &t.records[i]; r.at >= from && ok(&r.Record, r.at) {
			return r.at
		}
	}
	return -1
}

// largeNumber is the size from which a number is usually a time or a random ID.
const largeNumber = 1_000_000

// Format returns the value of a number, a flag or a short slice of them. It returns "" for anything else.
func (t *Trace) Format(v Variable, version Version) string {
	const longest = 9 // elements
	kind := t.kinds[v]
	if kind < reflect.Bool || kind > reflect.Uint64 || len(version.Value) == 0 || len(version.Value) > longest {
		return ""
	}

	var texts []string
	for _, n := range version.Value {
		switch {
		case n >= largeNumber, n < 0 && kind >= reflect.Uint, n == 0 && t.optional[v]:
			return ""
		case kind == reflect.Bool:
			texts = append(texts, strconv.FormatBool(n != 0))
		default:
			texts = append(texts, strconv.FormatInt(n, 10))
		}
	}
	if v.IsList() {
		return "[" + strings.Join(texts, " ") + "]"
	}
	return texts[0]
}

// Difference describes the first difference between two values of a variable. name may be that of an element, or end
// in .len. It is "" if only texts or large numbers differ. The tape has only checksums of texts, and large
// numbers are usually times.
func (t *Trace) Difference(v Variable, a, b Version) (name, before, after string) {
	if len(a.Value) != len(b.Value) && t.kinds[v] != reflect.Map {
		return string(v.List()) + ".len", strconv.Itoa(len(a.Value)), strconv.Itoa(len(b.Value))
	}
	for i := range min(len(a.Value), len(b.Value)) {
		x, y := a.Value[i], b.Value[i]
		if x == y {
			continue
		}
		name = strings.Replace(string(v), "[]", "["+strconv.Itoa(i)+"]", 1)
		switch kind := t.kinds[v]; {
		case kind == reflect.String, kind == reflect.Interface, max(x, y) >= largeNumber:
		case kind == reflect.Bool:
			return name, strconv.FormatBool(x != 0), strconv.FormatBool(y != 0)
		default:
			return name, strconv.FormatInt(x, 10), strconv.FormatInt(y, 10)
		}
	}
	return "", "", ""
}

// StepEnd returns the last position of the step that a position is in.
func (t *Trace) StepEnd(at int) int {
	for at >= 0 && at < len(t.Marks)-1 && t.Marks[at].Kind != Idle {
		at++
	}
	return at
}

// Last returns the position of the last statement from one position to another that a server ran and that
// ok accepts.
func (t *Trace) Last(server, from, to int, ok func(*Statement) bool) int {
	for at := min(to, len(t.Marks)-1); at >= max(from, 0); at-- {
		if m := t.Marks[at]; m.Kind == Ran && int(m.Server) == server && ok(t.Statements[m.index]) {
			return at
		}
	}
	return -1
}
