package editor

import (
	"go/parser"
	"go/scanner"
	"go/token"
	"regexp"
	"strings"
)

// repair returns the text of a Go file with the lines that cause syntax errors blanked out. Go's parser often skips
// the functions after an error, so the editor couldn't find them otherwise. The lines are overwritten with spaces,
// which keeps all byte offsets the same. Each top-level declaration is repaired separately.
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

// repairDeclaration overwrites lines of one declaration with spaces, as long as that reduces the number of syntax
// errors. It spares the line with the editor's cursor. If errors remain and the cursor is elsewhere, it overwrites the
// whole declaration.
func repairDeclaration(lines []string) {
	count, line := syntaxErrors(lines)
	for count > 0 {
		// Try blanking the line of the first error, and also the previous line, because the parser often notices an
		// unfinished statement only on the next line.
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

// syntaxErrors parses a part of a file, adding a package clause if necessary. It returns the number of errors, and the
// zero-based index of the line with the first error.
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

// blank replaces each byte of line, except for newlines, with a space.
func blank(line string) string {
	out := []byte(line)
	for i, c := range out {
		if c != '\n' {
			out[i] = ' '
		}
	}
	return string(out)
}
