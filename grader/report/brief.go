package report

// This file writes the short explanation of a failure: what went wrong, the code that ran, and what to do next.

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// briefOutputLines limits the program's output in a short explanation.
const briefOutputLines = 3

// Brief writes a short explanation of a test's failure, about one screen long.
func (r *Report) Brief(t *grader.TestResult) {
	brief := *r
	brief.brief = true
	brief.writeFailureHeading(t)
	brief.writeWords("", view.FailureProblem(t))
	brief.writeBrief(t)
	brief.Suggest(r.replayCommand(t))
}

// writeBrief writes the sections of a short explanation between its words and its commands.
func (r *Report) writeBrief(t *grader.TestResult) {
	f := t.Failure
	s := r.sectionsOf(f, false)
	r.writeCode(f, s.code)
	r.writeEncoding(f)
	r.writeClues(f, s)

	r.printf("\n")
	r.writeHints(f)
	r.writeProperty(f)
}

// writeClues writes the sections of a short explanation other than its words, its code and its hints.
func (r *Report) writeClues(f *grader.Failure, s sections) {
	r.writeLockHolder(f, s.code)
	if s.hasStack {
		r.writeStack(f, s.code)
	}
	if s.hasDifference {
		r.writeDifference(f)
	}
	r.writeWaits(s.waits, f.Servers, false)
	if s.history != nil {
		r.writeKeyHistory(s.history)
	}
	if s.hasTimeline {
		r.writeTimelineSection(f, s.steps)
	}
	if s.hasVariables {
		r.writeVariables(f)
	}

	r.writeCausePrints(f)
	if s.hasOutput {
		r.writeOutput(f, briefOutputLines)
	}
	if observation := view.Observation(f); !observation.IsZero() {
		r.writeEvidence(observation)
	}
}

// writeWords writes what the check saw in the failure of p.Example, and what went wrong if that is known. The label
// precedes the check's message, and is empty below a heading with the test's name.
func (r *Report) writeWords(label string, p view.Problem) {
	f := p.Example.Failure
	if !r.hasListedWithheld {
		r.writeWithheld(view.Withheld(f))
	}

	// The quoted code has the function and the callers, so the words name only the line.
	if p.Line != nil {
		p.Where = i18n.Verbatim(p.Line.Place())
	}
	isList := len(f.Also) > 0
	if isList {
		p.Where = i18n.Text{} // each item has its place
	}
	message := r.localize(f.Message)
	if label != "" && !r.opts.Verbose { // a panic's text can have any length, and would push the code off the screen
		message = truncate(strings.Join(strings.Fields(message), " "), 2*maxTextWidth)
	}
	r.writeFinding(label, message, p)

	switch {
	case isList:
		r.writeList(f)
	case p.IsNoteRepeated:
	case f.Unfinished && view.HasSentence(f):
		r.writeSentence(f.Cause.What, r.style.plain)
	case view.HasSentence(f):
		at := wording.Milliseconds(f.Cause.Time)
		r.writeSentence(i18n.Sprintf("At %s: %v", "%s 时：%v", at, f.Cause.What), r.style.plain)
	default:
		r.writeSentence(view.OpeningOf(f).Conclusion, r.style.plain)
	}
	if !isList {
		r.writeSentence(view.Missing(f.Cause), r.style.plain)
	}
	for _, note := range view.Notes(f) {
		r.writeSentence(note, r.style.plain)
	}
}

// writeWithheld writes the result of [view.Withheld].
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
	f := t.Failure
	r.writeText("", r.tr("%s fails. The full report follows.",
		"%s 未通过。完整的报告稍后给出。", t.ID()), r.style.bad)
	r.writeWords("", view.FailureProblem(t))
	if len(f.Also) == 0 { // the words of a list have its lines
		r.quote("  ", view.MarkedLines(f.Cause))
	}
	if f.KeyHistory != nil && !view.HasLines(f) && !f.Unfinished {
		r.writeKeyHistory(f.KeyHistory)
	}
}

// writeCausePrints writes the last lines that the server printed up to the cause of f.
func (r *Report) writeCausePrints(f *grader.Failure) {
	if !hasCausePrints(f) {
		return
	}
	c := f.Cause
	r.writeOutputHeading(r.tr("Output of %s up to that step", "%s 到这一步为止的输出", r.nodeName(c.Server, f.Servers)))
	r.writeBlock(strings.Join(c.Prints, "\n"), len(c.Prints), true)
}
