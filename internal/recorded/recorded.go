// Package recorded gives the debugger, the grade command and the website access to the parts of a grader.Recording
// that are not in the grader's public API.
package recorded

import (
	"context"
	"io"
)

// Details describes a recorded run.
type Details interface {
	// WriteOutput repeats the run, and writes everything that its servers and clients print to w.
	WriteOutput(ctx context.Context, w io.Writer) error
	// Step describes Recording.Steps[i].
	Step(i int) Step
}

// A Step complements a grader.Step.
type Step struct {
	Writes    []Write // in the order of execution, beginning with those whose moment is unknown
	Output    string  // what the server printed
	OutputCut bool    // Output lacks its beginning
}

// A Write is a grader.Change, or a part of one, with its moment in the step.
type Write struct {
	Field, Before, After, Code, Source string

	Events int // the number of the step's events that came first, or Unknown
}

// Unknown is Write.Events for a change that the execution trace doesn't show.
const Unknown = -1

// A Handle holds Details. A struct that embeds it can be passed to Of, and gains no exported names.
type Handle struct{ details Details }

// NewHandle returns a Handle for d.
func NewHandle(d Details) Handle { return Handle{d} }

func (h Handle) get() Details { return h.details }

// Of returns the details of a *grader.Recording, or nil if the grader didn't make that recording.
func Of(recording interface{ get() Details }) Details { return recording.get() }
