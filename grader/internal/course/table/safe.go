package table

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Safe escapes untrusted text for a spreadsheet cell. It puts an apostrophe before a possible formula, replaces
// control characters with spaces, and truncates the text to 2000 bytes.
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
	if t == "" || t == "-" { // Moodle writes "-" for "never", which must stay unescaped
		return s
	}
	const formulaSigns = "=+-@|%＝＋－＠"
	if first, _ := utf8.DecodeRuneInString(t); strings.ContainsRune(formulaSigns, first) {
		return "'" + s
	}
	return s
}
