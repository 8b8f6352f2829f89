package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/race"
)

func (c *cli) raceCommand() *cobra.Command {
	var f struct {
		runFlags
		serverFlags
		trust, full bool
	}
	cmd := &cobra.Command{
		Use:   "race [PART...] [DIR] [flags]",
		Short: c.tr("Find data races", "查找数据竞争"),
		Long: c.tr(`Compile the code in DIR with Go's race detector and run each test once on this machine,
in virtual time. For each data race, you see the two places that use the same memory
without synchronization. grade itself cannot see data races, because it runs one
goroutine at a time.

The code runs with all your permissions, so use race only for code you trust. In CI, race
does not run unless you pass --trust-native. It needs Go 1.26 or newer and a C compiler.
The exit code is 1 if there is a data race, whether or not the tests pass.`,
			`用 Go 的竞争检测器编译 DIR 中的代码，并在本机上以虚拟时间把每项测试运行一次。对于每个数据
竞争，race 会指出哪两处代码没有同步就使用了同一块内存。grade 本身看不到数据竞争，因为它一次只
运行一个 goroutine。

代码以你的全部权限运行，所以只应该用于你信任的代码。在 CI 中，必须给出 --trust-native 才会
运行。它需要 Go 1.26 或更新版本，以及 C 编译器。只要有数据竞争，退出码就是 1，与测试是否通过
无关。`),
		Example: c.tr(`  grade race                                   run the whole lab
  grade race election                          run one part
  grade race --run agreement/backup --seeds 5  run one test with five seeds`,
			`  grade race                                   运行整个实验
  grade race election                          运行一个部分
  grade race --run agreement/backup --seeds 5  用五个种子运行一项测试`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := mayRunNatively("race", f.trust); err != nil {
				return err
			}
			return c.race(cmd.Context(), &grading{runFlags: f.runFlags, serverFlags: f.serverFlags}, args, f.full)
		},
	}
	fl := cmd.Flags()
	c.runFlag(cmd, &f.run)
	c.seedFlag(cmd, &f.seed)
	c.raftFlag(cmd, &f.raft)
	c.number(cmd, &f.seeds, "seeds", 1, 1, maxSeeds, c.tr("run each test with `N` seeds (default 1)",
		"每项测试用 `N` 个种子运行（默认 1）"))
	c.workersFlag(cmd, &f.workers)
	fl.BoolVar(&f.full, "report", false, c.tr("show Go's own report of each race", "附上 Go 对每个竞争的原始报告"))
	fl.BoolVar(&f.trust, "trust-native", false, c.tr("run the code even in CI, without a sandbox",
		"在 CI 中也运行代码（没有沙箱）"))
	fl.SortFlags = false
	return cmd
}

// mayRunNatively returns an error on CI systems, where code often comes from others, unless the user
// trusts it. command is for the message.
func mayRunNatively(command string, trust bool) error {
	if ci := os.Getenv("CI"); ci == "" || ci == "false" || ci == "0" || trust {
		return nil
	}
	return i18n.Errorf("%s runs code without a sandbox, and this is a CI system (CI is set). If you trust the code, add --trust-native",
		"%s 不用沙箱就运行代码，而这里是 CI 系统（设置了 CI）。如果你信任这份代码，请加上 --trust-native", command)
}

func (c *cli) race(ctx context.Context, g *grading, args []string, full bool) error {
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	run := c.startQuietly()
	defer run.Stop()
	run.Progress(grader.Progress{Stage: string(build.StageBuild)})
	res, err := race.Run(ctx, g.lab, g.source, g.spec, g.options(run))
	run.Stop()
	switch {
	case errors.Is(err, context.Canceled):
		return exitWith(exitInterrupted)
	case err != nil:
		return noVerdict{err}
	case c.json:
		if err := writeJSON(c.stdout, res); err != nil {
			return err
		}
	default:
		c.raceReport(res, g, full)
	}
	if len(res.Races) > 0 {
		return exitWith(exitFailed)
	}
	return nil
}

func (c *cli) raceReport(res *race.Result, g *grading, full bool) {
	w := c.stdout
	if len(res.Races) == 0 {
		c.print("No data races (runs: %d, tests: %d). Run grade to see whether the tests pass.\n",
			"%d 次运行（%d 项测试）中没有数据竞争。测试是否通过，请运行 grade。\n", res.Runs, res.Tests)
	} else {
		c.print("Data races: %d\n", "数据竞争：%d 处\n", len(res.Races))
	}
	place := func(p race.Place) string {
		if p.File == "" {
			return p.Func
		}
		return fmt.Sprintf("%s:%d", filepath.Join(g.dir, filepath.FromSlash(p.File)), p.Line)
	}
	for i, r := range res.Races {
		fmt.Fprintf(w, "\n%d. ", i+1)
		for k, a := range r.Accesses {
			if k > 0 {
				fmt.Fprint(w, "   ")
			}
			if a.Write {
				c.print("write at %s", "写：%s", place(a.At))
			} else {
				c.print("read at %s", "读：%s", place(a.At))
			}
			if a.In != "" {
				c.print(", by %s", "，由 %s 进行", a.In)
			}
			fmt.Fprintf(w, "\n      %s\n", c.sourceLine(a.At))
			for _, f := range a.Stack[min(1, len(a.Stack)):] {
				c.print("      called from %s\n", "      调用自 %s\n", place(f)+" "+f.Func)
			}
			fmt.Fprintf(w, "      %s\n", c.raceEntry(&a, place))
		}
		who := c.tr("server %d", "服务器 %d", r.Server)
		if r.Client >= 0 {
			who = c.tr("client %d", "客户端 %d", r.Client)
		}
		c.print("   seen in %s, seed %d, on %s at %s; in %d of %d runs\n",
			"   出现在 %s，种子 %d，%s，时间 %s；%d/%d 次运行\n", r.Run.Part+"/"+r.Run.Test, r.Run.Seed, who, virtualTime(int64(r.Time)), r.Runs, res.Runs)
		if full {
			fmt.Fprintf(w, "\n      %s\n", strings.ReplaceAll(r.Report, "\n", "\n      "))
		}
	}
	if len(res.Races) > 0 {
		first := res.Races[0].Run
		again := g.withFlags(fmt.Sprintf("grade race --run %s/%s --seed %d", first.Part, first.Test, first.Seed))
		fmt.Fprintf(w, "\n%s%s%s\n", c.tr("Nothing makes one of these accesses wait for the other. Hold the lock in both places, or copy\nwhat you need while you hold it.\n",
			"这两次访问之间没有任何同步。请在两处都持有锁，或者在持有锁时复制需要的内容。\n"), c.tr("Reproduce  ", "重现  "), again)
	}
	if len(res.Failed) > 0 {
		var tests []string
		for _, run := range res.Failed {
			tests = append(tests, run.Part+"/"+run.Test)
		}
		c.print("\nThese tests failed, too: %s. Run grade to see why.\n",
			"\n这些测试也没有通过：%s。原因请运行 grade 查看。\n", strings.Join(slices.Compact(tests), ", "))
	}
}

// virtualTime formats a virtual time in seconds.
func virtualTime(ns int64) string { return fmt.Sprintf("%.3f s", float64(ns)/1e9) }

// raceEntry describes what started the goroutine of an access.
func (c *cli) raceEntry(a *race.Access, place func(race.Place) string) string {
	outer := a.At.Func
	if n := len(a.Stack); n > 0 {
		outer = a.Stack[n-1].Func
	}
	switch a.Entry {
	case race.EntryGo:
		return c.tr("in the goroutine %s, started at %s", "在 goroutine %s 中，它启动于 %s", outer, place(*a.Started))
	case race.EntryMake:
		return c.tr("in Make", "在 Make 中")
	case race.EntryRPC:
		return c.tr("in the handler %s", "在 RPC 处理函数 %s 中", outer)
	case race.EntryStart, race.EntrySnapshot, race.EntryGetState: // these are the names
		return c.tr("in a call to %s", "在对 %s 的调用中", a.Entry)
	case race.EntryCall:
		return c.tr("in a call to %s", "在对 %s 的调用中", outer)
	case race.EntryTimer:
		return c.tr("in the goroutine %s", "在 goroutine %s 中", outer)
	case race.EntryMaker:
		return c.tr("in %s", "在 %s 中", outer)
	}
	return ""
}

// sourceLine returns the student's source line, or the function if it can't be read.
func (c *cli) sourceLine(p race.Place) string {
	if c.code != nil && p.File != "" {
		if b, err := c.code.ReadFile(filepath.FromSlash(p.File)); err == nil {
			if lines := strings.Split(string(b), "\n"); p.Line <= len(lines) && p.Line > 0 {
				return strings.TrimSpace(lines[p.Line-1])
			}
		}
	}
	return p.Func
}
