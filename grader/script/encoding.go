package script

// This file accepts Starlark files in the forms in which editors save them.

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strings"
	"unicode/utf16"
)

// pastedMarkup matches the lines that open and close a Markdown code block, and a terminal's color codes.
var pastedMarkup = regexp.MustCompile("(?m)^```.*$|\x1b\\[[0-9;]*m")

// repairSource converts a file to UTF-8 without a byte order mark. If the file then has a syntax error, repairSource
// also removes end-of-file marks, and the markup and non-breaking spaces of pasted text. Line numbers stay the same.
//
// A file that parses gets no such repair. A lab is identified by the hash of its text, so a needless change would make
// stored results appear to come from another lab.
func repairSource(file string, src []byte) []byte {
	text := strings.TrimPrefix(decodeUTF16(src), "\ufeff")
	repaired := strings.NewReplacer("\ufeff", "", "\x00", "", "\x1a", "", "\u00a0", " ").Replace(text)
	if strings.Contains(repaired, "```") || strings.Contains(repaired, "\x1b") { // the regular expression is slow
		repaired = pastedMarkup.ReplaceAllString(repaired, "")
	}
	if repaired == text {
		return []byte(text)
	}
	if _, err := dialect.Parse(file, text, 0); err == nil {
		return []byte(text)
	}
	return []byte(repaired)
}

// decodeUTF16 converts src to UTF-8 if it starts with a byte order mark of UTF-16. Otherwise it returns src as it is.
func decodeUTF16(src []byte) string {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(src, []byte("\xff\xfe")):
		order = binary.LittleEndian
	case bytes.HasPrefix(src, []byte("\xfe\xff")):
		order = binary.BigEndian
	default:
		return string(src)
	}

	units := make([]uint16, len(src)/2)
	for i := range units {
		units[i] = order.Uint16(src[2*i:])
	}
	return string(utf16.Decode(units))
}
