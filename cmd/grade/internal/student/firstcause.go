package student

import (
	"context"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

const (
	// With fewer runs left, a first cause would hardly be earlier than the report.
	minRemainingRuns = 8
	// The search for a first cause takes time from the tests, so it gives up after some failures without a line.
	firstCauseTries = 3
)

// withFirstCause returns options under which g.showCause gets a cause while the other tests go on. Which one it gets
// depends on the workers, so it is never a part of the result. Call stop when the tests have ended.
func (g *grading) withFirstCause(ctx context.Context, p *grader.Program, o grader.Options) (_ grader.Options, stop func()) {
	if g.showCause == nil || g.reference || g.hidesLines() {
		return o, func() {}
	}
	failures := make(chan *grader.TestResult, firstCauseTries)
	queued := 0
	show := o.Progress
	o.Progress = func(at grader.Progress) {
		show(at)
		if queued < firstCauseTries && g.isWorthExplaining(at) {
			queued++
			failures <- at.Failed
		}
	}

	ctx, cancel := context.WithCancel(ctx)
	var search sync.WaitGroup
	search.Go(func() {
		for t := range failures {
			if ctx.Err() != nil {
				return
			}
			t = findCauseLines(ctx, p, t)
			if t != nil {
				g.firstCause = t
				g.showCause(t)
				return
			}
		}
	})
	return o, func() {
		cancel()
		close(failures)
		search.Wait()
	}
}

// isWorthExplaining reports whether a test has just failed in a way that is certain before the other tests end.
// Unwritten code isn't, because another test may find a gap that has to be filled first.
func (g *grading) isWorthExplaining(at grader.Progress) bool {
	if at.Failed == nil || at.Total-at.Done < minRemainingRuns {
		return false
	}
	return !at.Failed.Failure.Unfinished && g.countsAsFailure(at.Failed)
}

// findCauseLines returns a copy of a failed test whose cause has lines, or nil if it finds none.
func findCauseLines(ctx context.Context, p *grader.Program, failed *grader.TestResult) *grader.TestResult {
	t, f := *failed, *failed.Failure
	t.Failure, f.Hints, f.Evidence = &f, slices.Clone(f.Hints), slices.Clone(f.Evidence)
	if f.Cause != nil {
		f.Cause = new(*f.Cause)
	}
	err := explain.Failures(ctx, p, explain.Alone(&t), explain.Options{Causes: true})
	if err != nil || f.Cause == nil || len(f.Cause.Lines) == 0 {
		return nil
	}
	return &t
}

// repeatedFailure returns the early failure if the report of res should show it again, and else nil. That is so if
// the report would show the same cause in another run, which would look like a second bug.
func repeatedFailure(early *grader.TestResult, res *grader.Result) *grader.TestResult {
	first := report.FixFirst(res)
	if early == nil || first == nil || first.Failure.Cause == nil || first.Failure.Unfinished {
		return nil
	}

	isEarly := func(t *grader.TestResult) bool { return t.Part == early.Part && t.Name == early.Name }
	a := early.Failure
	b := first.Failure
	sameRun := isEarly(first) && a.Seed == b.Seed
	sameCause := a.Cause.Rule == b.Cause.Rule && report.Reason(a) == report.Reason(b)
	// The test passes in the end if another one has already lost points for its mistake.
	stillFails := report.FixFirst(res.Only(isEarly)) != nil
	if sameRun || !sameCause || !stillFails {
		return nil
	}
	return early
}

// sharesOutput reports whether the early failure and the report go to the same terminal or file. Only then may
// the report repeat that failure. A report that is saved alone must not depend on the workers.
func (c *Commands) sharesOutput() bool {
	if c.Stdout == c.Stderr {
		return true
	}

	var infos []os.FileInfo
	for _, w := range []io.Writer{c.Stdout, c.Stderr} {
		file, ok := w.(*os.File)
		if !ok {
			return false
		}
		info, err := file.Stat()
		if err != nil {
			return false
		}
		infos = append(infos, info)
	}
	return os.SameFile(infos[0], infos[1])
}
