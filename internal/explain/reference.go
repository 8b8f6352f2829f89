package explain

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Limits for the runs on the reference Raft. No further run begins after either.
const (
	maxReferenceSeeds = 3
	maxReferenceFuel  = 40_000_000
)

// compareRafts repeats a test with the student's service on the reference Raft, and returns the outcome. It returns
// none if the service can't be built that way, or if the outcome says nothing.
func compareRafts(ctx context.Context, t *grader.TestResult, o Options) []i18n.Text {
	if o.OnReference == nil || !mayBeRaftOrService(t.Failure) || showsWrongStep(t) {
		return nil
	}
	p, err := o.OnReference()
	if err != nil {
		return nil
	}
	defer p.Close()
	p, err = o.withSavedLab(p)
	if err != nil {
		return nil
	}

	f, passed := t.Failure, 0
	for fuel := uint64(0); passed < maxReferenceSeeds && fuel < maxReferenceFuel; passed++ {
		seed := f.Seed + uint64(passed)
		out, err := p.Run(ctx, grader.Run{Part: t.Part, Test: t.Name, Seed: seed})
		if err != nil {
			return nil
		}
		if out.Failure != nil {
			return []i18n.Text{i18n.Sprintf("Your service also fails this test on the reference Raft (%s), so check the service first.",
				"在参考 Raft 上，你的服务也没有通过这个测试（%s），所以请先检查服务。", out.Failure.Property)}
		}
		fuel += out.Run.Fuel
	}

	// The timing differs on the reference Raft, so a service with a rare bug passes there too. That counts against
	// the student's Raft only if the failing run has shown it stuck.
	if f.Cause == nil || f.Cause.Rule != "raft-silent" {
		return nil
	}
	return []i18n.Text{i18n.Sprintf("On the reference Raft, your service passes this test in %d of %[1]d runs, so check your Raft first.",
		"在参考 Raft 上，你的服务运行这个测试 %d 次，通过了 %[1]d 次，所以请先检查你的 Raft。", passed)}
}

// serviceRules name the causes that no Raft can bring about in a correct service.
var serviceRules = []string{"no-reply", "not-restored", "wrong-restore", "applied-twice", "missing-maybe", "refusal-returned"}

// showsWrongStep reports whether a failing run itself shows a wrong step of Raft or of the service. That says more
// than runs with another timing.
func showsWrongStep(t *grader.TestResult) bool {
	f := t.Failure
	inService := f.Cause != nil && slices.Contains(serviceRules, f.Cause.Rule)
	return inService || slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool {
		return r.Seed == f.Seed && len(r.WrongSteps) > 0 && r.WrongSteps[0].Time <= f.Time
	})
}

// mayBeRaftOrService reports whether a failure of a service can come from Raft as well as from the service.
func mayBeRaftOrService(f *grader.Failure) bool {
	return f.Servers > 1 && !f.Unfinished && slices.Contains([]check.Property{
		check.Linearizability, check.ExactlyOnce, check.LostUpdate, check.StaleRead, check.ClientProgress,
	}, check.Property(f.Property))
}
