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
}

// A Handle holds Details. A struct that embeds it can be passed to Of, and gains no exported names.
type Handle struct{ details Details }

// NewHandle returns a Handle for d.
func NewHandle(d Details) Handle { return Handle{d} }

func (h Handle) get() Details { return h.details }

// Of returns the details of a *grader.Recording, or nil if the grader didn't make that recording.
func Of(recording interface{ get() Details }) Details { return recording.get() }
