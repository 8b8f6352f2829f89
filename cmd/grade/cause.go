package main

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/finding"
)

// findCauses adds the first wrong steps to a result's failures, and lines to its advice. The failure to fix first
// also gets a finding of vet, if one matches.
func (g *grading) findCauses(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	if g.reference {
		return nil
	}
	if res.Status != grader.Failed {
		return grader.FindCauses(ctx, p, res)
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
	g.compareRafts(ctx, res)
	return ctx.Err()
}

// Limits for the runs on the reference Raft. No further run begins after either.
const (
	comparedSeeds = 3
	comparedFuel  = 40_000_000
)

// compareRafts repeats the test to fix first with the student's service on the reference Raft, and adds the outcome
// to its failure. It adds nothing if the service can't be built that way.
func (g *grading) compareRafts(ctx context.Context, res *grader.Result) {
	t := report.FixFirst(res)
	if t == nil || g.source.OnReference || g.lab.Lab.Hints == 0 {
		return
	}
	if !eitherMayFail(t.Failure) || showsCulprit(t) {
		return
	}
	source := g.source
	source.OnReference = true
	p, err := grader.Build(ctx, g.lab, source, build.Options{ModuleDir: moduleDir()})
	if err != nil {
		return
	}
	defer p.Close()

	f, passed := t.Failure, 0
	var seen i18n.Text
	for fuel := uint64(0); passed < comparedSeeds && fuel < comparedFuel; {
		seed := f.Seed + uint64(passed)
		out, err := p.Run(ctx, grader.Run{Part: t.Part, Test: t.Name, Seed: seed})
		if err != nil {
			return
		}
		if out.Failure != nil {
			seen = i18n.Sprintf("Your service also fails this test on the reference Raft (%s), so check the service first.",
				"在参考 Raft 上，你的服务也没有通过这个测试（%s），所以请先检查服务。", out.Failure.Property)
			break
		}
		passed, fuel = passed+1, fuel+out.Run.Fuel
		seen = i18n.Sprintf("On the reference Raft, your service passes this test in %d of %[1]d runs. The timing differs there, "+
			"so that proves nothing, but check your Raft first.",
			"在参考 Raft 上，你的服务运行这个测试 %d 次，通过了 %[1]d 次。那里的时序不同，所以这不是证明，但请先检查你的 Raft。", passed)
	}
	at := 0
	if finding.Without(t) != t { // a finding of vet stays in front
		at = 1
	}
	f.Evidence = slices.Insert(slices.Clip(f.Evidence), at, seen)
}

// showsCulprit reports whether a failing run itself shows a wrong step of Raft or of the service. That says more
// than runs with another timing.
func showsCulprit(t *grader.TestResult) bool {
	f := t.Failure
	inService := f.Cause != nil && slices.Contains([]string{"no-reply", "wrong-restore", "applied-twice"}, f.Cause.Rule)
	return inService || slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool {
		return r.Seed == f.Seed && len(r.WrongSteps) > 0 && r.WrongSteps[0].Time <= f.Time
	})
}

// eitherMayFail reports whether a failure of a service can come from Raft as well as from the service.
func eitherMayFail(f *grader.Failure) bool {
	return f.Servers > 1 && !f.Unfinished && slices.Contains([]check.Property{
		check.Linearizability, check.ExactlyOnce, check.LostUpdate, check.StaleRead, check.ClientProgress,
	}, check.Property(f.Property))
}
