package explain

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
)

// This file helps to decide whether a failure of a service, such as a key/value store, comes from the service or from
// the student's Raft below it. It repeats the failed test with the reference Raft instead of the student's.

// Limits for the runs on the reference Raft. Once either limit is reached, no new run starts.
const (
	maxReferenceSeeds = 3
	maxReferenceFuel  = 40_000_000
)

// compareRafts repeats a failed test with the student's service on the reference Raft. It returns one sentence that
// tells the student which layer to check first. It returns nil if the service cannot be built that way, or if the
// comparison is unnecessary or inconclusive.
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

	f := t.Failure
	passed := 0
	for fuel := uint64(0); passed < maxReferenceSeeds && fuel < maxReferenceFuel; passed++ {
		seed := f.Seed + uint64(passed)
		out, err := p.Run(ctx, grader.Run{Part: t.Part, Test: t.Name, Seed: seed})
		if err != nil || out.Run.Status == grader.NotGraded {
			return nil
		}
		if out.Failure != nil {
			return []i18n.Text{i18n.Sprintf(
				"This test also fails on the reference Raft (%s), so check the service first.",
				"在参考 Raft 上，你的服务也没有通过这个测试（%s），所以请先检查服务。", out.Failure.Property)}
		}
		fuel += out.Run.Fuel
	}

	// All runs passed, but that doesn't prove the service correct: the reference Raft has different timing, so a rare
	// bug may not show. Blame the student's Raft only if it was also stuck in the original failing run.
	if !isRaftSilent(f) {
		return nil
	}
	return []i18n.Text{i18n.Sprintf(
		"On the reference Raft, your service passes this test in %d of %[1]d runs, so check your Raft first.",
		"在参考 Raft 上，你的服务运行这个测试 %d 次，通过了 %[1]d 次，所以请先检查你的 Raft。", passed)}
}

func isRaftSilent(f *grader.Failure) bool { return f.Cause != nil && f.Cause.Rule == "raft-silent" }

// serviceRules lists the diagnosis rules that prove a bug in the service. A bug in Raft alone cannot trigger these
// rules.
var serviceRules = []string{
	"no-reply", "not-restored", "wrong-restore", "applied-twice", "missing-maybe", "clerk-result", "refusal-returned",
	"result-missed", "last-copy", "late-write", "number-goes-back", "older-config", "one-replica",
}

// showsWrongStep reports whether the grader already saw Raft or the service take a forbidden step in the failing run.
// That is better evidence than runs on the reference Raft, which have different timing.
func showsWrongStep(t *grader.TestResult) bool {
	f := t.Failure
	inService := f.Cause != nil && slices.Contains(serviceRules, f.Cause.Rule)
	return inService || slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool {
		return r.Seed == f.Seed && len(r.WrongSteps) > 0 && r.WrongSteps[0].Time <= f.Time
	})
}

// mayBeRaftOrService reports whether a bug in either Raft or the service could explain the failure.
func mayBeRaftOrService(f *grader.Failure) bool {
	if isRaftSilent(f) {
		return true // also in a test of package rsm, which has no clients
	}
	return f.Servers > 1 && !f.Unfinished && slices.Contains([]check.Property{
		check.Linearizability, check.ExactlyOnce, check.LostUpdate, check.StaleRead, check.ClientProgress,
	}, check.Property(f.Property))
}
