// Package textfile converts the bytes of a file that a person has saved to text.
//
// It never guesses an encoding. Most bytes are valid in many of them, so a wrong guess would go unnoticed, and turn a
// student named Dvořák into Dvoøák.
package textfile

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. The text has no such mark.
//
// For any other file, Decode returns an *EncodingError. It still returns the text, with the invalid bytes in it, for
// callers that can tolerate them.
func Decode(b []byte) (string, error) { return DecodeAs(b, encoding.Nop) }

// DecodeAs is like Decode, but reads a file without a byte order mark in the given encoding.
func DecodeAs(b []byte, unmarked encoding.Encoding) (string, error) {
	b, _, err := transform.Bytes(unicode.BOMOverride(unmarked.NewDecoder()), b)
	if err != nil {
		return "", err
	}
	text := string(b)

	// UTF-16 without its mark can be valid UTF-8, in which about every second byte is zero.
	if strings.Count(text, "\x00") > len(text)/4 {
		return text, &EncodingError{Line: 1, Word: text[:min(len(text), 16)]}
	}

	isValid := func(s string) bool {
		// A decoder doesn't fail at bytes that its encoding lacks. It writes the replacement character for them.
		return utf8.ValidString(s) && (unmarked == encoding.Nop || !strings.Contains(s, "\ufffd"))
	}
	if isValid(text) {
		return text, nil
	}
	for i, line := range strings.Split(lineEndings.Replace(text), "\n") {
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(" ,;|\t\"", r) }) {
			if !isValid(word) {
				return text, &EncodingError{Line: i + 1, Word: word[:min(len(word), 60)]}
			}
		}
	}
	return text, &EncodingError{Line: 1}
}

// An EncodingError reports the first word of a file that is not in the expected encoding.
type EncodingError struct {
	Line int // starts at 1
	Word string
}

func (e *EncodingError) Error() string { return e.Message().En }

// Message states the cause. The caller adds the remedy, which depends on the kind of file.
func (e *EncodingError) Message() i18n.Text {
	return i18n.Sprintf("line %d: %q is not in UTF-8", "第 %d 行：%q 不是 UTF-8 编码", e.Line, e.Word)
}

var (
	lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")
	invisible   = strings.NewReplacer("\x00", "", "\x1a", "", "\ufeff", "")
	colors      = regexp.MustCompile("\x1b\\[[0-9;]*m")
)

// Clean converts line endings to \n. It also removes what copying and concatenating leave in a text: NULs, end-of-file
// marks, byte order marks, and a terminal's color codes.
func Clean(text string) string {
	return colors.ReplaceAllString(invisible.Replace(lineEndings.Replace(text)), "")
}
