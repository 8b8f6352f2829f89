package student

// This file implements --prints, which shows everything that the servers and clients print in one run.

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// A printsFlag is the state of --prints.
type printsFlag struct {
	enabled bool
	stdout  io.Writer // the real standard output; set by reserveStdout
}

func (c *Commands) addPrintsFlag(cmd *cobra.Command, f *printsFlag) {
	cmd.Flags().BoolVar(&f.enabled, "prints", false, c.Tr("show everything that your code prints in one run",
		"显示你的代码在一次运行中的全部输出"))
}

// reserveStdout sends the report to standard error if --prints is set, so that a pipe gets only the student's lines.
func (c *Commands) reserveStdout(f *printsFlag) error {
	if !f.enabled {
		return nil
	}
	if c.JSON || c.HasFormats {
		return i18n.Errorf("--prints can't be combined with --json or --format. Leave out one of them",
			"--prints 不能与 --json 或 --format 一起使用。请去掉其中一个")
	}
	f.stdout, c.Stdout = c.Stdout, c.Stderr
	return nil
}

// runToInspect returns the run that the report on res is about: the failure to fix first, or else the first passing
// run.
func runToInspect(res *grader.Result) (*grader.TestResult, *grader.RunResult) {
	if test := report.FixFirst(res); test != nil {
		return chooseRun(explain.Alone(test)) // its runs all pass if it fails only for a data race
	}
	return firstRun(res, grader.Passed)
}

// showOutput writes the output of the run that runToInspect chooses.
func (c *Commands) showOutput(ctx context.Context, f *printsFlag, p *grader.Program, res *grader.Result) error {
	t, run := runToInspect(res)
	if run == nil {
		return cli.NoVerdict(grader.ErrNoTests)
	}

	name := cli.Printable(t.Part + "/" + t.Name)
	if run.Output == 0 {
		c.Note("\nYour code prints nothing in %s, seed %d.\n", "\n你的代码在 %s（种子 %d）中没有输出。\n", name, run.Seed)
		return nil
	}
	c.Note("\nOutput of %s, seed %d:\n", "\n%s（种子 %d）的输出：\n", name, run.Seed)

	var w interface {
		io.Writer
		Flush() error
	} = bufio.NewWriter(f.stdout)
	if cli.IsTerminal(f.stdout) {
		w = &cli.LogWriter{Terminal: f.stdout}
	}
	err := explain.WriteOutput(ctx, p, grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}, w)
	return cli.NoVerdict(cmp.Or(err, w.Flush()))
}

// environmentNote explains why a variable from the student's shell, such as VERBOSE=1, has no effect. It returns "" if
// the code reads no such variable. The note is no part of the result, which must not depend on the environment.
func (c *Commands) environmentNote(p *grader.Program) string {
	var b strings.Builder
	for _, read := range environmentReads(p.Sources()) {
		if os.Getenv(read.name) != "" {
			b.WriteString(c.Tr("%s reads %s, which is set in your shell.\n", "%s 读取了你在 shell 中设置的 %s。\n",
				cli.Printable(read.place), cli.Printable(read.name)))
		}
	}
	if b.Len() == 0 {
		return ""
	}

	b.WriteString(c.Tr("Servers don't get your environment variables, so that every run can be repeated. "+
		"Set the value in your code instead. --prints shows your logs.\n",
		"为了让每次运行都能重现，服务器不会得到你的环境变量。请改为在代码里设置这个值。--prints 会显示你的输出。\n"))
	return "\n" + cli.Fit(c.Stderr, c.WithLocalPaths(b.String()))
}

func (c *Commands) noteEnvironment(p *grader.Program) { fmt.Fprint(c.Stderr, c.environmentNote(p)) }
