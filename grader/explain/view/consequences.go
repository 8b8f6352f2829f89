package view

// This file ranks faults, which are failures of kind check.Fault such as panics and deadlocks. A fault is often the
// consequence of a mistake that another test shows more directly, and then the report should start with that test.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// moveCausesBeforeFaults reorders the groups of failing tests in place. If a failure may explain a panic or a deadlock
// in the same part of the lab, it moves ahead of that panic or deadlock. The exception is a panic or deadlock that is
// due to unwritten code.
func moveCausesBeforeFaults(groups [][]*grader.TestResult) {
	for i := range groups {
		if next := groups[i][0]; !next.Failure.Unfinished {
			moveToFront(groups[i:], func(g []*grader.TestResult) bool {
				return g[0].Part == next.Part && outranks(g[0].Failure, next.Failure)
			})
		}
	}
}

// outranks reports whether the student should fix f before the failure `fault`, such as a panic or a deadlock. It
// needs no evidence that connects the two failures: breaking a rule of Raft can lead to a panic, and a safety
// violation is more serious than a deadlock, unless only the deadlock has a proven cause.
func outranks(f, fault *grader.Failure) bool {
	switch {
	case fault.Kind != check.Fault || f.Kind == check.Fault:
		return false
	case fault.Property == string(check.NoDeadlock):
		return f.Kind == check.Safety && (f.Cause.IsProven() || !fault.Cause.IsProven())
	}
	return !fault.Cause.IsProven() && (f.Cause.IsProven() || (f.Kind == check.Safety && f.Cause != nil))
}
