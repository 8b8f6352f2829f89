package student

import (
	"context"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// explain explains the failures of a result that count, and its advice. o says what to add to causes and evidence.
func (g *grading) explain(ctx context.Context, p *grader.Program, res *grader.Result, o explain.Options, run *report.LiveProgress) error {
	o.Work = g.options(run)
	if !g.reference {
		if shown, _ := g.visibleResult(res); res.Status == grader.Failed && shown.Status == grader.Failed {
			run.FindingCauses(shown)
		}
		o = g.withEvidence(ctx, o)
		o.Causes = true
	}
	urgent := g.countedFailures(res)
	if err := explain.Failures(ctx, p, urgent, o); err != nil || !g.mayRepeat {
		return err
	}

	g.repeated = repeatedFailure(g.firstCause, urgent)
	if g.repeated == nil {
		return nil
	}
	// grade watch still shows the original while this adds the evidence and the variables.
	g.repeated = new(*g.repeated)
	g.repeated.Failure = new(*g.repeated.Failure)
	o.Causes = false
	return explain.Failures(ctx, p, explain.Alone(g.repeated), o)
}

// withEvidence returns o with the evidence that needs the student's folder.
func (g *grading) withEvidence(ctx context.Context, o explain.Options) explain.Options {
	if !g.hidesLines() {
		o.Vet = explain.FindingsIn(ctx, g.lab, g.source)
	}
	if source := g.source; !source.OnReference {
		source.OnReference = true
		o.OnReference = func() (*grader.Program, error) {
			return grader.Build(ctx, g.lab, source, build.Options{ModuleDir: cli.ModuleDir()})
		}
	}
	return o
}

func (g *grading) hidesLines() bool { return g.course != nil && g.course.Feedback.HideLines }
