package report

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
)

// causesFirst moves groups of failures ahead of the faults that they may explain. A panic whose own run shows the
// wrong step of a group comes right after that group.
func causesFirst(groups [][]*grader.TestResult) [][]*grader.TestResult {
	var sorted [][]*grader.TestResult
	rest := slices.Clone(groups)
	take := func(ok func(*grader.TestResult) bool) bool {
		i := slices.IndexFunc(rest, func(g []*grader.TestResult) bool { return ok(g[0]) })
		if i >= 0 {
			sorted = append(sorted, rest[i])
			rest = slices.Delete(rest, i, i+1)
		}
		return i >= 0
	}
	for len(rest) > 0 {
		next := rest[0][0]
		explains := func(t *grader.TestResult) bool { return stepBefore(next, t.Failure) != nil }
		precedes := func(t *grader.TestResult) bool { return t.Part == next.Part && outranks(t.Failure, next.Failure) }
		if next.Failure.Unfinished || (!take(explains) && !take(precedes)) {
			sorted, rest = append(sorted, rest[0]), rest[1:]
		}
		cause := sorted[len(sorted)-1][0].Failure
		for take(func(t *grader.TestResult) bool { return stepBefore(t, cause) != nil }) {
		}
	}
	return sorted
}

// outranks reports whether to fix f before a fault in the same part, although nothing links them. A wrong step can
// lead to a panic, and a broken safety property is worse than a server that is stuck.
func outranks(f, fault *grader.Failure) bool {
	switch {
	case fault.Kind != check.Fault || f.Kind == check.Fault:
		return false
	case fault.Property == string(check.NoDeadlock):
		return f.Kind == check.Safety
	}
	return !hasWrongStep(fault) && (hasWrongStep(f) || (f.Kind == check.Safety && f.Cause != nil))
}

// hasWrongStep reports whether a failure's cause is a step that Raft forbids, and that has done harm in its run.
func hasWrongStep(f *grader.Failure) bool {
	return f.Cause != nil && diagnosis.IsWrongStep(f.Cause)
}

// stepBefore returns the step in a panic's own run that breaks the same rule as the cause of f, or nil.
func stepBefore(panicked *grader.TestResult, f *grader.Failure) *grader.WrongStep {
	p := panicked.Failure
	if p.Property != string(check.NoPanic) || hasWrongStep(p) || !hasWrongStep(f) {
		return nil
	}
	for _, run := range panicked.Runs {
		for i, step := range run.WrongSteps {
			if run.Seed == p.Seed && string(step.Rule) == f.Cause.Rule && step.Time <= p.Time {
				return &run.WrongSteps[i]
			}
		}
	}
	return nil
}
