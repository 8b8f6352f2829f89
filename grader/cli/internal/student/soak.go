package student

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/shell"
)

// SoakCommand returns grade soak, which runs each test with many seeds and reports the failure rates.
func (c *Commands) SoakCommand() *cobra.Command {
	var f selectFlags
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
  grade soak agreement/rejoin --seeds 5000   run one test with 5000 seeds`,
			`  grade soak                                 每项测试用 100 个种子
  grade soak agreement/rejoin --seeds 5000   一项测试，5000 个种子`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.setDefaultSeeds(cmd, 100); err != nil {
				return err
			}
			return c.soak(cmd.Context(), &f, args)
		},
	}

	c.addSelectFlags(cmd, &f)
	cmd.Flags().SortFlags = false
	return cmd
}

func (c *Commands) soak(ctx context.Context, f *selectFlags, args []string) error {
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
	program, err := g.build(ctx, run)
	if err != nil {
		return session.NoVerdict(err)
	}
	defer program.Close()

	res, err := grader.Soak(ctx, program, spec, g.options(run))
	run.Stop()
	if res == nil {
		return session.NoVerdict(err)
	}
	g.evidenceStore(program).Add(g.recordOfSoak(res))

	if c.JSON {
		if err := session.WriteJSON(c.Stdout, res); err != nil {
			return err
		}
	} else {
		c.printFailureRates(res, g)
		if res.Seeds < g.seeds {
			c.Print("Stopped early. To continue: %s\n", "已提前停止。要继续：%s\n", g.continueSoakCommand(res, f.course))
		}
	}

	switch {
	case errors.Is(err, context.Canceled):
		return session.ExitWith(session.ExitInterrupted)
	case err != nil:
		return session.NoVerdict(err)
	}
	for _, t := range res.Tests {
		if t.Failed > 0 {
			return session.ExitWith(session.ExitFailed)
		}
	}
	return nil
}

// shownSeeds is the maximum number of failing seeds listed for each test.
const shownSeeds = 8

// printFailureRates prints the result of grade soak.
func (c *Commands) printFailureRates(res *grader.FailureRates, g *grading) {
	var bad []grader.FailureRate
	clean, runs, seeds := 0, 0, 0
	for _, s := range res.Tests {
		runs += s.Runs
		seeds = max(seeds, s.Runs) // after Ctrl-C, this includes a seed that only some tests have run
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
					check.PropertyName(p).In(c.Lang), s.Properties[p])
			}
		}
		fmt.Fprintln(c.Stdout)
	}

	c.Print("%d seeds, %d runs: %d of %d tests failed at least once.\n",
		"%d 个种子，%d 次运行：%d 个测试至少失败一次（共 %d 个）。\n", seeds, runs, len(bad), len(res.Tests))
	if clean > 0 && res.Seeds > 0 {
		_, high := grader.Wilson(0, res.Seeds)
		c.Print("The other tests never failed. With 95%% confidence, each of them fails in at most %s of all runs.\n",
			"其余测试从未失败。在 95%% 的置信度下，它们的失败率不超过 %s。\n", percent(high))
	}

	if len(bad) > 0 {
		worst := &grader.TestResult{Part: bad[0].Part, Name: bad[0].Name, Failure: bad[0].First}
		fmt.Fprintln(c.Stdout)
		c.Report(c.Stdout, report.Options{}).Suggest(g.replayCommand(worst, worst.Failure.Seed))
	}
}

// continueSoakCommand returns the command that runs the remaining seeds after an interruption.
func (g *grading) continueSoakCommand(res *grader.FailureRates, courseFile string) string {
	words := []string{fmt.Sprintf("grade soak --seed %d --seeds %d", res.Next, g.seeds-res.Seeds)}
	if g.spec.Match != nil {
		words = append(words, "--run", shell.Quote(cmp.Or(g.run, g.spec.Match.String())))
	}
	if courseFile != "" {
		words = append(words, "--course", shell.Quote(courseFile))
	}
	for _, part := range g.spec.Parts {
		words = append(words, shell.Quote(part))
	}
	return g.withFlags(strings.Join(words, " "))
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
