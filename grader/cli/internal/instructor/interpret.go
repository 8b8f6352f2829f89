package instructor

// This file supports "grade batch verify --interpreter". The grader normally compiles a submission's WebAssembly to
// machine code. Repeating the failed runs in an interpreter shows whether a bug in that compiler caused the failures.

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/submission"
)

// interpretResult repeats the failed runs of the original result in the WebAssembly interpreter, and stores the
// outcomes in v. The result doesn't come from "grade batch", so it has no stored resource limits, and the default
// limits apply.
func interpretResult(
	ctx context.Context, v *batch.Verification, original *grader.Result, src submission.Source, lab *grader.Lab,
) error {
	files, err := readSource(src)
	if err != nil {
		return err
	}
	release, err := build.Release(ctx, build.Options{})
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}

	spec := batch.Spec{Edition: src.Edition, Raft: original.Raft, Limits: batch.DefaultLimits()}
	r := &batch.Record{Result: original, Spec: spec}
	return v.Interpret(ctx, []string{self, gradingCommandName}, r, files, lab, release)
}

// readSource reads a submission in the same way as grade batch. src is either a folder on disk or the files embedded
// in a result from the website.
func readSource(src submission.Source) (*intake.Files, error) {
	if src.Files == nil {
		return intake.ReadSubmission(src.Dir)
	}

	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	if err := errors.Join(archive.AddFS(src.Files), archive.Close()); err != nil {
		return nil, err
	}
	return intake.Unpack("zip", b.Bytes())
}

// countUnconfirmed returns the number of runs that end differently in the interpreter, and the number of runs that the
// interpreter could not repeat.
func countUnconfirmed(runs []batch.InterpretedRun) (different, undecided int) {
	for _, r := range runs {
		if r.Status == grader.NotGraded {
			undecided++
		} else if !r.Agrees {
			different++
		}
	}
	return different, undecided
}

func (c *Commands) printInterpreted(v *batch.Verification) {
	runs := v.Interpreted
	if len(runs) == 0 {
		c.Print("The result has no failing runs for the interpreter to repeat.\n",
			"结果里没有失败的运行，解释器无需重跑。\n")
		return
	}

	different, undecided := countUnconfirmed(runs)
	c.Print("Failing runs that the interpreter confirms: %d of %d.\n",
		"解释器确认的失败运行：%d 次，共 %d 次。\n", len(runs)-different-undecided, len(runs))
	for _, r := range runs {
		name := session.Printable(r.TestID())
		switch {
		case r.Agrees:
		case r.Status == grader.NotGraded:
			c.Print("  %s, seed %d: not repeated: %s\n", "  %s，种子 %d：未能重跑：%s\n",
				name, r.Seed, session.Printable(r.Reason.In(c.Lang)))
		case r.Status == grader.Passed:
			c.Print("  %s, seed %d: passes with the interpreter\n", "  %s，种子 %d：用解释器运行时通过\n", name, r.Seed)
		default:
			c.Print("  %s, seed %d: fails with a different trace\n", "  %s，种子 %d：同样失败，但轨迹不同\n", name, r.Seed)
		}
	}

	switch {
	case different == 0:
	case !v.Same:
		c.Print("\nThe result differs without the interpreter too, so this doesn't show a bug in the grader.\n"+
			"Check whether it was graded with other code, tests or limits.\n",
			"\n不用解释器时结果也不同，所以这不能说明评分器有缺陷。\n"+
				"请检查当时评分用的代码、测试或限制是否与现在不同。\n")
	default:
		c.Print("\nThe interpreter disagrees. Unless the result or the tests were changed, the grader ran this code\n"+
			"incorrectly. Don't deduct points for these runs, and please report the bug.\n",
			"\n解释器得出了不同的结果。除非结果或测试被改动过，否则是评分器没有正确执行这份代码。\n"+
				"请不要因这些运行扣分，并请报告这个缺陷。\n")
	}
}
