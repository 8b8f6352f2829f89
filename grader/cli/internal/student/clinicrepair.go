package student

// This file implements the second half of grade clinic, which tests the learner's repair of a case.

import (
	"context"
	"fmt"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// testRepair tests the code in the learner's file, and prints the verdict.
func (c *Commands) testRepair(ctx context.Context, f *clinicFlags, k *clinic.Case, file, code string) error {
	c.Code = session.OpenCode(".")
	// With the case's seed, the first run is the one that the learner has studied.
	program, res, err := c.gradeCase(ctx, k, code, grader.Spec{Seed: k.Seed})
	if err != nil {
		return err
	}
	defer program.Close()

	v := &repair.Verdict{
		Headline: i18n.New("The server still fails", "服务器还是有错"), Failed: report.FixFirst(res), Result: res,
	}
	if v.Failed == nil {
		c.Report(c.HumanOutput(), report.Options{}).Text("", c.Tr(
			"The test %s passes now. Checking the lab's other tests.", "测试 %s 现在通过了。正在检查实验的其他测试。", k.Test))
		v, err = c.judgeRepair(ctx, program, repair.Task{File: file, Test: k.Test, Needs: k.Needs})
		if err != nil {
			return session.NoVerdict(err)
		}
	}

	canRepeat := v.Failed == nil || repair.CanRepeat(v.Failed)
	if f.html != "" && !canRepeat {
		c.Note("grade: this failure has no replay, so %s was not written\n", "grade：这次失败无法回放，所以没有写 %s\n", f.html)
	} else if f.html != "" {
		if err := c.writeCaseHTML(ctx, f, program, v.Failed); err != nil {
			return err
		}
	}

	switch {
	case c.JSON:
		c.Stdout.Write(v.Result.JSON())
	case v.Failed == nil:
		fmt.Fprintln(c.Stdout)
		c.printParagraph(c.Tr("All tests pass. %v.", "所有测试都通过了。%v。", v.Headline))
		if why := v.Result.RacesUnchecked; !why.IsZero() {
			c.printParagraph(why.In(c.Lang))
		}
		c.printParagraph(c.Tr("The rule (Raft paper, %s): ", "规则（Raft 论文 %s）：", k.Section) +
			plainText(k.Rule.In(c.Lang)))
	default:
		// A script's title already states the rule, so its failure doesn't wait for another run to read the variables.
		o := explain.Options{Variables: !repair.IsScript(v.Failed)}
		// Only an execution trace tells what the holder of a lock is doing.
		o.Causes = v.Failed.Failure.Property == string(check.NoDeadlock) && v.Failed.Failure.Cause == nil
		if err := explain.Failures(ctx, program, explain.Alone(v.Failed), o); err != nil {
			return session.NoVerdict(err)
		}
		v.Failed.Failure = repair.PointingOnlyAt(v.Failed.Failure, file)
		if canRepeat && !f.prints.enabled {
			f.show.LogCommand = f.show.Replay(nil, 0) + " --prints"
		}
		c.Report(c.Stdout, f.show).Failure(v.Failed)
		fmt.Fprintln(c.Stdout)
		c.printParagraph(c.Tr("%v. Change %s and try again, or delete the file to start over.",
			"%v。请修改 %s 再试，或删除这个文件重新开始。", v.Headline, file))
	}

	if f.prints.enabled {
		shown := v.Failed
		if shown == nil {
			shown, _ = firstRun(res, grader.Passed) // the case's own test
		}
		if err := c.showRepairLog(ctx, &f.prints, program, shown, file); err != nil {
			return err
		}
	}
	return exitStatus(v.Result)
}

// judgeRepair runs the whole lab, and decides whether the server is repaired.
func (c *Commands) judgeRepair(ctx context.Context, program *grader.Program, task repair.Task) (*repair.Verdict, error) {
	run := c.StartQuietly()
	defer run.Stop()

	o := clinicOptions(run)
	res, err := grader.Grade(ctx, program, grader.Spec{Parts: repair.LabParts(program.Lab()), StopEarly: !c.JSON}, o)
	if err != nil {
		return nil, err
	}
	return repair.Judge(ctx, program, res, task, o)
}
