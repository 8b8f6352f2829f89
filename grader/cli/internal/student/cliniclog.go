package student

// This file implements --prints for grade clinic.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/learn/casestudy"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
)

// showCaseLog shows the log of the run that the case's questions are about.
func (c *Commands) showCaseLog(ctx context.Context, f *printsFlag, k *clinic.Case) error {
	return c.showLog(ctx, f, func(context.Context) (*recording.Log, error) { return casestudy.LoadLog(k) })
}

// printCaseLog prints that log between the questions.
func (c *Commands) printCaseLog(k *clinic.Case) error {
	log, err := casestudy.LoadLog(k)
	if err == nil {
		err = c.Report(c.Stdout, report.Options{}).Log(log)
	}
	return session.NoVerdict(err)
}

// showRepairLog shows the log or the output of a run of t on the learner's code, which is in `file`. It chooses the
// run that t.Failure describes, or else the first one.
func (c *Commands) showRepairLog(
	ctx context.Context, f *printsFlag, p *grader.Program, t *grader.TestResult, file string,
) error {
	if !repair.CanRepeat(t) {
		c.Note("grade: this failure has no log\n", "grade：这次失败没有日志\n")
		return nil
	}
	run := &t.Runs[0]
	if t.Failure != nil {
		run = &t.Runs[slices.IndexFunc(t.Runs, func(r grader.RunResult) bool { return r.Seed == t.Failure.Seed })]
	}
	if !f.forcesLog && !session.IsTerminal(f.stdout) {
		return c.copyOutput(ctx, f.stdout, p, t, run)
	}
	return c.showLog(ctx, f, func(ctx context.Context) (*recording.Log, error) {
		log, err := recording.NewLog(ctx, p, t, run, recording.LogOptions{})
		if err == nil {
			repair.KeepLinesOf(log, file, file)
		}
		return log, err
	})
}
