package wording

// This file adapts text that is already laid out, such as a help page, to a narrower terminal.

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Fit wraps each line of text that is wider than n columns. A line may be a table row, with two or more spaces between
// its cells. It then continues below one of the cells. Words stay whole, so that a long path can still be clicked.
func Fit(text string, n int) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		line = strings.ReplaceAll(line, "\t", "        ")
		if Width(line) > n {
			lines[i] = fitLine(line, n)
		}
	}
	return strings.Join(lines, "\n")
}

// cellAndGap matches a cell of a table row, with the spaces after it.
var cellAndGap = regexp.MustCompile(`[^ ]+(?: [^ ]+)* *`)

func fitLine(line string, n int) string {
	cells := cellAndGap.FindAllString(line, -1)
	indent := len(line) - len(strings.TrimLeft(line, " "))
	if len(cells) > 0 { // give up indentation that leaves no room for the first word
		indent = max(0, min(indent, n-trimmedWidth(SplitWords(cells[0])[0])))
	}
	hang := hangingIndent(indent, cells, n)

	out, column := []byte(line[:indent]), indent
	for _, cell := range cells {
		// Keep a cell in one piece if it fits on the next line.
		pieces := []string{cell}
		if hang+trimmedWidth(cell) > n || len(out) == indent {
			pieces = SplitWords(cell)
		}
		for _, piece := range pieces {
			if w := trimmedWidth(piece); column+w > n && len(out) > indent {
				for out[len(out)-1] == ' ' {
					out = out[:len(out)-1]
				}
				column = max(0, min(hang, n-w))
				out = append(out, "\n"+strings.Repeat(" ", column)...)
			}
			out = append(out, piece...)
			column += Width(piece)
		}
	}
	return strings.TrimRight(string(out), " ")
}

// hangingIndent returns the column at which a wrapped line continues: below the last cell that leaves enough room.
func hangingIndent(indent int, cells []string, n int) int {
	const minRoom = 32
	if indent == 0 && len(cells) == 1 {
		return 0 // prose
	}

	hang, column := indent+4, indent
	for i, cell := range cells {
		// A description may take several lines, but a cell that follows it should stay in one piece.
		laterCellsFit := !slices.ContainsFunc(cells[i+1:], func(c string) bool { return column+trimmedWidth(c) > n })
		if column > indent && column <= n-minRoom && laterCellsFit {
			hang = column
		}
		column += Width(cell)
	}
	return hang
}

func trimmedWidth(s string) int { return Width(strings.TrimRight(s, " ")) }

// Reflow is like Fit, but for prose whose paragraphs already have line breaks. If a paragraph is too wide, Reflow first
// joins its lines. Indented lines belong to no paragraph.
func Reflow(text string, n int) string {
	var out []string
	for lines := strings.Split(text, "\n"); len(lines) > 0; {
		end := slices.IndexFunc(lines, func(l string) bool { return l == "" || l[0] == ' ' || l[0] == '\t' })
		if end < 0 {
			end = len(lines)
		}
		paragraph := lines[:max(end, 1)]
		lines = lines[len(paragraph):]

		if slices.ContainsFunc(paragraph, func(l string) bool { return Width(l) > n }) {
			paragraph = []string{joinLines(paragraph)}
		}
		out = append(out, paragraph...)
	}
	return Fit(strings.Join(out, "\n"), n)
}

// joinLines puts a space between lines, except between Chinese characters and after Chinese punctuation.
func joinLines(lines []string) string {
	text := lines[0]
	for _, line := range lines[1:] {
		last, _ := utf8.DecodeLastRuneInString(text)
		next, _ := utf8.DecodeRuneInString(line)
		if runeWidth(last) < 2 || (runeWidth(next) < 2 && !isClosingPunctuation(last)) {
			text += " "
		}
		text += line
	}
	return text
}
