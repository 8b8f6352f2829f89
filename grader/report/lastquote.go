package report

// This file arranges the code of an explanation for a terminal, so that the function with the focus is directly above
// the words. The focus is the failure's place, or else the line around which its code was quoted (view.Focus).

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// indexOfFocus returns the index of the line with IsFocus, or -1.
func indexOfFocus(lines []view.Line) int {
	return slices.IndexFunc(lines, func(l view.Line) bool { return l.IsFocus })
}

// takeFromHistory moves the code at the position `focus` from a key's history to the quotes, if only the history has
// it. It changes neither argument. h may be nil.
func takeFromHistory(h *grader.KeyHistory, quotes []view.Quote, focus string) (*grader.KeyHistory, []view.Quote) {
	if h == nil || indexOfFocus(view.Lines(quotes)) >= 0 {
		return h, quotes
	}
	i, code := view.FocusRow(h, focus)
	if i < 0 {
		return h, quotes
	}

	rest := *h
	rest.Rows = slices.Clone(h.Rows)
	rest.Rows[i].Lines = nil
	if slices.ContainsFunc(code.Lines, func(l view.Line) bool { return l.IsPlace }) {
		rest.Place = nil // another row with the same line must not inherit the mark
	}

	// The history may have left the screen, so the title repeats the row.
	row := h.Rows[i]
	code.Title = i18n.Sprintf("At %s, %v: %v", "%s 时，%v：%v", wording.Milliseconds(row.Time), row.Who, row.What)
	return &rest, append(slices.Clip(quotes), code)
}

// focusLast reorders quotes to end with the function that has the focus. Without one, they end with the first quote.
// The quotes after that one matter less and less, so they move to the front in reverse order.
func focusLast(quotes []view.Quote) []view.Quote {
	if len(quotes) == 0 {
		return nil
	}
	main := max(0, slices.IndexFunc(quotes, func(q view.Quote) bool { return indexOfFocus(q.Lines) >= 0 }))
	last := quotes[main]
	last.Lines, last.Whole = functionLast(last.Lines), functionLast(last.Whole)

	later := slices.Clone(quotes[main+1:])
	slices.Reverse(later)
	return slices.Concat(later, quotes[:main], []view.Quote{last})
}

// functionLast moves the lines under the same heading as the focus to the end.
func functionLast(lines []view.Line) []view.Line {
	at := indexOfFocus(lines)
	if at < 0 {
		return lines
	}

	from, to := at, at+1
	for from > 0 && lines[from].Continues(lines[from-1]) {
		from--
	}
	for to < len(lines) && lines[to].Continues(lines[to-1]) {
		to++
	}
	return slices.Concat(lines[:from], lines[to:], lines[from:to])
}

// fitAbove cuts the lines below the focus in a result of focusLast, until the focus fits on the screen together with
// the words. Earlier lines merely scroll away.
func (r *Report) fitAbove(words string, f *grader.Failure, quotes []view.Quote) []view.Quote {
	if len(quotes) == 0 || r.opts.Ending.Rows == 0 {
		return quotes
	}
	q := &quotes[len(quotes)-1]
	at := indexOfFocus(q.Lines)
	if at < 0 || !r.hasRoomForFocus(words, f, quotes) {
		return quotes // the reader has to scroll anyway, so a cut would only lose lines
	}

	for len(q.Lines) > at+1 && !r.fitsAbove(words, f, *q, q.Lines[at:]) {
		cut := q.Lines[len(q.Lines)-1]
		q.Lines = q.Lines[:len(q.Lines)-1]
		q.Lines[at].AlsoRan = slices.Concat([]string{strconv.Itoa(cut.Line)}, q.Lines[at].AlsoRan)
	}
	return quotes
}

// needsRoomOfHints reports whether the hints must leave the words, so that the failure or its line stays on the screen.
func (r *Report) needsRoomOfHints(words, withoutHints string, f *grader.Failure, quotes []view.Quote) bool {
	gainsRoomFor := func(quotes []view.Quote) bool {
		return !r.hasRoomForFocus(words, f, quotes) && r.hasRoomForFocus(withoutHints, f, quotes)
	}
	switch {
	case r.opts.Hints > 1: // the student has asked for them
		return false
	case len(f.Also) > 0: // the words of a list have its lines
		return gainsRoomFor(nil)
	}
	return gainsRoomFor(quotes) || gainsRoomFor(nil)
}

// hasRoomForFocus reports whether the words fit on the screen, together with the focus if the last quote has one.
func (r *Report) hasRoomForFocus(words string, f *grader.Failure, quotes []view.Quote) bool {
	if len(quotes) > 0 {
		last := quotes[len(quotes)-1]
		if at := indexOfFocus(last.Lines); at >= 0 {
			return r.fitsAbove(words, f, last, last.Lines[at:at+1])
		}
	}
	return r.countRows(words) <= r.opts.Ending.Rows // the empty first row stands for that of the shell's prompt
}

// fitsAbove reports whether some lines of q fit on the screen together with the words.
func (r *Report) fitsAbove(words string, f *grader.Failure, q view.Quote, lines []view.Line) bool {
	// The row of the heading stands for that of the shell's prompt.
	rest := view.Quote{Lines: lines, Whole: lines, Sends: q.Sends}
	code := r.render(func(r *Report) { r.writeCode(f, []view.Quote{rest}) })
	return r.countRows(strings.TrimPrefix(code, "\n")+words) <= r.opts.Ending.Rows
}

// colorCode matches the escape sequence that sets a text's style.
var colorCode = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// countRows returns the number of rows that a text takes in a terminal, which breaks a long command or path.
func (r *Report) countRows(text string) (rows int) {
	for line := range strings.Lines(colorCode.ReplaceAllString(text, "")) {
		rows += 1 + max(0, width(strings.TrimSuffix(line, "\n"))-1)/r.opts.Width
	}
	return rows
}
