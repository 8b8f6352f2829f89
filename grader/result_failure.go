package grader

// This file defines the description of a failed run, and continues the reference for the JSON in result.go.
//
// To add a field:
//
//  1. Declare it with omitempty or omitzero, because stored results lack it. Once released, its key is permanent.
//  2. Set a field of Violation in run_failure.go. For any other, add a field to diagnosis.Findings, and let
//     diagnosis.Choose copy it.
//  3. If it reveals a line of code, remove it in view.WithoutLines.
//  4. Print it in report/failure.go, and show it in site/src/player/FailureEvidence.svelte. If short reports need it,
//     add it to package view instead, and draw it in report/brief.go and FailureView.svelte.
//  5. Run "make golden player" to update the website's types, the expected outputs and the HTML replay.

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/wronglog"
)

// A Failure describes a failed run. In JSON, the keys of its three parts stand side by side.
//
// This package writes only the Violation, and no verdict reads anything else. Package explain adds the other two parts.
type Failure struct {
	Violation
	Facts
	Explanation
}

// A Violation is the failed check that ended a run.
type Violation struct {
	// Kind is the category of the failure: "safety" (something forbidden happened), "liveness" (something did not
	// happen in time), "budget" (too many RPCs or the like, or a remark that counts because of the setting
	// enforce_advice), "fault" (the program crashed or hung), or "engine" (an error in the grader).
	Kind check.Kind `json:"kind"`

	// Property is the name of the violated property, such as "Election Safety". The properties are described in
	// docs/lab-authors/properties.md.
	Property string `json:"property"`

	// Section is the relevant section of the Raft paper, such as "§5.2", or "" if there is none.
	Section string `json:"section"`

	// Seed is the seed of the failing run.
	Seed uint64 `json:"seed"`

	// Time is the virtual time of the violation, in nanoseconds.
	Time sim.Time `json:"time"`

	// Server is the ID of the node that violated the property, or -1 if no single node is responsible. It is also -1
	// if the test failed only because of the setting enforce_advice.
	Server int `json:"server"`

	// Servers is the number of servers, and is absent if the test has no clients. It is needed to interpret the node
	// IDs in this Failure, because clients are numbered after the servers. For example, with 3 servers, node 3 is the
	// first client.
	Servers int `json:"servers,omitempty"`

	// Message describes the violation. In a test with rounds, it ends with a description of the failing round.
	Message i18n.Text `json:"message"`

	// Withheld lists up to three things that the program asked for in this run, and that the sandbox refused although
	// "go test" provides them, such as a large file. The failure may then be no bug. It is absent if there are none.
	Withheld []Withheld `json:"withheld,omitempty"`

	// Round is the number of the failing round, from 1, in a test that tries one fault per round. It is absent if the
	// run failed outside of a round.
	Round int `json:"round,omitempty"`

	// Expected is the behavior or value that the test required. It is absent if Message is enough.
	Expected i18n.Text `json:"expected,omitzero"`

	// Found is the behavior or value that the test observed. It is absent if Message is enough.
	Found i18n.Text `json:"found,omitzero"`

	// Logs repeats Message as data if the test compared a server's log with the log that it expected. Otherwise it is
	// absent.
	Logs *wronglog.LogComparison `json:"logs,omitempty"`

	// History is a minimal set of client operations that shows the failure, with their results, in the order of their
	// calls. It is absent unless the failure is about the operations of a service.
	History []check.Operation `json:"history,omitempty"`

	// JudgedOperation is the ID of the client's operation whose result or duration the check rejected. It is absent if
	// the check judged something else, or if the operation never returned (see StuckOperation).
	JudgedOperation uint64 `json:"judgedOperation,omitempty"`

	// Test is the line that the test script had reached, such as "election.star:12". It is absent if no line applies,
	// for example if the test failed only because of the setting enforce_advice.
	Test string `json:"test,omitempty"`

	// Source is the text of the script line that Test names. It is absent if Test is absent.
	Source string `json:"source,omitempty"`

	// Replay is the shell command that repeats the run. It is absent if the failure was read from a trace file.
	Replay string `json:"replay,omitempty"`
}

// Facts are observations of a failed run.
type Facts struct {
	// Code is the first frame in Stack that lies in the student's code, as "file:line". It is absent if there is none.
	Code string `json:"code,omitempty"`

	// Stack is the stack trace of a node that panicked, hung or was stopped, for example for exceeding a limit. It is
	// absent if there is no stack trace.
	Stack string `json:"stack,omitempty"`

	// Events lists the last relevant events up to the failure, oldest first. It is absent if there are none.
	Events []TimelineEvent `json:"events,omitempty"`

	// Activity shows where the goroutines of the stuck servers and clients wait, and which code paths they take. It is
	// present only for a liveness violation, a deadlock or a flood of RPCs, and only if the instructor doesn't hide
	// source lines. Only explain.FindCauses adds the paths. A deadlock gets none.
	Activity []Activity `json:"activity,omitempty"`

	// KeyHistory shows what happened to the failing key of a service, and to the key's shard: the changes of their
	// variables, and the requests that moved the shard. Reports show it instead of Steps and Events. explain.FindCauses sets
	// it. It is absent if the failure is not about a key or a shard, or if the instructor hides source lines.
	KeyHistory *KeyHistory `json:"keyHistory,omitempty"`

	// State lists the student's variables on each server at the time of the failure. The grade command sets it only
	// for the failure that the student should fix first. It calls recording.FindState, which skips violations of the property
	// Work (too much computation).
	//
	// The command "grade batch" may set State in two failures: the one to fix first among MIT's tests, and the one to
	// fix first among all tests.
	State []StateRow `json:"state,omitempty"`

	// Ended is true if the node named in Server exited, for example with a panic, and is absent otherwise. The field
	// State then shows that server's variables from before its last event.
	Ended bool `json:"ended,omitempty"`

	// PointOfNoReturn is the time from which the failure was certain, as returned by [FindPointOfNoReturn]. Only
	// "grade -v" looks for this time, and only for the failure that the student should fix first. The field is absent
	// if no time was found.
	PointOfNoReturn *PointOfNoReturn `json:"pointOfNoReturn,omitempty"`

	// Prints lists the last lines that the servers and clients printed, oldest first. It is absent if there are none.
	Prints []Print `json:"prints,omitempty"`

	// StuckOperation is the ID of the client's operation that timed out. From the time StuckSince on, the test did
	// nothing but wait for it. Both are absent for other failures.
	StuckOperation uint64   `json:"stuckOperation,omitempty"`
	StuckSince     sim.Time `json:"stuckSince,omitempty"`
}

// An Explanation relates the facts of a failed run to Raft's rules and to the student's code.
type Explanation struct {
	// Cause describes the mistake that led to the failure, with the student's source lines. It is absent if the cause
	// is unknown. Most causes, and most of their lines, are known only after explain.FindCauses.
	Cause *Cause `json:"cause,omitempty"`

	// Also lists up to two other mistakes that can have led to the failure as well, each with its sentence. The run
	// doesn't show which mistake did, so if Also is present, Cause is only the first item of a list.
	Also []Cause `json:"also,omitempty"`

	// Steps explains the failure by the chain of events that led to it, oldest first, each as a sentence. It is absent
	// if the grader has no explanation, or if the lab gives no hints.
	Steps []TimelineEvent `json:"steps,omitempty"`

	// Conclusion sums up the mistake that Steps or Cause shows. It is absent if the grader can draw no conclusion.
	Conclusion i18n.Text `json:"conclusion,omitzero"`

	// Hints suggests where to look for the bug, in the order in which reports reveal the hints. It is absent if the
	// lab gives no hints for this failure.
	Hints []i18n.Text `json:"hints,omitempty"`

	// GeneralHints is true if the first hint fits every failure of this kind, and is absent otherwise. A short report
	// then shows hints only if the student asks for more than one.
	GeneralHints bool `json:"generalHints,omitempty"`

	// Evidence lists observations that may explain the failure, for example that a server replied before it saved its
	// state. It is absent if there are none.
	Evidence []i18n.Text `json:"evidence,omitempty"`

	// KeyEvidence repeats the items of Evidence that belong right below Message, such as an error from labgob's Decode,
	// or the failure that MIT's tester would report. It is absent if there are none.
	KeyEvidence []i18n.Text `json:"keyEvidence,omitempty"`

	// EvidenceWithLines repeats the items of Evidence and of Hints that reveal a source line, so that view.WithoutLines can
	// remove them. It is absent if there are none.
	EvidenceWithLines []i18n.Text `json:"evidenceWithLines,omitempty"`

	// Unfinished is true if the run needs code that the student has not written yet. Cause then names the functions to
	// edit, and the first hint describes the missing code. Otherwise Unfinished is absent.
	Unfinished bool `json:"unfinished,omitempty"`

	// Unread describes what hindered the search for the cause, such as a variable that explain.FindCauses could not
	// identify, and therefore didn't check. It is absent if there was no such problem.
	Unread []i18n.Text `json:"unread,omitempty"`
}

// Causes returns Cause, followed by the items of Also. It is empty if Cause is nil.
func (x *Explanation) Causes() []*Cause {
	if x.Cause == nil {
		return nil
	}
	all := []*Cause{x.Cause}
	for i := range x.Also {
		all = append(all, &x.Also[i])
	}
	return all
}

// A Withheld is an item of Failure.Withheld. Its JSON keys are "name" (a path or a function), "message" and, if it is
// known, "code": the student's line that asked.
type Withheld = datafile.Withheld

// A TimelineEvent describes one event of a run, in the event log or in the explanation of a failure.
type TimelineEvent struct {
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"` // -1 for an action of the test script or the network
	Peer   int       `json:"peer"`   // the other server, or -1
	What   i18n.Text `json:"what"`
	// Detail lists the fields of a message.
	Detail string `json:"detail,omitempty"`
	// Violation marks the event that violated the property.
	Violation bool `json:"violation,omitempty"`

	// Step identifies the event, or the first of several. It is absent for a summary, and for the violation.
	Step StepID `json:"step,omitzero"`
	// Record is the event's number in the simulator's trace, or 0 if it isn't set. When the grader searches for the
	// failure's cause, it uses this number to fill in Code, Built and Changes.
	Record int `json:"record,omitempty"`
	// Code is the source location of the event. For a request, it is the line that made the call. For a reply, it is
	// the handler's last return or write. For a request that is never answered, it is the last line that the handler
	// reached.
	Code string `json:"code,omitempty"`
	// Built is the line that constructed the arguments of a call.
	Built string `json:"built,omitempty"`
	// Changes lists the changed variables with their old and new values. For a reply, it includes the changes on both
	// the replying server and the caller.
	Changes string `json:"changes,omitempty"`
}

// A Print is a line that a server or a client printed.
type Print struct {
	Time   sim.Time `json:"time"`
	Server int      `json:"server"` // the node ID; clients are numbered after the servers
	Text   string   `json:"text"`
}

// A PointOfNoReturn is the virtual time from which a failure was certain. To find it, the grader repeats the run up to
// various times, and continues from there with other network schedules (random delays and losses).
type PointOfNoReturn struct {
	Time   sim.Time `json:"time"`   // earliest tried time from which all schedules failed in the same way
	Before sim.Time `json:"before"` // the latest tried time that is earlier than Time, or 0
	Tried  int      `json:"tried"`  // number of schedules tried at each time
	Some   int      `json:"some"`   // number of schedules that failed when continuing from Before
}

// A StateRow shows the value of one of the student's variables on each server, at the time of a failure.
type StateRow struct {
	Field  string   `json:"field"`  // name of the variable
	Values []string `json:"values"` // indexed by server; "" if the server was down

	// Names has the constants that the student's code uses for the values, such as "leader" for "2". A value without
	// such a constant is absent.
	Names map[string]string `json:"names,omitempty"`

	// Changed is the virtual time of the variable's last change on any server. It is 0 if no change was recorded in
	// the last second before the failure.
	Changed sim.Time `json:"changed,omitempty"`

	// Relevant marks the few rows that are most likely to explain the failure.
	Relevant bool `json:"relevant,omitempty"`
}
