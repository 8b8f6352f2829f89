// Package cli is the command line of raftlab. cmd/grade only calls [Main].
//
// This package assembles the command tree and the help. The work happens in these packages:
//
//   - internal/student implements the commands that work on one folder of code.
//   - internal/instructor implements the commands that work on a whole class.
//   - internal/session contains the flags, output functions and exit codes that all commands share.
//
// The commands call package grader to run the tests, and package report to display the results.
package cli

import (
	"context"
	"io"
	"os"
	"os/signal"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	_ "github.com/raftlab/raftlab/internal/sandbox/addrspace"
)

// Main runs the grade command with the arguments of the process, and exits.
func Main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run runs the command and returns its exit code.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		<-ctx.Done()
		stop() // a second Ctrl-C ends the process immediately
	}()

	c := session.New(args, stdout, stderr)
	defer c.Close()
	root := newCommands(c).root()
	root.SetArgs(c.DropGoFlags(root, session.TranslateGoFlags(args)))
	root.SetOut(stdout)
	root.SetErr(stderr)
	return c.ExitCode(root.ExecuteContext(ctx))
}
