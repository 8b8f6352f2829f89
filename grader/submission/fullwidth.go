package submission

// This file explains the punctuation that a Chinese input method types. It looks like Go's own, so the parser's
// "illegal character U+FF08" doesn't help.

import (
	"go/scanner"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/i18n"
)

// lookalikes maps the punctuation outside Unicode's block of full-width forms to ASCII.
var lookalikes = map[rune]rune{
	'。': '.', '、': '/', '【': '[', '】': ']', '「': '{', '」': '}', '《': '<', '》': '>',
	'“': '"', '”': '"', '‘': '\'', '’': '\'',
}

// fullWidthProblem describes the first syntax error in the given line that is due to a full-width character.
func fullWidthProblem(shown string, src []byte, list scanner.ErrorList, line int) (Problem, bool) {
	for _, e := range list {
		r, _ := utf8.DecodeRune(src[min(e.Pos.Offset, len(src)):])
		reason := describeFullWidth(r)
		if reason.IsZero() {
			continue
		}
		at := lineCol(src, e.Pos.Offset)
		advice := i18n.New("If you use an input method, switch it to English for code.", "写代码时，请把输入法切换到英文。")
		return Problem{File: shown, Line: at.line, Col: at.col, Reason: reason, Advice: advice}, at.line == line
	}
	return Problem{}, false
}

// describeFullWidth returns the error for a full-width character, and an empty text for any other.
func describeFullWidth(r rune) i18n.Text {
	ascii := lookalikes[r]
	switch {
	case r == '\u3000':
		return i18n.New("syntax error: this is a full-width space; type an ordinary space instead",
			"语法错误：这里有一个全角空格，请改用半角空格")
	case '！' <= r && r <= '～' && !unicode.IsLetter(r): // Go allows full-width letters in names
		ascii = r - '！' + '!'
	case ascii == 0:
		return i18n.Text{}
	}
	return i18n.Sprintf("syntax error: %c is a full-width or typographic character; type %c instead",
		"语法错误：这里的 %c 是全角符号，请改用半角的 %c", r, ascii)
}
