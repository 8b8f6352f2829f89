// Package keyhistory explains the failure of a key/value service by the history of the failing key and of its shard.
// The mistake is often seconds before the symptom, and in another group, so the last messages of a run don't show it.
//
// The input is an execution trace with the whole state of each server. The package knows the lab: keys, shards, the
// type of a configuration, and Raft's ApplyMsg. It knows nothing about a particular solution. [Build] has five steps:
//
//  1. Index the trace by operations and RPCs (run.go). Package steps finds the changes of the servers' states.
//  2. Find the variables that belong to the key or its shard (variables.go).
//  3. Make a row for each change of those variables (changes.go), and for each related request (requests.go).
//  4. Find the first row that no correct service shows, and that can cause the failure (marks.go, restores.go and
//     encoded.go). If there is none, find the row that conflicts with the failing operation (facts.go, answers.go, waits.go),
//     or that keeps too much (size.go). An operation that is wrong by itself needs no such row (alone.go). If a value is
//     lost in a move, that row is the earliest request, reply or change that lacks it (handovers.go).
//  5. Choose the rows to show (choose.go), and quote that row's code (code.go, deliveries.go) with its values
//     (conditions.go).
//
// Too much memory, too large a snapshot, or a wrong result of the controller until 2024 (controller.go) has no key, and
// gets a few rows.
//
// A false mark sends a student to correct code. So only a wrong step gets a mark ([MistakeKind.IsWrongStep]), and each
// check prefers to miss a mistake. TestVerdicts in package acceptance fails if a mark is far from the planted bug.
// A history has at most one mark. Package diagnosis lists further wrong steps next to it ([Mistake.WrongSteps]).
//
// A position, usually named `at`, is an index into the trace's Marks. The position -1 means "none".
package keyhistory

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Finding is the result of Build. Each field may be empty.
type Finding struct {
	History *grader.KeyHistory
	// Fact is the sentence about the row that conflicts with the failing operation, if no row has a Mark. Without such a
	// row, it tells how far a stuck or slow operation got.
	Fact i18n.Text
	// LostValue is set if Fact is about the step at which this value is lost. The failing operation only shows the loss.
	LostValue string
	// Mistake is the first mistake in the history.
	Mistake *Mistake
}

// A Mistake is an event that no correct service shows.
type Mistake struct {
	Kind MistakeKind
	Node int   // the server or client that is responsible
	At   int   // the position of the event
	Code []int // the positions of the responsible statements, the most relevant first
	// Place is the statement that made the forbidden change of a variable. It may be nil.
	Place *place.Place

	// For WrongRestore: whether Code begins with a statement that overwrites the restored state.
	Overwrites bool

	// For AppliedTwice: the position at which the Append begins, and the field with the values.
	Operation int
	Field     string

	later []*Mistake // the first wrong step of each other kind
}

// WrongSteps returns those mistakes of a history that are wrong by their node's own state and inputs. m is the history's
// first mistake, or nil.
func (m *Mistake) WrongSteps() []*Mistake {
	switch {
	case m == nil:
		return nil
	case m.Kind.IsWrongStep():
		return append([]*Mistake{m}, m.later...)
	}
	return m.later
}

// A MistakeKind tells which forbidden step a service took, such as removing the last copy of a value.
type MistakeKind int

// The things that no correct service does.
const (
	Unknown        MistakeKind = iota // no step is known to be wrong
	NotRestored                       // a server goes on without the snapshot that its Raft has saved
	WrongRestore                      // a restored state differs from the state in which the snapshot was made
	LastCopy                          // the only copy of a value is removed
	LateWrite                         // a group writes to a key after it has handed the key over
	NumberGoesBack                    // a configuration's number decreases
	OlderConfig                       // a controller replaces the current configuration by an older one
	OneReplica                        // a server changes replicated state on its own
	AppliedTwice                      // a server applies one Append a second time
)

// IsWrongStep reports whether the code behind such an event must be wrong.
func (k MistakeKind) IsWrongStep() bool { return k != Unknown && !k.IsDamage() }

// IsDamage reports whether correct code can produce such an event after a mistake elsewhere. For example, a group is
// right to delete a shard that the new owner has confirmed too early, and to apply an Append that has a new number.
func (k MistakeKind) IsDamage() bool { return k == LastCopy || k == LateWrite || k == AppliedTwice }

// A Failure describes the run to explain. Nodes with an ID of at least Servers are clients.
type Failure struct {
	Servers, Groups int // if there are several groups, the first one is the controller or its store
	Time            sim.Time
	Operations      []check.Operation // the operations that contradict each other, if any
	Judged          uint64            // the ID of the operation whose result or duration was rejected, or 0
	Stuck           uint64            // the ID of the operation that never returned, or 0
	StuckSince      sim.Time          // the time from which nothing in the test holds up that operation
	Property        check.Property
	Decode          func(message []byte) []payload.Value
	Refuses         func(reply []byte) bool // whether a reply says that its request was not carried out
}

// Build finds the history of the key that a failure is about, and the first mistake in it.
// There is no history if the failure is about a lock, or if the trace ends before the failing operation. For a stuck
// operation, its beginning is enough.
func Build(t *exectrace.Trace, f Failure) Finding {
	r := newRun(t, f)
	s := &scope{run: r, shard: -1, variables: map[string]*variable{}, constants: activity.FindConstants(r.Code)}
	switch {
	case f.Property == check.Memory:
		return Finding{History: s.describeGrowth()}
	case !r.isSharded() && f.Property == check.LogSize:
		return Finding{History: s.describeLargeSnapshot()}
	case !r.isSharded() && f.Property == check.ShardAssignment:
		return Finding{History: s.describeController()}
	case !s.followFailure():
		return Finding{}
	}

	b := &builder{scope: s, lost: s.findLostWrite()}
	b.addChanges()
	b.addRequests()
	b.addRestarts()
	b.addOperations()
	b.sortRows()

	focus, mistake := b.findFirstMistake()
	switch {
	case f.Property == check.LogSize:
		return b.finish(b.describeLeftover())
	case r.failed == nil || (t.Full && f.Stuck == 0):
		return Finding{Mistake: mistake}
	case t.Full && mistake == nil && t.End <= f.StuckSince:
		// A clerk that retries without a pause has filled the trace. Its rows are true, but the operation still had a
		// reason to wait at their end, so none of them conflicts with it.
	case focus == nil && r.isWrongAlone():
		return Finding{History: b.describeAlone()}
	case mistake == nil:
		focus = cmp.Or(b.findFact(), focus)
	case f.Property == check.ClientProgress && !r.isSharded():
		focus.kind = Unknown // without shards, nothing links the state of a key to a stall
	}
	found := b.finish(focus)
	found.Mistake = mistake
	return found
}

// A builder collects the rows of a history.
type builder struct {
	*scope
	lost    *operation // the write that the failing Get lacks, or nil
	source  *row       // the change behind a wrong answer or a refusal, or nil
	rows    []*row
	changes []*row          // the rows that have a change, in chronological order
	stores  []*storedConfig // in chronological order
}

// A row is a Row before it is formatted.
type row struct {
	at      int
	node    int
	who     i18n.Text
	what    i18n.Text
	details []i18n.Text
	code    []int // the positions of the statements to show

	place *place.Place // the statement that the history's sentence is about, or nil
	loses string       // the value that is lost in this step, or ""

	essential   bool       // the short report shows the row
	isContext   bool       // the code may help, but the history's sentence is not about its first statement
	waitsInCode bool       // the node waits in the first statement of the code when the trace ends
	aboutSender bool       // the row shows a request, and its code is that of the sender
	isRestart   bool       // the row shows that a group or server goes down or comes back
	change      *change    // nil unless the row shows a change of variables
	operation   *operation // nil unless the row shows the end of an operation
	tries       []*call    // the equal requests of a move that the row shows, or nil
	call        *call      // the RPC that the row's code handles, or nil
}

func (b *builder) add(r *row) *row {
	if !slices.Contains(b.rows, r) {
		b.rows = append(b.rows, r)
	}
	return r
}

func (b *builder) sortRows() {
	slices.SortStableFunc(b.rows, func(x, y *row) int { return x.at - y.at })
}
