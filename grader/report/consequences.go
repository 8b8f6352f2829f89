package report

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
)

// moveCausesBeforeFaults moves groups of failures ahead of the faults that they may explain.
func moveCausesBeforeFaults(groups [][]*grader.TestResult) [][]*grader.TestResult {
	for i := range groups {
		if next := groups[i][0]; !next.Failure.Unfinished {
			moveToFront(groups[i:], func(g []*grader.TestResult) bool {
				return g[0].Part == next.Part && outranks(g[0].Failure, next.Failure)
			})
		}
	}
	return groups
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
