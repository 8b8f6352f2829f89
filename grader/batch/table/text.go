package table

import (
	"bytes"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	utf "golang.org/x/text/encoding/unicode"

	"github.com/raftlab/raftlab/grader/i18n"
)

// colors matches the ANSI color codes in text that was copied from a terminal.
var colors = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Text decodes a text file to UTF-8, converts its line endings to \n, and removes byte order marks, NULs and color
// codes. If the file is not in Unicode, codePage names the encoding that was guessed.
func Text(b []byte) (text, codePage string, err error) {
	switch {
	case bytes.HasPrefix(b, []byte("PK\x03\x04")), bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0")): // .xlsx or .xls
		return "", "", i18n.Errorf(
			"this is a spreadsheet, not a text file. Save it as \"CSV UTF-8\"",
			"这是电子表格，不是文本文件。请另存为“CSV UTF-8”")
	case bytes.HasPrefix(b, []byte("\xff\xfe")), bytes.HasPrefix(b, []byte("\xfe\xff")),
		bytes.Count(b[:min(len(b), 200)], []byte{0}) > min(len(b), 200)/4:
		// A byte order mark or many zero bytes indicate UTF-16.
		order := utf.LittleEndian
		if len(b) > 1 && b[0] == 0 { // without a byte order mark, this is the high byte of an ASCII character
			order = utf.BigEndian
		}
		b, err = utf.UTF16(order, utf.UseBOM).NewDecoder().Bytes(b)
		if err != nil {
			return "", "", err
		}
	case !utf8.Valid(b):
		b, codePage, err = decode(b)
		if err != nil {
			return "", "", err
		}
	}

	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\x00", "", "\x1a", "", "\ufeff", "").Replace(string(b))
	return colors.ReplaceAllString(text, ""), codePage, nil
}

// decode converts b from Windows-1252 or GB18030 to UTF-8, and returns the encoding's name. Excel uses these encodings
// for "CSV" in Western Europe and America, and in China. Text that fits neither is an error, because decoding would
// garble it.
func decode(b []byte) ([]byte, string, error) {
	if isChinese(b) {
		out, err := simplifiedchinese.GB18030.NewDecoder().Bytes(b)
		return out, "GB18030", err
	}

	n := 0
	for line := range bytes.Lines(bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))) {
		n++
		if !isWestern(line) {
			return nil, "", i18n.Errorf(
				"line %d: %q is not in UTF-8, and the encoding can't be detected. Save the file as UTF-8; in Excel, as \"CSV UTF-8\"",
				"第 %d 行：%q 不是 UTF-8，也无法识别编码。请把文件另存为 UTF-8；在 Excel 里选择“CSV UTF-8”", n, firstNonASCIIWord(line))
		}
	}

	out, err := charmap.Windows1252.NewDecoder().Bytes(b)
	return out, "Windows-1252", err
}

// isChinese reports whether most non-ASCII characters of b are common Chinese characters when read as GB18030.
func isChinese(b []byte) bool {
	frequent, others := 0, 0
	for i := 0; i < len(b); i++ {
		if b[i] < 0x80 {
			continue
		}
		if i+1 == len(b) || !startsGB18030(b[i], b[i+1]) {
			return false
		}

		switch lead, trail := b[i], b[i+1]; {
		case lead >= 0xb0 && lead <= 0xd7 && trail >= 0xa1: // the 3755 most common characters (level 1 of GB2312)
			frequent++
		case lead < 0xa1 || lead > 0xa3: // the lead bytes 0xa1 to 0xa3 are punctuation, which isn't counted
			others++
		}
		i++
	}
	return frequent > others
}

// startsGB18030 reports whether two bytes can begin a character in GB18030. The lead byte must not be ASCII.
func startsGB18030(lead, trail byte) bool {
	validLead := lead != 0x80 && lead != 0xff
	validTrail := trail >= 0x30 && trail != 0x7f && trail != 0xff
	return validLead && validTrail
}

// isWestern reports whether line, read as Windows-1252, looks like Western European text. It rejects unusual symbols,
// and more than two accented letters in a row. It also rejects ð, ý and þ, because the same bytes mean ğ, ı and ş in a
// Turkish file.
func isWestern(line []byte) bool {
	accented := 0
	for _, c := range line {
		r := charmap.Windows1252.DecodeByte(c)
		switch {
		case c < 0x80:
			accented = 0
		case unicode.IsLetter(r) && !strings.ContainsRune("ÐÝÞðýþ", r):
			accented++
			if accented > 2 {
				return false
			}
		case !strings.ContainsRune("\u00a0‘’“”–—…€«»¿¡§°·´", r):
			return false
		}
	}
	return true
}

// firstNonASCIIWord returns the first word in line that contains a non-ASCII byte, or nil.
func firstNonASCIIWord(line []byte) []byte {
	for _, word := range bytes.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" ,;\t\"\n", r) }) {
		if bytes.ContainsFunc(word, func(r rune) bool { return r >= 0x80 }) {
			return word
		}
	}
	return nil
}
