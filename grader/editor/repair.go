package editor

import (
	"go/parser"
	"go/scanner"
	"go/token"
	"regexp"
	"strings"
)

// After a syntax error, Go's parser often skips the functions that follow. repair blanks
// the lines of a file that cause errors, or else the declaration that has them. The line
// with the hole stays. Positions stay the same.
func repair(text string) string {
	lines := strings.SplitAfter(text, "\n")
	start := 0
	for i := 1; i <= len(lines); i++ {
		if i == len(lines) || declarationStart.MatchString(lines[i]) {
			repairDeclaration(lines[start:i])
			start = i
		}
	}
	return strings.Join(lines, "")
}

var declarationStart = regexp.MustCompile(`^(const|func|import|type|var)\b`)

func repairDeclaration(lines []string) {
	count, line := syntaxErrors(lines)
	for count > 0 {
		// An unfinished line is often noticed on the next one.
		best := -1
		bestCount := count
		bestLine := 0
		for _, i := range []int{line, line - 1} {
			if i < 1 || i >= len(lines) || strings.Contains(lines[i], cursorMarker) {
				continue
			}
			old := lines[i]
			lines[i] = blank(old)
			if n, next := syntaxErrors(lines); n < bestCount {
				best = i
				bestCount = n
				bestLine = next
			}
			lines[i] = old
		}
		if best < 0 {
			break
		}
		lines[best] = blank(lines[best])
		count = bestCount
		line = bestLine
	}
	if count > 0 && !strings.Contains(strings.Join(lines, ""), cursorMarker) {
		for i := range lines {
			lines[i] = blank(lines[i])
		}
	}
}

// syntaxErrors returns the number of errors in declarations, and the line of the first, from 0.
func syntaxErrors(lines []string) (count, line int) {
	text := strings.Join(lines, "")
	if !strings.HasPrefix(strings.TrimSpace(text), "package ") && !strings.Contains(text, "\npackage ") {
		text = "package p;" + text
	}
	_, err := parser.ParseFile(token.NewFileSet(), "", text, parser.AllErrors|parser.SkipObjectResolution)
	list, _ := err.(scanner.ErrorList)
	if len(list) == 0 {
		return 0, 0
	}
	return len(list), list[0].Pos.Line - 1
}

// blank replaces everything but line ends by spaces.
func blank(line string) string {
	out := []byte(line)
	for i, c := range out {
		if c != '\n' {
			out[i] = ' '
		}
	}
	return string(out)
}
