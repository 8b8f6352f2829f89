package cli

import (
	"errors"
	"fmt"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// Exit codes. `grade help exit-codes` explains them.
const (
	ExitPassed      = 0
	ExitFailed      = 1
	ExitUsage       = 2
	exitBuild       = 3
	ExitInternal    = 4
	ExitInterrupted = 130 // 128 + SIGINT, as shells have it
)

// ExitWith is an exit code, for a command that has already printed everything.
type ExitWith int

func (e ExitWith) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// noVerdict is an error of the grading, not of the command line.
type noVerdict struct{ error }

func (e noVerdict) Unwrap() error { return e.error }

// NoVerdict returns err as an error of the grading, and nil for nil.
func NoVerdict(err error) error {
	if err == nil {
		return nil
	}
	return noVerdict{err}
}

// ExitCode prints the error of the command with these arguments, and returns its exit code.
func (c *Session) ExitCode(err error, args []string) int {
	var code ExitWith
	var nv noVerdict
	switch {
	case err == nil:
		return ExitPassed
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &nv):
		err = nv.error
		if c.JSON {
			c.Stdout.Write(report.ErrorJSON(err))
		} else {
			c.Report(c.Stderr, report.Options{}).Error(err)
		}
		switch report.CauseOf(err) {
		case report.Usage:
			return ExitUsage
		case report.Build:
			return exitBuild
		case report.Interrupt:
			return ExitInterrupted
		}
		return ExitInternal
	}
	c.readCommonFlags(args) // cobra stops at the first mistake
	message := i18n.Message(err).In(c.Lang)
	if c.JSON {
		c.Stdout.Write(report.UsageJSON(errors.New(message)))
	} else {
		fmt.Fprintf(c.Stderr, "grade: %v\n\n%s\n", message, c.Tr("See: grade --help", "参见：grade --help"))
	}
	return ExitUsage
}
