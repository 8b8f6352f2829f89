package report

// This file writes the short explanation of a failure: what went wrong, the code that ran, and what to do next. Which
// sections it has depends on what is known about the failure, and never on their length.

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/internal/explain/opening"
	"github.com/raftlab/raftlab/internal/explain/ranking"
	"github.com/raftlab/raftlab/internal/explain/wording"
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
	brief.writeBrief(ranking.Problem{Example: t}, true)
}

// writeBrief explains the failure of p.Example, below a heading with p.Title. Unless isComplete is set, it omits a
// symptom that only restates the cause.
func (r *Report) writeBrief(p ranking.Problem, isComplete bool) {
	f, o := r.openBrief(p.Example)
	r.writeBriefStory(p, f, isComplete)
	r.writeCode(f, o.Code)
	r.writeLockHolder(f, o.Code)
	if f.Property == string(check.NoPanic) {
		r.writeStack(f, o.Code)
	}
	r.writeClues(f, o, true)

	r.printf("\n")
	r.writeHints(f)
	r.writeCommand(r.msg.moreDetails, r.replayCommand(p.Example))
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

// writeBriefStory writes the sentences below the heading of p.
func (r *Report) writeBriefStory(p ranking.Problem, f *grader.Failure, isComplete bool) {
	story := *f
	if !isComplete && failsAtItsCause(f) && p.Title != f.Cause.What {
		// The cause takes the symptom's place, so that the name of the failed check follows it.
		story.Message = i18n.New(strings.TrimSuffix(f.Cause.What.En, "."), strings.TrimSuffix(f.Cause.What.Zh, "。"))
		story.Cause = nil
	}
	r.writeStory(&story, p.Title, brokenProperty(f))
	if !p.IsNoteRepeated && f.Property != string(check.NoPanic) { // a panic's stack has the place
		r.writeSentence(p.Note, r.style.plain)
	}
}

// failsAtItsCause reports whether a check of Raft failed at the very step that broke a rule. The symptom then only
// restates the cause, unless it also describes the fault of a round.
func failsAtItsCause(f *grader.Failure) bool {
	c := f.Cause
	isSameStep := c.IsProven() && c.Server == f.Server && c.Time == f.Time
	return isSameStep && ranking.HasSentence(f) && f.Kind == check.Safety && f.Round == 0 && !ranking.IsInService(f)
}

// writeClues writes the sections that the cause of f and its code leave a need for. Without withHistory, the caller
// writes the history of a key.
func (r *Report) writeClues(f *grader.Failure, o opening.Opening, withHistory bool) {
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
		if withHistory {
			r.writeKeyHistory(f.KeyHistory)
		}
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

// brokenProperty names the failed check if the student can look it up. Other names, such as "No Panic", only negate
// the message, so a short explanation omits them.
func brokenProperty(f *grader.Failure) i18n.Text {
	if f.Unfinished || (f.Kind != check.Safety && !wording.CitesPaper(f)) {
		return i18n.Text{}
	}
	return opening.Of(f).Property
}

// writeStory writes the cause of f and its symptom, each with its time. It omits the one that is the heading. The
// name of a property, if given, follows the symptom.
func (r *Report) writeStory(f *grader.Failure, heading, property i18n.Text) {
	_, style := r.describeKind(f.Kind)
	hasCause := ranking.HasSentence(f) && !isCauseInHistory(f) && f.Cause.What != heading
	writeEvent := func(at sim.Time, what i18n.Text, style func(...any) string) {
		label := ""
		if hasCause && !f.Unfinished {
			label = padLeft(formatMilliseconds(at), len(formatMilliseconds(f.Time))) + "  "
		}
		r.writeText("  "+label, r.localize(what), style)
	}

	if !r.hasListedWithheld {
		r.writeWithheld(opening.Withheld(f))
	}
	if hasCause {
		writeEvent(f.Cause.Time, f.Cause.What, r.style.plain)
	}
	if f.Message != heading || width(r.localize(heading)) > maxTextWidth {
		symptom := f.Message
		if !property.IsZero() {
			symptom = i18n.Sprintf("%v (%v)", "%v。未通过的检查：%v", symptom, property)
		}
		writeEvent(f.Time, symptom, style)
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

	r.writeText("", fmt.Sprintf(r.msg.firstCause, fullName(t)), r.style.bad)
	r.writeStory(&f, i18n.Text{}, i18n.Text{})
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
	r.writeOutputHeading(fmt.Sprintf(r.msg.printedBy, r.nodeName(c.Server, f.Servers)))
	r.writeBlock(strings.Join(c.Prints, "\n"), len(c.Prints), true)
	return true
}
