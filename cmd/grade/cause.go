package main

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/finding"
)

// findCauses adds the first wrong steps to a result's failures. The one to fix first also gets a finding of vet,
// if one matches.
func (g *grading) findCauses(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	if res.Status != grader.Failed || g.reference {
		return nil
	}
	if shown, _ := g.shown(res); shown.Status == grader.Failed {
		run.FindingCauses(shown)
	}
	res = g.urgent(res)
	if err := grader.FindCauses(ctx, p, res); err != nil {
		return err
	}
	if g.course == nil || !g.course.Feedback.HideLines {
		finding.Add(ctx, g.lab, g.source, res)
	}
	return nil
}
