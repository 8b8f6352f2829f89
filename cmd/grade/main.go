// Command grade grades a Raft implementation. See grade --help.
//
// This package has the flags, colors and exit codes. Package grader decides what is correct,
// and package report explains it.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	_ "github.com/raftlab/raftlab/cmd/grade/addrspace"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// Exit codes. `grade help exit-codes` explains them.
const (
	exitPassed      = 0
	exitFailed      = 1
	exitUsage       = 2
	exitBuild       = 3
	exitInternal    = 4
	exitInterrupted = 130 // 128 + SIGINT, as shells have it
)

// exitWith is an exit code, for a command that has already printed everything.
type exitWith int

func (e exitWith) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// noVerdict is an error of the grading, not of the command line.
type noVerdict struct{ error }

func (e noVerdict) Unwrap() error { return e.error }

// wrapVerdict returns err as an error of the grading, and nil for nil.
func wrapVerdict(err error) error {
	if err == nil {
		return nil
	}
	return noVerdict{err}
}

// untilTerminated returns a context that also ends if the process is told to stop, or loses its terminal.
// It is for commands that would leave something behind.
func untilTerminated(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGHUP)
}

// run runs the command and returns its exit code.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		<-ctx.Done()
		stop() // a second Ctrl-C ends the process at once
	}()

	c := newCLI(args, stdout, stderr)
	defer c.close()
	root := c.root()
	root.SetArgs(fromGoStyle(args))
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)

	var code exitWith
	var nv noVerdict
	switch {
	case err == nil:
		return exitPassed
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &nv):
		err = nv.error
		if c.json {
			stdout.Write(report.ErrorJSON(err))
		} else {
			c.report(stderr, report.Options{}).Error(err)
		}
		switch report.CauseOf(err) {
		case report.Usage:
			return exitUsage
		case report.Build:
			return exitBuild
		case report.Interrupt:
			return exitInterrupted
		}
		return exitInternal
	}
	c.readCommonFlags(args) // cobra stops at the first mistake
	said := i18n.Message(err).In(c.lang)
	if c.json {
		stdout.Write(report.UsageJSON(errors.New(said)))
	} else {
		fmt.Fprintf(stderr, "grade: %v\n\n%s\n", said, c.tr("See: grade --help", "参见：grade --help"))
	}
	return exitUsage
}
