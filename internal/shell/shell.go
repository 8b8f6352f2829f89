// Package shell quotes the names and paths in the commands that grade suggests.
//
// Users paste these commands, and a student chooses many of the names in them. So every name or path in a printed
// command goes through [Quote]. Go's %q is no substitute, because a shell runs the $(…) in a double-quoted word.
package shell

import (
	"regexp"
	"runtime"
	"strings"
	"unicode"
)

// Quote returns s as one word that the shells of this system take as text. It adds quotes only if they are needed.
//
// On Windows, some words have no spelling that is safe in both cmd.exe and PowerShell. Quote returns the placeholder
// NAME for these.
func Quote(s string) string { return quoteFor(runtime.GOOS, s) }

func quoteFor(system, s string) string {
	if system == "windows" {
		return quoteWindows(s)
	}
	return quoteUnix(s)
}

// PowerShell also takes typographic quotes for quotes.
const (
	singleQuotes = `'‘’‚‛`
	doubleQuotes = `"“”„`
)

// isPlain reports whether s needs no quotes, apart from its backslashes and percent signs.
func isPlain(s string) bool {
	isInvisible := func(r rune) bool { return !unicode.IsPrint(r) }
	return !strings.ContainsAny(s, " $`*?[]{}()<>|&;!#~^,"+singleQuotes+doubleQuotes) &&
		!strings.ContainsFunc(s, isInvisible) && !strings.HasPrefix(s, "@")
}

// endsSingleQuotes matches the characters that some shell doesn't take as text between single quotes. In fish, that
// includes a backslash before another backslash or a quote.
var endsSingleQuotes = regexp.MustCompile(`\\*[` + singleQuotes + `]|\\{2,}|\\$`)

// quoteUnix quotes s for sh and fish. PowerShell may split the result into several words, but runs nothing in it.
func quoteUnix(s string) string {
	switch {
	case isPlain(s) && !strings.Contains(s, `\`):
		return s
	case strings.ContainsAny(s, singleQuotes) && !strings.ContainsAny(s, "$`\\!"+doubleQuotes):
		return `"` + s + `"`
	}
	return "'" + endsSingleQuotes.ReplaceAllStringFunc(s, func(part string) string {
		return `'"` + strings.ReplaceAll(part, `\`, `\\`) + `"'`
	}) + "'"
}

// activeInDoubleQuotes matches the text that PowerShell or cmd.exe expands between double quotes, or that ends them. A
// dollar sign is harmless at the end of a regular expression, and in a path such as \\wsl$\Ubuntu.
var activeInDoubleQuotes = regexp.MustCompile("[`\r\n" + doubleQuotes + `]|\$[^\\/|)]|%.*%`)

// quoteWindows quotes s for cmd.exe and PowerShell.
func quoteWindows(s string) string {
	switch {
	case isPlain(s) && !strings.Contains(s, "%"):
		return s
	case !activeInDoubleQuotes.MatchString(s):
		// A backslash at the end, which PowerShell's completion adds to a folder, would escape the closing quote.
		backslashes := s[len(strings.TrimRight(s, `\`)):]
		return `"` + s + backslashes + `"`
	case !strings.ContainsAny(s, "&|<>^%\r\n"+singleQuotes+doubleQuotes):
		return "'" + s + "'" // cmd.exe keeps these quotes in the word, but finds nothing to run in it
	}
	return "NAME"
}
