package student

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/facts/propertyname"
)

// SoakCommand returns grade soak, which runs each test with many seeds and reports the failure rates.
func (c *Commands) SoakCommand() *cobra.Command {
	var f struct {
		runFlags // the number of seeds comes from -n instead of --seeds
		serverFlags
	}
	cmd := &cobra.Command{
		Use:   "soak [PART...] [DIR] [flags]",
		Short: c.Tr("Measure how often each test fails", "统计每项测试失败的频率"),
		Long: c.Tr(`Run each test with many seeds. For each test that fails, soak shows how often it
fails, the 95%% confidence interval (Wilson), and the seeds. Use it to find bugs that
show up once in a hundred runs, and to check whether a change made them rarer.

Press Ctrl-C to stop early. You get the results so far and the command to continue.
The exit code is 1 if any run failed.`,
			`用许多种子运行每项测试。对于失败的测试，soak 会显示失败率、95%% 置信区间（Wilson）和失败
的种子。可以用它找出一百次运行才出现一次的错误，也可以检查某次修改是否让错误变少。

按 Ctrl-C 提前结束，会得到目前的结果和继续运行的命令。只要有一次运行失败，退出码就是 1。`),
		Example: c.Tr(`  grade soak                                 run each test with 100 seeds
  grade soak -n 1000 election                run one part with 1000 seeds
  grade soak --run agreement/rejoin -n 5000  run one test
  grade soak -n 100 --seed 101               run the next 100 seeds`,
			`  grade soak                                 每项测试用 100 个种子
  grade soak -n 1000 election                一个部分，1000 个种子
  grade soak --run agreement/rejoin -n 5000  只运行一项测试
  grade soak -n 100 --seed 101               接下来的 100 个种子`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.seeds < 1 || f.seeds > maxSeeds {
				return cli.ErrBadNumber("-n", 1, maxSeeds, f.seeds)
			}
			return c.soak(cmd.Context(), &grading{runFlags: f.runFlags, serverFlags: f.serverFlags}, args)
		},
	}

	fl := cmd.Flags()
	fl.IntVarP(&f.seeds, "n", "n", 100, c.Tr("run each test with `N` seeds (default 100)",
		"每项测试用 `N` 个种子运行（默认 100）"))
	cli.HideDefaults(cmd, "n")
	c.addRunFlag(cmd, &f.run)
	c.addSeedFlag(cmd, &f.seed)
	c.addWorkersFlag(cmd, &f.workers)
	c.addRaftFlag(cmd, &f.raft)
	fl.SortFlags = false
	return cmd
}

func (c *Commands) soak(ctx context.Context, g *grading, args []string) error {
	if err := c.readArgs(g, args); err != nil {
		return err
	}

	run := c.StartQuietly()
	defer run.Stop()
	program, err := g.build(ctx, run)
	if err != nil {
		return cli.NoVerdict(err)
	}
	defer program.Close()

	res, err := grader.Soak(ctx, program, g.spec, g.options(run))
	run.Stop()
	if res == nil {
		return cli.NoVerdict(err)
	}

	if c.JSON {
		if err := cli.WriteJSON(c.Stdout, res); err != nil {
			return err
		}
	} else {
		c.printFailureRates(res, err != nil, g)
	}

	switch {
	case errors.Is(err, context.Canceled):
		return cli.ExitWith(cli.ExitInterrupted)
	case err != nil:
		return cli.NoVerdict(err)
	}
	for _, t := range res.Tests {
		if t.Failed > 0 {
			return cli.ExitWith(cli.ExitFailed)
		}
	}
	return nil
}

// shownSeeds is the maximum number of failing seeds listed for each test.
const shownSeeds = 8

// printFailureRates prints the result of grade soak. If the command was stopped early, it also prints how to continue.
func (c *Commands) printFailureRates(res *grader.FailureRates, stopped bool, g *grading) {
	var bad []grader.FailureRate
	clean, runs := 0, 0
	for _, s := range res.Tests {
		runs += s.Runs
		if s.Failed > 0 {
			bad = append(bad, s)
		} else {
			clean++
		}
	}

	// List the tests that fail most often first.
	slices.SortStableFunc(bad, func(a, b grader.FailureRate) int { return b.Failed - a.Failed })
	if len(bad) > 0 {
		w := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprintf(w, "  %s\n", strings.TrimSuffix(c.Tr("test\truns\tfailed\trate\t95%% interval\tfailing seeds\t",
			"测试\t运行\t失败\t失败率\t95%% 区间\t失败的种子\t"), "\t"))
		for _, s := range bad {
			fmt.Fprintf(w, "  %s\t%d\t%d\t%s\t%s – %s\t%s\n", s.Part+"/"+s.Name, s.Runs, s.Failed, percent(s.Rate),
				percent(s.Low), percent(s.High), seedList(s.Seeds))
		}
		w.Flush()
		fmt.Fprintln(c.Stdout)

		for _, s := range bad {
			for _, p := range slices.Sorted(maps.Keys(s.Properties)) {
				fmt.Fprintf(c.Stdout, "  %s: ", s.Part+"/"+s.Name)
				if s.First != nil && s.First.Property == p {
					fmt.Fprint(c.Stdout, s.First.Message.In(c.Lang), c.Tr("; ", "；"))
				}
				c.Print("runs that fail the check %s: %d\n", "未通过“%s”检查的运行：%d 次\n",
					propertyname.Of(p).In(c.Lang), s.Properties[p])
			}
		}
		fmt.Fprintln(c.Stdout)
	}

	if stopped {
		c.Print("Stopped after %d seeds.\n", "运行了 %d 个种子后停止。\n", res.Seeds)
	}
	c.Print("%d seeds, %d runs: %d of %d tests failed at least once.\n",
		"%d 个种子，%d 次运行：%d 个测试至少失败一次（共 %d 个）。\n", res.Seeds, runs, len(bad), len(res.Tests))
	if clean > 0 && res.Seeds > 0 {
		_, high := grader.Wilson(0, res.Seeds)
		c.Print("The other tests never failed. With 95%% confidence, each of them fails in at most %s of all runs.\n",
			"其余测试从未失败。在 95%% 的置信度下，它们的失败率不超过 %s。\n", percent(high))
	}

	if len(bad) > 0 {
		worst := &grader.TestResult{Part: bad[0].Part, Name: bad[0].Name, Failure: bad[0].First}
		fmt.Fprintf(c.Stdout, "\n%s%s\n", c.Tr("Reproduce  ", "重现  "), g.replayCommand(worst))
	}
	if stopped {
		words := []string{"grade", "soak", "-n", strconv.Itoa(g.seeds - res.Seeds),
			"--seed", strconv.FormatUint(res.Next, 10)}
		if g.run != "" {
			words = append(words, "--run", cli.Quote(g.run))
		}
		again := g.withFlags(strings.Join(append(words, g.spec.Parts...), " "))
		fmt.Fprintf(c.Stdout, "%s%s\n", c.Tr("Continue  ", "继续  "), again)
	}
}

func seedList(seeds []uint64) string {
	var words []string
	for i, s := range seeds {
		if i == shownSeeds {
			words = append(words, "…")
			break
		}
		words = append(words, strconv.FormatUint(s, 10))
	}
	return strings.Join(words, ", ")
}

// percent formats a rate with three significant digits.
func percent(x float64) string {
	return strconv.FormatFloat(100*x, 'g', 3, 64) + " %"
}
