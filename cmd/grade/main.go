// Command grade grades a Raft implementation. See grade --help.
//
// This package only lists the commands. They are in internal/student and internal/instructor, and internal/cli has
// what they share. Package grader decides what is correct, and package report explains it.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"

	_ "github.com/raftlab/raftlab/cmd/grade/addrspace"
	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run runs the command and returns its exit code.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		<-ctx.Done()
		stop() // a second Ctrl-C ends the process at once
	}()

	c := cli.NewSession(args, stdout, stderr)
	defer c.Close()
	root := newCommands(c).root()
	root.SetArgs(cli.TranslateGoFlags(args))
	root.SetOut(stdout)
	root.SetErr(stderr)
	return c.ExitCode(root.ExecuteContext(ctx), args)
}
