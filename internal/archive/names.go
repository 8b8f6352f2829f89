package archive

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// DecodeName converts a path in an archive to UTF-8 with slashes. Windows PowerShell writes paths such as raft\raft.go.
//
// An archive doesn't record its code page. Names in GBK (China) and code page 850 (Western Europe) come out right.
// Others come out garbled, but remain usable. Each element of the path is decoded separately, so that a folder gets
// the same name for all its files.
func DecodeName(name string) string {
	var elements []string
	start := 0
	for i := range len(name) {
		if name[i] == '/' || (name[i] == '\\' && !endsCharacter(name[start:i], name[i+1:])) {
			elements = append(elements, decodeElement(name[start:i]))
			start = i + 1
		}
	}
	return strings.Join(append(elements, decodeElement(name[start:])), "/")
}

// endsCharacter reports whether the backslash between two parts of a path is the second byte of a folder's last
// character, as with 表 in Shift JIS. As a separator, it would leave an element empty. Elsewhere in a name,
// mistaking it for a separator only adds a folder.
func endsCharacter(before, after string) bool {
	followsLeadByte := before != "" && before[len(before)-1] >= 0x81 && !utf8.ValidString(before)
	return followsLeadByte && after != "" && (after[0] == '/' || after[0] == '\\')
}

func decodeElement(name string) string {
	if utf8.ValidString(name) {
		return name
	}

	text, err := simplifiedchinese.GBK.NewDecoder().String(name)
	if err != nil || strings.ContainsRune(text, utf8.RuneError) || !hasCommonHanzi(name) {
		text, _ = charmap.CodePage850.NewDecoder().String(name) // can't fail: every byte is a character
	}
	return strings.ReplaceAll(text, `\`, "_")
}

// hasCommonHanzi reports whether name has two successive bytes that form a Chinese character in GB2312. Being valid
// GBK proves little, because an accented letter and the letter after it usually are.
func hasCommonHanzi(name string) bool {
	for i := 1; i < len(name); i++ {
		if name[i-1] >= 0xb0 && name[i] >= 0xa1 {
			return true
		}
	}
	return false
}
