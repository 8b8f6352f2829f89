package student

// This file explains one failure while the remaining tests are still running, so that the student can start on the bug
// sooner. That early explanation is called the first cause. Which test fails first depends on how the workers are
// scheduled and on the last grading, so the first cause never affects the result or the final report, which replaces
// it on the screen.

import (
	"context"
	"runtime"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
)

const (
	// minRemainingRuns is the number of runs that must be left for an early explanation to be useful. With fewer runs
	// left, the student would hardly wait any longer for the full report.
	minRemainingRuns = 8
	// firstCauseTries is the maximum number of failures to analyze early. The analysis takes CPU time from the tests.
	firstCauseTries = 3
	// fewCores is the number of cores up to which the running tests would noticeably delay the analysis.
	fewCores = 4
)

// An earlyFailure is a failed test that waits for its analysis.
type earlyFailure struct {
	test     *grader.TestResult
	awaited  bool          // the student wants to hear of it at once, even without a cause
	examined chan struct{} // closed after the analysis
}

// withFirstCause starts a goroutine that analyzes failures while the tests run. The returned options send the failures
// to that goroutine. The first failure that can be traced to lines of code is passed to g.showCause. Before that, so
// are the first stall of a service, and one failure without lines whose test also failed last time.
//
// The caller must call the returned function after the tests end.
func (g *grading) withFirstCause(ctx context.Context, p *grader.Program, o grader.Options) (_ grader.Options, stop func()) {
	if g.showCause == nil || g.reference || g.hidesLines() {
		return o, func() {}
	}

	failures := make(chan earlyFailure, firstCauseTries)
	ctx, cancel := context.WithCancel(ctx)
	var search sync.WaitGroup
	search.Go(func() {
		found := false
		for f := range failures {
			if !found && ctx.Err() == nil {
				found = g.explainEarly(ctx, p, f)
			}
			close(f.examined)
		}
	})

	last := g.lastFailures()
	queued, hasStall, hasAwaited := 0, false, false
	show := o.Progress
	o.Progress = func(at grader.Progress) {
		show(at)
		if queued == firstCauseTries || !g.isWorthExplaining(at) {
			return
		}

		t := copyFailure(at.Failed)
		if isStalledService(t) {
			// If one stall shows no line, the others rarely do, and their traces are expensive.
			if hasStall {
				return
			}
			hasStall = true
		}

		isSameTest := func(r grader.Run) bool { return r.Part == t.Part && r.Test == t.Name }
		f := earlyFailure{test: t, examined: make(chan struct{})}
		f.awaited = isStalledService(t) || (!hasAwaited && slices.ContainsFunc(last, isSameTest))
		hasAwaited = hasAwaited || f.awaited
		queued++
		failures <- f

		// No further run starts until this function returns, so the analysis gets a whole core.
		if f.awaited && runtime.GOMAXPROCS(0) <= fewCores {
			<-f.examined
		}
	}

	return o, func() {
		cancel()
		close(failures)
		search.Wait()
	}
}

// explainEarly looks for the lines of code behind a failure, and shows the result. It reports whether it found lines.
func (g *grading) explainEarly(ctx context.Context, p *grader.Program, f earlyFailure) bool {
	// Tracing a stalled service takes longer than the run itself, and may find no line. So show the symptom first.
	symptomFirst := isStalledService(f.test)
	if symptomFirst {
		g.showFirstCause(copyFailure(f.test))
		if g.spec.StopEarly && explain.IsRunaway(p.Lab(), f.test) {
			return false // two more such stalls end the grading, which is sooner than this trace would
		}
	}

	found := findCauseLines(ctx, p, f.test)
	switch {
	case found, symptomFirst && f.test.Failure.KeyHistory != nil:
		// Even if no cause was found for a stall, the key's history can show the code that blocks progress.
		g.showFirstCause(f.test)
	case f.awaited && !symptomFirst && ctx.Err() == nil:
		// Even without lines, the student wants to know that the last edit didn't fix the test.
		g.showCause(f.test)
	}
	return found
}

func (g *grading) showFirstCause(t *grader.TestResult) {
	// The student may now interrupt the grading to fix the bug, so don't wait for the result.
	g.rememberFailures(explain.Alone(t))
	g.showCause(t)
}

// isWorthExplaining reports whether a progress update contains a failure to explain before the tests end. Failures due
// to unwritten code are skipped, because another test may reveal missing code that the student should write first.
// A stalled service is the exception, because its remaining tests are slow.
func (g *grading) isWorthExplaining(at grader.Progress) bool {
	if at.Failed == nil || at.Total-at.Done < minRemainingRuns {
		return false
	}
	if g.spec.FailFast && at.TestsDone == at.Tests {
		return false // the remaining runs are about to be skipped
	}
	return (!at.Failed.Failure.Unfinished || isStalledService(at.Failed)) && g.countsAsFailure(at.Failed)
}

func isStalledService(t *grader.TestResult) bool {
	return t.Failure.Property == string(check.ClientProgress)
}

// copyFailure returns a copy of a failed test that stays the same when the final report explains the original.
func copyFailure(failed *grader.TestResult) *grader.TestResult {
	t := *failed
	t.Failure = new(*failed.Failure) // explaining replaces the fields, and changes nothing that they point to
	return &t
}

// findCauseLines fills in the cause of a failed test. It reports whether it found lines of code.
func findCauseLines(ctx context.Context, p *grader.Program, t *grader.TestResult) bool {
	err := explain.Failures(ctx, p, explain.Alone(t), explain.Options{Causes: true})
	return err == nil && view.Leads(t.Failure) != nil
}
