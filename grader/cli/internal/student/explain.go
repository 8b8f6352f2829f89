package student

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
)

// explain adds causes and evidence to the failures in res, and to the advice (remarks that cost no points). If the
// course file counts only some of the failures, only those are explained. The options o select further details, such
// as the servers' variables. It then remembers the failures for the next grading.
func (g *grading) explain(
	ctx context.Context, p *grader.Program, res *grader.Result, o explain.Options, run *report.LiveProgress,
) error {
	o.Work = g.options(run)
	if !g.reference {
		if shown, _ := g.visibleResult(res); g.announces(res, shown) {
			run.FindingCauses(shown)
		}
		o = g.withEvidence(ctx, p, o)
		o.Causes = true
	}

	err := explain.Failures(ctx, p, g.countedFailures(res), o)
	g.rememberFailures(res)
	return err
}

// detailsFor returns the details that a report with the options `show` has about its first failure.
func (c *Commands) detailsFor(show report.Options) explain.Options {
	return explain.Options{Variables: true, SamplesVariables: !c.JSON && !show.State, PointOfNoReturn: show.Verbose}
}

// announces reports whether to show a verdict before its report is ready. `shown` is the visible part of res.
func (g *grading) announces(res, shown *grader.Result) bool {
	if shown.Status == grader.Passed {
		// A data race could still fail a test. And if all tests are hidden, there is nothing to announce.
		return !g.enforcesAdvice() && len(shown.Parts) > 0
	}
	return res.Status == grader.Failed && shown.Status == grader.Failed
}

// withEvidence adds two sources of evidence to the options o. Both need the student's source code:
//
//   - The findings of "grade vet".
//   - A build of the student's service, such as kvraft, on the reference Raft. If that build fails the test too, the
//     bug is in the service.
func (g *grading) withEvidence(ctx context.Context, p *grader.Program, o explain.Options) explain.Options {
	if !g.hidesLines() {
		o.Vet = explain.FindingsIn(ctx, p.Lab(), g.source, build.Options{})
	}
	if source := g.source; !source.OnReference {
		source.OnReference = true
		o.OnReference = func() (*grader.Program, error) {
			return explain.Build(ctx, g.lab, source, build.Options{ModuleDir: session.ModuleDir()})
		}
	}
	return o
}

// hidesLines reports whether the course file forbids showing the lines of code that caused a failure.
func (g *grading) hidesLines() bool { return g.course != nil && g.course.Feedback.HideLines }
