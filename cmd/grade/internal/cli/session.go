// Package cli has what all commands share: common flags, checks of arguments, output, errors and exit codes.
package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// A Session is one run of the command: its outputs, and the flags of all commands.
type Session struct {
	Stdout, Stderr   io.Writer
	Lang, color, Lab string
	JSON             bool

	Checks       []func() error // of all flags, before the command runs
	CommandNames []string       // the names of all commands
	printedNotes []string       // the old names that the user has been told about
	Code         *os.Root       // the student's folder, to quote from, or nil
}

func NewSession(args []string, stdout, stderr io.Writer) *Session {
	c := &Session{Stdout: stdout, Stderr: stderr, Lang: locale("LC_MESSAGES")}
	c.readCommonFlags(args) // the help is written before cobra reads the flags
	if strings.HasPrefix(c.Lang, "zh") {
		c.Lang = "zh"
	} else {
		c.Lang = "en"
	}
	return c
}

// readCommonFlags sets the flags of all commands, even if args have mistakes.
func (c *Session) readCommonFlags(args []string) {
	f := c.CommonFlags()
	f.ParseErrorsAllowlist.UnknownFlags = true
	f.Parse(args) // cobra reports the error
}

func (c *Session) Close() {
	if c.Code != nil {
		c.Code.Close()
	}
}

func (c *Session) NoteRenamed(old, current string) { c.NoteOnce(i18n.Renamed("", old, current)) }

// NoteOnce tells the user about old names on standard error, each once.
func (c *Session) NoteOnce(texts ...i18n.Text) {
	for _, t := range texts {
		if text := t.In(c.Lang); !slices.Contains(c.printedNotes, text) {
			c.printedNotes = append(c.printedNotes, text)
			fmt.Fprintln(c.Stderr, text)
		}
	}
}
