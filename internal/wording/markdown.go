package wording

import (
	"regexp"
	"strings"
	"unicode"
)

// blockMarker matches a text that would begin a list, as "1. a" and "- a" do, or that would draw a line, as "---" does.
// The group that matches is the character to escape.
var blockMarker = regexp.MustCompile(`^ *(?:[0-9]+([.)])|([-+=])[-+=]*)(?: |$)`)

// EscapeMarkdown returns text as one line that Markdown shows literally. Students choose their names and their output,
// which must not turn into formatting, links, images or mentions.
func EscapeMarkdown(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}, text)
	marker := -1
	if m := blockMarker.FindStringSubmatchIndex(text); m != nil {
		marker = max(m[2], m[4])
	}

	var b strings.Builder
	for i, r := range text {
		switch {
		case i == marker,
			strings.ContainsRune("\\`*_[]<>#|~&@$!", r),
			r == ':' && strings.HasPrefix(text[i:], ":/"),               // as in "https://"
			r == '.' && i > 0 && (text[i-1] == 'w' || text[i-1] == 'W'): // as in "www."
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}
