package table

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Safe returns text for a cell of a spreadsheet. It puts an apostrophe before a possible formula,
// replaces control characters with spaces, and cuts text at the length that spreadsheets accept.
func Safe(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, "?"))
	if len(s) > 2000 {
		s = strings.ToValidUTF8(s[:2000], "") + "…"
	}
	t := strings.TrimLeft(s, " ")
	if t == "" || t == "-" { // Moodle's "never"
		return s
	}
	const formulaSigns = "=+-@|%＝＋－＠"
	if first, _ := utf8.DecodeRuneInString(t); strings.ContainsRune(formulaSigns, first) {
		return "'" + s
	}
	return s
}
