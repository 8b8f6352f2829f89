package explain

import (
	"context"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/protocol/history"
)

// This file helps to decide whether a failure of a service, such as a key/value store, comes from the service or from
// the student's Raft below it. It repeats the failed test with the reference Raft instead of the student's.

// Limits for the runs on the reference Raft. Once either limit is reached, no new run starts.
const (
	maxReferenceSeeds = 3
	maxReferenceFuel  = 40_000_000
)

// compareRafts repeats a failed test with the student's service on the reference Raft, and returns a note about the
// outcome. The note is empty if the service cannot be built that way.
func compareRafts(ctx context.Context, t *grader.TestResult, o Options) (none diagnosis.Note) {
	if o.OnReference == nil || !mayBeRaftOrService(t.Failure) {
		return none
	}
	if view.Subject(t.Failure) != "" && !pointsToRaft(t) {
		return none // the report already sends the student to a line of the service, and neither outcome would change that
	}

	p, err := o.OnReference()
	if err != nil {
		return none
	}
	defer p.Close()
	p, err = o.withSavedLab(p)
	if err != nil {
		return none
	}

	passed := 0
	for fuel := uint64(0); passed < maxReferenceSeeds && fuel < maxReferenceFuel; passed++ {
		seed := t.Failure.Seed + uint64(passed)
		out, err := p.Run(ctx, grader.Run{Part: t.Part, Test: t.Name, Seed: seed})
		if err != nil || out.Run.Status == grader.NotGraded {
			return none
		}
		if out.Failure != nil {
			return noteFailureOnReference(t, out.Failure, history.HasLocks(p.Lab().Service.Model))
		}
		fuel += out.Run.Fuel
	}
	return notePassOnReference(t, passed)
}

// noteFailureOnReference sends the student to the code that the lab is about, which is a service or a lock, unless the
// failing run itself shows where to look. A failure of another check may come from a second bug, so it tells nothing
// about this one.
func noteFailureOnReference(t *grader.TestResult, onReference *grader.Failure, testsLock bool) diagnosis.Note {
	f := t.Failure
	isOtherCheck := view.FailedCheck(f) != view.FailedCheck(onReference)
	if isOtherCheck || f.Cause.IsProven() || f.Kind == check.Fault || raftBrokeRule(t) {
		return diagnosis.Note{}
	}

	note := i18n.Sprintf(
		"This test also fails on the reference Raft (%s), so check the service first.",
		"在参考 Raft 上，你的服务也没有通过这个测试（%s），所以请先检查服务。", onReference.Property)
	if testsLock {
		note = i18n.Sprintf(
			"This test also fails on the reference Raft (%s), so check package lock first.",
			"在参考 Raft 上，这个测试也没有通过（%s），所以请先检查 lock 包。", onReference.Property)
	}
	// As the first piece of evidence, the note also replaces a weaker observation in a short report.
	return diagnosis.Note{Text: note, IsFirst: true, IsKey: true}
}

// notePassOnReference sends the student to Raft if the failing run points there too. The note is key evidence, so that
// the student reads it before any line of the service.
//
// The passes alone prove nothing: the reference Raft has different timing, so a service's rare bug may not show.
func notePassOnReference(t *grader.TestResult, runs int) diagnosis.Note {
	if !pointsToRaft(t) {
		return diagnosis.Note{}
	}
	return diagnosis.Note{IsKey: true, Text: i18n.Sprintf(
		"On the reference Raft, your service passes this test in %d of %[1]d runs, so check your Raft first.",
		"在参考 Raft 上，你的服务运行这个测试 %d 次，通过了 %[1]d 次，所以请先检查你的 Raft。", runs)}
}

// suggestComparison tells how to test the service alone, in each failure that quotes code. It replaces compareRafts in a
// batch, where a second build could exceed a submission's resource limits, and so cost it the verdict. It also does
// after a busy stall has stopped the grading.
func suggestComparison(lab *grader.Lab, res *grader.Result) {
	if res.Raft.IsReference() {
		return
	}
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			if f := t.Failure; f != nil && mayBeRaftOrService(f) && (view.Focus(f, nil) != "" || f.KeyHistory != nil) {
				add(lab, f, diagnosis.Findings{Notes: []diagnosis.Note{{Text: comparisonAdvice(&t), IsKey: true}}})
			}
		}
	}
}

func comparisonAdvice(t *grader.TestResult) i18n.Text {
	// Nothing has built the service on the reference Raft yet, so it is unknown whether that works.
	reference := i18n.ByFrontEnd(i18n.Verbatim("--raft reference"), i18n.New("the reference Raft", "raftlab 的参考 Raft"))
	advice := i18n.Sprintf(
		"To test the service alone, use %v, unless it calls methods that you added to Raft.",
		"要单独测试服务，请使用 %v，除非服务调用了你给 Raft 添加的方法。", reference)
	if pointsToRaft(t) {
		return i18n.New("The mistake may be in your Raft. ", "错误可能在你的 Raft 中。").Add(advice)
	}
	return advice
}

// pointsToRaft reports whether the failing run has any evidence against the student's Raft.
func pointsToRaft(t *grader.TestResult) bool {
	f := t.Failure
	// A service that is busy calling Start is often stopped inside a correct Raft.
	quotesRaft := f.Property != string(check.Work) && courseyear.IsFolderOf(path.Base(path.Dir(view.Subject(f))), "raft")
	return quotesRaft || causeIsInRaft(f) || raftBrokeRule(t)
}

// causeIsInRaft reports whether Raft delivered nothing to the service, or different commands at one index.
func causeIsInRaft(f *grader.Failure) bool {
	return f.Cause != nil && (f.Cause.Rule == "raft-silent" || f.Cause.Rule == "commands-differ")
}

// raftBrokeRule reports whether the student's Raft took a forbidden step before t failed.
func raftBrokeRule(t *grader.TestResult) bool {
	f := t.Failure
	return slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool {
		return r.Seed == f.Seed && len(r.WrongSteps) > 0 && r.WrongSteps[0].Time <= f.Time
	})
}

// mayBeRaftOrService reports whether a bug in either Raft or the service could explain a failure in a service's lab.
//
// A server's wrong step doesn't rule Raft out. For example, a correct service goes back to an older configuration if
// Raft delivers an outdated snapshot. But nothing that Raft does excuses a clerk's wrong step.
func mayBeRaftOrService(f *grader.Failure) bool {
	if f.Cause != nil && f.Cause.Rule == "leader-idle" {
		return false // the course's Raft needn't start an entry in a new term, so that is the service's job
	}
	hasRaft := f.Servers != 1
	isInClerk := f.Cause.IsProven() && f.Servers > 0 && f.Cause.Server >= f.Servers
	if !hasRaft || isInClerk || f.Unfinished {
		return false
	}
	return causeIsInRaft(f) || f.StuckOperation != 0 || slices.Contains([]check.Property{
		check.Linearizability, check.ExactlyOnce, check.LostUpdate, check.StaleRead, check.ClientProgress,
		check.MutualExclusion, check.FencingToken, check.ShardAssignment, check.CommitWithoutMajority, check.Agreement,
		check.LogSize, check.NoPanic, check.NoDeadlock,
	}, check.Property(f.Property))
}
