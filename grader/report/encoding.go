package report

// This file writes the Encode calls of a save next to the Decode calls of the restart that read it:
//
//	Server 0 saves its state at 1.204 s, and reads it at 1.950 s:
//	     Encode in persist  value  Decode in readPersist
//	* 1  rf.currentTerm     3      &vote → rf.votedFor
//	  2  rf.votedFor        1      &term → rf.currentTerm
//	Value 1 comes from rf.currentTerm, but readPersist reads it for rf.votedFor.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// writeEncoding writes the table of f's cause, if it has one.
func (r *Report) writeEncoding(f *grader.Failure) {
	if f.Cause == nil || f.Cause.Encoding == nil {
		return
	}
	e := f.Cause.Encoding

	rows := [][]string{{
		"", r.tr("Encode in %s", "%s 中的 Encode", e.Encoder), r.tr("value", "值"),
		r.tr("Decode in %s", "%s 中的 Decode", e.Decoder),
	}}
	for i, row := range e.Rows {
		decoded := row.Decoded
		if row.Skipped {
			decoded += " " + r.tr("(didn't run)", "（未执行）")
		}
		if row.Assigned != nil {
			decoded += " " + r.glyph.arrow + " " + strings.Join(row.Assigned, ", ")
		}
		rows = append(rows, []string{strconv.Itoa(i + 1), r.orNoCall(row.Encoded), row.Value, r.orNoCall(decoded)})
	}

	r.printf("\n")
	r.writeSentence(i18n.Sprintf("Server %d saves its state at %s, and reads it at %s:",
		"服务器 %d 在 %s 保存状态，在 %s 读取：", f.Cause.Server, wording.Milliseconds(e.Saved), wording.Milliseconds(e.Restarted)), r.style.bold)
	const indent = "    "
	for i, line := range alignCells(rows, r.opts.Width-len(indent)) {
		switch {
		case i == 0:
			r.printf("%s%s\n", indent, r.style.dim(line))
		case e.Rows[i-1].Differs:
			r.printf("  %s\n", r.style.found(differenceSign+" "+line))
		default:
			r.printf("%s%s\n", indent, line)
		}
	}
	r.writeSentence(e.Difference, r.style.plain)
}

// differenceSign points to the row with the first difference. It is not the mark of a place, because a row isn't a line.
const differenceSign = "*"

func (r *Report) orNoCall(call string) string {
	if call == "" {
		return r.tr("(no call)", "（没有调用）")
	}
	return call
}

// alignCells formats a table as lines of at most `room` columns. It cuts the widest cells until they fit.
func alignCells(rows [][]string, room int) (lines []string) {
	const gap = "  "
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = min(room, max(widths[i], width(sanitize(cell))))
		}
	}

	total := len(gap) * (len(widths) - 1)
	for _, w := range widths {
		total += w
	}
	for ; total > room; total-- {
		widths[slices.Index(widths, slices.Max(widths))]--
	}

	for _, row := range rows {
		var cells []string
		for i, cell := range row {
			cells = append(cells, pad(truncate(sanitize(cell), widths[i]), widths[i]))
		}
		lines = append(lines, strings.TrimRight(strings.Join(cells, gap), " "))
	}
	return lines
}
