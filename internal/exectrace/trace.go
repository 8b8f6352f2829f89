package exectrace

import (
	"reflect"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/sim"
)

// A Trace is the execution trace of one run. The field Marks lists everything that happened, in order. The methods
// identify a point in the run by its trace position (usually named "at"), which is an index into Marks. The position
// -1 means "none".
type Trace struct {
	*Code
	Servers   int
	Marks     []Mark
	Variables []Variable // in the order of their declarations
	Prints    []sim.Record
	End       sim.Time
	Full      bool // recording was stopped because it took too much work, so the run continued after End

	// StateTooLarge is set, along with Full, if recording was stopped because a service's state was too large to read.
	StateTooLarge bool

	// Operations holds the simulator's records for the calls and returns of the clients' operations.
	Operations []sim.Record

	// Freezes lists the periods in which a server was frozen, ordered by their beginning.
	Freezes []Freeze

	// Log is empty unless Recorder.Log was set.
	Log Log

	// Stacks holds a goroutine dump for each node that is running when the trace ends. It is empty unless
	// Recorder.Stacks was set.
	Stacks map[int]string
	// Requests lists the RPCs and the test's requests, in the order in which they were sent.
	Requests []*Request
	// Exited is the set of IDs of the goroutines that have ended. A handler ends with its answer.
	Exited map[int32]bool
	// ServerTypes maps a server's ID to the name of the struct type that holds its Variables, or to "" if the type is
	// unknown.
	ServerTypes map[int]string

	violated     bool // the trace ends with a violation
	isOfService  bool // the traced code is a service, without its Raft
	records      []record
	goroutines   []Goroutine // by ID
	requestsByID map[requestID]*Request
	cut          map[[2]int]bool    // by sender and receiver
	locks        map[int]*lockTable // by node
	states       []State
	optional     map[Variable]bool // variables of a type such as *int, for which 0 may mean nil
	isText       map[Variable]bool // variables of a string type, whose versions have a text
	kinds        map[Variable]reflect.Kind
	history      map[variableKey][]Version
}

// A Mark is one entry of a Trace, such as the execution of a statement or the change of a variable.
type Mark struct {
	Kind   Kind
	Server uint8

	// InBlock is set if the statement is in the same basic block as the previous mark.
	InBlock bool
	// RunsInParent is set if the statement really ran in the goroutine that started this one. That happens with "go
	// func() { ... }()": the trace wrongly lists the go statement and its neighbors as a part of the function literal.
	RunsInParent bool

	Goroutine int32 // an ID that is unique within the run; see Goroutine
	index     int32 // into Code.Statements, Trace.records, Recorder.writes or Recorder.updates, depending on Kind
	nth       int32 // as in a step.ID
}

// Kind is the type of a Mark.
type Kind uint8

// The kinds of marks.
const (
	Ran      Kind = iota // a statement is about to run
	Wrote                // a variable changed
	Recorded             // the simulator emitted a record, for example for a message or a save
	Idle                 // the server finished handling an event
	updated              // a pending update of Trace.Log; never in Trace.Marks
)

type record struct {
	sim.Record
	at     int // index of the record's entry in Trace.Marks
	number int // index among all records of the run, including those that the Trace omits
}

// A Variable is a field path in the server struct, such as "currentTerm" or "log[].Term". Its value is a number or, if
// the path contains "[]", one number per element. A string or byte slice is stored as its Checksum. An interface is
// stored like the int or string inside it. Empty and nil values are 0.
type Variable string

// IsList reports whether v has a number for each element of a slice or map.
func (v Variable) IsList() bool { return strings.Contains(string(v), "[]") }

// Field returns the last name in the path.
func (v Variable) Field() string {
	return strings.TrimSuffix(string(v[strings.LastIndexByte(string(v), '.')+1:]), "[]")
}

// List returns the path of the slice or map that contains v, such as "log" for "log[].Term". If v isn't a list, it
// returns v.
func (v Variable) List() Variable {
	list, _, _ := strings.Cut(string(v), "[]")
	return Variable(list)
}

type variableKey struct {
	server int
	name   Variable
}

// A Version is one of the successive values of a variable. The variable has this value from Trace.Marks[At] until its
// next change.
type Version struct {
	At    int
	Value []int64
	// Printed is the number of bytes that the server had printed since its start. It orders the change among the
	// server's prints, which have no marks.
	Printed uint64

	text string // the beginning of a string, whose Value is only a checksum
	// isAbsent is set for a field behind a nil pointer, and for a slice that is too large to read. No report may show
	// its Value, which is 0 or empty.
	isAbsent bool
}

// IsKnown reports whether v.Value is the value of the variable.
func (v Version) IsKnown() bool { return v.At >= 0 && !v.isAbsent }

// Element returns v.Value[i], or 0 if i is out of range.
func (v Version) Element(i int) int64 {
	if i < 0 || i >= len(v.Value) {
		return 0
	}
	return v.Value[i]
}

// Versions returns the successive values of a variable up to and including t.Marks[at]. Variables are first read when
// the server's constructor (Make) returns, so changes during startup are not included.
func (t *Trace) Versions(server int, v Variable, at int) []Version {
	h := t.history[variableKey{server, v}]
	return h[:sort.Search(len(h), func(i int) bool { return h[i].At > at })]
}

// Version returns the value of a variable as of t.Marks[at]. If the variable has no value yet, Version.At is -1.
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

// Statement returns the statement that ran at t.Marks[at], or nil if that entry isn't a statement.
func (t *Trace) Statement(at int) *Statement {
	if at < 0 || t.Marks[at].Kind != Ran {
		return nil
	}
	return t.Statements[t.Marks[at].index]
}

// Record returns the simulator event at t.Marks[at], or nil if that entry isn't a simulator event.
func (t *Trace) Record(at int) *sim.Record {
	if at < 0 || t.Marks[at].Kind != Recorded {
		return nil
	}
	return &t.records[t.Marks[at].index].Record
}

// RecordNumber returns the number, within the whole run, of the simulator event at t.Marks[at].
func (t *Trace) RecordNumber(at int) int { return t.records[t.Marks[at].index].number }

// RecordBefore returns the number, within the whole run, of the last stored simulator event before t.Marks[at], or -1.
func (t *Trace) RecordBefore(at int) int {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].at >= at }); n > 0 {
		return t.records[n-1].number
	}
	return -1
}

// ViolatedAfter reports whether a property was violated immediately after the simulator event at t.Marks[at].
func (t *Trace) ViolatedAfter(at int) bool {
	last := t.records[len(t.records)-1]
	return t.violated && last.at == at && last.T == t.End
}

// Time returns the virtual time of t.Marks[at].
func (t *Trace) Time(at int) sim.Time {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].at > at }); n > 0 {
		return t.records[n-1].T
	}
	return 0
}

// Since returns the index of the first entry in t.Marks at or after a virtual time, or len(t.Marks) if there is none.
func (t *Trace) Since(time sim.Time) int {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].T >= time }); n < len(t.records) {
		return t.records[n].at
	}
	return len(t.Marks)
}

// PositionAtOrAfter returns the index in t.Marks of the simulator event with the given number. Events are numbered
// across the whole run, but t stores only some of them. For an omitted event, the result is the index of the next
// stored event, or len(t.Marks) if there is none.
func (t *Trace) PositionAtOrAfter(number int) int {
	if n := sort.Search(len(t.records), func(i int) bool { return t.records[i].number >= number }); n < len(t.records) {
		return t.records[n].at
	}
	return len(t.Marks)
}

// PositionOfRecord returns the index in t.Marks of the simulator event with the given number, or -1 if t doesn't store
// that event. Events are numbered across the whole run.
func (t *Trace) PositionOfRecord(number int) int {
	if at := t.PositionAtOrAfter(number); at < len(t.Marks) && t.records[t.Marks[at].index].number == number {
		return at
	}
	return -1
}

// First searches t.Marks, starting at the index `from`, for a simulator event for which ok returns true. It returns
// the event's index, or -1.
func (t *Trace) First(from int, ok func(rec *sim.Record, at int) bool) int {
	for i := range t.records {
		if r := &t.records[i]; r.at >= from && ok(&r.Record, r.at) {
			return r.at
		}
	}
	return -1
}

// largeNumber is the threshold above which values aren't shown, because they are usually times or random IDs.
const largeNumber = 1_000_000

// Format formats a string, an integer, a bool, or a short slice of integers or bools. It returns "" for other types,
// for very large numbers, and for a pointer that may be nil.
func (t *Trace) Format(v Variable, version Version) string {
	if version.isAbsent {
		return ""
	}
	if t.isText[v] && len(version.Value) > 0 && (version.text != "" || !t.optional[v]) {
		return quoteShort(version.text)
	}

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

// quoteShort quotes an untrusted string in Go's syntax. It cuts a long one, and then adds "…" after the closing quote.
func quoteShort(text string) string {
	const maxBytes = 24 // less than checksumBytes, the length at which the recorder cuts the string
	if len(text) <= maxBytes {
		return strconv.Quote(text)
	}

	end := maxBytes
	for end > maxBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return strconv.Quote(text[:end]) + "…"
}

// Difference describes the first difference between two values of v. name is the part that differs, such as "term",
// "log[3].Term" or "log.len".
//
// All results are "" if only strings, interfaces or very large numbers differ. Strings are compared by their checksums,
// and very large numbers are usually times. The results are also "" if a field is behind a nil pointer.
func (t *Trace) Difference(v Variable, a, b Version) (name, before, after string) {
	if a.isAbsent || b.isAbsent {
		return "", "", ""
	}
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

// StepEnd returns the index in t.Marks at which the server finishes the event that it is handling at t.Marks[at].
func (t *Trace) StepEnd(at int) int {
	for at >= 0 && at < len(t.Marks)-1 && t.Marks[at].Kind != Idle {
		at++
	}
	return at
}

// Last searches t.Marks backward, from the index `to` down to `from`, for a statement that ran on the given server and
// for which ok returns true. It returns the statement's index in t.Marks, or -1.
func (t *Trace) Last(server, from, to int, ok func(*Statement) bool) int {
	for at := min(to, len(t.Marks)-1); at >= max(from, 0); at-- {
		if m := t.Marks[at]; m.Kind == Ran && int(m.Server) == server && ok(t.Statements[m.index]) {
			return at
		}
	}
	return -1
}

// FindInBlock returns the last statement up to a position, and in the same basic block, for which ok returns true, or
// -1. The trace lists a whole block at once, so the last listed statement need not be the one that is running.
func (t *Trace) FindInBlock(at int, ok func(*Statement) bool) int {
	for ; t.Statement(at) != nil; at-- {
		if ok(t.Statement(at)) {
			return at
		}
		if !t.Marks[at].InBlock {
			break
		}
	}
	return -1
}

// BlockEnd returns the position of the last statement or change of a variable in the basic block at a position.
func (t *Trace) BlockEnd(at int) int {
	for at+1 < len(t.Marks) && (t.Marks[at+1].InBlock || t.Marks[at+1].Kind == Wrote) {
		at++
	}
	return at
}
