package student

// This file explains one failure while the remaining tests are still running, so that the student can start on the bug
// sooner. That early explanation is called the first cause. Which test fails first depends on how the workers are
// scheduled and on the last grading, so the first cause never affects the result, or the failure that the final report
// explains. That report only makes sure to mention it.

import (
	"context"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/internal/explain"
)

const (
	// minRemainingRuns is the number of runs that must be left for an early explanation to be useful. With fewer runs
	// left, the student would hardly wait any longer for the full report.
	minRemainingRuns = 8
	// firstCauseTries is the maximum number of failures to analyze early. The analysis takes CPU time from the tests.
	firstCauseTries = 3
)

// withFirstCause starts a goroutine that analyzes failures while the tests run. The returned options send the failures
// to that goroutine. The first failure that is a stalled service, or that can be traced to lines of code, is passed
// to g.showCause. Before that, so is one failure without lines, if its test also failed last time.
//
// The caller must call the returned function after the tests end.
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
			failures <- copyFailure(at.Failed)
		}
	}

	last := g.lastFailures()
	ctx, cancel := context.WithCancel(ctx)
	var search sync.WaitGroup
	search.Go(func() {
		shown := false
		for t := range failures {
			if ctx.Err() != nil {
				return
			}
			// Tracing a stalled service takes longer than the run itself, and often finds no line. So show the failure
			// as it is, and leave the search to the final report.
			if isStalledService(t) || findCauseLines(ctx, p, t) {
				// The student may now interrupt the grading to fix the bug, so don't wait for the result.
				g.rememberFailures(explain.Alone(t))
				g.firstCause = t
				g.showCause(t)
				return
			}

			// Even without lines, the student wants to know at once that the last edit didn't fix the test.
			isSameTest := func(r grader.Run) bool { return r.Part == t.Part && r.Test == t.Name }
			if !shown && ctx.Err() == nil && slices.ContainsFunc(last, isSameTest) {
				shown = true
				g.showCause(t)
			}
		}
	})

	return o, func() {
		cancel()
		close(failures)
		search.Wait()
	}
}

// isWorthExplaining reports whether a progress update contains a failure to explain before the tests end. Failures due
// to unwritten code are skipped, because another test may reveal missing code that the student should write first.
// A stalled service is the exception, because its remaining tests are slow.
func (g *grading) isWorthExplaining(at grader.Progress) bool {
	if at.Failed == nil || at.Total-at.Done < minRemainingRuns {
		return false
	}
	return (!at.Failed.Failure.Unfinished || isStalledService(at.Failed)) && g.countsAsFailure(at.Failed)
}

func isStalledService(t *grader.TestResult) bool {
	return t.Failure.Property == string(check.ClientProgress)
}

// copyFailure returns a copy of a failed test that stays the same when the final report explains the original.
func copyFailure(failed *grader.TestResult) *grader.TestResult {
	t := *failed
	f := *failed.Failure
	t.Failure = &f
	f.Hints = slices.Clone(f.Hints)
	f.Evidence = slices.Clone(f.Evidence)
	if f.Cause != nil {
		f.Cause = new(*f.Cause)
	}
	return &t
}

// findCauseLines fills in the cause of a failed test. It reports whether the cause has lines of code.
func findCauseLines(ctx context.Context, p *grader.Program, t *grader.TestResult) bool {
	err := explain.Failures(ctx, p, explain.Alone(t), explain.Options{Causes: true})
	return err == nil && hasCauseLines(t)
}

func hasCauseLines(t *grader.TestResult) bool {
	return t.Failure.Cause != nil && len(t.Failure.Cause.Lines) > 0
}
