package view

// This file decides which line a report marks, and which code it keeps in view. Only a grader.Place is marked or cited,
// because the run proves its label. The other functions here only order and group quotes, and claim nothing.

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/sim"
)

// PlaceOf returns the statement that the explanation of f is about, or nil.
func PlaceOf(f *grader.Failure) *grader.Place {
	c := cmp.Or(f.Cause, new(grader.Cause))
	switch {
	case c.Place != nil:
		return c.Place
	case c.Omission != nil, !c.What.IsZero():
		return nil // the history's place would seem to belong to the cause's sentence
	}
	return historyPlace(f)
}

// historyPlace returns the place in the history of f's key, unless a short explanation omits that history.
func historyPlace(f *grader.Failure) *grader.Place {
	if f.KeyHistory == nil || ShowsStall(f) {
		return nil
	}
	return f.KeyHistory.Place
}

// PlaceLine returns the line of p without its text, or nil if p is nil.
func PlaceLine(p *grader.Place) *Line {
	if p == nil {
		return nil
	}
	l := &Line{File: p.File, Line: p.Line, Function: p.Function}
	l.mark(p)
	return l
}

// mark makes l the line of the place p.
func (l *Line) mark(p *grader.Place) {
	l.IsPlace, l.Panics = true, p.Verb == grader.Panics

	// After a label such as "skips reply.Success = true", the condition's outcome would look like the assigned value.
	outcome, values, _ := strings.Cut(l.Note.En, ", ")
	if p.Verb == grader.Skips && slices.Contains([]string{"true", "false"}, outcome) {
		l.Note, l.hasValues = i18n.Verbatim(values), values != ""
		l.label(i18n.Sprintf("is %s, and %v", "为 %s，%v", outcome, p.Label))
		return
	}
	l.label(p.Label)
}

// label begins the note of l with a text, which replaces a role. The values follow, so that no view cuts the text off.
func (l *Line) label(text i18n.Text) {
	if l.hasValues {
		text = i18n.Sprintf("%v (%v)", "%v（%v）", text, l.Note)
	}
	l.Note = text
}

// notePanic labels the line at which f panics, if its cause is an earlier step. The line gets no mark, because the
// explanation is about that step.
func notePanic(quotes []Quote, f *grader.Failure) {
	if p := PlaceOf(f); f.Property != string(check.NoPanic) || (p != nil && p.String() == f.Code) {
		return
	}

	// The line may also have run earlier without a panic, so the label names the time.
	label := i18n.Sprintf("panics at %.3f s", "在 %.3f s 发生 panic", float64(f.Time)/float64(sim.Second))
	for _, q := range quotes {
		for _, lines := range [][]Line{q.Lines, q.Whole} {
			if i := slices.IndexFunc(lines, func(l Line) bool { return l.Place() == f.Code }); i >= 0 {
				lines[i].label(label)
			}
		}
	}
}

// isAt reports whether l is the line of p, which may be nil.
func (l Line) isAt(p *grader.Place) bool { return p != nil && l.File == p.File && l.Line == p.Line }

// indexOf returns the index of the line of p, or -1. p may be nil.
func indexOf(lines []Line, p *grader.Place) int {
	return slices.IndexFunc(lines, func(l Line) bool { return l.isAt(p) })
}

// markIn marks the line of p, if it is among the lines.
func markIn(lines []Line, p *grader.Place) {
	if i := indexOf(lines, p); i >= 0 {
		lines[i].mark(p)
	}
}

// quoteWith returns the index of the quote in which p happened, or -1. Other quotes may have the same line, but the
// label need not be true of them: for example, a condition has another outcome there. p may be nil.
func quoteWith(quotes []Quote, p *grader.Place) int {
	hasLine := func(q Quote) bool { return indexOf(q.Lines, p) >= 0 }
	if i := slices.IndexFunc(quotes, func(q Quote) bool { return hasLine(q) && q.time == p.Time }); i >= 0 {
		return i
	}

	// The paths of a history have no times. An earlier path shows the rightful step that the last one repeats.
	for i, q := range slices.Backward(quotes) {
		if hasLine(q) {
			return i
		}
	}
	return -1
}

// keep protects the statement of p from being cut.
func (q Quote) keep(p *grader.Place) {
	at := indexOf(q.Lines, p)
	if at < 0 {
		return
	}

	rank := q.Lines[at].rank // all lines of a statement have the same one, unless it is 0
	for i, l := range q.Lines {
		if i == at || (rank > 1 && l.rank == rank) {
			q.Lines[i].rank, q.Lines[i].isDetail = 1, false
		}
	}
}

// MarkedLines returns the lines of c together with its place, for a view that has no room for paths. c may be nil.
func MarkedLines(c *grader.Cause) []Line {
	if c == nil {
		return nil
	}
	lines := linesAndPlace(c)
	markIn(lines, c.Place)
	return lines
}

// linesAndPlace returns the lines that the quotes of c must contain.
func linesAndPlace(c *grader.Cause) []Line {
	lines := CauseLines(c)
	if p := c.Place; p != nil && indexOf(lines, p) < 0 {
		lines = append(lines, Line{File: p.File, Line: p.Line, Function: p.Function})
	}
	return lines
}

// Missing returns the sentence about the code that c found missing, unless c.What contains it. c may be nil.
func Missing(c *grader.Cause) i18n.Text {
	if c == nil || c.Omission == nil || strings.Contains(c.What.En, c.Omission.What.En) {
		return i18n.Text{}
	}
	return c.Omission.What
}

// InFunction returns a text such as "raft/raft.go, in readPersist", for code that has no line to cite.
func InFunction(file, function string) i18n.Text {
	if function == "" {
		return i18n.Verbatim(file)
	}
	return i18n.Sprintf("%s, in %s", "%s，%s 中", file, function)
}

// Focus returns the position of the quoted line that must stay in view, such as "raft/raft.go:42", or "" if there is no
// code. It is the place if f has one.
func Focus(f *grader.Failure, quotes []Quote) string {
	if p := PlaceOf(f); p != nil {
		return p.String()
	}
	if p := historyPlace(f); p != nil && CauseLines(f.Cause) == nil {
		return p.String()
	}
	if leads := Leads(f); leads != nil {
		return leads[0].Place()
	}
	if stop := StoppedAt(f); stop != "" {
		return stop
	}

	lines := Lines(quotes)
	if i := slices.IndexFunc(lines, func(l Line) bool { return l.rank == 1 }); i >= 0 {
		return lines[i].Place()
	}
	return ""
}

// Leads returns the lines of f's cause, or else those of a flood's path or of the history of its key. The paths of a
// stall replace that history, which may be about another server.
func Leads(f *grader.Failure) []Line {
	lines := CauseLines(f.Cause)
	switch {
	case lines != nil:
	case !ShowsStall(f):
		lines = historyLines(f)
	case isFlood(f):
		lines = mainLines(pathsOf(f.Activity[0], nil)...)
	}
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.rank, b.rank) })
	return lines
}

// Subject returns the position of the code that a sentence about f describes, or "" if the code is quoted without one.
// It tells a search whether more evidence would help. It may be a bystander, so reports never print it.
func Subject(f *grader.Failure) string {
	lines := Leads(f)
	isFromHistory := CauseLines(f.Cause) == nil && !ShowsStall(f)
	switch {
	case lines == nil:
		return StoppedAt(f)
	case isFromHistory && (conclusion(f).IsZero() || lines[0].rank > 1):
		return ""
	case !isFromHistory && hasOnlyLines(f):
		return ""
	}
	return lines[0].Place()
}

// hasOnlyLines reports whether the cause of a service's failure has no sentence, and only shows the code that waited or
// answered.
func hasOnlyLines(f *grader.Failure) bool {
	c := f.Cause
	waitedOrAnswered := c.Is(grader.CauseStall) || c.Is(grader.CauseAnswer)
	return f.Servers > 0 && waitedOrAnswered && c.What.IsZero()
}

// StoppedAt returns the position at which the program was stopped, or "" if that says nothing about the failure. Busy
// clerks make Raft do most of a service's work, so the budget for work usually runs out in a correct Raft.
func StoppedAt(f *grader.Failure) string {
	isInRaft := courseyear.IsFolderOf(path.Base(path.Dir(f.Code)), "raft")
	if f.Servers > 0 && f.Property == string(check.Work) && isInRaft {
		return ""
	}
	return f.Code
}
