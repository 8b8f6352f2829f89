package grader

// This file defines the cause of a failure or of advice, and continues the reference for the JSON in result.go.

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/step"
)

// A StepID identifies a step of a run, so that a cause, an event, a row of a key's history and a row of the log can refer
// to the same one. Its JSON keys are "record" (an index into the run's trace), "nth" (the number of statements that have
// run since that record) and "inService" (true if that number leaves out Raft's statements).
type StepID = step.ID

// A Cause describes the point at which a run went wrong, and the code that ran there.
type Cause struct {
	// Rule is the name of the diagnosis rule that found the cause, such as "vote-unsaved".
	Rule string `json:"rule"`

	// Kind is empty if it is unknown. The cause then has only a Title.
	Kind CauseKind `json:"kind,omitempty"`

	// Title is the heading for the Kind.
	Title  i18n.Text `json:"title"`
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"`
	// Step is the step that Time and Server belong to. It is absent if the cause is no single step of an execution trace.
	Step StepID `json:"step,omitzero"`

	// What describes the mistake. It is empty if the failure's own message is sufficient.
	What i18n.Text `json:"what,omitzero"`
	// Sentence holds the ID and the arguments of What, for our tests. Results don't store it.
	Sentence sentence.Sentence `json:"-"`
	// Place is the statement that What is about. It is absent if the run proves that of no statement.
	Place *Place `json:"place,omitempty"`
	// Omission is the missing code that What is about. A cause has a Place or an Omission, but never both.
	Omission *Omission `json:"omission,omitempty"`
	// Lost names the variable whose value the server lost in a restart, such as log. It may be empty.
	Lost string `json:"lost,omitempty"`
	// Encoding is present if the server's restart didn't decode and assign the values that it had encoded.
	Encoding *Encoding `json:"encoding,omitempty"`

	// Lines lists up to three lines around which to quote the code, the most relevant first. They ran near the mistake,
	// or declare something that it involves. Being listed here is no claim that a line is wrong.
	Lines []CauseLine `json:"lines,omitempty"`
	// Paths holds the code that ran around Lines, in the order of execution. If a later step only follows from an
	// assignment, the assignment's path comes last instead. A path's title names the server and the time.
	// A cause without an execution trace has no paths.
	Paths []Path `json:"paths,omitempty"`
	// Stack is the stack trace of the goroutine that holds the lock in a deadlock, if it is known.
	Stack string `json:"stack,omitempty"`
	// Prints are the last lines that the server printed up to the time of the cause.
	Prints []string `json:"prints,omitempty"`
	// Others lists occurrences of the same mistake in other functions during the same run.
	Others []Cause `json:"others,omitempty"`
	// Variable names a field of the server that the source lines depend on, such as matchIndex. It may be empty.
	Variable string `json:"variable,omitempty"`
}

// A CauseKind classifies a Cause. Results store these values, so they must not change.
type CauseKind string

const (
	CauseWrong     CauseKind = "wrong"     // an action that Raft forbids
	CauseUnrelated CauseKind = "unrelated" // a forbidden action that nothing links to the failure
	CauseStall     CauseKind = "stall"     // the run stops making progress
	CauseStop      CauseKind = "stop"      // the program stops, for example with a panic
	CauseAnswer    CauseKind = "answer"    // the source of a service's wrong result
	CauseDamage    CauseKind = "damage"    // a service loses or repeats a write, possibly after a mistake elsewhere
	CauseUnwritten CauseKind = "unwritten" // code that the run needs and the program lacks
	CauseHarmless  CauseKind = "harmless"  // a forbidden action in a run that passed
	CauseWaste     CauseKind = "waste"     // an action that wastes messages in a run that passed
)

// Title returns the heading for a cause of this kind.
func (k CauseKind) Title() i18n.Text { return causeTitles[k] }

// causeTitles holds the headings. They claim nothing about where the mistake is, because a rule sees only its effect.
var causeTitles = map[CauseKind]i18n.Text{
	CauseWrong:     i18n.New("A rule is broken", "违反了一条规则"),
	CauseUnrelated: i18n.New("A rule is broken", "违反了一条规则"),
	CauseStall:     i18n.New("While the test waits", "测试等待期间"),
	CauseStop:      i18n.New("Where it stops", "出错位置"),
	CauseAnswer:    i18n.New("Before the check fails", "检查失败之前"),
	CauseDamage:    i18n.New("Where the damage shows", "后果显现之处"),
	CauseHarmless:  i18n.New("A rule is broken", "违反了一条规则"), // an exam or a course file can make it fail a test
	CauseWaste:     i18n.New("A wasteful step", "一个造成浪费的步骤"),
	CauseUnwritten: i18n.New("The test needs code that is missing", "测试需要的代码还没有写"),
}

// Is reports whether c has the given kind. c may be nil.
func (c *Cause) Is(kind CauseKind) bool { return c != nil && c.Kind == kind }

// IsProven reports whether c is a step that no correct program takes, and that can have led to the failure. Other causes
// may quote correct code. For example, a correct deletion loses a write if the shard's new owner never stored it.
// c may be nil.
func (c *Cause) IsProven() bool { return c.Is(CauseWrong) }

// A CauseLine is a line of the student's code that contributes to a Cause.
type CauseLine struct {
	File     string    `json:"file"`
	Line     int       `json:"line"`
	Function string    `json:"function,omitempty"`
	Text     string    `json:"text"`
	Role     i18n.Text `json:"role"` // a label such as "sets votedFor"; may be empty
	// Server is the server that executed the line, and Time is the virtual time at which it did.
	Server int      `json:"server"`
	Time   sim.Time `json:"time"`
	// Breakpoint is the line number at which a debugger can stop for this line, or 0 if there is none.
	Breakpoint int `json:"breakpoint,omitempty"`
}

// CallerRole is the role of a call site. For example, if a cause lists a line in persist and then the line in Start
// that calls persist, a report shows the label "called from here" next to the line in Start.
//
// A comparison with it is reliable only for causes that the running release found, because stored results may have an
// older wording.
var CallerRole = i18n.New("called from here", "从这里调用")

// Place returns the file and the line, such as raft/raft.go:42.
func (l CauseLine) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }
