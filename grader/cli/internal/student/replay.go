package student

// This file implements grade replay, which repeats one run and can shrink it to a short script. A saved run
// (grader.Reproducer) is either a .star file with only a scenario script, or a .zip file that also contains the
// compiled server.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// replayFlags are the flags of grade replay.
type replayFlags struct {
	selectFlags
	show   report.Options
	shrink string
	prints printsFlag
}

func (c *Commands) ReplayCommand() *cobra.Command {
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay FILE|TEST [DIR] [flags]",
		Short: c.Tr("Repeat a saved failure", "重现保存的失败"),
		Long: c.Tr(`Repeat one run exactly: a .zip file from grade --save, or a .star script. Without DIR, a
.zip file runs the server it contains, and a script runs the current folder.

Name DIR to run the code there. A fix can change the timing, so if the saved seed passes,
replay tries more seeds until one fails. --seeds sets their number, and --json tries
none without it. The exit code is 1 if a run fails, and 0 if all pass.

Instead of a file, you can select one test and its seeds as you do for grade. Then replay
repeats the test's first failing run.`,
			`原样重现一次运行：grade --save 写出的 .zip 文件，或 .star 脚本。省略 DIR 时，.zip 文件运行它
自带的服务器，脚本运行当前文件夹。

给出 DIR 时改用那里的代码。修复可能改变时序，所以如果保存的种子通过了，replay 会继续尝试
其他种子，遇到失败就停止。--seeds 指定种子的数量；使用 --json 时，只有给出 --seeds 才会
尝试其他种子。有运行失败时退出码为 1，全部通过时为 0。

也可以不给文件，而像 grade 那样选择一项测试和它的种子。这时 replay 取这项测试第一次失败的运行。`),
		Example: c.Tr(`  grade replay agreement-rejoin-1.zip     repeat it with the saved server
  grade replay agreement-rejoin-1.zip .   see whether your code still fails`,
			`  grade replay agreement-rejoin-1.zip     用保存的服务器重现
  grade replay agreement-rejoin-1.zip .   检查现在的代码是否仍然失败`),
		RunE: func(cmd *cobra.Command, args []string) error {
			file, args, err := takeSavedRun(cmd, args)
			if err != nil {
				return err
			}
			if err := c.reserveStdout(&f.prints); err != nil {
				return err
			}
			if file != "" {
				return c.replayFile(cmd.Context(), &f, file, args)
			}
			return c.replayTest(cmd, &f, args)
		},
	}

	fl := cmd.Flags()
	c.addSelectFlags(cmd, &f.selectFlags)
	fl.StringVar(&f.shrink, "shrink", "", c.Tr("shrink the failure and write it to `FILE` as a script",
		"把失败缩减成脚本，写入 `FILE`"))
	c.addVerboseFlag(cmd, &f.show)
	c.addHintsFlag(cmd, &f.show)
	c.addPrintsFlag(cmd, &f.prints)
	fl.SortFlags = false
	return cmd
}

// maxReplayBytes limits the size of a saved failure or scenario file, in bytes.
const maxReplayBytes = 64 << 20

// readSavedRun reads a saved failure, and gives it the seed that the flags select, if any.
func (c *Commands) readSavedRun(file string, f runFlags) (*grader.Reproducer, error) {
	r, err := c.readFailure(file)
	if err != nil || !f.replacesSavedSeed() {
		return r, err
	}
	return r.WithSeed(f.seed), nil
}

// readFailure reads a file that grade hunt, --shrink or --save wrote.
func (c *Commands) readFailure(file string) (*grader.Reproducer, error) {
	b, err := c.ReadLimited(file, maxReplayBytes, i18n.New("%s: expected a file from grade hunt or grade --save: %v",
		"%s：应为 grade hunt 或 grade --save 写出的文件：%v").In(c.Lang))
	if err != nil {
		return nil, err
	}

	switch strings.ToLower(filepath.Ext(file)) {
	case ".star":
		r, err := grader.ReadScenario(filepath.Base(file), b)
		if err != nil {
			return nil, session.NoVerdict(err)
		}
		return r, nil
	case ".zip":
		r, err := grader.ReadReproducer(b)
		if err != nil {
			return nil, i18n.Errorf("%s: %v", "%s：%v", file, err)
		}
		return r, nil
	}
	return nil, session.ErrNotSaved(file)
}

// programFor returns the program on which to repeat the saved failure r, which was read from the given file. It uses
// the first of these that exists:
//
//  1. The folder named in dirs, which is built with the flags in g.
//  2. The compiled server in the file.
//  3. The current folder.
func (c *Commands) programFor(
	ctx context.Context, g *grading, file string, r *grader.Reproducer, dirs []string, run *report.LiveProgress,
) (*grader.Program, error) {
	g.langFlag = c.LangFlag()
	if r.Kind != "" && len(dirs) == 0 { // Kind is empty if the file contains no server
		program, err := r.Program(ctx, session.ModuleDir())
		if err != nil {
			return nil, session.NoVerdict(err)
		}
		return explain.Watch(program), nil
	}

	lab, err := r.Lab()
	if err != nil {
		return nil, session.NoVerdict(err)
	}
	c.Lab = lab.Service.Lab
	g.lab, err = c.OpenLab(c.Lab)
	if err != nil {
		return nil, err
	}
	g.raft = cmp.Or(g.raft, string(r.Raft))

	for _, arg := range dirs {
		if !isDir(arg) && (testNamed(g.lab, arg) != nil || partNamed(g.lab, arg) != nil) {
			return nil, errSelectsSaved(arg, file)
		}
	}

	if err := c.readArgs(g, dirs); err != nil {
		return nil, err
	}
	program, err := g.build(ctx, run)
	return program, session.NoVerdict(err)
}

// fileReplayCommand returns a callback for report.Options.Replay that suggests "grade replay FILE".
func (g *grading) fileReplayCommand(file string, dirs []string) func(*grader.TestResult, uint64) string {
	command := "grade replay " + shell.Quote(file)
	if len(dirs) > 0 {
		command += " " + shell.Quote(dirs[0])
	}
	if g.replacesSavedSeed() {
		command += fmt.Sprintf(" --seed %d --seeds 1", g.seed)
	}
	if g.edition != "" {
		command += " --edition " + g.edition
	}
	command += grader.Raft(g.raft).Flag() + g.langFlag
	return func(*grader.TestResult, uint64) string { return command }
}

// replayFile repeats the run that is saved in the given file. dirs contains the other positional arguments.
func (c *Commands) replayFile(ctx context.Context, f *replayFlags, file string, dirs []string) error {
	r, err := c.readSavedRun(file, f.runFlags)
	if err != nil {
		return err
	}

	run := c.StartQuietly()
	defer run.Stop()
	g := f.grading()
	program, err := c.programFor(ctx, g, file, r, dirs, run)
	if err != nil {
		return err
	}
	defer program.Close()

	tr, _, err := explain.Replay(ctx, program, r)
	if err != nil {
		return session.NoVerdict(err)
	}

	p := &replayOutcome{
		name: file, program: program, test: tr, failure: r, fromFile: true, savedServer: r.Kind != "" && len(dirs) == 0,
	}
	p.logOptions = g.logOptions(f.show)
	if !p.savedServer {
		p.searchCommand = g.withFlags(watchCommand)
		if seed, ok := r.HuntSeed(); ok { // the tests may never show a bug that took a hunt to find
			p.searchCommand = g.withFlags(fmt.Sprint("grade hunt --seed ", seed))
		}
	}
	if p.savedServer && !f.replacesSavedSeed() {
		p.repeatedHash = tr.Runs[0].Hash
	}

	// Unless --seeds asks for more, --json gets exactly the saved run. So does the saved server, which nobody has
	// edited. It passes only if another release of grade runs it differently.
	wantsMore := f.seeds > 0 || (!c.JSON && !p.savedServer)
	if tr.Status == grader.Passed && wantsMore {
		if err := p.tryMoreSeeds(ctx, g, run); err != nil {
			return c.endWithoutVerdict(run, err)
		}
	}
	if found := p.test.Failure; found != nil && g.replacesSavedSeed() {
		// The search for the point of no return reads these fields, which still describe the saved seed's failure.
		p.failure.Property, p.failure.Time = found.Property, found.Time
	}

	f.show.Replay = g.fileReplayCommand(file, dirs)
	if p.test.Status == grader.Passed && !c.JSON {
		if err := p.findAdvice(ctx); err != nil {
			return session.NoVerdict(err)
		}
		// Any of the runs may have the advice.
		f.show.Replay = func(t *grader.TestResult, seed uint64) string {
			one := *g
			one.seed, one.seeds = seed, 1
			return one.fileReplayCommand(file, dirs)(t, seed)
		}
	}

	o := c.detailsFor(f.show)
	o.Saved, o.Work = p.failure, g.options(run)
	if !p.savedServer {
		o = g.withEvidence(ctx, program, o)
	}
	if err := explain.Failures(ctx, program, explain.Alone(p.test), o); err != nil {
		return session.NoVerdict(err)
	}
	return c.reportReplay(ctx, f, p, run)
}

// tryMoreSeeds continues after the first run of a saved failure has passed. If another seed fails, that run replaces
// the first one in p, and g selects it for the suggested commands.
func (p *replayOutcome) tryMoreSeeds(ctx context.Context, g *grading, run *report.LiveProgress) error {
	seeds := grader.Spec{Seed: g.seed, Seeds: g.seeds}
	more, err := grader.ReplaySeeds(ctx, p.program, p.failure, p.test.Runs[0], seeds, g.options(run))
	if err != nil || len(more) == 0 {
		return err
	}
	last := more[len(more)-1]
	if last.Status == grader.Passed {
		p.test.Runs = append(p.test.Runs, more...)
		return nil
	}

	p.passedFirst = &p.test.Runs[0]
	g.seed, g.seeds = last.Seed, 1
	p.failure = p.failure.WithSeed(last.Seed)
	p.test, _, err = explain.Replay(ctx, p.program, p.failure)
	return err
}

// findAdvice finds the source lines of the rules that the passing runs of a saved failure break.
func (p *replayOutcome) findAdvice(ctx context.Context) error {
	if p.countRunsWithWrongSteps() == 0 {
		return nil
	}
	program, _, err := p.failure.On(p.program) // the file has its own version of the test
	if err != nil {
		return err
	}
	return explain.FindCauses(ctx, program, explain.Alone(p.test))
}

// countRunsWithWrongSteps counts the runs in which a server breaks a rule of Raft.
func (p *replayOutcome) countRunsWithWrongSteps() (n int) {
	for _, run := range p.test.Runs {
		if len(run.WrongSteps) > 0 {
			n++
		}
	}
	return n
}

// replayTest repeats the first failing run of the test that the flags and the arguments select.
func (c *Commands) replayTest(cmd *cobra.Command, f *replayFlags, args []string) error {
	if len(args) > 0 {
		if info, err := os.Stat(args[0]); err == nil && !info.IsDir() {
			return session.ErrNotSaved(args[0])
		}
	}

	ctx := cmd.Context()
	g := f.grading()
	if err := c.readSelection(g, f.course, args); err != nil {
		return err
	}
	if g.spec.Match == nil && len(g.spec.Parts) == 0 {
		return i18n.Errorf("replay needs a file from grade hunt or grade --save, or one test. grade list shows the tests",
			"replay 需要 grade hunt 或 grade --save 写出的文件，或者一项测试。grade list 会列出所有测试")
	}
	g.applyCourseHints(cmd, &f.show)
	g.spec.FailFast = true

	run := c.StartQuietly()
	defer run.Stop()
	program, err := g.build(ctx, run)
	if err != nil {
		return session.NoVerdict(err)
	}
	defer program.Close()
	if err := c.checkSingleTest(program, g.spec); err != nil {
		return err
	}

	res, err := grader.Grade(ctx, program, g.spec, g.options(run))
	if err == nil {
		err = g.explain(ctx, program, res, c.detailsFor(f.show), run)
	}
	if err != nil {
		return session.NoVerdict(err)
	}

	res, err = g.inspectableTests(res)
	if err != nil {
		return err
	}
	tr, _ := chooseRun(res)
	p := &replayOutcome{name: tr.ID(), program: program, test: tr, failure: new(grader.Reproducer)}
	p.logOptions = g.logOptions(f.show)
	if tr.Failure != nil {
		p.failure, err = program.Reproducer(tr)
		if err != nil {
			return session.NoVerdict(err)
		}
	}
	f.show.Replay, f.show.WithFlags = g.replayCommand, g.withFlags
	return c.reportReplay(ctx, f, p, run)
}

// checkSingleTest returns an error if spec selects several tests. It needs the program to know the year of the MIT
// course, because a name can select different tests in different years.
func (c *Commands) checkSingleTest(program *grader.Program, spec grader.Spec) error {
	spec.Seeds = 1
	runs, err := program.Runs(spec)
	if err != nil || len(runs) <= 1 {
		return session.NoVerdict(err)
	}

	var names []string
	for _, r := range runs {
		names = append(names, r.TestID())
	}
	return i18n.Errorf("replay repeats one test, but %d are selected: %s. Name one of them",
		"replay 只重现一项测试，却选中了 %d 项：%s。请指定其中一项", len(names), report.TestNames(names, c.Lang))
}

// A replayOutcome describes the run that grade replay repeated.
type replayOutcome struct {
	name        string // the file's name or the test's name
	program     *grader.Program
	test        *grader.TestResult
	failure     *grader.Reproducer // reproduces the run; empty if a test was selected by name and passed
	logOptions  recording.LogOptions
	fromFile    bool // the run was saved, and not selected by name
	savedServer bool // program came from the saved file, and not from a folder

	repeatedHash  string            // the hash of the saved server's run with the saved seed, or ""
	searchCommand string            // repeats the tests or the hunt on the folder; set if fromFile is, but not savedServer
	passedFirst   *grader.RunResult // the first run, if it passed and another seed failed
}

// conclusion says what was run and found. It never calls a bug fixed, because no number of passing runs proves that.
func (p *replayOutcome) conclusion() i18n.Text {
	f := p.test.Failure
	runs, broken := len(p.test.Runs), p.countRunsWithWrongSteps()
	switch {
	case f != nil && p.passedFirst != nil:
		return i18n.Sprintf("Seed %d passes, but seed %d fails at %.6f s of virtual time.",
			"种子 %d 通过了，但种子 %d 在虚拟时间 %.6f s 时失败。", p.passedFirst.Seed, f.Seed, time.Duration(f.Time).Seconds())
	case f != nil:
		return i18n.Sprintf("The run fails at %.6f s of virtual time.",
			"运行在虚拟时间 %.6f s 时失败。", time.Duration(f.Time).Seconds())
	case broken == 1 && runs == 1:
		return i18n.New("The run passed, but it breaks a rule of Raft.", "运行通过了，但它违反了 Raft 的规则。")
	case broken > 0:
		return i18n.Sprintf("%d runs passed, but a rule of Raft is broken in %d of them.",
			"%d 次运行通过，但其中 %d 次违反了 Raft 的规则。", runs, broken)
	case p.savedServer:
		return i18n.Sprintf("Runs that passed: %d. They used the saved server. To run your own code, name its folder.",
			"%d 次运行通过，用的是保存的服务器。要运行你自己的代码，请指定它的文件夹。", runs)
	case p.failure.Scenario() != nil:
		return i18n.Sprintf("Runs that passed: %d. A script depends on exact timing, so it can miss a bug "+
			"after an edit. Search for the bug again with: %s",
			"%d 次运行通过。脚本依赖精确的时序，改动代码后它可能错过错误。请再查找一次：%s", runs, p.searchCommand)
	case p.fromFile && runs > 1:
		return i18n.Sprintf("%v A rare bug can still be there. To search longer, use --seeds %d.",
			"%v罕见的错误可能仍然存在。要继续查找，请使用 --seeds %d。", view.PassedRuns(runs), min(10*runs, maxSeeds))
	}
	return view.PassedRuns(runs)
}

// reportReplay prints the outcome of a repeated run. With --shrink, it also reduces a failure to a short script.
func (c *Commands) reportReplay(
	ctx context.Context, f *replayFlags, p *replayOutcome, run *report.LiveProgress,
) (err error) {
	tr := p.test
	r := p.failure
	o := grader.Options{Workers: f.workers, Progress: run.Progress}
	var shrunk *grader.Counterexample
	if f.shrink != "" && tr.Failure != nil {
		shrunk, err = grader.Shrink(ctx, p.program, r, o)
	}
	run.Stop()
	if errors.Is(err, grader.ErrNoScript) {
		return i18n.Errorf("%s can't become a short script, because the failure depends on a check of the test or the lab, or on a time limit",
			"%s 不能变成简短的脚本，因为这个失败取决于测试或实验中的检查，或者时间限制", p.name)
	}
	if err != nil {
		return session.NoVerdict(err)
	}

	out := c.HumanOutput()
	// Only the event log tells which faults a saved file contains.
	rep := c.FinalReport(f.show, report.Ending{Summary: p.conclusion().In(c.Lang), ShowsEvents: p.fromFile})
	if p.savedServer {
		code, err := r.Code()
		if err != nil {
			return i18n.Errorf("%s: %v", "%s：%v", p.name, err)
		}
		rep = rep.WithCode(code)
	}
	if tr.Failure == nil {
		rep.Test(tr)
	}
	res := withElapsed(explain.Alone(tr), time.Since(c.Started))
	res.Status = tr.Status
	rep.Result(res)
	if tr.Failure == nil && r.Scenario() != nil && len(tr.Runs) < f.seeds {
		rep.Text("", c.Tr("The remaining seeds don't count, because the script's checks may hold only for its own seed.",
			"其余的种子不计入结果，因为脚本中的检查可能只对它自己的种子成立。"))
	}

	if shrunk != nil {
		if err := c.disk.WriteFile(f.shrink, []byte(shrunk.Script), 0o666); err != nil {
			return errCannotWrite(f.shrink, err)
		}
		c.printScript(out, c.Tr("Shrunk from %d actions to %d.", "从 %d 个动作缩减到 %d 个。",
			shrunk.ActionsBefore, shrunk.Actions), f.shrink, shrunk.Script)
	}
	if p.repeatedHash != "" {
		c.printHashComparison(out, r, p.repeatedHash)
	}

	c.noteEnvironment(p.program)
	if f.prints.enabled {
		if err := c.showReplayOutput(ctx, f, p); err != nil {
			return err
		}
	}
	if c.JSON {
		if err := session.WriteJSON(c.Stdout, tr); err != nil {
			return err
		}
	}
	if tr.Status == grader.Failed {
		return session.ExitWith(session.ExitFailed)
	}
	return nil
}

// showReplayOutput shows what the servers printed in a repeated run.
func (c *Commands) showReplayOutput(ctx context.Context, f *replayFlags, p *replayOutcome) (err error) {
	program := p.program
	if p.fromFile { // the file has its own version of the test
		program, _, err = p.failure.On(program)
		if err != nil {
			return session.NoVerdict(err)
		}
	}
	return c.showOutput(ctx, &f.prints, program, explain.Alone(p.test), p.logOptions)
}

// printHashComparison prints whether a repeated run is identical to the saved run, by comparing the hashes of their
// traces.
func (c *Commands) printHashComparison(out io.Writer, saved *grader.Reproducer, hash string) {
	if hash == saved.Hash {
		fmt.Fprint(out, c.Tr("This run is identical to the saved one (trace %.16s).\n",
			"这次运行与保存的完全相同（轨迹 %.16s）。\n", hash))
		return
	}
	fmt.Fprint(out, c.Tr("This run differs from the saved one: trace %.16s instead of %.16s.\n",
		"这次运行与保存的不同：轨迹 %.16s，保存的是 %.16s。\n", hash, saved.Hash))
	if v := grader.Version(); v != saved.Grader {
		fmt.Fprint(out, c.Tr("It was saved by grade %s. This is grade %s, which may run the same code differently.\n",
			"它由 grade %s 保存。现在是 grade %s，同样的代码可能有不同的运行结果。\n", saved.Grader, v))
	}
}
