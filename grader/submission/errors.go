package submission

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Kind classifies a failed build by its cause, which determines who can fix it.
type Kind string

const (
	// Usage means that there is nothing to grade, for example because the user passed the wrong folder.
	Usage Kind = "usage"
	// Refused means that the code exceeds a size limit or uses something forbidden, such as package net.
	Refused Kind = "refused"
	// Compile means that the code doesn't compile, or lacks a declaration that the lab requires.
	Compile Kind = "compile"
	// TooSlow means that compiling exceeded the time limit.
	TooSlow Kind = "too slow"
	// Unsupported means that the code is written for a course year or a Go release that this installation doesn't
	// support. The code may be correct.
	Unsupported Kind = "unsupported"
	// Toolchain means that Go is missing on this machine, too old, or broken.
	Toolchain Kind = "toolchain"
	// Detector means that Go works, but the race detector can't be used with this Go release or this program.
	Detector Kind = "detector"
	// Internal means a bug in the grader, or a problem with this machine.
	Internal Kind = "internal"
)

// Student reports whether the submitted code caused the failure, as opposed to the choice of folder or the machine.
func (k Kind) Student() bool { return k == Refused || k == Compile || k == TooSlow }

// Problem is one mistake, with advice on how to fix it.
type Problem struct {
	// File is relative to the student's folder, with slashes. It is "" if no single file is the cause.
	File   string    `json:"file,omitempty"`
	Line   int       `json:"line,omitempty"` // starts at 1; 0 means the whole file
	Col    int       `json:"col,omitempty"`  // in bytes, starts at 1; 0 means the whole line
	Reason i18n.Text `json:"reason"`
	Advice i18n.Text `json:"advice,omitzero"`
}

// Pos returns the position as file:line:col, without the parts that are unknown.
func (p Problem) Pos() string {
	s := p.File
	if s != "" && p.Line > 0 {
		s += fmt.Sprintf(":%d", p.Line)
		if p.Col > 0 {
			s += fmt.Sprintf(":%d", p.Col)
		}
	}
	return s
}

func (p Problem) String() string {
	var b strings.Builder
	if pos := p.Pos(); pos != "" {
		b.WriteString(pos + ": ")
	}
	b.WriteString(p.Reason.En)
	if !p.Advice.IsZero() {
		b.WriteString("\n" + p.Advice.En)
	}
	return strings.ReplaceAll(b.String(), "\n", "\n    ")
}

// Error explains why a submission can't be compiled. It contains at least one problem.
type Error struct {
	Kind     Kind      `json:"kind"`
	Problems []Problem `json:"problems"`
	// More is the number of problems that were omitted because of Limits.Problems.
	More int `json:"more,omitempty"`
	// Unrecognized is set if the folder contains Go code, but the grader can't find the lab's packages in it, or if
	// Kind is Unsupported. The work may still be correct, so it is left ungraded instead of getting 0 points.
	Unrecognized bool `json:"unrecognized,omitempty"`
	// Edition is the detected year of MIT's course, with the Go module's name. It is nil if the error occurred before
	// they were known.
	Edition *Edition `json:"edition,omitempty"`

	// Cause is the underlying error, such as context.Canceled, or nil.
	Cause error `json:"-"`
}

// Error lists the problems in English. Each problem starts on a new line, and its advice is indented below it.
func (e *Error) Error() string {
	var b strings.Builder
	for i, p := range e.Problems {
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(p.String())
	}
	if e.More > 0 {
		fmt.Fprintf(&b, "\n... and %d more", e.More)
	}
	return b.String()
}

// Unwrap returns e.Cause.
func (e *Error) Unwrap() error { return e.Cause }

// fail returns an Error with one problem that belongs to no file.
func fail(k Kind, cause error, reason, advice i18n.Text) *Error {
	return &Error{Kind: k, Problems: []Problem{{Reason: reason, Advice: advice}}, Cause: cause}
}

// unrecognizedError returns the Error for a folder structure that the grader doesn't recognize.
func unrecognizedError(reason, advice i18n.Text) *Error {
	e := fail(Usage, nil, reason, advice)
	e.Unrecognized = true
	return e
}

// unsupportedError returns an Error of the kind Unsupported.
func unsupportedError(p Problem) *Error {
	return &Error{Kind: Unsupported, Problems: []Problem{p}, Unrecognized: true}
}

// problems collects up to max distinct problems, and counts the rest.
type problems struct {
	max  int
	list []Problem
	more int // number of problems that did not fit into list
}

func (ps *problems) add(p Problem) {
	if slices.Contains(ps.list, p) {
		return
	}
	if len(ps.list) >= ps.max {
		ps.more++
		return
	}
	ps.list = append(ps.list, p)
}

// err returns the collected problems as an *Error, sorted by position, or nil.
func (ps *problems) err(k Kind) error {
	if len(ps.list) == 0 {
		return nil
	}
	slices.SortStableFunc(ps.list, func(a, b Problem) int {
		return cmp.Or(strings.Compare(a.File, b.File), a.Line-b.Line, a.Col-b.Col)
	})
	return &Error{Kind: k, Problems: ps.list, More: ps.more, Unrecognized: k == Unsupported}
}
