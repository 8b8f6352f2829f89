// Command grade grades a Raft implementation on a simulated cluster. Run "grade --help" for its usage.
//
// This package only assembles the command tree and the help. The work happens in these packages:
//
//   - internal/command/student implements the commands that work on one folder of code.
//   - internal/command/instructor implements the commands that work on a whole class.
//   - internal/command/cli contains the flags, output functions and exit codes that all commands share.
//
// The commands call package grader to run the tests, and package grader/report to display the results.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"

	"github.com/raftlab/raftlab/internal/command/cli"
	_ "github.com/raftlab/raftlab/internal/sandbox/addrspace"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run runs the command and returns its exit code.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		<-ctx.Done()
		stop() // a second Ctrl-C ends the process immediately
	}()

	c := cli.NewSession(args, stdout, stderr)
	defer c.Close()
	root := newCommands(c).root()
	root.SetArgs(c.DropGoFlags(root, cli.TranslateGoFlags(args)))
	root.SetOut(stdout)
	root.SetErr(stderr)
	return c.ExitCode(root.ExecuteContext(ctx))
}
