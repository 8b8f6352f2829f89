package report

// This file writes the history of a service's failing key and of its shard (grader.KeyHistory).

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// writeKeyHistory writes the few rows of a history that matter most.
func (r *Report) writeKeyHistory(h *grader.KeyHistory) {
	short := grader.KeyHistory{Place: h.Place}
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

// writeWholeKeyHistory writes a table with the time, the actor and the event.
func (r *Report) writeWholeKeyHistory(h *grader.KeyHistory, withPlaces bool) {
	r.printf("\n")
	timeWidth, whoWidth := 0, 0
	for _, row := range h.Rows {
		timeWidth = max(timeWidth, len(wording.Milliseconds(row.Time)))
		whoWidth = max(whoWidth, width(r.localize(row.Who)))
	}
	r.writeSentence(h.Title, r.style.bold)

	const indent = "        "
	for i, row := range h.Rows {
		if row.Omitted > 0 {
			r.printf("%s%s\n", indent, r.style.dim(r.tr("… rows left out: %d", "…… 省略 %d 条记录", row.Omitted)))
		}
		r.writeHistoryRow(row, timeWidth, whoWidth, withPlaces)
		if !row.Mark.IsZero() {
			r.writeText(indent, r.localize(row.Mark), r.style.bad)
		}
		for _, detail := range row.Details {
			r.writeText(indent, r.localize(detail), r.style.plain)
		}
		r.quote("    ", r.linesToQuote(view.RowCode(h, i)))
	}

	for _, note := range h.Notes {
		r.writeText("    ", r.localize(note), r.style.plain)
	}
}

// writeHistoryRow writes an event, followed by the function of the code that isn't quoted.
func (r *Report) writeHistoryRow(row grader.KeyRow, timeWidth, whoWidth int, withPlaces bool) {
	mark, style := " ", r.style.plain
	if !row.Mark.IsZero() {
		mark, style = r.style.bad(r.glyph.mark), r.style.bold
	}
	what := r.formatNote(row.What)
	for _, l := range row.Lines {
		switch {
		case l.Text != "":
		case withPlaces:
			what += "  (" + l.Function + ", " + l.Place() + ")"
		default:
			what += r.localize(i18n.Sprintf("  (in %s)", "（%s 中）", l.Function))
		}
	}

	head := fmt.Sprintf("  %s %s  %s  ", mark, r.style.dim(padLeft(wording.Milliseconds(row.Time), timeWidth)),
		pad(sanitize(r.localize(row.Who)), whoWidth))
	indent := strings.Repeat(" ", 4+timeWidth+2+whoWidth+2)
	for _, l := range r.wrap(sanitize(what), max(r.opts.Width-len(indent), 20)) {
		r.printf("%s%s\n", head, style(l))
		head = indent
	}
}
