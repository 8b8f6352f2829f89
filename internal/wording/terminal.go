package wording

// This file measures, splits and sanitizes text for a terminal. Widths are in columns, and a Chinese character takes
// two.

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// isWide reports whether a rune takes two columns in a terminal, as Chinese characters and most emoji do.
func isWide(r rune) bool {
	kind := width.LookupRune(r).Kind()
	return kind == width.EastAsianWide || kind == width.EastAsianFullwidth
}

func runeWidth(r rune) int {
	switch {
	case r <= unicode.MaxASCII: // nearly all runes, for which the tables below are slow
		return 1
	case unicode.In(r, unicode.Mn, unicode.Me):
		return 0
	case isWide(r):
		return 2
	}
	return 1
}

// Width returns the number of columns that s takes. s must not contain colors.
func Width(s string) int {
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
}

// SplitWords splits a line into the pieces that stay together when the line is wrapped: a word with the spaces after
// it, or a wide rune with its punctuation.
func SplitWords(s string) []string {
	var out []string
	start, space := 0, false
	var last rune
	for i, r := range s {
		breaks := space && r != ' '
		nextToWide := isWide(r) || isWide(last)
		if nextToWide && last != 0 && r != ' ' {
			breaks = breaks || (!isClosingPunctuation(r) && !isOpeningPunctuation(last))
		}
		if breaks && i > start {
			out = append(out, s[start:i])
			start = i
		}
		space = r == ' '
		last = r
	}

	if start < len(s) {
		out = append(out, s[start:])
	}
	return out
}

func isClosingPunctuation(r rune) bool {
	return strings.ContainsRune("，。、；：？！）》」』”’.,;:?!)]}", r)
}

func isOpeningPunctuation(r rune) bool { return strings.ContainsRune("（《「『“‘([{", r) }

// Sanitize makes untrusted text safe to print by escaping invalid bytes and control characters. The result can't move
// the cursor, change colors, or reverse the writing direction.
func Sanitize(s string) string {
	if isPrintableASCII(s) { // as are most of the megabytes in the log of a run
		return s
	}

	var b strings.Builder
	for i := 0; i < len(s); {
		r, n := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && n <= 1:
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case r == '\n':
			b.WriteByte('\n')
		case r == '\t':
			b.WriteString("    ")
		case r == '\r' && i+1 < len(s) && s[i+1] == '\n': // turn CRLF into LF
		case r == '\u00a0': // the diffs of go-cmp randomly use non-breaking spaces
			b.WriteByte(' ')
		case unicode.IsControl(r) || unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp, unicode.Co):
			q := strconv.QuoteRuneToASCII(r)
			b.WriteString(q[1 : len(q)-1])
		default:
			b.WriteString(s[i : i+n])
		}
		i += n
	}
	return b.String()
}

func isPrintableASCII(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
