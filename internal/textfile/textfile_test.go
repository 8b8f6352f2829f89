package textfile

import (
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

func TestDecode(t *testing.T) {
	for _, c := range []struct {
		name, bytes string
		unmarked    encoding.Encoding
		want        string // the text or the error
	}{
		{"empty", "", encoding.Nop, ""},
		{"UTF-8", "Jiří\n", encoding.Nop, "Jiří\n"},
		{"UTF-8 with a mark", "\ufeffJiří", encoding.Nop, "Jiří"},
		{"a replacement character", "Ji\ufffd", encoding.Nop, "Ji\ufffd"},
		{"UTF-16", "\xff\xfeJ\x00i\x00\x59\x01", encoding.Nop, "Jiř"},
		{"UTF-16, big-endian", "\xfe\xff\x00J\x00i\x01\x59", encoding.Nop, "Jiř"},
		{"UTF-16 without a mark", "J\x00i\x00\x59\x01", encoding.Nop, `line 1: "J\x00i\x00Y\x01" is not in UTF-8`},
		{"Windows-1250", "name\r\nada\r\nb;Ji\xf8\xed D", encoding.Nop, `line 3: "Ji\xf8\xed" is not in UTF-8`},
		{"invalid bytes after a mark", "\ufeffa\rJi\xf8", encoding.Nop, `line 2: "Ji\xf8" is not in UTF-8`},
		{"a named encoding", "Ji\xf8\xed", charmap.Windows1250, "Jiří"},
		{"a mark overrides it", "\ufeffJiří", charmap.Windows1250, "Jiří"},
		{"bytes that it lacks", "a\nZo\xe9,b", simplifiedchinese.GBK, "line 2: \"Zo\ufffd\" is not in UTF-8"},
	} {
		got, err := DecodeAs([]byte(c.bytes), c.unmarked)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestInvalidBytesStayInTheText(t *testing.T) {
	if text, err := Decode([]byte("\ufeff# Zo\xe9\n")); text != "# Zo\xe9\n" || err == nil {
		t.Errorf("got %q and the error %v, want the text without its mark, and an error", text, err)
	}
}
