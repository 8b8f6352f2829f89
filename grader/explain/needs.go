package explain

// This file decides whether an execution trace can add to a failure, and of which layer.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// findsCauses reports whether to look for the source lines that caused a failure. A lab that allows no hints gets none.
// The lab of the guided exercises is an exception, because the exercises supply their hints separately.
func findsCauses(lab *grader.Lab) bool { return lab.Hints != 0 || lab.Name == labs.StepsName }

func isService(p *grader.Program) bool { return p.Lab().Service.Model != "" }

func isDeadlock(f *grader.Failure) bool { return f.Property == string(check.NoDeadlock) }

func isUnexplainedDeadlock(f *grader.Failure) bool { return isDeadlock(f) && f.Cause == nil }

// needsRaftTrace reports whether tracing the student's Raft statement by statement can help to explain why t failed.
func needsRaftTrace(p *grader.Program, t *grader.TestResult) bool {
	test, f := traceableTest(p, t), t.Failure
	if test == nil {
		return false
	}

	broken := check.Property(f.Property)
	hasRules := f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, isService(p))
	if diagnosis.HasOnlyStack(f) {
		return !isService(p) // for a service, see traceServicePanics
	}
	return hasRules || broken == check.NoDeadlock
}

// needsServiceTrace reports whether it can help to trace only the service and its clients, and not Raft, to explain
// why t failed.
func needsServiceTrace(p *grader.Program, t *grader.TestResult) bool {
	if !canTraceService(p, t) {
		return false
	}
	broken := diagnosis.ExplainedProperty(t.Failure)
	if broken == check.LogSize {
		// A trace shows why a service keeps too much. Without a maxraftstate, the failure is that it has a snapshot at all.
		return traceableTest(p, t).Config.MaxRaftState > 0
	}
	return diagnosis.ExplainsService(broken) || broken == check.ShardAssignment
}

// canTraceService reports whether t is the failed test of a service, with a run that is worth repeating.
func canTraceService(p *grader.Program, t *grader.TestResult) bool {
	test := traceableTest(p, t)
	if test == nil || t.Failure.Time == 0 {
		return false
	}
	return test.Clients > 0 || test.Config.Component != ""
}

// traceableTest returns the lab's test for t, or nil unless t has a failure whose cause is worth a search. The cause
// of an unfinished program is known: its missing code.
func traceableTest(p *grader.Program, t *grader.TestResult) *script.Test {
	if t.Failure == nil || t.Failure.Unfinished || !findsCauses(p.Lab()) {
		return nil
	}
	test, err := p.Lab().Test(t.Part, t.Name)
	if err != nil {
		return nil
	}
	return test
}

// needsOnlyPath reports whether f is a panic or an exit that no rule of Raft can explain. Its path can be quoted without
// knowing which variable is the term or the log.
func needsOnlyPath(f *grader.Failure) bool {
	return diagnosis.HasOnlyStack(f) && !timeline.IsBadIndex(f.Found.En)
}
