// Runtests runs the steps of "make test", "make check" and "make test-all", and summarizes them.
//
//	runtests 'NAME: COMMAND'...
//	runtests -cpu PROGRAM [ARGUMENT...]
//	runtests -slice FILE...
//
// The first form runs each shell command, also after a failure. A command either prints the events of "go test -json",
// or counts as a single test, like a linter. Runtests prints a line for each package and step, then the output of each
// failure, and last the totals:
//
//	The tests took 9.5 CPU minutes.
//	900 long tests are left for make check SLICE=all.
//	PASSED: 4000 passed, 0 failed, 7 skipped
//
// If RAFTLAB_FAILURES names a file, runtests lists each failed test there until it passes. Package tier adds these tests
// to every slice.
//
// The second form is for the flag -exec of "go test". It runs a test binary, and prints its CPU time for the first
// form to show. The time that "go test" reports is wall time, which depends on the packages that run alongside.
//
// The third form prints those of the website's test files that the current slice has. There, a whole file is one case,
// because its tests may share a page.
package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

func main() {
	// Read the slice first, so that a mistake in it is reported once, and not by each long test.
	slice, err := tier.CurrentSlice()
	if err != nil {
		fmt.Fprintln(os.Stderr, "runtests:", err)
		os.Exit(2)
	}

	args := os.Args[1:]
	switch {
	case len(args) == 0:
		fmt.Fprintln(os.Stderr, "usage: runtests 'NAME: COMMAND'...")
		os.Exit(2)
	case args[0] == "-cpu" && len(args) > 1:
		os.Exit(measure(os.Stdout, args[1:]))
	case args[0] == "-slice":
		printFilesOf(os.Stdout, slice, args[1:])
	default:
		printSlice(os.Stdout, slice)

		// Ctrl-C also reaches the current step. Outlive that step, to print the failures so far.
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		context.AfterFunc(ctx, stop)
		os.Exit(runSteps(ctx, os.Stdout, args, os.Getenv(tier.FailuresEnv)))
	}
}

// printFilesOf prints the files that the slice has, one per line.
func printFilesOf(w io.Writer, slice tier.Slice, files []string) {
	for _, file := range files {
		if slice.Has(file) {
			fmt.Fprintln(w, file)
		}
	}
}

// printSlice tells the reader of a log which cases the run has.
func printSlice(w io.Writer, slice tier.Slice) {
	if slice.Count == 1 {
		return
	}
	fmt.Fprintf(w, "Slice %d of %d of commit %s\n", slice.Number, slice.Count, slice.Commit)
	for _, f := range slice.Failures {
		fmt.Fprintln(w, "Failed last time:", strings.TrimPrefix(f.String(), module))
	}
}

// cpuPrefix begins the line in which measure reports a test binary's CPU time.
const cpuPrefix = "runtests: CPU time "

// measure runs a program, prints its CPU time, and returns the exit code for this process.
func measure(w io.Writer, args []string) int {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = w, w
	err := cmd.Run()

	fmt.Fprintf(w, "%s%v\n", cpuPrefix, cpuTime(cmd))
	if err != nil {
		fmt.Fprintln(w, err)
		return 1
	}
	return 0
}

// cpuTime returns the CPU time of a finished command, including the child processes that it waited for.
func cpuTime(cmd *exec.Cmd) time.Duration {
	if cmd.ProcessState == nil {
		return 0 // it didn't start
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// runSteps runs steps of the form "NAME: COMMAND", and returns the exit code for this process. It updates
// the file of failures after each step, unless failuresFile is "".
func runSteps(ctx context.Context, w io.Writer, steps []string, failuresFile string) int {
	s := newSummary(w)
	for _, step := range steps {
		name, command, ok := strings.Cut(step, ": ")
		if !ok {
			fmt.Fprintf(w, "runtests: a step must have the form 'NAME: COMMAND', got %q\n", step)
			return 2
		}
		s.beginStep(name)
		cmd := exec.Command("sh", "-c", command)
		err := readLines(cmd, s.addLine)
		s.endStep(name, cpuTime(cmd), cmp.Or(context.Cause(ctx), err))
		if failuresFile != "" {
			if err := updateFailures(failuresFile, s.packages); err != nil {
				s.fail(failuresFile, []string{err.Error()})
			}
		}
		if ctx.Err() != nil {
			break
		}
	}

	s.print()
	if len(s.failures) > 0 {
		return 1
	}
	return 0
}

// readLines runs a command, and passes each line of its output and its errors to `add`.
func readLines(cmd *exec.Cmd, add func(line string)) error {
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return err
	}

	// A bufio.Scanner would give up at a very long line.
	r := bufio.NewReader(pipe)
	for {
		line, err := r.ReadString('\n')
		add(line)
		if err != nil {
			return cmd.Wait()
		}
	}
}
