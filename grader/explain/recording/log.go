package recording

// This file describes a whole run as one list of rows: the test's faults, the changes of the student's variables,
// the clients' operations and the program's own output. It saves students from adding prints to their code. The grade
// command and the website both show these rows, which package report draws.
//
// NewLog repeats the run twice. A plain run yields the simulator's records and the output (log_events.go,
// log_network.go, log_messages.go and log_output.go). A run with an execution trace yields the changes of the variables,
// with their lines (log_changes.go, log_raft.go and log_service.go). The number of a simulator record orders the rows of
// both. The list is then made readable: related rows are joined (log_join.go), the evidence of a failure is marked
// (log_failure.go), and repetitions are collapsed (log_collapse.go).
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
	// Text is untrusted. In an OutputRow, it is a line that the program printed, without the line break.
	Text i18n.Text

	// File and Lines locate the statements that made the changes in Text, in the same order. File is "" if they are
	// unknown.
	File  string
	Lines []int

	// Others lists the servers that made the same change soon after Node, as the replicas of a service do.
	Others []int

	// If Count is above 1, the row stands for that many similar rows, of which the last was at the time Until.
	Count int
	Until sim.Time

	// IsMarked is set if the report's explanation of the failure rests on this row.
	IsMarked bool
}

// A RowKind classifies a LogRow.
type RowKind uint8

// The kinds of rows.
const (
	FaultRow     RowKind = iota // the test changes the network, or crashes, restarts or freezes a server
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
	// HideLines omits LogRow.File and LogRow.Lines, for a course that wants students to find the faulty lines themselves.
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
	record      int
	source      sim.RecordKind
	firstRecord int    // for a change of the network, whose `record` is its last one
	id          uint64 // of a client's operation

	// An entry for applied commands has their texts, and the index of the last one.
	commands []string
	index    uint64

	// printed is the number of bytes that the node had printed since its start. Only output and changes have it.
	printed uint64

	message *message // for a MessageRow
	isLate  bool     // the message arrives long after it was sent, or for the second time
	changes []change // the parts of the text of a ChangeRow or a MessageRow
}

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
	entries, hidden := selectMessages(entries, seen.messageFilter(o.Verbose), traced.senders)
	if seen.subject == aboutService && !o.Verbose {
		entries = joinReplicas(entries)
	}
	entries = joinSteps(entries)
	if failure != nil {
		entries = addFailure(entries, failure)
	}
	if !o.Verbose {
		entries = addQuietPeriods(collapse(entries), hidden, seen.now)
	}
	if run.Status == grader.Passed {
		passes := LogRow{Kind: NoteRow, Time: seen.now, Node: -1, Text: i18n.New("the test passes", "测试通过")}
		entries = append(entries, entry{LogRow: passes})
	}

	log := &Log{Test: t.Part + "/" + t.Name, Seed: run.Seed, Servers: test.Servers, Rows: make([]LogRow, len(entries))}
	for i, e := range entries {
		if o.HideLines {
			e.File, e.Lines = "", nil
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
