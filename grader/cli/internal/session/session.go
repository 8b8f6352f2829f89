// Package session contains the code that all subcommands of grade share: common flags, argument validation, output and
// exit codes.
//
// Every command prints through a [Session]. Each message is written in English and Chinese at the place where it is
// used, and [Session.Tr] picks one of the two. There is no catalog of messages, so a lookup can never fail.
//
// Commands don't exit the process. They return an error, which [Session.ExitCode] prints and converts to an exit code.
package session

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A Session holds the output streams and the common flags of one invocation of grade.
type Session struct {
	Stdout, Stderr   io.Writer
	Lang, color, Lab string // the values of --lang, --color and --lab
	JSON             bool   // the value of --json
	HasFormats       bool   // whether grade was started with --format

	Started      time.Time      // when the command began
	Checks       []func() error // validate the flags before the command runs
	CommandNames []string       // the visible subcommands, used to suggest corrections for typos
	printedNotes []string       // the texts that NoteOnce has printed
	Code         *Code          // the student's folder, from which reports quote code; may be nil
	CodeDir      string         // the path of Code; "" for the current folder or a temporary copy
	TestedLab    string         // the name of the lab that the command has chosen, for its verdict
	Private      []string       // the paths of the labs and course files that were opened, for submission.Source
	tempDirs     []string
	args         []string     // the command line
	ending       bytes.Buffer // the end of the final report, until WriteEnding prints it
}

// New returns the session for the command line args. The language comes from --lang, or else from the system's
// locale.
func New(args []string, stdout, stderr io.Writer) *Session {
	c := &Session{Stdout: stdout, Stderr: stderr, Lang: locale("LC_MESSAGES"), Started: time.Now(), args: args}

	// Read --lang now, without waiting for cobra. The help texts are translated when the commands are built, which
	// happens before cobra parses the flags.
	c.readCommonFlags(args)
	c.Lang = languageOf(c.Lang)
	return c
}

// languageOf returns the language for a locale such as zh_CN.UTF-8.
func languageOf(locale string) string {
	if strings.HasPrefix(locale, "zh") {
		return "zh"
	}
	return "en"
}

// LangFlag returns the flag that makes a suggested command answer in the session's language, with a leading space. It
// returns "" if that is the system's language.
func (c *Session) LangFlag() string {
	if lang := languageOf(c.Lang); lang != languageOf(locale("LC_MESSAGES")) {
		return " --lang " + lang
	}
	return ""
}

// readCommonFlags parses only the common flags in args, and ignores unknown flags and errors.
func (c *Session) readCommonFlags(args []string) {
	f := c.CommonFlags()
	f.ParseErrorsAllowlist.UnknownFlags = true
	f.Parse(args) // cobra reports the error
}

// TempDir creates an empty folder that Close removes.
func (c *Session) TempDir() (string, error) {
	dir, err := os.MkdirTemp("", "raftlab-code-")
	if err != nil {
		return "", err
	}
	c.tempDirs = append(c.tempDirs, dir)
	return filepath.Abs(dir)
}

func (c *Session) Close() {
	if c.Code != nil {
		c.Code.Close()
	}
	for _, dir := range c.tempDirs {
		os.RemoveAll(dir)
	}
}

// NoteOnce prints each text to standard error, unless the session already printed it.
func (c *Session) NoteOnce(texts ...i18n.Text) {
	for _, t := range texts {
		if text := t.In(c.Lang); !slices.Contains(c.printedNotes, text) {
			c.printedNotes = append(c.printedNotes, text)
			fmt.Fprintln(c.Stderr, text)
		}
	}
}
