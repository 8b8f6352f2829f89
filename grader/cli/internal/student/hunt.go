package student

// This file implements grade hunt, which runs random sequences of faults (scenarios) until the student's code fails.
// It also contains the functions that save failures to files for grade replay.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
)

// huntTime is the default duration of a hunt.
const huntTime = time.Minute

// huntFlags are the flags of grade hunt.
type huntFlags struct {
	serverFlags
	show       report.Options
	time, save string
	edition    string
	scenarios  int
	seed       uint64
}

func (c *Commands) HuntCommand() *cobra.Command {
	var f huntFlags
	cmd := &cobra.Command{
		Use:   "hunt [DIR] [flags]",
		Short: c.Tr("Search for bugs with random faults (not for shardkv)", "用随机故障寻找错误（不支持 shardkv）"),
		Long: c.Tr(`Run the server in DIR in random scenarios until a property breaks. A scenario crashes
servers in the middle of a step, cuts links in one direction, and duplicates, delays
and reorders messages. It also pauses goroutines, freezes servers, and sends bursts of
commands. Then the faults stop, and a healthy majority must elect a leader and commit.
With --lab kv or lock, simulated clients send requests, and the results must be
linearizable. Your Raft must already persist its state. hunt doesn't support shardkv.
Of MIT's other labs, it supports only kvraft.

As in the tests, a harmless mistake is not a failure. A scenario that exceeds the tests'
limit on work or output just ends early. hunt shrinks the first failing scenario to a
short script, writes that to a file, and explains the failure.

--seed and a scenario's number determine what happens in it. --time only limits how
many scenarios run. The same code, --seed and --scenarios give the same result on every
machine.`,
			`在随机场景中运行 DIR 里的服务器，直到某个性质被破坏。场景会让服务器在一步中途崩溃，单向
切断链路，重复、延迟和打乱消息，还会暂停 goroutine、冻结服务器、同时发送大量命令。随后故障
停止，健康的多数派必须选出领导者并提交日志。使用 --lab kv 或 lock 时，由模拟的客户端
发送请求，结果必须满足线性一致性。你的 Raft 必须已经实现持久化。hunt 不支持 shardkv。
在 MIT 课程的其他实验中，它只支持 kvraft。

与测试一样，无害的错误不算失败。如果一个场景超出了测试对计算量或输出量的限制，它只会提前结束。
hunt 会把第一个失败的场景缩减成简短的脚本，写入文件，并解释失败的原因。

场景的内容由 --seed 和场景编号决定，--time 只限制运行多少个场景。代码、--seed 和
--scenarios 相同，在任何机器上结果都相同。`),
		Example: c.Tr(`  grade hunt                      search the current folder for one minute
  grade hunt --time 10m --seed 2  search longer, in other scenarios
  grade hunt --scenarios 200      run 200 scenarios, however long they take`,
			`  grade hunt                      在当前文件夹上搜索一分钟
  grade hunt --time 10m --seed 2  搜索更久，并换一批场景
  grade hunt --scenarios 200      运行 200 个场景，不限时间`),
		RunE: func(cmd *cobra.Command, args []string) error {
			o := grader.HuntSpec{Scenarios: f.scenarios, Seed: f.seed}
			if f.time != "" {
				d, err := time.ParseDuration(f.time)
				if err != nil || d <= 0 {
					return i18n.Errorf("--time: expected a duration such as 90s or 5m, found %q",
						"--time：应为 90s 或 5m 这样的时长，实为 %q", f.time)
				}
				o.Time = d
			} else if f.scenarios == 0 {
				o.Time = huntTime
			}

			if len(args) > 1 {
				return errOneFolder("hunt", len(args))
			}
			return c.hunt(cmd.Context(), &f, o, args)
		},
	}

	fl := cmd.Flags()
	fl.StringVar(&f.time, "time", "", c.Tr("stop starting new scenarios after `DURATION` (default 60s; no limit with --scenarios)",
		"`DURATION` 后不再开始新场景（默认 60s；有 --scenarios 时不限）"))
	c.IntFlag(cmd, &f.scenarios, "scenarios", 0, 1, maxSeeds, c.Tr("run at most `N` scenarios", "最多运行 `N` 个场景"))
	fl.Uint64Var(&f.seed, "seed", 0, c.Tr("choose other scenarios with seed `N` (default 1)",
		"用种子 `N` 换一批场景（默认 1）"))
	fl.StringVar(&f.save, "save", "", c.Tr("write the script and a copy of the server to folder `DIR`",
		"把脚本和服务器的副本写入文件夹 `DIR`"))
	c.addEditionFlag(cmd, &f.edition)
	c.addRaftFlag(cmd, &f.raft)
	c.addVerboseFlag(cmd, &f.show)
	c.addHintsFlag(cmd, &f.show)
	c.addWorkersFlag(cmd, &f.workers)
	fl.SortFlags = false
	return cmd
}

func (c *Commands) hunt(ctx context.Context, f *huntFlags, h grader.HuntSpec, args []string) error {
	g := &grading{serverFlags: f.serverFlags, edition: f.edition}
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	if len(g.spec.Parts) > 0 {
		return i18n.Errorf("a hunt runs random scenarios instead of tests. To repeat the tests: %s",
			"hunt 运行的是随机场景，而不是测试。要重复运行这些测试：%s", g.withFlags(watchCommand+" "+shell.Quote(g.spec.Parts[0])))
	}

	out := c.HumanOutput()
	run := c.Start(f.show)
	defer run.Stop()
	begin := time.Now()
	program, err := g.build(ctx, run)
	if err != nil {
		return session.NoVerdict(err)
	}
	defer program.Close()

	var record evidence.Record
	defer func() { g.evidenceStore(program).Add(record) }()
	h.Passed = func(scenario int) {
		record.Add(evidence.Passed, evidence.HuntSeries(max(h.Seed, 1)), uint64(scenario), uint64(scenario))
	}

	res, err := grader.Hunt(ctx, program, h, g.options(run))
	if res != nil {
		// An interrupted hunt still reports the scenario that it has found.
		err = cmp.Or(err, explain.FindCounterexampleCause(context.WithoutCancel(ctx), program, res.Found))
	}
	if err == nil && res.Found != nil {
		o := c.detailsFor(f.show)
		o.Work = g.options(run)
		err = g.explainSaved(ctx, program, res.Found.Test, res.Found.Reproducer, o)
	}
	run.Stop()
	interrupted := ctx.Err() != nil
	if res == nil || (err != nil && !interrupted) {
		return session.NoVerdict(err)
	}

	if res.Found == nil {
		fmt.Fprint(out, c.Tr("No failure found in %d scenarios (%.0f simulated minutes, %.0f s).\n",
			"在 %d 个场景中没有发现失败（虚拟时间 %.0f 分钟，用时 %.0f 秒）。\n",
			res.Scenarios, float64(res.Virtual)/60e9, time.Since(begin).Seconds()))
		again := g.withFlags(fmt.Sprint("grade hunt --seed ", res.Seed+1))
		fmt.Fprint(out, c.Tr("To try other scenarios: %s\n", "换一批场景：%s\n", again))
	} else {
		file, err := c.writeCounterexample(f.save, huntFileName(res.Seed, res.Found.Scenario), res.Found)
		addFailedScenario(&record, res.Seed, res.Found.Scenario, file)
		if err != nil {
			return err
		}
		c.reportFound(g, f, res.Found, file, args)
	}

	if c.JSON {
		c.Stdout.Write(res.JSON())
	}
	switch {
	case interrupted:
		return session.ExitWith(session.ExitInterrupted)
	case res.Status == grader.Failed:
		return session.ExitWith(session.ExitFailed)
	}
	return nil
}

// explainSaved adds the evidence and the details of o to the failure t, which `saved` repeats.
func (g *grading) explainSaved(
	ctx context.Context, p *grader.Program, t *grader.TestResult, saved *grader.Reproducer, o explain.Options,
) error {
	o.Saved = saved
	return explain.Failures(ctx, p, explain.Alone(t), g.withEvidence(ctx, p, o))
}

// huntFileName returns the name for the files of a hunt's failure, without an extension.
func huntFileName(seed uint64, scenario int) string { return fmt.Sprintf("hunt-%d-%d", seed, scenario) }

// huntCommand returns the command that hunts up to the given scenario.
func (g *grading) huntCommand(seed uint64, scenario int) string {
	if seed == 1 { // the default
		return g.withFlags(fmt.Sprint("grade hunt --scenarios ", scenario+1))
	}
	return g.withFlags(fmt.Sprintf("grade hunt --seed %d --scenarios %d", seed, scenario+1))
}

// reportFound prints the failure that a hunt has found, whose script is in the given file.
func (c *Commands) reportFound(g *grading, f *huntFlags, found *grader.Counterexample, file string, dirs []string) {
	result := withElapsed(explain.Alone(found.Test), time.Since(c.Started))
	result.Status = found.Test.Status

	f.show.Replay = g.fileReplayCommand(file, dirs)
	c.FinalReport(f.show, report.Ending{
		ShowsEvents:   true, // only the event log tells which faults the scenario contains
		ReplayPurpose: i18n.New("after a fix", "修复之后"),
		Summary:       c.Tr("Found in scenario %d. Script: %s", "在第 %d 个场景中发现。脚本：%s", found.Scenario, file),
	}).Result(result)
}

// writeCounterexample writes the script of a failing scenario to NAME.star, and returns the path. dir is the value of
// --save. If dir is set, the script goes into that folder, along with NAME.zip, which includes the compiled server.
func (c *Commands) writeCounterexample(dir, name string, p *grader.Counterexample) (string, error) {
	file := filepath.Join(dir, name+".star")
	edits := []safewrite.Edit{safewrite.Put(file, []byte(p.Script))}
	if dir != "" {
		zip, err := putReproducer(filepath.Join(dir, name+".zip"), p.Reproducer)
		if err != nil {
			return "", err
		}
		edits = append(edits, zip)
	}
	if err := c.disk.Apply(edits...); err != nil {
		return "", errCannotWrite(file, err)
	}
	return file, nil
}

// putReproducer returns the edit that saves a failure in a file.
func putReproducer(file string, d *grader.Reproducer) (safewrite.Edit, error) {
	var b bytes.Buffer
	if _, err := d.WriteTo(&b); err != nil {
		return safewrite.Edit{}, errCannotWrite(file, err)
	}
	return safewrite.Put(file, b.Bytes()), nil
}

// printScript prints a summary line, followed by the scenario script src without comments and blank lines.
func (c *Commands) printScript(out io.Writer, what, file, src string) {
	fmt.Fprint(out, c.Tr("  %s  Script: %s\n\n", "  %s  脚本：%s\n\n", what, file))
	for line := range strings.Lines(src) {
		if !strings.HasPrefix(line, "#") && strings.TrimSpace(line) != "" {
			fmt.Fprintf(out, "    %s\n", strings.TrimRight(line, "\n"))
		}
	}
	fmt.Fprintln(out)
}

// saveFailures saves the first failing run of each test to a folder.
func (c *Commands) saveFailures(program *grader.Program, res *grader.Result, f *gradeFlags) error {
	var files []string
	var edits []safewrite.Edit
	for _, p := range res.Parts {
		for i := range p.Tests {
			t := &p.Tests[i]
			// Skip tests that have no failed run to save. Even a failed test may have none, because the course file
			// can make a test fail for mere advice.
			if !slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool { return r.Status == grader.Failed }) {
				continue
			}

			r, err := program.Reproducer(t)
			if err != nil {
				return session.NoVerdict(err)
			}
			file := filepath.Join(f.save, fmt.Sprintf("%s-%s-%d.zip", t.Part, t.Name, r.Seed))
			zip, err := putReproducer(file, r)
			if err != nil {
				return err
			}
			files, edits = append(files, file), append(edits, zip)
		}
	}

	if err := c.disk.Apply(edits...); err != nil {
		return errCannotWrite(f.save, err)
	}
	for _, file := range files {
		fmt.Fprint(c.HumanOutput(), c.Tr("Saved %s\n", "已保存 %s\n", file))
	}
	return nil
}
