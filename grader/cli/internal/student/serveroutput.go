package student

// This file implements --prints, which shows everything that the servers and clients print in one run.

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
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
		return session.NoVerdict(grader.ErrNoTests)
	}

	name := session.Printable(t.Part + "/" + t.Name)
	if run.Output == 0 {
		c.Note("\nYour code prints nothing in %s, seed %d.\n", "\n你的代码在 %s（种子 %d）中没有输出。\n", name, run.Seed)
		fmt.Fprint(c.Stderr, session.Fit(c.Stderr, c.Tr(
			"Turn your logging on in the servers' own code, because grade runs no _test.go file. "+
				"Print to standard output or standard error, and not to a file.\n",
			"请在服务器自己的代码里打开日志，因为 grade 不运行 _test.go 文件。请打印到标准输出或标准错误，不要写入文件。\n")))
		return nil
	}
	c.Note("\nOutput of %s, seed %d:\n", "\n%s（种子 %d）的输出：\n", name, run.Seed)

	rec, err := recording.New(ctx, p, grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}, sim.Never)
	if err != nil {
		return session.NoVerdict(err)
	}
	log := &timedLog{out: bufio.NewWriter(f.stdout)}
	if session.IsTerminal(f.stdout) {
		log = &timedLog{out: &session.LogWriter{Terminal: f.stdout}, showsTimes: true}
	}
	if run.Status == grader.Failed {
		log.mark = t.Failure.Time
		if cause := t.Failure.Cause; cause != nil && cause.Time > 0 {
			log.mark = cause.Time
		}
	}

	err = rec.EachOutput(ctx, log.write)
	if err := cmp.Or(err, log.out.Flush()); err != nil {
		return session.NoVerdict(err)
	}
	if run.Status == grader.Failed && !log.showsTimes {
		c.Note("Up to the report's time %.3f s, your code printed %d of these %d lines.\n",
			"到报告中的 %.3f s 为止，你的代码输出了前 %d 行（共 %d 行）。\n",
			float64(log.mark)/float64(sim.Second), log.linesToMark, log.lines)
	}
	return nil
}

// A timedLog relates a run's output to the times in the report. A student's own timestamps can't do that, because each
// server has its own clock, and a logger's stopwatch starts again after a crash.
type timedLog struct {
	out interface {
		io.Writer
		Flush() error
	}
	showsTimes bool     // begin each line with its virtual time; a pipe gets the lines unchanged
	mark       sim.Time // the time of the cause, or else of the failure

	lines, linesToMark int  // the lines that have begun: all, and those up to the mark
	inLine             bool // the last line is incomplete
}

func (l *timedLog) write(at sim.Time, data []byte) error {
	for piece := range bytes.Lines(data) {
		if !l.inLine {
			l.lines++
			if l.showsTimes {
				piece = fmt.Appendf(nil, "%7.3f s  %s", float64(at)/float64(sim.Second), piece)
			}
		}
		if at <= l.mark {
			l.linesToMark = l.lines
		}

		l.inLine = piece[len(piece)-1] != '\n'
		if _, err := l.out.Write(piece); err != nil {
			return err
		}
	}
	return nil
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
