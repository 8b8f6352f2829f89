package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// cli is one run of the command: its outputs, and the flags of all commands.
type cli struct {
	stdout, stderr   io.Writer
	lang, color, lab string
	json             bool

	checks   []func() error // of all flags, before the command runs
	commands []string       // the names of all commands
	hinted   []string       // the old names that the user has been told about
	code     *os.Root       // the student's folder, to quote from, or nil
}

func newCLI(args []string, stdout, stderr io.Writer) *cli {
	c := &cli{stdout: stdout, stderr: stderr, lang: locale("LC_MESSAGES")}
	c.readCommonFlags(args) // the help is written before cobra reads the flags
	if strings.HasPrefix(c.lang, "zh") {
		c.lang = "zh"
	} else {
		c.lang = "en"
	}
	return c
}

// readCommonFlags sets the flags of all commands, even if args have mistakes.
func (c *cli) readCommonFlags(args []string) {
	f := c.commonFlags()
	f.ParseErrorsAllowlist.UnknownFlags = true
	f.Parse(args) // cobra reports the error
}

func (c *cli) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "grade [PART...] [DIR] [flags]",
		Short: c.tr("Grade a Raft implementation", "为 Raft 实现评分"),
		Long: c.tr("Grade a Raft implementation on a simulated cluster, and explain what breaks.",
			"在模拟的集群上为你的 Raft 实现评分，并说明哪里出了错。"),
		Example: c.tr(`  grade                            grade the current folder
  grade election                   run one part of the tests
  grade 3A 3B ~/6.5840             grade two parts of a checkout of the MIT labs
  grade agreement/rejoin -v        run one test and show all details`,
			`  grade                            为当前文件夹评分
  grade election                   只运行一个部分的测试
  grade 3A 3B ~/6.5840             为 MIT 实验代码的两个部分评分
  grade agreement/rejoin -v        运行一项测试，显示全部细节`),
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Name() == cobra.ShellCompRequestCmd {
				return nil // the flags are half written
			}
			for _, check := range c.checks {
				if err := check(); err != nil {
					return err
				}
			}
			return nil
		},
	}
	c.gradesFolder(root)
	root.PersistentFlags().AddFlagSet(c.commonFlags())
	c.choice(root, "lang", "en", "zh")
	c.choice(root, "color", "auto", "always", "never")
	root.PersistentFlags().SortFlags = false
	root.SetFlagErrorFunc(c.flagError)
	addGroup(root, c.tr("Every day:", "日常使用："), c.initCommand(), c.listCommand(), c.watchCommand(), c.clinicCommand())
	addGroup(root, c.tr("When a test fails:", "测试失败时："), c.viewCommand(), c.debugCommand(), c.replayCommand())
	addGroup(root, c.tr("Before you hand in:", "提交之前："),
		c.raceCommand(), c.vetCommand(), c.huntCommand(), c.soakCommand(), c.buildCommand())
	batch := c.batchCommand()
	batch.AddCommand(c.workerCommand(), c.mergeCommand(), c.verifyCommand(), c.gradescopeCommand())
	addGroup(root, c.tr("For instructors:", "教师："), batch, c.progressCommand())
	addGroup(root, c.tr("For lab authors:", "实验作者："), c.labCommand())
	root.AddCommand(c.versionCommand(), c.exitCodesTopic(), c.flagsTopic(root))
	root.AddCommand(c.gradingCommand(), c.gradescopeRunCommand()) // other programs start these
	root.AddCommand(c.renamedCommands()...)
	root.SetGlobalNormalizationFunc(c.flagName)
	c.setHelp(root)
	for _, cmd := range root.Commands() {
		if !cmd.Hidden && (cmd.Runnable() || cmd.HasSubCommands()) {
			c.commands = append(c.commands, cmd.Name())
		}
	}
	return root
}

// report returns a Report that writes to w. o says how much it shows.
func (c *cli) report(w io.Writer, o report.Options) *report.Report {
	return report.New(w, c.styled(w, o))
}

// styled returns o with the language, the student's code, and the width and colors of w.
func (c *cli) styled(w io.Writer, o report.Options) report.Options {
	o.Lang, o.Width, o.Color, o.ASCII = c.lang, terminalWidth(w), c.colored(w), !unicodeTerminal()
	if c.code != nil {
		o.Code = c.code.FS()
	}
	return o
}

// gradesFolder makes a command grade a submission: the folder dir or, without it, the one in the
// arguments.
func (c *cli) gradesFolder(cmd *cobra.Command, dir ...string) {
	var (
		selected selectFlags
		f        gradeFlags
		formats  []string
	)
	cmd.Args, cmd.ValidArgsFunction = cobra.ArbitraryArgs, c.completeParts
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		g := selected.grading()
		if err := c.readSelection(g, selected.course, append(dir, args...)); err != nil {
			return err
		}
		f.runFlags = selected.runFlags
		g.courseHints(cmd, &f.show)
		if g.course == nil && formats == nil {
			if done, err := c.gradeSteps(cmd.Context(), g, &f, stepHints(cmd, &f)); done {
				return err
			}
		}
		return c.grade(cmd.Context(), g, &f, formats, g.course)
	}
	c.selectFlags(cmd, &selected)
	c.reportFlags(cmd, &f)
	c.allFlag(cmd, &f)
	c.formatFlag(cmd, &formats)
	cmd.Flags().SortFlags = false
}

// grade runs the tests and reports the result. course is nil without a course file.
func (c *cli) grade(ctx context.Context, g *grading, f *gradeFlags, formats []string, course *batch.Course) error {
	outs, err := c.outputs(formats)
	if err != nil {
		return err
	}
	f.show.Replay, f.show.WithFlags = g.replay, g.withFlags
	f.show.WholeParts = g.spec.Match == nil && !g.reference && (course == nil || len(course.Feedback.Hidden) == 0)
	g.spec.StopEarly = c.mayStopEarly(f) && len(formats) == 0 && course == nil && !g.reference
	run := c.start(f.show)
	defer run.Stop()
	if !c.json {
		run.Log()
		g.showCause = run.FirstCause
	}
	program, res, err := g.grade(ctx, run)
	if err != nil {
		run.Stop()
		cause := report.CauseOf(err)
		if cause == report.Interrupt && !c.json {
			run.Interrupted()
			return exitWith(exitInterrupted)
		}
		if cause != report.Interrupt && cause != report.Usage {
			if err := c.write(outs, g, f.show, nil, err); err != nil {
				return err
			}
		}
		return noVerdict{err}
	}
	defer program.Close()
	if err := g.explain(ctx, program, res, explain.Options{Variables: true, PointOfNoReturn: f.show.Verbose}, run); err != nil {
		return noVerdict{err}
	}

	res, hidden, err := c.showResult(ctx, g, program, res, f.show, run)
	if err != nil {
		return noVerdict{err}
	}
	if hidden > 0 {
		fmt.Fprint(c.humanOutput(), c.tr("Tests that are hidden until the deadline: %d\n",
			"截止时间之后才显示的测试：%d 项\n", hidden))
	}
	if err := c.write(outs, g, f.show, res, nil); err != nil {
		return err
	}
	if err := c.keepFailures(ctx, program, res, f); err != nil {
		return err
	}
	if g.reference && len(res.Undeclared()) > 0 && res.Status == grader.Passed {
		fmt.Fprint(c.humanOutput(), c.tr("\nThe reference passes, but the lab has a mistake: a test needs a feature that is missing from its part's uses.\n",
			"\n参考实现通过了测试，但实验本身有错：有测试依赖了它所属的部分没有在 uses 里列出的功能。\n"))
		return exitWith(exitFailed)
	}
	return verdict(res)
}

// mayStopEarly reports whether the flags ask only for what to fix next, and not for the outcome of every test.
func (c *cli) mayStopEarly(f *gradeFlags) bool {
	return !f.all && !c.json && f.seeds == 0 && f.save == ""
}

// keepFailures writes the result as JSON, and the failures to files, as the flags say.
func (c *cli) keepFailures(ctx context.Context, program *grader.Program, res *grader.Result, f *gradeFlags) error {
	if f.save != "" {
		if err := c.saveFailures(program, failuresToKeep(res), f); err != nil {
			return err
		}
	}
	if c.json {
		c.stdout.Write(res.JSON())
	}
	if f.html != "" {
		return c.writeFailure(ctx, program, res, f.show, f.html)
	}
	return nil
}

// humanOutput returns where text for people goes. With --json, that is nowhere.
func (c *cli) humanOutput() io.Writer {
	if c.json {
		return io.Discard
	}
	return c.stdout
}

// start starts the report of a grading: its progress and, unless --json is set, its tests as
// they end.
func (c *cli) start(show report.Options) *report.LiveProgress {
	return c.report(c.humanOutput(), show).Start(c.stderr, isTerminal(c.stderr))
}

// startQuietly starts a report that shows only the progress.
func (c *cli) startQuietly() *report.LiveProgress {
	return c.report(io.Discard, report.Options{}).Start(c.stderr, isTerminal(c.stderr))
}

func verdict(res *grader.Result) error {
	switch res.Status {
	case grader.Passed:
		return nil
	case grader.Failed:
		return exitWith(exitFailed)
	}
	return exitWith(exitInternal)
}

func (c *cli) close() {
	if c.code != nil {
		c.code.Close()
	}
}

// cacheDir returns the folder for compiled modules, or "" if the system has none.
func cacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "raftlab")
}
