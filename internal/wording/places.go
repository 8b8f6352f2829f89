package wording

import (
	"regexp"
	"strings"
)

// wordsBeforeLine matches text that ends in a Go file's name and the first digit of a line number. It matches color
// codes separately, so that their letters don't become a part of a name.
var wordsBeforeLine = regexp.MustCompile(`\x1b\[[\d;]*m|[\pL\pN_./+@ -]+\.go:\d`)

// WithLocalPaths replaces the file of each place in s, such as raft/raft.go:42, with the result of localPath. That
// function returns "" for a text that names no file.
func WithLocalPaths(s string, localPath func(name string) string) string {
	return wordsBeforeLine.ReplaceAllStringFunc(s, func(match string) string {
		words, line, isPlace := strings.Cut(match, ":")
		// A folder's name can contain spaces, so drop one word after another until the rest names a file.
		for name := words; isPlace; _, name, isPlace = strings.Cut(name, " ") {
			if local := localPath(name); local != "" {
				return strings.TrimSuffix(words, name) + local + ":" + line
			}
		}
		return match
	})
}
