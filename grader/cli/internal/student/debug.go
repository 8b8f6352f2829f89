package student

// This file implements grade debug. It records one run and passes the user's commands to the debugger in package
// grader/debug. A step is one server's handling of one event, such as a message or a timer.

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/debug"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

func (c *Commands) DebugCommand() *cobra.Command {
	var f struct {
		selectFlags
		editorFlags
		print string
		do    []string
	}
	cmd := &cobra.Command{
		Use:   "debug [PART...|FILE] [DIR] [flags]",
		Short: c.Tr("Step through a failing run", "逐步查看失败的运行"),
		Long: c.Tr(`Repeat a failing run and step through it, forward and backward. At every step you see
what the server handled, which of your variables changed, and what it sent and printed. It opens at
the cause. If the run is stuck, "paths S1" shows what server 1 keeps doing, and where it
waits. With --do, debug runs your commands at the cause, prints their answers, and stops.
Commands from a pipe begin at the end of the run; "jump cause" goes to the cause.

Select tests and seeds as you do for grade, or name a file from grade --save, grade hunt
or --shrink. Without them, debug opens a failure of the last report. The run is
exactly the one that failed: looking at it changes nothing.

With --editor, your servers run in your editor's debugger: VS Code, GoLand, Neovim or
dlv in a terminal. The whole cluster waits at a breakpoint, and nothing times out. Your
code then runs with all your permissions, so use this only for code you trust. It needs
Delve and Go 1.27 or newer.`,
			`重现一次失败的运行，可以前进也可以后退。每一步都显示服务器处理了什么、你的哪些变量变了、
它发送和打印了什么。调试器从原因所在的那一步开始。对于停滞，paths S1 显示服务器 1 反复做什么、在哪里等待。
加上 --do，debug 会在原因处执行你给出的命令，输出结果后退出。
来自管道的命令从运行的末尾开始，用 jump cause 可以跳到原因处。

选择测试和种子的方式与 grade 相同，也可以给出 grade --save、grade hunt 或 --shrink 写出的文件。
如果都不给出，debug 会打开上一份报告里的一个失败。这就是失败的那次运行，查看不会改变它。

加上 --editor，你的服务器就在编辑器的调试器中运行：VS Code、GoLand、Neovim，或终端里的 dlv。
遇到断点时整个集群都会等待，不会有任何超时。这时代码以你的全部权限运行，所以只应该用于你信任的
代码。它需要 Delve 和 Go 1.27 或更新版本。`),
		Example: c.Tr(`  grade debug                                 debug a failure of the last report
  grade debug persistence/two_candidates mylab   debug one test
  grade debug agreement/rejoin --seed 7       begin with another seed
  grade debug --editor election/initial       set breakpoints in your editor
  grade debug agreement-rejoin-1.zip          debug a saved failure
  grade debug election/initial --print "S1.currentTerm, S1.votedFor"
  grade debug persistence/two_candidates --do "when S2.votedFor"`,
			`  grade debug                                 上一份报告中的一个失败
  grade debug persistence/two_candidates mylab   某项测试
  grade debug agreement/rejoin --seed 7       从另一个种子开始
  grade debug --editor election/initial       在编辑器中设置断点
  grade debug agreement-rejoin-1.zip          保存的失败
  grade debug election/initial --print "S1.currentTerm, S1.votedFor"
  grade debug persistence/two_candidates --do "when S2.votedFor"`),
		ValidArgsFunction: c.completeTests,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.do != nil && (f.enabled || f.print != "") {
				return i18n.Errorf("--do can't be combined with --print or --editor. Leave out one of them",
					"--do 不能与 --print 或 --editor 一起使用。请去掉其中一个")
			}

			file, args, err := takeSavedRun(cmd, args)
			if err != nil {
				return err
			}
			t := &debugTarget{g: f.grading(), course: f.course, file: file, args: args}
			if f.enabled {
				return c.debugInEditor(cmd.Context(), t, &f.editorFlags)
			}
			return c.debug(cmd.Context(), t, f.print, f.do)
		},
	}

	fl := cmd.Flags()
	c.addSelectFlags(cmd, &f.selectFlags)
	fl.StringArrayVar(&f.do, "do", nil, c.Tr("run the debugger's `COMMAND` at the cause, and stop; may be repeated",
		"在原因处执行调试器命令 `COMMAND`，然后退出；可以重复使用"))
	session.CompleteFlag(cmd, "do", cobra.NoFileCompletions)
	fl.StringVar(&f.print, "print", "", c.Tr("print the variables `VARS` at the end of the run, and stop",
		"输出运行结束时的变量 `VARS`，然后退出"))
	c.addEditorFlags(cmd, &f.editorFlags)
	fl.SortFlags = false
	return cmd
}

// A debugTarget is the run that the command line of grade debug asks for.
type debugTarget struct {
	g            *grading
	course, file string   // paths of the course file and of a saved run; each may be ""
	args         []string // the positional arguments other than the saved run
	note         string   // explains findRun's choice; to be printed after the progress display has stopped
}

// debug records the target run and executes debugger commands from standard input. The last parameters are the values
// of --print and --do. If one of them is set, debug only answers it and returns.
func (c *Commands) debug(ctx context.Context, t *debugTarget, print string, do []string) error {
	run := c.StartQuietly()
	defer run.Stop()
	program, rec, err := c.recordRun(ctx, t, run)
	run.Stop()
	if err != nil {
		return err
	}
	defer program.Close()
	c.noteEnvironment(program)
	fmt.Fprint(c.Stdout, c.layOut(t.note))

	d := debug.New(rec, c.Lang, func(step, server int) (string, error) { return rec.Goroutines(ctx, step, server) })
	if print != "" {
		out, _ := d.Do("print " + print)
		fmt.Fprint(c.Stdout, out)
		return nil
	}

	// Show "Please wait" only on a terminal, so that redirected output doesn't depend on the machine's speed.
	status := io.Discard
	if session.IsTerminal(c.Stderr) {
		status = c.Stderr
	}
	if do != nil {
		return c.answerAtCause(d, do, status)
	}

	interactive := term.IsTerminal(int(os.Stdin.Fd()))
	if interactive {
		fmt.Fprint(c.Stdout, c.layOut(d.Open()))
	} else {
		c.openForScript(d, rec)
	}
	if interactive && session.IsTerminal(os.Stdout) {
		return c.debugTerminal(d, os.Stdin, os.Stdout)
	}

	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		fmt.Fprintf(c.Stdout, "%s%s\n", d.Prompt(), lines.Text())
		out, quit := c.runDebugCommand(d, lines.Text(), status)
		fmt.Fprint(c.Stdout, out)
		if quit {
			break
		}
	}
	return lines.Err()
}

// layOut prepares a text of the debugger for standard output.
func (c *Commands) layOut(text string) string { return session.Fit(c.Stdout, c.WithLocalPaths(text)) }

// answerAtCause executes commands, beginning at the step at which an interactive session opens. It prints nothing but
// their answers, because the user has just read about the failure in a report.
func (c *Commands) answerAtCause(d *debug.Debugger, commands []string, status io.Writer) error {
	d.Open()
	for _, line := range commands {
		note := c.askToWaitLater(status)
		out, quit, err := d.Answer(line)
		note.Stop()
		fmt.Fprint(c.Stdout, c.layOut(out))
		if quit || err != nil {
			return err
		}
	}
	return nil
}

// slowCommand is how long a command of the debugger may take before the user is asked to wait.
const slowCommand = 2 * time.Second

// runDebugCommand executes one input line. If that takes longer than slowCommand, it prints "Please wait" to the given
// writer.
func (c *Commands) runDebugCommand(d *debug.Debugger, line string, status io.Writer) (out string, quit bool) {
	defer c.askToWaitLater(status).Stop()
	out, quit = d.Do(line)
	return c.layOut(out), quit
}

// askToWaitLater prints "Please wait" after slowCommand, unless the returned timer is stopped.
func (c *Commands) askToWaitLater(status io.Writer) *time.Timer {
	return time.AfterFunc(slowCommand, func() {
		fmt.Fprint(status, c.Tr("Please wait: this command repeats the run.\n", "请稍候：这条命令需要重新执行这次运行。\n"))
	})
}

// openForScript chooses and prints the debugger's initial step when the commands come from a pipe. A script starts at
// the end of the run or, in a test with clients, at lastClientStep.
//
// Unlike an interactive session, a script must not start at the cause of the failure. That would change the output of
// commands such as "print" and "back" in users' existing scripts.
func (c *Commands) openForScript(d *debug.Debugger, rec *recording.Recording) {
	if n := lastClientStep(rec); n > 0 {
		here, _ := d.Do("jump " + strconv.Itoa(n))
		f := rec.Test.Failure
		c.Print("%v\n%d steps. In this one, your service deals with the client. Type help for the commands.\n\n%s",
			"%v\n共 %d 步。在这一步，你的服务在处理客户端的请求。输入 help 查看命令。\n\n%s",
			session.Printable(f.Message.In(c.Lang)), len(rec.Steps), c.layOut(here))
	} else {
		c.Print("%d steps. This is the last one. Type help for the commands, or back to see what happened before.\n\n%s",
			"共 %d 步，这是最后一步。输入 help 查看命令，输入 back 查看之前发生了什么。\n\n%s",
			len(rec.Steps), c.layOut(d.Here()))
	}
}

// lastClientStep returns the number, starting at 1, of the last step that the failure's timeline mentions. It returns
// 0 if the timeline involves no client.
//
// In that step, a service such as the key/value server deals with the affected client. The final step of the run is
// less useful, because it nearly always runs only Raft's code.
func lastClientStep(rec *recording.Recording) int {
	f := rec.Test.Failure
	// Node IDs from f.Servers up are clients.
	isClientEvent := func(e grader.TimelineEvent) bool { return e.Server >= f.Servers }
	if f == nil || f.Servers == 0 || !slices.ContainsFunc(f.Steps, isClientEvent) {
		return 0
	}

	for _, e := range slices.Backward(f.Steps) {
		containsEvent := func(s recording.Step) bool { return s.Server == e.Server && s.Time == e.Time }
		if i := slices.IndexFunc(rec.Steps, containsEvent); i >= 0 {
			return i + 1
		}
	}
	return 0
}

// recordRun finds and records the target run. The caller must close the program.
func (c *Commands) recordRun(
	ctx context.Context, t *debugTarget, run *report.LiveProgress,
) (*grader.Program, *recording.Recording, error) {
	program, r, err := c.findRun(ctx, t, run)
	if err != nil {
		return nil, nil, err
	}

	run.Progress(grader.Progress{Stage: c.Tr("recording the run; a long one can take a minute",
		"正在记录这次运行，较长的运行可能需要一分钟")})
	rec, err := recording.OnDemand(ctx, program, r)
	if err == nil {
		explain.FindLines(ctx, rec)
	}
	return program, rec, session.NoVerdict(err)
}

// findRun returns the run to debug and its program, which the caller must close. Without a saved run or a failure
// from last time, it grades the selected tests and picks the failure to fix first, or a passing run if nothing fails.
func (c *Commands) findRun(
	ctx context.Context, t *debugTarget, run *report.LiveProgress,
) (*grader.Program, grader.Run, error) {
	g := t.g
	if t.file != "" {
		r, err := c.readSavedRun(t.file, g.runFlags)
		if err != nil {
			return nil, grader.Run{}, err
		}
		program, err := c.programFor(ctx, g, t.file, r, t.args, run)
		if err != nil {
			return nil, grader.Run{}, err
		}
		program, failed, err := r.On(program)
		return program, failed, session.NoVerdict(err)
	}

	// Unlike the root command, "grade debug" also accepts a partial test name, such as persistence/two_c. Treat it as
	// the value of --run.
	args := t.args
	if g.run == "" && len(args) > 0 && isPattern(args[0]) && !slices.ContainsFunc(args[1:], isPattern) {
		g.run, args = args[0], args[1:]
	}
	if err := c.readSelection(g, t.course, args); err != nil {
		return nil, grader.Run{}, err
	}

	if program, failed := g.repeatLastFailure(ctx, run); program != nil {
		t.note = c.Tr("This run of %s failed last time, with seed %d.\n", "%s 的这次运行上次失败了，种子 %d。\n",
			failed.TestID(), failed.Seed)
		return program, failed, nil
	}

	g.spec.FailFast = true
	program, res, err := g.grade(ctx, run)
	if err != nil {
		return nil, grader.Run{}, session.NoVerdict(err)
	}
	// If several tests failed, find their causes. report.FixFirst uses the causes to choose a failure.
	if countFailedTests(res) > 1 {
		if err := explain.Failures(ctx, program, res, explain.Options{Causes: true}); err != nil {
			return nil, grader.Run{}, session.NoVerdict(err)
		}
	}

	res, err = g.inspectableTests(res)
	if err != nil {
		return nil, grader.Run{}, err
	}
	test, shown := runToInspect(res)
	if test.Status == grader.Passed {
		t.note = c.Tr("No test fails. This is a run of %s that passed, with seed %d.\n",
			"没有失败的测试。这是 %s 的一次通过的运行，种子 %d。\n", test.ID(), shown.Seed)
	}
	return program, grader.Run{Part: test.Part, Test: test.Name, Seed: shown.Seed}, nil
}

// repeatLastFailure returns a run that failed last time, if it still fails and the user has selected nothing
// else. Otherwise the program is nil. Errors are left to the grading that then follows.
func (g *grading) repeatLastFailure(ctx context.Context, run *report.LiveProgress) (*grader.Program, grader.Run) {
	last := g.lastFailures()
	hasSelection := g.spec.Parts != nil || g.spec.Match != nil || g.seed > 0 || g.seeds > 0
	if len(last) == 0 || hasSelection || g.course != nil { // a course file may hide that test
		return nil, grader.Run{}
	}

	program, err := g.build(ctx, run)
	if err != nil {
		return nil, grader.Run{}
	}
	if out, err := program.Run(ctx, last[0]); err != nil || out.Run.Status != grader.Failed {
		program.Close()
		return nil, grader.Run{}
	}
	return program, last[0]
}

func countFailedTests(res *grader.Result) (n int) {
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.Status == grader.Failed {
				n++
			}
		}
	}
	return n
}
