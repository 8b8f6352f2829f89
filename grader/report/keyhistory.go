package report

// This file writes the history of a service's failing key and of its shard (grader.KeyHistory).

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/keyhistory"
	"github.com/raftlab/raftlab/grader/sim"
)

// writeKeyHistory writes the few rows of a history that matter most.
func (r *Report) writeKeyHistory(h *grader.KeyHistory) {
	short := grader.KeyHistory{Heading: h.Heading}
	for _, row := range h.Rows {
		if !row.Minor {
			row.Omitted = 0
			short.Rows = append(short.Rows, row)
		}
	}
	if len(short.Rows) == len(h.Rows) {
		r.writeWholeKeyHistory(h, true)
		return
	}
	short.Title = h.Title.Add(i18n.New(" (excerpt)", "（节选）"))
	r.writeWholeKeyHistory(&short, false)
}

// writeWholeKeyHistory writes the wrong step, if any, and a table with the time, the actor and the event.
func (r *Report) writeWholeKeyHistory(h *grader.KeyHistory, withPlaces bool) {
	r.printf("\n")
	timeWidth, whoWidth := 0, 0
	for _, row := range h.Rows {
		timeWidth = max(timeWidth, len(formatMilliseconds(row.Time)))
		whoWidth = max(whoWidth, width(r.localize(row.Who)))
		if !row.Mark.IsZero() && !h.Heading.IsZero() {
			r.writeText("  ", sanitize(r.localize(i18n.Sprintf("%v: %v", "%v：%v", h.Heading, row.Mark))), r.style.bold)
		}
	}
	r.writeText("  ", sanitize(r.localize(h.Title)), r.style.dim)

	const indent = "        "
	for _, row := range h.Rows {
		if row.Omitted > 0 {
			r.printf("%s%s\n", indent, r.style.dim(fmt.Sprintf(r.msg.omittedRows, row.Omitted)))
		}
		r.writeHistoryRow(row, timeWidth, whoWidth, withPlaces)
		if !row.Mark.IsZero() && h.Heading.IsZero() {
			r.writeText(indent, r.localize(row.Mark), r.style.bad)
		}
		for _, detail := range row.Details {
			r.writeText(indent, r.localize(detail), r.style.plain)
		}
		r.writeQuotedLines(row.Lines, indent)
	}

	for _, note := range h.Notes {
		r.writeText("    ", r.localize(note), r.style.plain)
	}
}

// writeHistoryRow writes an event, followed by the function of the code that isn't quoted.
func (r *Report) writeHistoryRow(row keyhistory.Row, timeWidth, whoWidth int, withPlaces bool) {
	mark, style := " ", r.style.plain
	if !row.Mark.IsZero() {
		mark, style = r.style.bad(r.glyph.mark), r.style.bold
	}
	what := strings.ReplaceAll(r.localize(row.What), "→", r.glyph.arrow)
	for _, l := range row.Lines {
		switch {
		case l.Text != "":
		case withPlaces:
			what += "  (" + l.Function + ", " + l.Place() + ")"
		default:
			what += r.localize(i18n.Sprintf("  (in %s)", "（%s 中）", l.Function))
		}
	}

	head := fmt.Sprintf("  %s %s  %s  ", mark, r.style.dim(padLeft(formatMilliseconds(row.Time), timeWidth)),
		pad(sanitize(r.localize(row.Who)), whoWidth))
	indent := strings.Repeat(" ", 4+timeWidth+2+whoWidth+2)
	for _, l := range r.wrap(sanitize(what), max(r.opts.Width-len(indent), 20)) {
		r.printf("%s%s\n", head, style(l))
		head = indent
	}
}

// writeQuotedLines writes code with its values. Only a function's first line has the file and the function's name.
func (r *Report) writeQuotedLines(lines []keyhistory.Line, indent string) {
	var previous keyhistory.Line
	for _, l := range lines {
		if l.Text == "" {
			continue
		}
		if l.File != previous.File || l.Function != previous.Function {
			head := i18n.Sprintf("%s, in %s", "%s，%s 中", l.Place(), l.Function)
			r.writeText(indent, sanitize(r.localize(head)), r.style.accent)
		}
		previous = l

		code := l.Text
		if !l.Values.IsZero() {
			code += "  // " + r.localize(l.Values)
		}
		number := fmt.Sprint(l.Line)
		for _, part := range wrap(sanitize(code), max(r.opts.Width-len(indent)-7, 20)) {
			r.printf("%s%s %s\n", indent, r.style.dim(padLeft(number, 4)+" "+r.glyph.bar), part)
			number = ""
		}
	}
}

// formatMilliseconds formats a time as precisely as the texts of a history do.
func formatMilliseconds(t sim.Time) string {
	return fmt.Sprintf("%.3f s", float64(t)/float64(sim.Second))
}
