package student

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/gotest"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/wording"
)

// A grading describes the work that a command line requests: the code to build, and the tests and seeds to run.
type grading struct {
	runFlags
	serverFlags
	edition   string        // the course year from --edition; "" to detect it
	reference bool          // test the grader's reference Raft instead of a student's code
	checksLab bool          // a mistake in the lab's tests fails the command
	course    *batch.Course // nil without a course file

	// showCause is an optional callback. It receives one explained failure while the other tests are still running.
	showCause func(*grader.TestResult)

	// races is the search for data races, if it has been started ahead of the warnings.
	races *raceSearch

	// The remaining fields are derived from the positional arguments and the course file.
	lab        *grader.Lab
	choice     *labChoice       // how the lab was chosen; nil for a saved failure or the reference Raft
	labName    string           // the value of --lab in suggested commands; "" if they don't need the flag
	langFlag   string           // --lang for suggested commands, from Session.LangFlag
	dir        string           // the folder in the arguments, or ""
	courseDir  string           // the subfolder that the course file selects, or ""
	archive    *unpackedArchive // the archive that dir is a copy of, or nil
	namesTests bool             // the arguments name single tests
	source     submission.Source
	spec       grader.Spec
}

// readArgs completes g from the positional arguments, which name parts, tests and the student's folder. If g.lab is
// nil, it also chooses the lab.
func (c *Commands) readArgs(g *grading, args []string) (err error) {
	args, err = c.unpackArgs(withoutPackagePatterns(args))
	if err != nil {
		return err
	}
	g.archive = c.archive
	if g.course != nil && c.Lab == "" {
		if err := c.chooseCourseLab(g, args); err != nil {
			return err
		}
	}

	g.langFlag = c.LangFlag()
	g.labName = c.Lab
	switch {
	case g.lab != nil:
	case g.reference:
		g.lab, err = c.OpenLab(c.Lab)
		if err != nil {
			return err
		}
	default:
		g.choice, err = c.chooseLab(args, g.run, g.edition)
		if err != nil {
			return err
		}
		c.announce(g.choice)
		g.lab = g.choice.lab
		g.labName = g.choice.name
		args = g.choice.args
	}

	c.TestedLab = g.lab.Name

	g.spec.Seed = g.seed
	g.spec.Seeds = g.seeds
	tests, args := takeTests(g.lab, withoutWordTest(g.lab, args))
	if tests != "" && g.run != "" {
		return i18n.Errorf("name tests either as arguments or with --run, not both",
			"请用参数或 --run 指定测试，不能两者都用")
	}

	g.namesTests = tests != ""

	g.spec.Parts, g.dir, err = c.splitArgs(g, args)
	if err != nil {
		return err
	}
	if g.reference && g.dir != "" {
		return i18n.Errorf("lab check runs the reference Raft, so it takes no submission: found %s",
			"lab check 运行的是参考 Raft，不需要提交的代码，却给了 %s", g.archive.userPath(g.dir))
	}

	g.spec.Match, err = compileRunPattern(g.lab, cmp.Or(tests, g.run))
	if err != nil || g.reference {
		return err
	}

	g.source = g.sourceIn(g.dir)
	g.source.Private = c.Private
	c.openCode(g.source.Dir)
	return nil
}

// sourceIn describes the student's code in dir. "" means the current folder.
func (g *grading) sourceIn(dir string) submission.Source {
	src := submission.Source{
		Dir:         cmp.Or(dir, "."),
		Confine:     g.archive.isWhole(dir),
		Edition:     g.edition,
		OnReference: grader.Raft(g.raft).IsReference(),
	}
	if g.course != nil {
		src.Folder = g.course.Folder
	}
	return src
}

// openCode lets reports quote the code in dir, and print paths that lead there.
func (c *Commands) openCode(dir string) {
	if c.Code != nil {
		c.Code.Close()
	}
	c.Code = session.OpenCode(dir)
	if c.archive == nil && dir != "." {
		c.CodeDir = dir
	}
}

// build compiles the program under test, and displays the progress.
func (g *grading) build(ctx context.Context, run *report.LiveProgress) (*grader.Program, error) {
	if err := g.spec.Check(g.lab); err != nil {
		return nil, err
	}
	if g.reference {
		return explain.Watch(grader.Reference(g.lab)), nil
	}
	return session.Build(ctx, g.lab, g.source, g.workers, run)
}

// options returns grader options that update the given progress display. The display omits failures that the course
// file hides or doesn't count, and the source lines that it hides.
func (g *grading) options(run *report.LiveProgress) grader.Options {
	progress := func(p grader.Progress) {
		if p.Failed != nil && !g.countsAsFailure(p.Failed) {
			p.Failed = nil
		}
		if p.Failed != nil && g.hidesLines() {
			// This also copies the failure, to which the search for causes adds lines later.
			p.Failed = view.WithoutLines(p.Failed)
		}
		run.Progress(p)
	}
	return grader.Options{Workers: g.workers, Progress: progress, CountsTest: g.isVisible, PassedDir: session.ModuleDir()}
}

// showsWholeParts reports whether the report covers all graded tests of each selected part.
func (g *grading) showsWholeParts() bool {
	return g.spec.Match == nil && !g.reference && (g.course == nil || len(g.course.Feedback.Hidden) == 0)
}

// grade builds the program and runs the tests. On success, the caller must close the program.
func (g *grading) grade(ctx context.Context, run *report.LiveProgress) (*grader.Program, *grader.Result, error) {
	program, err := g.build(ctx, run)
	if err != nil {
		return nil, nil, err
	}
	goTestProblems := g.startGoTestCheck(ctx, program)

	o, stop := g.withFirstCause(ctx, program, g.options(run))
	o.First = g.lastFailures()
	var failed []*grader.TestResult
	show := o.Progress
	o.Progress = func(p grader.Progress) {
		if p.Failed != nil {
			failed = append(failed, p.Failed)
		}
		show(p)
	}

	res, err := grader.Grade(ctx, program, g.spec, o)
	stop()
	if err == nil {
		res.GoTestProblems, err = goTestProblems()
	}
	if err != nil {
		// After Ctrl-C, the student has seen these failures. A later pass must not say that there were none.
		g.evidenceStore(program).Add(g.recordOfFailures(failed))
		program.Close()
		return nil, nil, err
	}

	shown, _ := g.visibleResult(res)
	g.evidenceStore(program).Add(g.recordOf(shown))
	return program, res, nil
}

// startGoTestCheck starts to check whether "go test" can build the student's checkout, so that the result is ready
// when the tests end. The returned function waits for the result.
func (g *grading) startGoTestCheck(ctx context.Context, p *grader.Program) (wait func() ([]submission.Problem, error)) {
	if g.reference {
		return func() ([]submission.Problem, error) { return nil, nil }
	}

	src := g.source
	src.Lab = p.Lab().Submission()
	check := sync.OnceValues(func() ([]submission.Problem, error) { return gotest.Problems(ctx, src, build.Options{}) })
	go check()
	return check
}

// replayCommand returns the command that repeats a run of a test.
func (g *grading) replayCommand(t *grader.TestResult, seed uint64) string {
	if repair.IsScript(t) {
		return "" // only the judge of an exam runs these
	}

	// If the test failed only because of a data race, repeating the run would show no failure. Suggest the command
	// that finds the race instead.
	if len(t.Races) > 0 && t.Failure.Replay == t.Races[0].Command() {
		return g.withFlags(t.Failure.Replay)
	}

	// The run with the given seed comes first, and its failure ends the test (see skipNeedlessRuns).
	name, command := t.ID(), "grade"
	switch {
	case g.reference:
		command = "grade lab check --run"
	case isDir(name):
		command = "grade --run"
	case g.course == nil: // a course file may have another default seed
		return g.withFlags("grade " + wording.RunArguments(name, seed))
	}
	return g.withFlags(fmt.Sprintf("%s %s --seed %d", command, shell.Quote(name), seed))
}

// withFlags completes a command that a report suggests, so that it works on the same code as this grading. It appends
// --lab, --edition, --raft, the folder and --lang, each only if needed.
func (g *grading) withFlags(command string) string {
	if g.labName != "" {
		command += " --lab " + shell.Quote(g.labName)
	}
	if g.edition != "" {
		command += " --edition " + g.edition
	}
	command += grader.Raft(g.raft).Flag()
	if dir := cmp.Or(g.courseDir, g.dir); dir != "" {
		command += " " + shell.Quote(folderArg(g.lab, g.archive.userPath(dir)))
	}
	return command + g.langFlag
}
