package student

import (
	"cmp"
	"context"
	"os"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// A grading is what a command line asks for.
type grading struct {
	runFlags
	serverFlags
	edition   string        // --edition
	reference bool          // run the reference Raft instead
	course    *batch.Course // nil without a course file
	// showCause, unless it is nil, gets a failure with its lines while the other tests go on.
	showCause  func(*grader.TestResult)
	firstCause *grader.TestResult // what it has got, once the tests have ended
	// mayRepeat lets the report begin with firstCause. explain sets repeated if it should. See repeatedFailure.
	mayRepeat bool
	repeated  *grader.TestResult

	// The rest comes from the arguments. See readArgs.
	lab       *grader.Lab
	choice    *labChoice // nil if the lab comes from a saved failure, or runs on the reference Raft alone
	labName   string     // as --lab takes it
	dir       string     // the folder in the arguments, or ""
	courseDir string     // see findCourseDir
	source    submission.Source
	spec      grader.Spec
}

// readArgs reads the arguments, which are parts of the lab and the student's folder. If g has no lab,
// chooseLab determines it.
func (c *Commands) readArgs(g *grading, args []string) (err error) {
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

	g.spec.Seed = g.seed
	g.spec.Seeds = g.seeds
	tests, args := takeTests(g.lab, args)
	if tests != "" && g.run != "" {
		return i18n.Errorf("name tests either as arguments or with --run, not both", "请用参数或 --run 指定测试，不能两者都用")
	}
	g.spec.Parts, g.dir, err = c.splitArgs(g, args)
	if err != nil {
		return err
	}
	if g.reference && g.dir != "" {
		return i18n.Errorf("lab check runs the reference Raft, so it takes no submission: found %s",
			"lab check 运行的是参考 Raft，不需要提交的代码，却给了 %s", g.dir)
	}
	g.spec.Match, err = compileRunPattern(g.lab, cmp.Or(tests, g.run))
	if err != nil || g.reference {
		return err
	}
	g.source = submission.Source{Dir: cmp.Or(g.dir, "."), Edition: g.edition, OnReference: grader.Raft(g.raft).IsReference()}
	c.Code, _ = os.OpenRoot(g.source.Dir) // without it, reports quote no code
	return nil
}

// build makes the program to grade, and shows the progress.
func (g *grading) build(ctx context.Context, run *report.LiveProgress) (*grader.Program, error) {
	if err := g.spec.Check(g.lab); err != nil {
		return nil, err
	}
	if g.reference {
		return grader.Reference(g.lab), nil
	}
	return cli.Build(ctx, g.lab, g.source, g.workers, run)
}

func (g *grading) options(run *report.LiveProgress) grader.Options {
	progress := func(p grader.Progress) {
		if p.Failed != nil && !g.countsAsFailure(p.Failed) {
			p.Failed = nil
		}
		run.Progress(p)
	}
	return grader.Options{Workers: g.workers, Progress: progress, PassedDir: cli.ModuleDir()}
}

// grade builds the program and runs the tests. Close the program, unless there is an error.
func (g *grading) grade(ctx context.Context, run *report.LiveProgress) (*grader.Program, *grader.Result, error) {
	program, err := g.build(ctx, run)
	if err != nil {
		return nil, nil, err
	}
	o, stop := g.withFirstCause(ctx, program, g.options(run))
	res, err := grader.Grade(ctx, program, g.spec, o)
	stop()
	if err != nil {
		program.Close()
		return nil, nil, err
	}
	return program, res, nil
}

// replayCommand returns the command that repeats a test's first failing run.
func (g *grading) replayCommand(t *grader.TestResult) string {
	if len(t.Races) > 0 && t.Failure.Replay == t.Races[0].Command() { // the run itself passes
		return g.withFlags(t.Failure.Replay)
	}
	words := []string{"grade"}
	if g.reference {
		words = append(words, "lab", "check")
	}
	words = append(words, "--run", t.Part+"/"+t.Name, "--seed", strconv.FormatUint(t.Failure.Seed, 10), "--seeds", "1")
	return g.withFlags(strings.Join(words, " "))
}

// withFlags adds the lab, the edition, the Raft and the folder to a command.
func (g *grading) withFlags(command string) string {
	if g.labName != "" {
		command += " --lab " + cli.Quote(g.labName)
	}
	if g.edition != "" {
		command += " --edition " + g.edition
	}
	command += grader.Raft(g.raft).Flag()
	if dir := cmp.Or(g.courseDir, g.dir); dir != "" {
		command += " " + cli.Quote(dir)
	}
	return command
}
