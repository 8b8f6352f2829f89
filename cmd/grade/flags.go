package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// Each command has a struct for its flags. These are the flags that several commands share.

// runFlags choose the tests to run and their seeds.
type runFlags struct {
	run   string
	seed  uint64
	seeds int
}

// serverFlags say how to run a submission.
type serverFlags struct {
	raft    string // "" is the submitted one, or that of a saved failure
	workers int
}

// gradeFlags are the flags of all commands that report a whole grading.
type gradeFlags struct {
	runFlags
	show       report.Options
	html, save string
	all        bool
}

func (c *cli) gradeFlags(cmd *cobra.Command, f *gradeFlags) {
	c.runFlags(cmd, &f.runFlags)
	c.reportFlags(cmd, f)
}

// reportFlags adds the flags of f that say what to show and to keep.
func (c *cli) reportFlags(cmd *cobra.Command, f *gradeFlags) {
	fl := cmd.Flags()
	c.verboseFlag(cmd, &f.show)
	c.hintsFlag(cmd, &f.show)
	fl.BoolVar(&f.show.Budgets, "budgets", false, c.tr("show how much of each limit was used", "显示每项限额用了多少"))
	fl.BoolVar(&f.show.State, "state", false, c.tr("show all variables of the servers when a property broke",
		"显示性质被破坏时服务器的所有变量"))
	c.htmlFlag(cmd, &f.html)
	fl.StringVar(&f.save, "save", "", c.tr("save each failing test's first failure to folder `DIR` for grade replay",
		"把每项测试的第一次失败存入文件夹 `DIR`，供 grade replay 使用"))
}

func (c *cli) allFlag(cmd *cobra.Command, f *gradeFlags) {
	cmd.Flags().BoolVar(&f.all, "all", false, c.tr("run every test, even if a failing server makes that slow", "运行每一项测试，即使有错误的服务器会让这很慢"))
}

// commonFlags returns the flags of all commands.
func (c *cli) commonFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("grade", pflag.ContinueOnError)
	f.SortFlags = false
	f.StringVar(&c.lab, "lab", "", c.tr("use `LAB`: %s or a lab's folder (default: detected)",
		"使用 `LAB`：%s，或实验所在的文件夹（默认自动识别）", strings.Join(labs.Names, ", ")))
	cobra.MarkFlagDirname(f, "lab")
	f.BoolVar(&c.json, "json", false, c.tr("print only JSON", "只输出 JSON"))
	f.StringVar(&c.lang, "lang", c.lang, c.tr("print in language `LANG`: en or zh (default: the system's)",
		"使用语言 `LANG`：en 或 zh（默认与系统相同）"))
	f.StringVar(&c.color, "color", "auto", c.tr("use colors `WHEN`: auto (default), always or never",
		"何时使用颜色，`WHEN`：auto（默认）、always 或 never"))
	f.BoolP("help", "h", false, c.tr("show this help", "显示这份帮助"))
	return f
}

// editionFlag is for folders that are not recognized.
func (c *cli) editionFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "edition", "", c.tr("treat DIR as a checkout of `YEAR`, such as 6.5840-2024 (default: detected)",
		"把 DIR 当作 `YEAR` 的代码，例如 6.5840-2024（默认自动识别）"))
	complete(cmd, "edition", fixed(submission.Editions()...))
}

// raftFlag chooses the Raft that a service runs on.
func (c *cli) raftFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "raft", "", c.tr("run a service on `WHICH` Raft: submitted (default) or reference",
		"服务使用的 Raft，`WHICH`：submitted（提交的，默认）或 reference（参考实现）"))
	c.checks = append(c.checks, func() error {
		if now := string(grader.Raft(*p).Current()); now != *p {
			c.renamed("--raft "+*p, "--raft "+now)
			*p = now
		}
		return nil
	})
	c.choice(cmd, "raft", grader.Rafts()...)
}

func (c *cli) runFlags(cmd *cobra.Command, f *runFlags) {
	c.runFlag(cmd, &f.run)
	c.seedFlag(cmd, &f.seed)
	c.seedsFlag(cmd, &f.seeds)
}

func (c *cli) runFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "run", "", c.tr("run only tests whose PART/NAME matches `REGEXP`", "只运行“部分/名称”匹配 `REGEXP` 的测试"))
	complete(cmd, "run", c.completeTests)
}

func (c *cli) seedFlag(cmd *cobra.Command, p *uint64) {
	cmd.Flags().Uint64Var(p, "seed", 0, c.tr("start each test with seed `N` (default 1)", "每项测试从种子 `N` 开始（默认 1）"))
}

func (c *cli) seedsFlag(cmd *cobra.Command, p *int) {
	c.number(cmd, p, "seeds", 0, 1, maxSeeds, c.tr("run each test with `N` seeds (default: set by the test)", "每项测试用 `N` 个种子运行（默认由测试决定）"))
}

func (c *cli) workersFlag(cmd *cobra.Command, p *int) {
	c.number(cmd, p, "workers", 0, 1, maxWorkers, c.tr("run `N` simulations in parallel (default: one per core)", "同时运行 `N` 个模拟（默认每个核一个）"))
}

func (c *cli) verboseFlag(cmd *cobra.Command, show *report.Options) {
	cmd.Flags().BoolVarP(&show.Verbose, "verbose", "v", false, c.tr("show all failures in full", "完整显示所有失败"))
}

func (c *cli) hintsFlag(cmd *cobra.Command, show *report.Options) {
	c.number(cmd, &show.Hints, "hints", 2, 0, maxHints, c.tr("show the first `N` hints (default 2)", "显示前 `N` 条提示（默认 2）"))
}

func (c *cli) htmlFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "html", "", c.tr("write the first failing run to `FILE` as a web page", "把第一次失败的运行写成网页 `FILE`"))
}

// Larger numbers are probably typos.
const (
	maxSeeds   = 1_000_000
	maxWorkers = 1024
	maxHints   = 1000
)

// number adds a flag for a number from least to most, or the default value, which the usage names.
func (c *cli) number(cmd *cobra.Command, p *int, name string, value, least, most int, usage string) {
	cmd.Flags().IntVar(p, name, value, usage)
	ownDefaults(cmd, name)
	c.checks = append(c.checks, func() error {
		if *p != value && (*p < least || *p > most) {
			return errBadNumber("--"+name, least, most, *p)
		}
		return nil
	})
}

// choice limits a flag to its default and some other values.
func (c *cli) choice(cmd *cobra.Command, name string, choices ...string) {
	complete(cmd, name, fixed(choices...))
	f := cmd.Flag(name)
	value := f.Value.String()
	ownDefaults(cmd, name)
	c.checks = append(c.checks, func() error {
		if found := f.Value.String(); found != value && !slices.Contains(choices, found) {
			return errBadChoice("--"+name, strings.Join(choices, ", "), found)
		}
		return nil
	})
}

// ownDefaults keeps cobra from adding the default of these flags, in English. Their texts
// name it.
func ownDefaults(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		f := cmd.Flag(name)
		f.DefValue = map[string]string{"int": "0", "duration": "0s"}[f.Value.Type()]
	}
}
