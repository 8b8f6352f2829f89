package report

// This file writes the stack traces of a failure. It omits a trace that only repeats the source lines of the cause.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
)

// writeStack writes the stack of the goroutine that panicked or was stopped. `shown` are the source lines that the
// report has already quoted.
func (r *Report) writeStack(f *grader.Failure, shown []view.Quote) {
	lines := maxStackLines
	if f.Property == string(check.NoPanic) {
		lines = maxFullStackLines
	}
	r.writeStackSection(r.tr("Stack", "调用栈"), f.Stack, lines, shown)
}

// writeLockHolder writes the stack of the goroutine that holds the lock in a deadlock.
func (r *Report) writeLockHolder(f *grader.Failure, shown []view.Quote) {
	if f.Cause != nil {
		r.writeStackSection(r.tr("The goroutine that holds the lock",
			"持有锁的 goroutine"), f.Cause.Stack, maxFullStackLines, shown)
	}
}

func (r *Report) writeStackSection(title, stack string, lines int, shown []view.Quote) {
	if stack != "" && (r.omitsNothing() || !onlyRepeats(stack, shown)) {
		r.writeSection(title, "")
		r.writeBlock(stack, lines, false)
	}
}

// stackFrame matches the two lines of a frame in a stack trace. The groups are the function and "file:line".
var stackFrame = regexp.MustCompile(`(?m)^(.*)\n\t(.+\.go:\d+)`)

// onlyRepeats reports whether a stack trace adds nothing to the given source lines. It ignores the go statement that
// created the goroutine, and the library functions that the innermost of those lines called.
func onlyRepeats(stack string, shown []view.Quote) bool {
	// A failure's message has only the first line of a panic's text. Go itself adds the line about the signal.
	text, _, _ := strings.Cut(stack, "goroutine ")
	text, _, _ = strings.Cut(text, "[signal ")
	if strings.Contains(strings.TrimSpace(text), "\n") {
		return false
	}

	repeats := false
	for _, frame := range stackFrame.FindAllStringSubmatch(stack, -1) {
		function, place := frame[1], frame[2]
		// A path has only the first line of a long statement, so the frame's function is enough.
		isQuoted := func(l view.Line) bool {
			return l.Place() == place || (l.Function != "" && strings.Contains(function, "."+l.Function+"("))
		}
		switch {
		case strings.HasPrefix(function, "created by "):
		case slices.ContainsFunc(view.Lines(shown), isQuoted):
			repeats = true
		case repeats: // a caller that the report doesn't show
			return false
		}
	}
	return repeats
}
