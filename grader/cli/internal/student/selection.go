package student

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// selectFlags select the tests, the seeds and the code to run. All commands that run tests on a student's code share
// them, so the flags that a report suggests for repeating a failure work with each.
type selectFlags struct {
	runFlags
	serverFlags
	edition, course string
}

func (c *Commands) addSelectFlags(cmd *cobra.Command, f *selectFlags) {
	c.addRunFlags(cmd, &f.runFlags)
	c.addEditionFlag(cmd, &f.edition)
	c.addRaftFlag(cmd, &f.raft)
	cmd.Flags().StringVar(&f.course, "course", "", c.Tr("use the tests, points and limits of the course file `FILE`",
		"使用课程文件 `FILE` 中的测试、分值和限制"))
	c.addWorkersFlag(cmd, &f.workers)
}

// grading returns a new grading with the values of the flags. readSelection adds the arguments and the course file.
func (f *selectFlags) grading() *grading {
	return &grading{runFlags: f.runFlags, serverFlags: f.serverFlags, edition: f.edition}
}

// readSelection completes g from the positional arguments and the course file. courseFile is "" if there is no course
// file.
func (c *Commands) readSelection(g *grading, courseFile string, args []string) error {
	if courseFile == "" {
		return c.readArgs(g, args)
	}

	course, err := c.readCourse(g, courseFile)
	if err != nil {
		return err
	}
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	if err := c.checkCourse(g, course, courseFile); err != nil {
		return err
	}
	return c.applyCourseSpec(g, course)
}

// applyCourseHints takes the number of hints from the course file, unless --hints is set.
func (g *grading) applyCourseHints(cmd *cobra.Command, show *report.Options) {
	if g.course != nil && g.course.Feedback.Hints != nil && !cmd.Flags().Changed("hints") {
		show.Hints = *g.course.Feedback.Hints
	}
}

// takeSavedRun looks for the file name of a saved run in args. It returns that name, or "", and the other arguments. A
// saved run determines the test and the seed, so it is an error to select them with flags as well. There are two
// exceptions: "--seed N --seeds 1" selects another run of the saved test, and replay takes any number of seeds.
func takeSavedRun(cmd *cobra.Command, args []string) (file string, rest []string, err error) {
	i := slices.IndexFunc(args, isSavedRun)
	if i < 0 {
		return "", args, nil
	}

	refused := []string{"run", "course"}
	seeds := cmd.Flag("seeds")
	oneRun := cmd.Flag("seed").Changed && seeds.Value.String() == "1"
	repeats := cmd.Name() == "replay" && seeds.Changed
	if isTrace(args[i]) || (!oneRun && !repeats) {
		refused = append(refused, "seed", "seeds")
	}
	for _, name := range refused {
		if cmd.Flags().Changed(name) {
			return "", nil, errSelectsSaved("--"+name, args[i])
		}
	}
	return args[i], slices.Concat(args[:i], args[i+1:]), nil
}

func errSelectsSaved(selection, file string) error {
	return i18n.Errorf("%s can't be combined with %s, which already selects a run. Leave out one of them",
		"%s 不能与 %s 一起使用，因为文件已经指定了要显示的运行。请去掉其中一个", selection, file)
}

// inspectableTests returns the tests from which the commands view, debug and replay choose a run. The result contains
// at least one run.
//
// It returns one of two groups: the regular tests that the student may see, or the extra tests that cost no points. A
// group with a failing run is preferred. The extra tests are considered because the report also suggests commands for
// their failures.
func (g *grading) inspectableTests(res *grader.Result) (*grader.Result, error) {
	unlisted := g.unlistedBuildError(res)
	res, _ = g.visibleResult(res)
	if err := view.UngradedError(res); err != nil && report.FixFirst(res) == nil {
		return nil, session.NoVerdict(err)
	}
	if err := cmp.Or(view.BuildError(res), unlisted); err != nil && report.FixFirst(res) == nil {
		return nil, session.NoVerdict(err) // a passing run would suggest that nothing is wrong
	}
	if res.Status == grader.NotGraded {
		res = res.Only(func(t *grader.TestResult) bool { return t.Status != grader.NotGraded })
	}

	extra := &grader.Result{Parts: []grader.PartResult{{Tests: res.Further}}}
	for _, status := range []grader.Status{grader.Failed, grader.Passed} {
		for _, tests := range []*grader.Result{res, extra} {
			if t, _ := firstRun(tests, status); t != nil {
				return tests, nil
			}
		}
	}

	if g.course != nil {
		return nil, errAllHidden()
	}
	return nil, session.NoVerdict(grader.ErrNoTests)
}

// chooseRun returns the first failing run in res, together with its test. If no run failed, it returns the first
// passing run.
func chooseRun(res *grader.Result) (*grader.TestResult, *grader.RunResult) {
	if t, run := firstRun(res, grader.Failed); t != nil {
		return t, run
	}
	return firstRun(res, grader.Passed)
}
