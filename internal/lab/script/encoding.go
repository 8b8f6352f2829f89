package script

// This file accepts Starlark files in the forms in which editors save them.

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/internal/textfile"
)

// pastedMarkup matches the lines that open and close a Markdown code block, and a terminal's color codes.
var pastedMarkup = regexp.MustCompile("(?m)^```.*$|\x1b\\[[0-9;]*m")

// repairSource converts a file to UTF-8 without a byte order mark. If the file then has a syntax error, repairSource
// also removes end-of-file marks, and the markup and non-breaking spaces of pasted text. Line numbers stay the same.
//
// A file that parses gets no such repair. A lab is identified by the hash of its text, so a needless change would make
// stored results appear to come from another lab.
func repairSource(file string, src []byte) []byte {
	text, _ := textfile.Decode(src) // Starlark accepts invalid bytes in a comment, and stored labs may have some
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
