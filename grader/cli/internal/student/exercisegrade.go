package student

// This file implements the root command for an exercise folder, in which a learner builds Raft a few lines at a time
// (see exercise.go). An exam consists of whole parts of the Raft lab, such as "election", that must pass after a
// certain exercise.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/shell"
)

// gradeExerciseFolder grades the folder's current exercise and the exams that the learner has reached. It prints a
// special report, because the ordinary report would mostly list failures of code that isn't written yet. The exit code
// still reflects the whole lab.
//
// If it returns false, the caller must grade the folder in the ordinary way. That happens if the folder has no
// exercises, a flag asks for the whole lab's result, or an error occurs.
func (c *Commands) gradeExerciseFolder(ctx context.Context, g *grading, f *gradeFlags, hints int) (done bool, _ error) {
	wantsLab := c.JSON || f.html != "" || f.save != "" || f.show.Verbose || f.show.Budgets || f.show.State
	if wantsLab || g.source.OnReference {
		return false, nil
	}

	n, err := g.currentExercise()
	if err != nil || n == 0 {
		return false, nil
	}

	// Select the exercise's tests in a copy, because g is still needed to run the Raft lab's tests.
	check := *g
	if err := check.selectExercise(n); err != nil {
		return false, nil
	}
	if files, _ := steps.Read(g.source.Dir); files.LacksCode(n) {
		return c.gradeWithMissingCode(ctx, g, n)
	}

	run := c.StartQuietly()
	program, res, err := check.gradeExercise(ctx, n, run)
	run.Stop()
	if err != nil {
		return false, nil
	}
	defer program.Close()

	r := c.newExerciseReport(g.source.Dir, n, res, c.WithStyle(c.Stdout, f.show), hints)
	fmt.Fprintln(c.Stdout, r.headline())
	solved := n - 1
	// Report exams only if the exercise passes. Otherwise, the exams would fail because of the same mistake.
	var exams []string
	if res.Status == grader.Passed {
		r.writePassed(c.Stdout)
		solved = n
		exams = steps.ExamsUpTo(n)
	} else {
		r.writeUnsolved(c.Stdout)
	}

	// A finished Raft gets the ordinary report, which includes the data races.
	if solved == len(steps.All()) {
		fmt.Fprintln(c.Stdout)
		if err := c.grade(ctx, g, f, nil); err != nil {
			return true, err
		}
		c.WriteEnding()
		r.writeText(c.Stdout, c.Tr("Your Raft is complete. %s has the last exam, and then saves your code for your year of "+
			"MIT's course.", "你的 Raft 完成了。%s 里有最后一场测验，之后可以按 MIT 课程的年份保存你的代码。",
			c.continueCommand(g)))
		r.writeNextSteps(c.Stdout, g)
		return true, nil
	}

	if err := grader.FindRaces(ctx, program, res, check.options(run)); err != nil {
		return true, session.NoVerdict(err)
	}
	r.options.WithFlags = check.withFlags
	r.writeRaces(c.Stdout, res)
	fmt.Fprintln(c.Stdout)

	run = c.StartQuietly()
	failed, err := g.firstFailedPart(ctx, n, exams, run)
	run.Stop()
	if err != nil || failed == nil {
		return false, nil
	}
	if exam := steps.ExamOf(failed.Parts[0].Name); slices.Contains(exams, exam) {
		c.Print("The exam %s fails.\n", "测验 %s 未通过。\n", exam)
		r.blameExam(failed)
		r.writeUnsolved(c.Stdout)
		fmt.Fprintln(c.Stdout)
	} else if exams != nil {
		c.Print("Exams passed: %s\n", "已通过的测验：%s\n", strings.Join(exams, ", "))
	}

	ahead := steps.ExamsUpTo(len(steps.All()))[len(steps.ExamsUpTo(solved)):]
	c.Print("Exams still ahead: %s\n", "还没到的测验：%s\n", strings.Join(ahead, ", "))
	c.Print("Continue with %s. To see all of the lab's tests, add --verbose to this command.\n",
		"用 %s 继续。要查看实验的全部测试，请给本命令加上 --verbose。\n", c.continueCommand(g))

	c.noteEnvironment(program)
	if f.prints.enabled {
		err = r.showOutput(ctx, f, g, program, res)
	}
	return true, cmp.Or(err, exitStatus(failed))
}

// showOutput shows what the servers printed in the failure that r describes, or else in a test of the current exercise.
// The program and res belong to the exercises' tests, and g to the Raft lab.
func (r *exerciseReport) showOutput(
	ctx context.Context, f *gradeFlags, g *grading, program *grader.Program, res *grader.Result,
) (err error) {
	if r.verdict.Test == nil {
		isCurrent := func(t *grader.TestResult) bool { return slices.Contains(r.exercise.Tests, t.ID()) }
		return r.c.showOutput(ctx, &f.prints, program, res.Only(isCurrent), g.logOptions(f.show))
	}

	// If the exercises pass, an exam has failed. Its tests are in the Raft lab.
	if res.Status == grader.Passed {
		run := r.c.StartQuietly()
		program, err = g.buildForExams(ctx, run)
		run.Stop()
		if err != nil {
			return session.NoVerdict(err)
		}
		defer program.Close()
	}
	return r.c.showOutput(ctx, &f.prints, program, explain.Alone(r.verdict.Test), g.logOptions(f.show))
}

// gradeWithMissingCode handles a folder that lacks the starter code for exercise n. This happens if the learner raised
// the number in raft-step.txt by hand. The learner is referred to "grade watch", the only command that adds code. If
// the function returns false, the caller must grade the folder in the ordinary way.
func (c *Commands) gradeWithMissingCode(ctx context.Context, g *grading, n int) (done bool, _ error) {
	run := c.StartQuietly()
	failed, err := g.firstFailedPart(ctx, n, nil, run)
	run.Stop()
	if err != nil || failed == nil {
		return false, nil
	}
	c.Print("This folder doesn't have the code for step %d yet. Run %s to add it and see the task.\n",
		"这个文件夹还没有第 %d 步的代码。运行 %s 可以添加代码并查看任务。\n", n, c.continueCommand(g))
	return true, exitStatus(failed)
}

// buildForExams builds a program that can run the exams' scripts as well as the tests of g.lab.
func (g grading) buildForExams(ctx context.Context, run *report.LiveProgress) (*grader.Program, error) {
	g.lab = repair.ExamLab(g.lab)
	return g.build(ctx, run)
}

// firstFailedPart runs the lab part by part, and returns the result of the first part that doesn't pass, or nil. It
// stops there because one failure is enough to determine the exit code. If that part belongs to one of the given exams,
// the result includes the cause of the failure. n is the number of the current exercise.
func (g *grading) firstFailedPart(
	ctx context.Context, n int, exams []string, run *report.LiveProgress,
) (*grader.Result, error) {
	program, err := g.buildForExams(ctx, run)
	if err != nil {
		return nil, err
	}
	defer program.Close()

	// A broken rule or a data race fails only the exam that the learner is at. Earlier releases tolerated them.
	var openParts []string
	if own, _ := steps.Read(g.source.Dir); exams != nil && own.Reached() <= n {
		openParts = steps.All()[n-1].Exam
	}

	spec := g.spec
	spec.FailFast = true
	for _, part := range g.lab.Parts {
		spec.Parts = []string{part.Name}
		res, err := grader.Grade(ctx, program, spec, g.exerciseOptions(run))
		switch {
		case err != nil:
			return nil, err
		case res.Status == grader.Passed && slices.Contains(openParts, part.Name):
			v, err := repair.JudgeExam(ctx, program, res, g.exerciseOptions(run))
			if err != nil {
				return nil, err
			}
			if v != nil {
				return v.Result, nil
			}
		case res.Status == grader.Passed:
		case slices.Contains(exams, steps.ExamOf(part.Name)):
			return res, findExerciseCause(ctx, program, res, n)
		default:
			return res, nil
		}
	}
	return nil, nil
}

// continueCommand returns the command with which the learner continues the exercises.
func (c *Commands) continueCommand(g *grading) string {
	command := "grade watch"
	if g.labName != "" {
		command += " --lab " + shell.Quote(g.labName) // the folder may have a later lab by now
	}
	command += c.LangFlag()
	switch {
	case g.archive != nil:
		return command + c.Tr(" (in the unpacked folder)", "（在解压后的文件夹里）")
	case g.dir == "":
		return command
	}
	return command + " " + shell.Quote(folderArg(g.lab, g.dir))
}
