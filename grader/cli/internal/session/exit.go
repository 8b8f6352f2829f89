package session

import (
	"errors"
	"fmt"

	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Exit codes. `grade help exit-codes` explains them.
const (
	ExitPassed      = 0
	ExitFailed      = 1
	ExitUsage       = 2
	ExitBuild       = 3
	ExitInternal    = 4
	ExitInterrupted = 130 // 128 + SIGINT, following the convention of shells
)

// ExitWith is an error that only sets the exit code. A command returns it when it has nothing more to print.
type ExitWith int

func (e ExitWith) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// noVerdict wraps an error that prevented grading, such as a compile error.
type noVerdict struct{ error }

func (e noVerdict) Unwrap() error { return e.error }

// NoVerdict marks err as an error that prevented grading. ExitCode treats unmarked errors as mistakes in the command
// line. NoVerdict returns nil if err is nil.
func NoVerdict(err error) error {
	if err == nil {
		return nil
	}
	return noVerdict{err}
}

// ExitCode prints the end of the final report and the error that a command returned, if any. It returns the exit code
// for the process.
func (c *Session) ExitCode(err error) int {
	// An interruption leaves a finished report valid, so the report stays last. Any other error matters more.
	if report.CauseOf(err) != report.Interrupt {
		c.WriteEnding()
	}
	defer c.WriteEnding()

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
			end := &report.Ending{Out: c.Stderr, Command: c.CommandLine()}
			report.New(c.Stderr, c.WithStyle(c.Stderr, report.Options{Ending: end})).Error(err)
		}

		switch report.CauseOf(err) {
		case report.Usage:
			return ExitUsage
		case report.Build:
			return ExitBuild
		case report.Interrupt:
			return ExitInterrupted
		}
		return ExitInternal
	}

	// Any other error is a mistake in the command line. Cobra stops parsing at the first mistake, so it may have
	// missed a later --json or --lang.
	c.readCommonFlags(c.args)
	message := i18n.Message(err).In(c.Lang)
	if c.JSON {
		c.Stdout.Write(report.UsageJSON(errors.New(message)))
	} else {
		fmt.Fprintf(c.Stderr, "grade: %v\n\n%s\n", message, c.Tr("See: grade --help", "参见：grade --help")+c.LangFlag())
	}
	return ExitUsage
}
