package student

// This file implements --prints. A terminal gets the log of a whole run in a pager (logpager.go), and a pipe gets exactly
// what the servers and clients print, for the student's own tools. --prints=log prints the log in both cases.

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A printsFlag is the state of --prints. It implements pflag.Value.
type printsFlag struct {
	enabled   bool
	forcesLog bool      // the value is "log"
	stdout    io.Writer // the real standard output; set by reserveStdout

	avoidsPager bool // the command must go on without a key, as grade watch does after a save
}

func (c *Commands) addPrintsFlag(cmd *cobra.Command, f *printsFlag) {
	usage := c.Tr("show one whole run as a log, with your prints (for a pipe: --prints=log)",
		"把一次完整的运行连同你的输出显示为日志（用于管道：--prints=log）")
	cmd.Flags().VarPF(f, "prints", "", usage).NoOptDefVal = "true"
}

// Type makes the help list the flag as a switch, without a value.
func (f *printsFlag) Type() string   { return "bool" }
func (f *printsFlag) String() string { return strconv.FormatBool(f.enabled) }

func (f *printsFlag) Set(value string) error {
	isOn, err := strconv.ParseBool(value)
	f.forcesLog = value == "log"
	f.enabled = isOn || f.forcesLog
	if err != nil && !f.forcesLog {
		return i18n.Errorf("write --prints or --prints=log", "请写 --prints 或 --prints=log")
	}
	return nil
}

// reserveStdout sends the report to standard error if --prints is set, so that a pipe gets only the run's lines.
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

// logOptions returns the options for the log of a run, whose report has the options `show`.
func (g *grading) logOptions(show report.Options) recording.LogOptions {
	return recording.LogOptions{Verbose: show.Verbose, HideLines: g.hidesLines()}
}

// showOutput shows the log or the output of the run that runToInspect chooses.
func (c *Commands) showOutput(
	ctx context.Context, f *printsFlag, p *grader.Program, res *grader.Result, o recording.LogOptions,
) error {
	t, run := runToInspect(res)
	if run == nil {
		return session.NoVerdict(grader.ErrNoTests)
	}
	if !f.forcesLog && !session.IsTerminal(f.stdout) {
		return c.copyOutput(ctx, f.stdout, p, t, run)
	}
	return c.showLog(ctx, f, func(ctx context.Context) (*recording.Log, error) {
		return recording.NewLog(ctx, p, t, run, o)
	})
}

// copyOutput writes what the servers and clients print in a run, unchanged.
func (c *Commands) copyOutput(
	ctx context.Context, w io.Writer, p *grader.Program, t *grader.TestResult, run *grader.RunResult,
) error {
	name := session.Printable(t.ID())
	if run.Output == 0 {
		c.Note("\nYour code prints nothing in %s, seed %d.\n", "\n你的代码在 %s（种子 %d）中没有输出。\n", name, run.Seed)
		fmt.Fprint(c.Stderr, session.Fit(c.Stderr, c.Tr(
			"--prints=log shows the run without any prints. Or turn your logging on in the servers' own code, "+
				"because grade runs no _test.go file. "+
				"Print to standard output or standard error, and not to a file.\n",
			"--prints=log 不需要任何输出就能显示这次运行。也可以在服务器自己的代码里打开日志，因为 grade 不运行 _test.go 文件。"+
				"请打印到标准输出或标准错误，不要写入文件。\n")))
		return nil
	}
	c.Note("\nOutput of %s, seed %d:\n", "\n%s（种子 %d）的输出：\n", name, run.Seed)

	rec, err := recording.New(ctx, p, grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}, sim.Never)
	if err != nil {
		return session.NoVerdict(err)
	}
	counter := &lineCounter{out: bufio.NewWriter(w)}
	if run.Status == grader.Failed {
		counter.mark = t.Failure.Time
		if cause := t.Failure.Cause; cause != nil && cause.Time > 0 {
			counter.mark = cause.Time
		}
	}

	err = rec.EachOutput(ctx, counter.write)
	if err := cmp.Or(err, counter.out.Flush()); err != nil {
		return session.NoVerdict(err)
	}
	if run.Status == grader.Failed {
		c.Note("Up to the report's time %.3f s, your code printed %d of these %d lines.\n",
			"到报告中的 %.3f s 为止，你的代码输出了前 %d 行（共 %d 行）。\n",
			float64(counter.mark)/float64(sim.Second), counter.linesToMark, counter.lines)
	}
	return nil
}

// A lineCounter relates a run's output to the time in the report. A student's own timestamps can't do that, because each
// server has its own clock, and a logger's stopwatch starts again after a crash.
type lineCounter struct {
	out  *bufio.Writer
	mark sim.Time // the time of the cause, or else of the failure

	lines, linesToMark int  // the lines that have begun: all, and those up to the mark
	inLine             bool // the last line is incomplete
}

func (l *lineCounter) write(at sim.Time, data []byte) error {
	for piece := range bytes.Lines(data) {
		if !l.inLine {
			l.lines++
		}
		l.inLine = piece[len(piece)-1] != '\n'
	}
	if at <= l.mark {
		l.linesToMark = l.lines
	}
	_, err := l.out.Write(data)
	return err
}

// environmentNote explains why a variable from the student's shell, such as VERBOSE=1, has no effect. It returns "" if
// the code reads no such variable. The note is no part of the result, which must not depend on the environment.
func (c *Commands) environmentNote(p *grader.Program) string {
	var b strings.Builder
	for _, read := range environmentReads(p.Sources()) {
		if os.Getenv(read.name) != "" {
			b.WriteString(c.Tr("%s reads %s, which is set in your shell.\n", "%s 读取了你在 shell 中设置的 %s。\n",
				session.Printable(read.place), session.Printable(read.name)))
		}
	}
	if b.Len() == 0 {
		return ""
	}

	b.WriteString(c.Tr("Servers don't get your environment variables, so that every run can be repeated. "+
		"Set the value in your code instead. --prints shows your logs.\n",
		"为了让每次运行都能重现，服务器不会得到你的环境变量。请改为在代码里设置这个值。--prints 会显示你的输出。\n"))
	return "\n" + session.Fit(c.Stderr, c.WithLocalPaths(b.String()))
}

func (c *Commands) noteEnvironment(p *grader.Program) { fmt.Fprint(c.Stderr, c.environmentNote(p)) }
