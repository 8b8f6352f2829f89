package student

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
)

// RaceCommand returns grade race, which runs tests under the grader's data race detector.
func (c *Commands) RaceCommand() *cobra.Command {
	var f struct {
		selectFlags
		full bool
	}
	cmd := &cobra.Command{
		Use:   "race [PART...] [DIR] [flags]",
		Short: c.Tr("Find data races", "查找数据竞争"),
		Long: c.Tr(`Run each test once with the race detector. For each variable with a data race, you see two
lines that use it without synchronization, and what to change. grade itself checks only a
few of the tests for races.

The exit code is 1 if there is a data race, whether or not the tests pass.`,
			`用竞争检测器把每项测试运行一次。对于每个有数据竞争的变量，race 会指出哪两行代码没有同步就使用
了它，以及该怎么改。grade 本身只用少数几项测试检查数据竞争。

只要有数据竞争，退出码就是 1，与测试是否通过无关。`),
		Example: c.Tr(`  grade race                                   run the whole lab
  grade race election                          run one part
  grade race --run agreement/backup --seeds 5  run one test with five seeds`,
			`  grade race                                   运行整个实验
  grade race election                          运行一个部分
  grade race --run agreement/backup --seeds 5  用五个种子运行一项测试`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.setDefaultSeeds(cmd, 1); err != nil {
				return err
			}
			return c.race(cmd.Context(), &f.selectFlags, args, f.full)
		},
	}

	fl := cmd.Flags()
	c.addSelectFlags(cmd, &f.selectFlags)
	fl.BoolVar(&f.full, "report", false, c.Tr("also show each pair of lines, with both stacks",
		"同时显示每一对代码行及其调用栈"))
	fl.SortFlags = false
	return cmd
}

func (c *Commands) race(ctx context.Context, f *selectFlags, args []string, full bool) error {
	g := f.grading()
	if err := c.readSelection(g, f.course, args); err != nil {
		return err
	}
	c.avoidSecretSeed(g)
	spec, err := g.visibleSpec()
	if err != nil {
		return err
	}

	run := c.StartQuietly()
	defer run.Stop()
	res, err := g.checkRaces(ctx, spec, run)
	run.Stop()
	switch {
	case errors.Is(err, context.Canceled):
		// With --json, print nothing, because a script couldn't tell a partial result from a complete one.
		if res != nil && !c.JSON {
			c.printRaces(res, g, full, true)
		}
		return session.ExitWith(session.ExitInterrupted)
	case err != nil:
		return session.NoVerdict(err)
	case c.JSON:
		if err := session.WriteJSON(c.Stdout, res); err != nil {
			return err
		}
	default:
		c.printRaces(res, g, full, false)
	}

	if len(res.Races) > 0 {
		return session.ExitWith(session.ExitFailed)
	}
	return nil
}

// checkRaces builds the code, and checks the runs of spec. If ctx ends after some runs have finished, it returns their
// result together with ctx's error.
func (g *grading) checkRaces(
	ctx context.Context, spec grader.Spec, run *report.LiveProgress,
) (*explain.RaceResult, error) {
	program, err := g.build(ctx, run)
	if err != nil {
		return nil, err
	}
	defer program.Close()

	runs, err := grader.CheckRaces(ctx, program, spec, g.options(run))
	if err != nil && len(runs) == 0 {
		return nil, err
	}

	g.evidenceStore(program).Add(g.recordOfRaces(ctx, program, runs))
	return explain.CollectRaces(g.lab, runs), err
}

// summarizeRaces returns the last line of grade race.
func (c *Commands) summarizeRaces(res *explain.RaceResult, g *grading) string {
	switch {
	case len(res.Races) > 0:
		return c.Tr("Data races: %d", "数据竞争：%d 处", len(res.Variables))
	case len(res.Cut) > 0:
		return c.Tr("The check stopped early in %d of %d runs, and found no data races in the part that it checked.",
			"检查在 %d 次运行（共 %d 次）中提前停止，已检查的部分没有数据竞争。", len(res.Cut), res.Runs)
	case len(res.Failed) > 0:
		return c.Tr("No data races (runs: %d, tests: %d), but some tests failed.",
			"%d 次运行（%d 项测试）中没有数据竞争，但有测试失败。", res.Runs, res.Tests)
	}
	return c.Tr("No data races (runs: %d, tests: %d). Run %s to see whether the tests pass.",
		"%d 次运行（%d 项测试）中没有数据竞争。测试是否通过，请运行 %s。", res.Runs, res.Tests, g.withFlags("grade"))
}

// printRaces prints the result of grade race. If full is set, it includes the stacks of each race.
func (c *Commands) printRaces(res *explain.RaceResult, g *grading, full, interrupted bool) {
	end := report.Ending{Summary: c.summarizeRaces(res, g)}
	if interrupted {
		end.Summary = c.Tr("Interrupted, so this covers only the finished runs. %s",
			"已中断，结果只包括已完成的运行。%s", end.Summary)
	}

	c.FinalReport(report.Options{Verbose: true, WithFlags: g.withFlags}, end).Races(res.Variables)
	if full {
		for _, r := range res.Races {
			fmt.Fprintln(c.Stdout)
			for line := range strings.SplitSeq(r.Report, "\n") {
				fmt.Fprintln(c.Stdout, session.Printable(line))
			}
		}
	}

	if len(res.Cut) > 0 {
		c.Print("\nThe check stopped early in these tests, because they took too much work: %s.\n",
			"\n这些测试的计算量太大，因此检查提前停止了：%s。\n", testsOf(res.Cut))
	}
	if len(res.Failed) > 0 {
		c.Print("\nThese tests failed: %s. Run %s to see why.\n",
			"\n这些测试没有通过：%s。原因请运行 %s 查看。\n", testsOf(res.Failed), g.withFlags("grade"))
	}
}

// testsOf returns the comma-separated names of the tests that the given runs belong to.
func testsOf(runs []grader.Run) string {
	var tests []string
	for _, run := range runs {
		tests = append(tests, run.TestID())
	}
	return strings.Join(slices.Compact(tests), ", ")
}
