package student

// This file creates and grades exercise folders. In such a folder, which "grade init --step" creates, a learner builds
// Raft in a series of small numbered exercises. Messages call them "steps". Package steps provides their code and
// texts, and their tests form a separate lab named labs.StepsName.

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/textfile"
	"github.com/raftlab/raftlab/labs"
)

// exerciseFile marks an exercise folder and contains the number of the current exercise. The zip that learners
// download from the website includes this file too.
const exerciseFile = "raft-step.txt"

// setExercise returns the edit that makes n the current exercise in dir.
func setExercise(dir string, n int) safewrite.Edit {
	return safewrite.Put(filepath.Join(dir, exerciseFile), fmt.Appendln(nil, n))
}

// readExerciseNumber returns the number of the current exercise in dir, or 0 if dir is not an exercise folder.
func readExerciseNumber(dir string) (int, error) {
	file := filepath.Join(dir, exerciseFile)
	b, err := os.ReadFile(file)
	if err != nil {
		return 0, nil
	}

	text, _ := textfile.Decode(b) // an invalid text is no number either
	n, _ := strconv.Atoi(strings.TrimSpace(textfile.Clean(text)))
	return n, checkExerciseNumber(file, n)
}

// checkExerciseNumber returns an error if there is no exercise n. The parameter `where` names the flag or file that n
// came from.
func checkExerciseNumber(where string, n int) error {
	if last := len(steps.All()); n < 1 || n > last {
		return i18n.Errorf("%s needs a number from 1 to %d", "%s 需要一个 1 到 %d 之间的数字", where, last)
	}
	return nil
}

// initExercise creates an exercise folder in which the exercises before n are solved.
func (c *Commands) initExercise(dir string, n int) error {
	checks, err := grader.OpenLab(labs.StepsName)
	if err != nil {
		return err
	}
	if c.Lab != "" && !slices.Contains(checks.Extends, c.Lab) {
		return i18n.Errorf("only the Raft lab has steps: leave out --lab", "只有 Raft 实验有步骤，请去掉 --lab")
	}

	command := "grade init --step " + strconv.Itoa(n)
	if err := cmp.Or(checkExerciseNumber("--step", n), c.checkEmpty(dir, command)); err != nil {
		return err
	}
	edits := append(steps.StartingFolder(n-1, c.Lang).AddTo(dir), setExercise(dir, n))
	if err := c.disk.Apply(edits...); err != nil {
		return errNoSkeleton(err)
	}

	if c.JSON {
		return session.WriteJSON(c.Stdout, map[string]string{"dir": dir})
	}
	c.Print("This command shows step %d, and checks it after every save:\n\n    grade watch %s\n",
		"这个命令会显示第 %d 步，并在每次保存后检查：\n\n    grade watch %s\n", n, shell.Quote(folderArg(checks, dir))+c.LangFlag())
	return nil
}

// currentExercise returns the number of the exercise to grade. It returns 0 if the folder is not an exercise folder,
// or if the command line selects tests or another lab.
func (g *grading) currentExercise() (int, error) {
	// Loading the exercises' tests takes time, so first rule out the folders that have no exercise.
	n, readErr := readExerciseNumber(g.source.Dir)
	if (n == 0 && readErr == nil) || len(g.spec.Parts) > 0 || g.spec.Match != nil || g.course != nil {
		return 0, nil
	}

	checks, err := grader.OpenLab(labs.StepsName)
	if err != nil || !slices.Contains(checks.Extends, g.lab.Name) {
		return 0, err
	}
	return n, readErr
}

// selectExercise makes g run the tests of the first n exercises.
func (g *grading) selectExercise(n int) (err error) {
	g.labName = labs.StepsName
	g.spec.Match = matchExactly(steps.TestsUpTo(n))
	g.lab, err = grader.OpenLab(labs.StepsName)
	return err
}

// exerciseOptions returns grader options that omit failures from the progress display. The learner should see only the
// most relevant failure, which can't be chosen until all tests have ended.
func (g *grading) exerciseOptions(run *report.LiveProgress) grader.Options {
	o := g.options(run)
	o.Progress = func(p grader.Progress) {
		p.Failed = nil
		run.Progress(p)
	}
	return o
}

// gradeExercise builds the program and runs the tests that selectExercise(n) selected. On success, the caller must
// close the program.
func (g *grading) gradeExercise(
	ctx context.Context, n int, run *report.LiveProgress,
) (*grader.Program, *grader.Result, error) {
	program, err := g.build(ctx, run)
	if err != nil {
		return nil, nil, err
	}

	res, err := grader.Grade(ctx, program, g.spec, g.exerciseOptions(run))
	if err == nil {
		err = findExerciseCause(ctx, program, res, n)
	}
	if err != nil {
		program.Close()
		return nil, nil, err
	}
	return program, res, nil
}

// findExerciseCause finds the cause of the first failed test in res that runs a whole cluster. The cause's source
// lines can show which of the first n exercises is wrong. The search is skipped if the test of a single exercise
// already identifies the mistake.
func findExerciseCause(ctx context.Context, program *grader.Program, res *grader.Result, n int) error {
	if (steps.Files{}).Blame(n, res).Sure {
		return nil
	}
	return explain.Failures(ctx, program, clusterFailure(res), explain.Options{Causes: true})
}

// clusterFailure returns a result with only the first failed test that runs a whole cluster.
func clusterFailure(res *grader.Result) *grader.Result {
	first := steps.ClusterFailure(res)
	return res.Only(func(t *grader.TestResult) bool {
		return first != nil && t.Part == first.Part && t.Name == first.Name
	})
}
