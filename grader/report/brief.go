package report

// This file writes the short explanation of a failure: what went wrong, the code that ran, and what to do next. Which
// sections it has depends on what is known about the failure, and never on their length.

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/opening"
	"github.com/raftlab/raftlab/grader/explain/ranking"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

const (
	// briefEvents is the length of a timeline that shows a request to a server, two resulting RPCs, and their replies.
	briefEvents = 5
	// briefOutputLines limits the program's output in a short explanation.
	briefOutputLines = 3
)

// Brief writes a short explanation of a test's failure, about one screen long.
func (r *Report) Brief(t *grader.TestResult) {
	brief := *r
	brief.brief = true
	brief.writeFailureHeading(t)
	brief.writeWords("", ranking.FailureProblem(t))
	brief.writeBrief(t)
}

// writeBrief writes the sections of a short explanation that follow its words.
func (r *Report) writeBrief(t *grader.TestResult) {
	f, o := r.openBrief(t)
	r.writeCode(f, o.Code)
	r.writeClues(f, o)

	r.printf("\n")
	r.writeHints(f)
	r.writeProperty(f)
	r.writeCommand(r.localize(moreDetailsLabel), r.replayCommand(t))
}

// openBrief returns a copy of t's failure without the details that a short explanation omits. It also returns the
// sentences and the quoted code with which that explanation begins.
func (r *Report) openBrief(t *grader.TestResult) (*grader.Failure, opening.Opening) {
	f := r.withRelevantEvents(t.Failure)
	o := opening.Of(f)
	if opening.ShowsStall(f) {
		f.KeyHistory = nil
	}
	return f, o
}

// writeClues writes the sections that the cause of f and its code leave a need for.
func (r *Report) writeClues(f *grader.Failure, o opening.Opening) {
	r.writeLockHolder(f, o.Code)
	if f.Property == string(check.NoPanic) {
		r.writeStack(f, o.Code)
	}

	isExplained := f.Unfinished || (ranking.HasSentence(f) && ranking.HasLines(f))
	hasEvents := len(f.Steps) > 0 || f.KeyHistory != nil
	if !o.Expected.IsZero() || !o.Found.IsZero() || (len(f.History) > 0 && !hasEvents) {
		r.writeDifference(f)
	}
	switch {
	case f.Cause.IsProven() && len(f.Cause.Paths) > 0 && f.Property != string(check.NoDeadlock):
		// The goroutines only wait as a result of the broken rule.
	case f.Servers == 0 && len(f.Activity) > 1:
		r.writeWaits(f.Activity[:1], f.Servers, false) // the other server is just the peer of the stuck one
	default:
		r.writeWaits(f.Activity, f.Servers, false)
	}

	switch {
	case f.KeyHistory != nil:
		r.writeKeyHistory(f.KeyHistory)
	case len(f.History) > 0, f.Servers > 0 && f.Kind == check.Safety:
		// A client's wrong result only makes sense together with all earlier operations.
		r.writeTimelineSection(f)
	case !isExplained && !opening.ShowsStall(f):
		// A stall's first events have the request that got stuck. Other failures follow from their last events.
		short := *f
		short.Steps = f.Steps[max(0, len(f.Steps)-briefEvents):]
		if f.Kind == check.Liveness {
			short.Steps = f.Steps[:len(short.Steps)]
		}
		r.writeTimelineSection(&short)
	}

	if r.opts.State || (o.Code == nil && !f.Unfinished && !hasEvents) {
		r.writeVariables(f)
	}

	hasPrints := r.writeCausePrints(f)
	if !isExplained && !hasPrints {
		r.writeOutput(f, briefOutputLines)
	}
	if !o.Observation.IsZero() {
		r.writeEvidence(o.Observation)
	}
}

// writeWords writes what the check saw in the failure of p.Example, and what went wrong if that is known. The label
// precedes the check's message, and is empty below a heading with the test's name.
func (r *Report) writeWords(label string, p ranking.Problem) {
	f := p.Example.Failure
	if !r.hasListedWithheld {
		r.writeWithheld(opening.Withheld(f))
	}

	// The quoted code has the function and the callers, so the words name only the line.
	if p.Line != nil {
		p.Where = i18n.Verbatim(p.Line.Place())
	}
	message := r.localize(f.Message)
	if label != "" && !r.opts.Verbose { // a panic's text can have any length, and would push the code off the screen
		message = truncate(strings.Join(strings.Fields(message), " "), 2*maxTextWidth)
	}
	r.writeFinding(label, message, p)

	switch {
	case p.IsNoteRepeated:
	case f.Unfinished && ranking.HasSentence(f):
		r.writeSentence(f.Cause.What, r.style.plain)
	case ranking.HasSentence(f):
		at := formatMilliseconds(f.Cause.Time)
		r.writeSentence(i18n.Sprintf("At %s: %v", "%s 时：%v", at, f.Cause.What), r.style.plain)
	default:
		r.writeSentence(opening.Of(f).Conclusion, r.style.plain)
	}
	for _, note := range opening.Notes(f) {
		r.writeSentence(note, r.style.plain)
	}
}

// writeWithheld writes the result of [opening.Withheld].
func (r *Report) writeWithheld(sentences []i18n.Text) {
	for i, s := range sentences {
		if i == 0 {
			r.writeSentence(s, r.style.bold)
		} else {
			r.writeText("    ", r.localize(s), r.style.plain)
		}
	}
}

// FirstCause briefly writes the cause of t's failure, so that the student can read it while other tests still run. It
// quotes single lines instead of paths, because only a text that fits on the screen can be erased again.
func (r *Report) FirstCause(t *grader.TestResult) {
	f := *t.Failure
	if ranking.HasLines(&f) || f.Unfinished {
		f.KeyHistory = nil
	}

	r.writeText("", r.tr("%s fails. The full report follows.",
		"%s 未通过。完整的报告稍后给出。", fullName(t)), r.style.bad)
	r.writeWords("", ranking.FailureProblem(t))
	r.quote("  ", opening.CauseLines(f.Cause))
	if f.KeyHistory != nil {
		r.writeKeyHistory(f.KeyHistory)
	}
}

// writeCausePrints writes the last lines that the server printed up to the cause of f. It reports whether there were
// any.
func (r *Report) writeCausePrints(f *grader.Failure) bool {
	c := f.Cause
	if c == nil || len(c.Prints) == 0 {
		return false
	}
	r.writeOutputHeading(r.tr("Output of %s up to that step", "%s 到这一步为止的输出", r.nodeName(c.Server, f.Servers)))
	r.writeBlock(strings.Join(c.Prints, "\n"), len(c.Prints), true)
	return true
}
