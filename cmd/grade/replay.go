package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// replayFlags are the flags of grade replay.
type replayFlags struct {
	serverFlags
	show   report.Options
	shrink string
}

func (c *cli) replayCommand() *cobra.Command {
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay FILE [DIR] [flags]",
		Short: c.tr("Repeat a saved failure", "重现保存的失败"),
		Long: c.tr(`Repeat one run exactly: a .star file from grade hunt, or a .zip file from grade --save.
The .zip file contains the compiled server.

Name DIR to run the code there instead and see whether the bug is fixed. Without DIR, a
.zip file runs the server it contains, and a .star file runs the current folder. The
exit code is 1 if the run fails, and 0 if it passes.`,
			`原样重现一次运行：grade hunt 写出的 .star 文件，或 grade --save 写出的 .zip 文件。.zip 文件
里有编译好的服务器。

给出 DIR 时改用那里的代码，可以检查错误是否已经修复。省略 DIR 时，.zip 文件运行它自带的
服务器，.star 文件运行当前文件夹。运行失败时退出码为 1，通过时为 0。`),
		Example: c.tr(`  grade replay hunt-1-42.star             repeat it on the current folder
  grade replay agreement-rejoin-1.zip     repeat it with the saved server
  grade replay agreement-rejoin-1.zip .   check whether the current code is fixed
  grade replay agreement-rejoin-1.zip --shrink rejoin.star
                                          write it as a short script`,
			`  grade replay hunt-1-42.star             在当前文件夹上重现
  grade replay agreement-rejoin-1.zip     用保存的服务器重现
  grade replay agreement-rejoin-1.zip .   检查现在的代码是否已经修复
  grade replay agreement-rejoin-1.zip --shrink rejoin.star
                                          写成简短的脚本`),
		Args: c.args(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.replayFile(cmd.Context(), &f, args[0], args[1:])
		},
	}
	fl := cmd.Flags()
	fl.StringVar(&f.shrink, "shrink", "", c.tr("shrink the failure and write it to `FILE` as a script",
		"把失败缩减成脚本，写入 `FILE`"))
	c.raftFlag(cmd, &f.raft)
	c.verboseFlag(cmd, &f.show)
	c.hintsFlag(cmd, &f.show)
	c.workersFlag(cmd, &f.workers)
	fl.SortFlags = false
	return cmd
}

// maxReplay limits the size of a saved failure or scenario file, in bytes.
const maxReplay = 64 << 20

// readFailure reads a file that grade hunt, --shrink or --save wrote.
func (c *cli) readFailure(file string) (*grader.Reproducer, error) {
	b, err := c.readLimited(file, maxReplay, i18n.New("%s: expected a file from grade hunt or grade --save: %v",
		"%s：应为 grade hunt 或 grade --save 写出的文件：%v").In(c.lang))
	if err != nil {
		return nil, err
	}
	switch strings.ToLower(filepath.Ext(file)) {
	case ".star":
		r, err := grader.ReadScenario(filepath.Base(file), b)
		if err != nil {
			return nil, noVerdict{err}
		}
		if lab, err := r.Lab(); err == nil {
			c.hint(lab.Renamed()...)
		}
		return r, nil
	case ".zip":
		r, err := grader.ReadReproducer(b)
		if err != nil {
			return nil, i18n.Errorf("%s: %v", "%s：%v", file, err)
		}
		return r, nil
	}
	return nil, errNotSaved(file)
}

// readLimited reads a regular file of at most limit bytes. absent is the message for a missing
// file.
func (c *cli) readLimited(file string, limit int64, absent string) ([]byte, error) {
	switch info, err := os.Stat(file); {
	case err != nil:
		return nil, fmt.Errorf(absent, file, err)
	case !info.Mode().IsRegular():
		return nil, errNotSaved(file)
	case info.Size() > limit:
		return nil, i18n.Errorf("%s is larger than %d MiB", "%s 超过 %d MiB", file, limit>>20)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf(absent, file, err)
	}
	return b, nil
}

// programFor returns the program to repeat a failure on: the folder in dirs or, without one,
// the saved server or the current folder. g has the flags.
func (c *cli) programFor(ctx context.Context, g *grading, r *grader.Reproducer, dirs []string, run *report.LiveProgress) (*grader.Program, error) {
	if r.Kind != "" && len(dirs) == 0 {
		program, err := r.Program(ctx, moduleDir())
		return program, wrapVerdict(err)
	}
	lab, err := r.Lab()
	if err != nil {
		return nil, noVerdict{err}
	}
	c.lab = lab.Service.Lab
	if g.lab, err = c.openLab(c.lab); err != nil {
		return nil, err
	}
	g.raft = cmp.Or(g.raft, string(r.Raft))
	if err := c.readFolder(g, dirs); err != nil {
		return nil, err
	}
	program, err := g.build(ctx, run)
	return program, wrapVerdict(err)
}

// replaysFile returns what a report shows as the command that repeats a file's failure.
func replaysFile(file string, dirs []string, raft string) func(*grader.TestResult) string {
	command := "grade replay " + quote(file)
	if len(dirs) > 0 {
		command += " " + quote(dirs[0])
	}
	command += grader.Raft(raft).Flag()
	return func(*grader.TestResult) string { return command }
}

func (c *cli) replayFile(ctx context.Context, f *replayFlags, file string, dirs []string) error {
	r, err := c.readFailure(file)
	if err != nil {
		return err
	}
	run := c.startQuietly()
	defer run.Stop()
	g := &grading{serverFlags: f.serverFlags}
	program, err := c.programFor(ctx, g, r, dirs, run)
	if err != nil {
		return err
	}
	defer program.Close()

	o := grader.Options{Workers: f.workers, Progress: run.Progress}
	tr, _, err := grader.Replay(ctx, program, r)
	if err == nil && tr.Failure != nil && f.show.Verbose {
		tr.Failure.PointOfNoReturn, err = grader.FindPointOfNoReturn(ctx, program, r, o)
	}
	var small *grader.Counterexample
	if err == nil && f.shrink != "" && tr.Failure != nil {
		small, err = grader.Shrink(ctx, program, r, o)
	}
	run.Stop()
	if errors.Is(err, grader.ErrNoScript) {
		return i18n.Errorf("%s can't become a short script, because the failure depends on a check of the test or the lab, or on a time limit",
			"%s 不能变成简短的脚本，因为这个失败取决于测试或实验中的检查，或者时间限制", file)
	}
	if err != nil {
		return noVerdict{err}
	}

	out := c.humanOutput()
	f.show.Replay = replaysFile(file, dirs, g.raft)
	rep := c.report(out, f.show)
	if r.Kind != "" && len(dirs) == 0 {
		code, err := r.Code()
		if err != nil {
			return i18n.Errorf("%s: %v", "%s：%v", file, err)
		}
		rep = rep.WithCode(code)
	}
	if tr.Failure != nil {
		rep.Failure(tr)
		fmt.Fprintln(out)
	} else {
		rep.Test(tr)
		if r.Property != "" {
			fmt.Fprint(out, c.tr("It passes now: %s no longer breaks.\n",
				"现在通过了：%s 不再被破坏。\n", r.Property))
		}
	}
	if small != nil {
		if err := os.WriteFile(f.shrink, []byte(small.Script), 0o666); err != nil {
			return errCannotWrite(f.shrink, err)
		}
		c.script(out, c.tr("Shrunk from %d actions to %d.", "从 %d 个动作缩减到 %d 个。", small.ActionsBefore, small.Actions), f.shrink, small.Script)
	}
	if r.Kind != "" && len(dirs) == 0 {
		c.compare(out, r, tr.Runs[0].Hash)
	}
	if c.json {
		if err := writeJSON(c.stdout, tr); err != nil {
			return err
		}
	}
	if tr.Status == grader.Failed {
		return exitWith(exitFailed)
	}
	return nil
}

// compare prints whether a run of the saved server is identical to the saved run.
func (c *cli) compare(out io.Writer, saved *grader.Reproducer, hash string) {
	if hash == saved.Hash {
		fmt.Fprint(out, c.tr("This run is identical to the saved one (trace %.16s).\n",
			"这次运行与保存的完全相同（轨迹 %.16s）。\n", hash))
		return
	}
	fmt.Fprint(out, c.tr("This run differs from the saved one: trace %.16s instead of %.16s.\n",
		"这次运行与保存的不同：轨迹 %.16s，保存的是 %.16s。\n", hash, saved.Hash))
	if v := grader.Version(); v != saved.Grader {
		fmt.Fprint(out, c.tr("It was saved by grade %s. This is grade %s, which may run the same code differently.\n",
			"它由 grade %s 保存。现在是 grade %s，同样的代码可能有不同的运行结果。\n", saved.Grader, v))
	}
}

func errNotSaved(file string) error {
	return i18n.Errorf("%s: expected a .star or .zip file from grade hunt or grade --save",
		"%s：应为 grade hunt 或 grade --save 写出的 .star 或 .zip 文件", file)
}
