package grader

// This file explains the failure of a service from its execution trace, with a cause and the history of the key.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/keyhistory"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/sim"
)

// tracedStall is how much of a sharded service's stall is traced. The cause is before the stall or at its beginning,
// and the rest only repeats the same requests.
const tracedStall = 5 * sim.Second

// traceEnd returns the time up to which the failing run has to be traced.
func (t *tracer) traceEnd(f *Failure, test *script.Test) sim.Time {
	if t.service && test.Groups() > 1 && f.StuckOperation != 0 {
		return min(f.Time, f.StuckSince+tracedStall)
	}

	// A test may check its operations long after they have returned.
	var last sim.Time
	for _, o := range f.History {
		last = max(last, o.Return)
	}
	if t.service && last > 0 {
		return min(f.Time, last+2*sim.Second)
	}
	return f.Time
}

// costKind returns the kind of failure that determines the limit for f's trace. The first seconds show why a run
// exceeds a budget for RPCs, but a service's size can only be explained from the end of its run.
func (t *tracer) costKind(f *Failure) check.Kind {
	if t.service && f.Property == string(check.LogSize) {
		return check.Safety
	}
	return f.explainedKind()
}

// explainService sets the cause and the key's history in a test's failure.
func (t *tracer) explainService(result *TestResult, test *script.Test, trace *exectrace.Trace) {
	f := result.Failure
	// A sentence about the requests of a stuck client doesn't tell whose code is at fault, but the history may.
	needsHistory := f.StuckOperation != 0 && f.Cause == nil && f.KeyHistory == nil
	if f.isExplained() && !needsHistory {
		return // f.Steps was chosen to go with the cause
	}

	if trace.StateTooLarge {
		f.Unread = append(slices.Clip(f.Unread), i18n.New(
			"A server's state grows too large to be traced, so the history of the key is not shown.",
			"服务器的状态变得太大，无法跟踪，因此没有显示键的历史。"))
	}

	symptom := t.serviceSymptom(f, test)
	// If Raft breaks its rules, even a correct service has rows that would be marked.
	isEarlier := func(step observer.WrongStep) bool { return step.Time <= f.Time }
	symptom.RaftErred = slices.ContainsFunc(result.failingRun().WrongSteps, isEarlier)
	if !symptom.RaftErred {
		f.KeyHistory, symptom.Mistake = keyhistory.Build(trace, keyhistory.Failure{
			Servers: test.Servers, Groups: test.Groups(), Time: f.Time, Operations: f.History, Stuck: f.StuckOperation,
			StuckSince: f.StuckSince, Property: symptom.Property, Decode: symptom.Decode,
		})
		symptom.HasHistory = f.KeyHistory != nil
	}

	found, againstRaft := diagnosis.FindInService(trace, symptom)
	// A cause that has only lines says less than the sentence about an idle leader.
	if found != nil && !(found.What.IsZero() && diagnosis.IsIdleLeader(f.Cause)) {
		t.program.fillFailure(f, nil, found)
	}
	if !againstRaft.IsZero() && !symptom.RaftErred && !slices.Contains(f.Evidence, againstRaft) {
		f.Evidence = append(slices.Clip(f.Evidence), againstRaft)
		f.KeyEvidence = append(slices.Clip(f.KeyEvidence), againstRaft)
	}
	if diagnosis.BreaksLaw(f.Cause) && f.KeyHistory != nil && !f.KeyHistory.Heading.IsZero() {
		f.KeyHistory = nil // a report explains only one broken rule
	}
	if f.Cause.IsSilentRaft() {
		f.KeyHistory = nil // Raft's messages explain more
	}
	c, h := f.Cause, f.KeyHistory
	f.Conclusion = cmp.Or(f.Conclusion, keyhistory.Fact(h))
	isComplete := diagnosis.BreaksLaw(c) || (c != nil && !c.What.IsZero() && c.Lines != nil)
	if isComplete && h != nil && h.Heading.IsZero() && !diagnosis.IsFromHistory(c) {
		// The cause quotes the code that matters, and a history without a mark would only distract from it.
		for i, row := range h.Rows {
			h.Rows[i].Lines = slices.DeleteFunc(row.Lines, func(l keyhistory.Line) bool { return l.Text != "" })
		}
	}
}

func (t *tracer) serviceSymptom(f *Failure, test *script.Test) diagnosis.ServiceSymptom {
	return diagnosis.ServiceSymptom{
		Property: f.explainedProperty(), History: f.History, Servers: test.Servers, Groups: test.Groups(),
		OnReference: t.program.edition.OnReference, Decode: t.program.messages().Values,
	}
}

// showsShard reports whether a failure has the history of a shard. In a stall, that history replaces the code paths of
// the stuck nodes, which would take another trace. But no history shows what an idle leader does instead of Start.
func (t *tracer) showsShard(result *TestResult) bool {
	f := result.Failure
	test, err := t.program.lab.test(result.Part, result.Name)
	return err == nil && test.Groups() > 1 && f.KeyHistory != nil && !diagnosis.IsIdleLeader(f.Cause)
}
