package screen

// This file breaks colored text into the rows of a terminal.

import (
	"strings"

	"github.com/raftlab/raftlab/internal/wording"
)

// Escape sequences that set the style of the following text.
const (
	reverseOn  = "\x1b[7m"
	reverseOff = "\x1b[27m"
)

// A line is a line of text, with and without its colors.
type line struct{ colored, plain string }

// A span is a range of bytes in line.plain.
type span struct{ from, to int }

// splitLines always returns at least one line.
func splitLines(text string) (lines []line) {
	for colored := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		var plain strings.Builder
		for rest := colored; rest != ""; {
			var text string
			text, _, rest = cutColor(rest)
			plain.WriteString(text)
		}
		lines = append(lines, line{colored, plain.String()})
	}
	return lines
}

// cutColor cuts s around its first escape sequence, which must be one that sets a style.
func cutColor(s string) (before, color, after string) {
	start := strings.IndexByte(s, '\x1b')
	if start < 0 {
		return s, "", ""
	}
	end := start + strings.IndexByte(s[start:], 'm') + 1
	if end == start {
		return s[:start], "", ""
	}
	return s[:start], s[start:end], s[end:]
}

// wrap splits l into rows of at most the given number of columns, at spaces where possible. The rows after the first
// leave room for an indent. There is always at least one row.
func (l line) wrap(columns, indent int) (rows []span) {
	from, used, room := 0, 0, columns
	afterSpace := 0 // the start of the last word
	for i, r := range l.plain {
		n := wording.Width(string(r))
		for used+n > room && i > from {
			end := i
			// A word moves to the next row as a whole, unless that would leave most of this row empty.
			if r != ' ' && afterSpace > from && wording.Width(l.plain[afterSpace:i]) < room/2 {
				end = afterSpace
			}
			rows = append(rows, span{from, end})
			from, used, room = end, wording.Width(l.plain[end:i]), columns-indent
		}

		used += n
		if r == ' ' {
			afterSpace = i + 1
		}
	}
	return append(rows, span{from, len(l.plain)})
}

// format returns a part of l in its colors, with the highlights in reverse video. The highlights must be in order.
func (l line) format(part span, highlights []span) string {
	var b strings.Builder
	at := 0 // the position of `text` in l.plain
	for rest := l.colored; rest != "" && at <= part.to; {
		var text, color string
		text, color, rest = cutColor(rest)

		from, to := max(at, part.from), min(at+len(text), part.to)
		for _, h := range highlights {
			h.from, h.to = max(h.from, from), min(h.to, to)
			if h.from < h.to {
				b.WriteString(l.plain[from:h.from] + reverseOn + l.plain[h.from:h.to] + reverseOff)
				from = h.to
			}
		}
		if from < to {
			b.WriteString(l.plain[from:to])
		}

		b.WriteString(color) // even before the part, because a color lasts into the next row
		at += len(text)
	}
	return b.String()
}

// formatBar returns one full row in reverse video. It cuts a text that is too long.
func formatBar(text string, columns int) string {
	l := splitLines(" " + text + strings.Repeat(" ", columns))[0]
	end, used := len(l.plain), 0
	for i, r := range l.plain {
		used += wording.Width(string(r))
		if used > columns {
			end = i
			break
		}
	}
	return reverseOn + l.format(span{0, end}, nil)
}
