package session

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// Tr formats the English text en or the Chinese text zh, depending on the session's language.
func (c *Session) Tr(en, zh string, args ...any) string {
	return i18n.Sprintf(en, zh, args...).In(c.Lang)
}

// Print formats a text like Tr and writes it to standard output.
func (c *Session) Print(en, zh string, args ...any) { fmt.Fprint(c.Stdout, c.Tr(en, zh, args...)) }

// Note formats a text like Tr and writes it to standard error.
func (c *Session) Note(en, zh string, args ...any) { fmt.Fprint(c.Stderr, c.Tr(en, zh, args...)) }

// Report returns a Report that writes to w, with the level of detail in o.
func (c *Session) Report(w io.Writer, o report.Options) *report.Report {
	return report.New(w, c.WithStyle(w, o))
}

// WithStyle returns a copy of the options o that is adapted to the output w. It sets the language, the width, the
// colors, the character set, the lab, and the folder from which the report quotes code.
func (c *Session) WithStyle(w io.Writer, o report.Options) report.Options {
	o.Lang = c.Lang
	o.Lab = c.TestedLab
	o.Width = TerminalWidth(w)
	o.Color = c.usesColor(w)
	o.ASCII = !supportsUnicode()
	if c.Code != nil {
		o.Code = c.Code
		if c.CodeDir != "" {
			o.Code = localCode{c.Code, c.CodeDir}
		}
	}
	return o
}

// WithLocalPaths returns s with places that open from the current folder, as in a report. After "grade debug mylab",
// raft/raft.go:42 becomes mylab/raft/raft.go:42.
func (c *Session) WithLocalPaths(s string) string {
	if c.CodeDir == "" {
		return s
	}
	code := localCode{c.Code, c.CodeDir}
	return wording.WithLocalPaths(s, func(name string) string { return Printable(code.LocalPath(name)) })
}

// Fit wraps the lines of text that are too wide for w, if w is a terminal. Scripts get whole lines.
func Fit(w io.Writer, text string) string {
	if columns := TerminalWidth(w); IsTerminal(w) && columns > 0 {
		return wording.Fit(text, columns)
	}
	return text
}

// FitHelp lays out a help page for w. Without a terminal, it uses 80 columns, because the page may go to a pager.
func FitHelp(w io.Writer, page string) string {
	if columns := TerminalWidth(w); IsTerminal(w) && columns > 0 {
		return wording.Reflow(page, columns)
	}
	return wording.Reflow(page, 80)
}

// HumanOutput returns the writer for human-readable text: standard output, or io.Discard with --json.
func (c *Session) HumanOutput() io.Writer {
	if c.JSON {
		return io.Discard
	}
	return c.Stdout
}

// Start begins to display the progress of a grading on standard error.
func (c *Session) Start(show report.Options) *report.LiveProgress {
	run := c.Report(c.HumanOutput(), show).Start(c.Stderr, IsTerminal(c.Stderr))
	run.FitTo(TerminalHeight(c.Stderr))
	return run
}

// StartQuietly starts a report that shows only the progress.
func (c *Session) StartQuietly() *report.LiveProgress {
	return c.Report(io.Discard, report.Options{}).Start(c.Stderr, IsTerminal(c.Stderr))
}

func WriteJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// Printable makes untrusted text safe for a terminal by replacing control characters, including line breaks.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '�'
		}
		return r
	}, s)
}
