package session

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/mattn/go-isatty"
	"golang.org/x/term"
)

// IsTerminal reports whether w is a terminal that can redraw a line.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok || os.Getenv("TERM") == "dumb" {
		return false
	}
	return isatty.IsTerminal(f.Fd()) || isatty.IsCygwinTerminal(f.Fd())
}

// IsCI reports whether grade runs on a CI system. Nearly all of them set the variable CI.
func IsCI() bool {
	ci := os.Getenv("CI")
	return ci != "" && ci != "false" && ci != "0"
}

// usesColor reports whether to write colors to w. See https://no-color.org.
func (c *Session) usesColor(w io.Writer) bool {
	switch c.color {
	case "always":
		return true
	case "never":
		return false
	}
	return IsTerminal(w) && os.Getenv("NO_COLOR") == ""
}

// widthOfFiles is the number of columns for output that doesn't go to a terminal.
const widthOfFiles = 100

// TerminalWidth returns the number of columns for text written to w, or 0 for a terminal of unknown size.
func TerminalWidth(w io.Writer) int {
	f, ok := w.(*os.File)
	if !ok || !IsTerminal(w) {
		return widthOfFiles
	}
	columns, _, _ := term.GetSize(int(f.Fd()))
	return columns
}

// TerminalHeight returns the number of rows of w, or 0 if w is no terminal of a known size.
func TerminalHeight(w io.Writer) (rows int) {
	if f, ok := w.(*os.File); ok && IsTerminal(w) {
		_, rows, _ = term.GetSize(int(f.Fd()))
	}
	return rows
}

// locale returns the system's locale for a category, such as LC_MESSAGES.
func locale(category string) string {
	return cmp.Or(os.Getenv("LC_ALL"), os.Getenv(category), os.Getenv("LANG"), systemLocale())
}

// supportsUnicode reports whether line-drawing characters work. They don't on old Windows
// consoles and in locales with another character set.
func supportsUnicode() bool {
	if runtime.GOOS == "windows" {
		return os.Getenv("WT_SESSION") != "" || os.Getenv("TERM_PROGRAM") != "" || os.Getenv("MSYSTEM") != ""
	}
	v := strings.ToLower(locale("LC_CTYPE"))
	return v == "" || strings.Contains(v, "utf-8") || strings.Contains(v, "utf8")
}
