package student

import (
	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// This file defines the flags that several commands share. Each command embeds the groups that it needs in its own
// struct of flags.

// runFlags choose the tests to run and their seeds.
type runFlags struct {
	run   string
	seed  uint64
	seeds int
}

// replacesSavedSeed reports whether a saved failure runs with --seed instead of its own seed.
func (f runFlags) replacesSavedSeed() bool { return f.seed > 0 && f.seeds > 0 }

// setDefaultSeeds serves the commands that run all tests equally often. They reject "--seeds 0", which elsewhere leaves
// the number to each test.
func (f *runFlags) setDefaultSeeds(cmd *cobra.Command, n int) error {
	if !cmd.Flags().Changed("seeds") {
		f.seeds = n
	}
	if f.seeds == 0 {
		return session.ErrBadNumber("--seeds", 1, maxSeeds, 0)
	}
	return nil
}

// serverFlags control how a submission is run.
type serverFlags struct {
	// raft selects the Raft on which a service such as kvraft runs. "" means the student's Raft, except that a saved
	// failure keeps the Raft that it was saved with.
	raft    string
	workers int
}

// gradeFlags are the flags of all commands that report a whole grading.
type gradeFlags struct {
	runFlags
	show       report.Options
	html, save string
	all        bool
	prints     printsFlag
}

// addReportFlags adds the flags that control the report's level of detail and the files to save.
func (c *Commands) addReportFlags(cmd *cobra.Command, f *gradeFlags) {
	fl := cmd.Flags()
	c.addVerboseFlag(cmd, &f.show)
	c.addHintsFlag(cmd, &f.show)
	fl.BoolVar(&f.show.Budgets, "budgets", false, c.Tr("show how much of each limit was used", "显示每项限额用了多少"))
	fl.BoolVar(&f.show.State, "state", false, c.Tr("show all of the servers' variables at the time of the failure",
		"显示失败时服务器的所有变量"))
	c.addHTMLFlag(cmd, &f.html)
	fl.StringVar(&f.save, "save", "", c.Tr("save each failing test's first failure to folder `DIR` for grade replay",
		"把每项测试的第一次失败存入文件夹 `DIR`，供 grade replay 使用"))
}

func (c *Commands) addAllFlag(cmd *cobra.Command, f *gradeFlags) {
	cmd.Flags().BoolVar(&f.all, "all", false, c.Tr("run every test and all of --seeds, even after failures",
		"即使已有失败，也运行每一项测试和 --seeds 的全部种子"))
}

// addEditionFlag adds --edition, which overrides the detected year of the MIT course.
func (c *Commands) addEditionFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "edition", "", c.Tr("treat DIR as the MIT labs of course `YEAR`, such as 6.5840-2024 (default: detected)",
		"把 DIR 当作课程年份 `YEAR` 的 MIT 实验，例如 6.5840-2024（默认自动识别）"))
	session.CompleteFlag(cmd, "edition", session.FixedWords(submission.Editions()...))
}

// addRaftFlag adds --raft, which runs a service on either the student's Raft or the reference Raft.
func (c *Commands) addRaftFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "raft", "", c.Tr("run a service on `WHICH` Raft: submitted (default) or reference",
		"服务使用的 Raft，`WHICH`：submitted（提交的，默认）或 reference（参考实现）"))
	c.RestrictFlag(cmd, "raft", grader.Rafts()...)
}

func (c *Commands) addRunFlags(cmd *cobra.Command, f *runFlags) {
	cmd.Flags().StringVar(&f.run, "run", "", c.Tr("run only tests whose PART/NAME matches `REGEXP`",
		"只运行“部分/名称”匹配 `REGEXP` 的测试"))
	session.CompleteFlag(cmd, "run", c.completeTests)
	cmd.Flags().Uint64Var(&f.seed, "seed", 0, c.Tr("start each test with seed `N` (default 1)",
		"每项测试从种子 `N` 开始（默认 1）"))
	c.IntFlag(cmd, &f.seeds, "seeds", 0, 1, maxSeeds, c.Tr("repeat each test with `N` seeds", "用 `N` 个种子重复每项测试"))
}

func (c *Commands) addWorkersFlag(cmd *cobra.Command, p *int) {
	c.IntFlag(cmd, p, "workers", 0, 1, session.MaxWorkers,
		c.Tr("run `N` simulations in parallel (default: one per core)", "同时运行 `N` 个模拟（默认每个核一个）"))
}

func (c *Commands) addVerboseFlag(cmd *cobra.Command, show *report.Options) {
	cmd.Flags().BoolVarP(&show.Verbose, "verbose", "v", false, c.Tr("list all tests, and explain each failure in full",
		"列出所有测试，并完整解释每项失败"))
}

// addHintsFlag adds --hints. The default is one hint, because the first hint is based on the failed run or tells the
// student where to look. Later hints list common causes, which can be misleading.
func (c *Commands) addHintsFlag(cmd *cobra.Command, show *report.Options) {
	c.IntFlag(cmd, &show.Hints, "hints", 1, 0, maxHints,
		c.Tr("show the first `N` hints (default 1)", "显示前 `N` 条提示（默认 1）"))
}

func (c *Commands) addHTMLFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "html", "", c.Tr("write the first failing run to `FILE` as an HTML replay",
		"把第一次失败的运行写成 HTML 回放 `FILE`"))
}

// These are the upper limits for --seeds and --hints. Larger values are probably typos.
const (
	maxSeeds = 1_000_000
	maxHints = 1000
)
