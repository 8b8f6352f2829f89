package export

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits on texts, in bytes. Longer texts are cut, with a note.
const (
	maxLine  = 1 << 10  // a sentence in a table, an attribute, a title
	maxBlock = 64 << 10 // a long text
)

// safeLine returns text as a single line without control characters.
func safeLine(s string) string {
	s = sanitize(s)
	return strings.Join(strings.Fields(truncate(s, maxLine)), " ")
}

// safeBlock returns text with line breaks, but without other control characters.
func safeBlock(s string) string { return truncate(sanitize(s), maxBlock) }

// sanitize replaces invalid bytes and characters that would move a cursor, reverse the writing
// direction, or be invalid in XML.
func sanitize(s string) string {
	s = strings.ReplaceAll(strings.ToValidUTF8(s, "\ufffd"), "\r\n", "\n")
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return r
		case unicode.IsControl(r), unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp, unicode.Co, unicode.Noncharacter_Code_Point):
			return utf8.RuneError
		}
		return r
	}, s)
}

// truncate cuts valid text to n bytes.
func truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	at := n
	for at > 0 && !utf8.RuneStart(s[at]) {
		at--
	}
	return fmt.Sprintf("%s … (+%d bytes)", s[:at], len(s)-at)
}

// formatPoints formats points with at most two decimals.
func formatPoints(f float64) string { return strconv.FormatFloat(math.Round(f*100)/100, 'f', -1, 64) }

// round removes the errors of adding fractions. Points have four decimals.
func round(f float64) float64 { return math.Round(f*1e4) / 1e4 }
