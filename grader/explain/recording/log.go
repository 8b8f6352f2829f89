package recording

// This file describes a whole run as one list of rows: the test's faults, the changes of the student's variables,
// the clients' operations and the program's own output. It saves students from adding prints to their code. The grade
// command and the website both show these rows, which package report draws.
//
// NewLog repeats the run twice. A plain run yields the simulator's records and the output (log_events.go,
// log_network.go, log_messages.go and log_output.go). A run with an execution trace yields the changes of the variables,
// with their lines (log_changes.go, log_raft.go and log_service.go). The number of a simulator record orders the rows of
// both. The report of a failure adds its rows and marks (log_failure.go). The list is then made readable: related rows are
// joined (log_join.go), and repetitions are collapsed (log_collapse.go).
//
// A joined or collapsed row stands for rows that follow each other directly, so the log never changes their order. Only
// the row of a log entry also names replicas that apply this entry later, and even that keeps the order of each server.
//
// A row states only what happened, in the student's own names for the variables. So it stays true even if the guess
// about a variable's meaning is wrong.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Log is a whole run in order of time.
type Log struct {
	Test    string // such as "election/reelection"
	Seed    uint64
	Servers int // the nodes from this ID on are clients
	Rows    []LogRow
}

// A LogRow is one line of a Log.
type LogRow struct {
	Kind RowKind
	Time sim.Time
	Node int // the server or client, or -1
	// Step is the step that the row shows, or the first of several. Prints and the log's own notes have none.
	Step grader.StepID `json:"-"`
	// Text is untrusted. In an OutputRow, it is a line that the program printed, without the line break.
	Text i18n.Text
	// Omitted is the number of bytes that were cut from the end of a long printed line.
	Omitted int `json:",omitzero"`

	// File and Lines locate the statements that made the changes in Text, in the same order. File is "" if they are
	// unknown.
	File  string
	Lines []int

	// Others lists the servers of Node's group that later made the same change for the same log entry.
	Others []int

	// If Count is above 1, the row stands for that many similar rows, of which the last was at the time Until.
	Count int
	Until sim.Time

	// IsMarked is set if the report's explanation of the failure rests on this row.
	IsMarked bool

	// Parts lists the rows that were joined or collapsed into this one. They have no parts themselves.
	Parts []LogRow `json:"-"`
}

// Expand returns the rows that r stands for: its parts, or else r itself.
func (r *LogRow) Expand() []LogRow {
	if r.Parts != nil {
		return r.Parts
	}
	return []LogRow{*r}
}

// absorb adds the rows that `other` stands for to r.Parts. Call it before changing r.
func (r *LogRow) absorb(other *LogRow) { r.Parts = append(r.Expand(), other.Expand()...) }

// A RowKind classifies a LogRow.
type RowKind uint8

// The kinds of rows. The stored logs of the bug clinic contain these numbers.
const (
	FaultRow     RowKind = iota // the test begins a round, or interferes with a server, the network or a message
	EventRow                    // a server does something that the test sees, such as applying a command
	LeaderRow                   // a server becomes leader
	ChangeRow                   // variables get new values
	OperationRow                // a client calls the service, or gets a result
	OutputRow                   // the program prints a line
	MessageRow                  // a node sends a request or a reply, or receives a late one
	NoteRow                     // a remark of the log itself, such as a count of the RPCs that it leaves out
	FailureRow                  // the failed check that ends the run, or the cause that the report found
)

// LogOptions select the rows of a Log.
type LogOptions struct {
	// Verbose adds every RPC and the changes of all variables, and collapses nothing.
	Verbose bool
	// HideLines omits the File, Lines and Parts of each row, for a course whose students must find the faulty lines.
	HideLines bool
}

// A subject is the code that a test is about, which the log therefore shows most closely.
type subject uint8

const (
	aboutRaft    subject = iota // the log has the term, role, vote, log and commit index of each server
	aboutService                // the log has all variables of the service
	aboutLock                   // the log has the requests of the clients, because a lock runs only in them
)

// An entry is a LogRow with the details that are needed to order, join, mark and collapse it.
type entry struct {
	LogRow

	// record is the number of the simulator record that the entry shows, and `source` is that record's kind. An entry
	// without a record, such as a change, has the number of the record before it, and the source 0.
	record int
	source sim.RecordKind
	id     uint64 // of a client's operation

	// index is the log index of an accepted or applied command, or of the command for which a service makes a change.
	// An entry for several applied commands has their texts, and the index of the last one.
	index, term uint64
	commands    []string

	isBookkeeping bool // the test asks a client for something that only the test needs
	isFromReport  bool // the text is that of a row in the report's history

	// printed is the number of bytes that the node had printed since its start. Only output and changes have it.
	printed uint64

	message *message // for a MessageRow
	isLate  bool     // the message arrives long after it was sent, or for the second time
	changes []change // the parts of the text of a ChangeRow or a MessageRow
}

// keepsItsRow reports whether e may not disappear in another row.
func (e *entry) keepsItsRow() bool { return e.IsMarked || e.isFromReport }

// NewLog repeats a run of the test t, and returns its log. If that run is the one that t.Failure describes, the log marks
// the evidence, and ends with the failure.
func NewLog(ctx context.Context, p *grader.Program, t *grader.TestResult, run *grader.RunResult, o LogOptions) (*Log, error) {
	test, err := p.Lab().Test(t.Part, t.Name)
	if err != nil {
		return nil, err
	}
	var failure *grader.Failure
	r := &repetition{program: p, test: test, run: run, end: sim.Never}
	if run.Status == grader.Failed && t.Failure != nil && t.Failure.Seed == run.Seed {
		failure, r.end = t.Failure, t.Failure.Time
	}

	seen := r.watch(ctx)
	traced := new(traceReader)
	if p.Lab().HasUnitTests(t.Part) {
		// The other rows would show how the test sets the variables and calls a method, which is no behavior of Raft.
		seen.entries = slices.DeleteFunc(seen.entries, func(e entry) bool { return e.Kind != OutputRow })
	} else {
		traced = r.readTraces(ctx, seen.subject, o.Verbose)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	entries := merge(seen.entries, traced.changes)
	if failure != nil {
		markEvidence(entries, failure)
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.isBookkeeping && !e.IsMarked })
	entries, hidden := selectMessages(entries, seen.messageFilter(o.Verbose), traced.senders)
	if seen.subject == aboutRaft {
		entries = joinObservations(entries)
	}
	if failure != nil {
		entries = seen.addFailure(entries, failure)
	}
	if seen.subject == aboutService && !o.Verbose {
		entries = joinReplicas(entries, seen.groupOf)
	}
	entries = joinSteps(entries)
	if !o.Verbose {
		entries = addQuietPeriods(collapse(collapseBursts(entries, test.Servers)), hidden, seen.now)
	}
	if run.Status == grader.Passed {
		passes := LogRow{Kind: NoteRow, Time: seen.now, Node: -1, Text: i18n.New("the test passes", "测试通过")}
		entries = append(entries, entry{LogRow: passes})
	}

	log := &Log{Test: t.ID(), Seed: run.Seed, Servers: test.Servers, Rows: make([]LogRow, len(entries))}
	for i, e := range entries {
		if o.HideLines {
			e.File, e.Lines, e.Parts = "", nil, nil
		}
		log.Rows[i] = e.LogRow
	}
	return log, nil
}

// merge inserts the changes of the variables among the other entries. Both lists are in order.
func merge(events, changes []entry) []entry {
	all := make([]entry, 0, len(events)+len(changes))
	for _, e := range events {
		for len(changes) > 0 && precedes(&changes[0], &e) {
			all, changes = append(all, changes[0]), changes[1:]
		}
		all = append(all, e)
	}
	return append(all, changes...)
}

// precedes reports whether a change happened before an event. The execution trace only tells the last record before the
// change, and doesn't count prints. So a print of the same step comes first if the change knew of its bytes.
func precedes(c, e *entry) bool {
	isOwnPrint := e.Kind == OutputRow && e.Node == c.Node && e.Time == c.Time
	if isOwnPrint && e.printed < c.printed {
		return false
	}
	return e.record > c.record
}
