package student

// This file implements the root command, "grade [PART...] [DIR]".

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// SetUpGrading turns cmd into a command that grades a submission, by setting its flags and its RunE function. If dir
// is given, the command grades that folder. Otherwise, the folder comes from the command line.
func (c *Commands) SetUpGrading(cmd *cobra.Command, dir ...string) {
	var (
		selected selectFlags
		f        gradeFlags
		formats  []string
	)

	cmd.Args = cobra.ArbitraryArgs
	cmd.ValidArgsFunction = c.completeParts
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c.HasFormats = formats != nil
		if err := c.reserveStdout(&f.prints); err != nil {
			return err
		}
		g := selected.grading()
		if err := c.readSelection(g, selected.course, append(dir, args...)); err != nil {
			return err
		}
		f.runFlags = selected.runFlags
		g.applyCourseHints(cmd, &f.show)

		if formats == nil {
			done, err := c.gradeExerciseFolder(cmd.Context(), g, &f, exerciseHintLevel(cmd, &f))
			if done {
				return err
			}
		}
		return c.grade(cmd.Context(), g, &f, formats)
	}

	c.addSelectFlags(cmd, &selected)
	c.addReportFlags(cmd, &f)
	c.addPrintsFlag(cmd, &f.prints)
	c.addAllFlag(cmd, &f)
	c.addFormatFlag(cmd, &formats)
	cmd.Flags().SortFlags = false
}

// grade runs the tests and reports the result.
func (c *Commands) grade(ctx context.Context, g *grading, f *gradeFlags, formats []string) error {
	outs, err := c.parseOutputs(formats)
	if err != nil {
		return err
	}

	if err := c.hideSecretSeed(g, f); err != nil {
		return err
	}
	f.show.Replay = g.replayCommand
	f.show.WithFlags = g.withFlags
	f.show.ShowsLog = f.prints.enabled
	f.show.WholeParts = g.showsWholeParts()
	if len(formats) == 0 && !g.checksLab {
		c.skipNeedlessRuns(g, f)
	}

	run := c.Start(f.show)
	defer run.Stop()
	if !c.JSON {
		run.Log()
		g.showCause = run.FirstCause
	}

	program, res, err := g.grade(ctx, run)
	if err != nil {
		run.Stop()
		if g.course == nil { // otherwise, the test may be hidden
			c.showPrintedBefore(err)
		}
		if cause := report.CauseOf(err); cause != report.Interrupt && cause != report.Usage {
			if err := c.writeOutputs(outs, g, f.show, nil, err); err != nil {
				return err
			}
		}
		return c.endWithoutVerdict(run, err)
	}
	defer program.Close()
	stopRaces := g.startRaces(ctx, program, res)
	defer stopRaces()

	details := c.detailsFor(f.show)
	if c.JSON || len(outs) > 0 || f.save != "" || f.html != "" {
		details.SamplesVariables = false
	} else if g.defersWarnings(res, f.show.Verbose) {
		details.ShowsVariables = func(t *grader.TestResult) bool {
			shown, _ := g.visibleResult(res) // only now does res have its causes
			return c.Report(c.Stdout, f.show).ShowsVariables(shown, t)
		}
	}
	if err := g.explain(ctx, program, res, details, run); err != nil {
		return c.endWithoutVerdict(run, err)
	}

	whole := res
	res, err = c.showResult(ctx, g, program, res, f.show, run)
	if err != nil {
		return err
	}
	if !f.show.HideSeeds {
		c.showPrinted(res, g.checksLab || f.show.Verbose)
	}

	var unlisted error
	if e := g.unlistedBuildError(whole); e != nil {
		unlisted = e
	}
	if err := c.writeOutputs(outs, g, f.show, whole, unlisted); err != nil {
		return err
	}
	res.Total = g.total(whole)
	if err := c.writeArtifacts(ctx, program, res, g.unlistedBuildError(whole), f); err != nil {
		return err
	}

	if g.checksLab && len(res.Undeclared()) > 0 && res.Status == grader.Passed {
		c.WriteEnding() // the verdict is not the command's last word
		fmt.Fprint(c.HumanOutput(), c.Tr("\nThe tests pass, but the lab has a mistake, which is described above.\n",
			"\n测试都通过了，但实验本身有错，见上面的说明。\n"))
		return session.ExitWith(session.ExitFailed)
	}

	c.noteEnvironment(program)
	if f.prints.enabled {
		visible, err := g.inspectableTests(whole)
		if err != nil {
			return err
		}
		if err := c.showOutput(ctx, &f.prints, program, visible, g.logOptions(f.show)); err != nil {
			return err
		}
	}
	if g.checksLab && g.reference && res.Status == grader.Failed && res.Points < res.Max {
		fmt.Fprint(c.HumanOutput(), c.Tr("\nA correct Raft would lose points in this lab. Fix the tests above before students use them.\n",
			"\n正确的 Raft 在这个实验里也会丢分。请先改正上面的测试，再交给学生使用。\n"))
	}
	if unlisted != nil && res.Status == grader.Failed {
		return session.ExitWith(session.ExitBuild)
	}
	return exitStatus(res)
}

// endWithoutVerdict returns the error with which a grading ends before its report. If the user interrupted the grading,
// it first lists the failures so far.
func (c *Commands) endWithoutVerdict(run *report.LiveProgress, err error) error {
	if report.CauseOf(err) == report.Interrupt && !c.JSON {
		run.Interrupted()
		return session.ExitWith(session.ExitInterrupted)
	}
	return session.NoVerdict(err)
}

// skipNeedlessRuns lets a failing grading end sooner, unless a flag asks for all outcomes. A test stops at its first
// failing seed with --seeds, or if the student repeats it, as suggested commands do. Without --seeds, the remaining
// tests are skipped if a failing server makes them slow.
func (c *Commands) skipNeedlessRuns(g *grading, f *gradeFlags) {
	if f.all || c.JSON {
		return
	}

	// Suggested commands omit --seed 1, except with a course file. A result that is stored keeps all its runs.
	impliesSeed := g.namesTests && g.course == nil && f.save == "" && f.html == ""
	repeatsTest := g.spec.Match != nil && (g.seed > 0 || impliesSeed)
	g.spec.FailFast = g.seeds > 0 || repeatsTest
	g.spec.StopEarly = g.seeds == 0 && f.save == "" && g.course == nil
}

// writeArtifacts writes the output that --save, --json and --html ask for. unlisted is nil, or a build error that no
// test in res has.
func (c *Commands) writeArtifacts(
	ctx context.Context, program *grader.Program, res *grader.Result, unlisted *submission.Error, f *gradeFlags,
) error {
	if f.save != "" {
		if err := c.saveFailures(program, failuresToKeep(res), f); err != nil {
			return err
		}
	}
	if c.JSON {
		c.printResultJSON(res, cmp.Or(view.BuildError(res), unlisted))
	}
	if f.html != "" {
		return c.writeFailureHTML(ctx, program, res, f.show, f.html)
	}
	return nil
}

// printResultJSON prints res. If a test failed to build, it adds the field "error" of a failed build, because scripts
// read that field after exit code 3.
func (c *Commands) printResultJSON(res *grader.Result, buildError *submission.Error) {
	out := struct {
		*grader.Result
		Error json.RawMessage `json:"error,omitempty"`
	}{Result: res}
	if buildError != nil && res.Status == grader.Failed {
		var failed struct{ Error json.RawMessage }
		json.Unmarshal(report.ErrorJSON(buildError), &failed) // the JSON is valid
		out.Error = failed.Error
	}
	session.WriteJSON(c.Stdout, out)
}

// exitStatus returns nil if res passed, and otherwise an error that sets the exit code.
func exitStatus(res *grader.Result) error {
	switch res.Status {
	case grader.Passed:
		return nil
	case grader.Failed:
		if view.BuildError(res) != nil {
			return session.ExitWith(session.ExitBuild)
		}
		return session.ExitWith(session.ExitFailed)
	}
	return session.ExitWith(session.ExitInternal)
}
