package session

import (
	"bytes"
	"io"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/wording"
)

// A LogWriter shows a program's output on a terminal. It keeps tabs and colors, which many students use in their logs,
// and escapes all other control characters. Call Flush at the end.
type LogWriter struct {
	Terminal io.Writer
	line     []byte // an incomplete line, which may end in the middle of a character or a color code
}

var tabOrColor = regexp.MustCompile(`\t|\x1b\[[\d;]*m`)

func (w *LogWriter) Write(b []byte) (int, error) {
	end := bytes.LastIndexByte(b, '\n') + 1
	if end == 0 {
		w.line = append(w.line, b...)
		return len(b), nil
	}
	text := string(w.line) + string(b[:end])
	w.line = append(w.line[:0], b[end:]...)

	var safe strings.Builder
	for at := tabOrColor.FindStringIndex(text); at != nil; at = tabOrColor.FindStringIndex(text) {
		safe.WriteString(wording.Sanitize(text[:at[0]]) + text[at[0]:at[1]])
		text = text[at[1]:]
	}
	safe.WriteString(wording.Sanitize(text))
	_, err := io.WriteString(w.Terminal, safe.String())
	return len(b), err
}

// Flush completes the last line, and resets the colors.
func (w *LogWriter) Flush() error {
	if len(w.line) > 0 {
		if _, err := w.Write([]byte("\n")); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w.Terminal, "\x1b[0m")
	return err
}
