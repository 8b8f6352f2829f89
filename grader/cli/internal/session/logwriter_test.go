package session

import (
	"slices"
	"strings"
	"testing"
)

func TestLogWriterKeepsOnlyTabsAndColors(t *testing.T) {
	const text = "\x1b[31m任期\t2\n\x1b[2J\x1b]0;title\a\rend"
	const want = "\x1b[31m任期\t2\n" + `\x1b[2J\x1b]0;title\a\rend` + "\n\x1b[0m"
	for size := 1; size <= len(text); size++ {
		var got strings.Builder
		w := &LogWriter{Terminal: &got}
		for chunk := range slices.Chunk([]byte(text), size) {
			w.Write(chunk)
		}
		if w.Flush(); got.String() != want {
			t.Errorf("in writes of %d bytes: got %q, want %q", size, got.String(), want)
		}
	}
}
