package view

// This file decides whether two findings show the same mistake. Failures and advice are grouped by the same key, so a
// step that fails a test is not listed as a warning too.

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// MistakeKey identifies the mistake behind f by its rule and its function, or by the place and the caller of a panic or
// an exit. It ignores a rule's line within the function, because two runs can break a rule at different lines for one
// reason. A cause without lines has only its rule. Rules with one title count as the same. The key is "" if nothing is
// known about the cause. The key of several mistakes consists of all their keys.
func MistakeKey(f *grader.Failure) string {
	if isBareStop(f) {
		return f.Code + " " + Caller(f) // different bugs can fail in the same helper
	}
	if f.Cause != nil {
		var keys []string
		for _, c := range f.Causes() {
			keys = append(keys, CauseKey(c))
		}
		return strings.Join(keys, ", ")
	}
	if leads := Leads(f); leads != nil { // only the history of a key quotes code
		return f.Property + " " + functionOf(leads[0])
	}
	return ""
}

// CauseKey is like MistakeKey, for a cause that belongs to no failure.
func CauseKey(c *grader.Cause) string {
	if lines := CauseLines(c); lines != nil {
		return requirement(c) + " " + functionOf(lines[0])
	}
	return requirement(c)
}

// functionOf identifies the function of l. If that is unknown, the line stands in.
func functionOf(l Line) string {
	if l.Function == "" {
		return l.Place()
	}
	return l.File + " " + l.Function
}

// isBareStop reports whether f is a panic or an exit whose cause only shows where the program stopped.
func isBareStop(f *grader.Failure) bool {
	c := f.Cause
	lines := CauseLines(c)
	if lines == nil || !c.What.IsZero() || lines[0].Place() != f.Code {
		return false
	}
	return c.Kind == grader.CauseStop || f.Property == string(check.NoPanic)
}

// Caller returns the place of the call that led to a panic or an exit, or "" if the stack has no such frame. The second
// line of a cause can also be an assignment that explains a bad index.
func Caller(f *grader.Failure) string {
	if !isBareStop(f) || len(f.Cause.Lines) < 2 || f.Cause.Lines[1].Role != grader.CallerRole {
		return ""
	}
	return f.Cause.Lines[1].Place()
}

// Title returns a heading for f. It names the mistake only if that is proven, and otherwise states what was observed.
func Title(f *grader.Failure) i18n.Text {
	c := f.Cause
	summary := Summarize(c)
	switch isCertain := c.IsProven() || c.Is(grader.CauseStall); {
	case len(f.Also) > 0: // a heading would single out one of the mistakes
	case c.IsProven() && summary.ID != "":
		return summary.Title
	case isCertain && !c.What.IsZero():
		return c.What
	}
	return f.Message
}
