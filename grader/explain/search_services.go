package explain

// This file explains the failure of a service from its execution trace, with a cause and the history of the key.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// tracedStall is how much of a sharded service's stall is traced. The cause is before the stall or at its beginning,
// and the rest only repeats the same requests.
const tracedStall = 5 * sim.Second

// traceEnd returns the time up to which the failing run has to be traced.
func (s *search) traceEnd(e *examination) sim.Time {
	f := e.Failure
	if s.inService() && e.test.Groups() > 1 && f.StuckOperation != 0 {
		return min(f.Time, f.StuckSince+tracedStall)
	}

	// A test may check its operations long after they have returned.
	var last sim.Time
	for _, o := range f.History {
		last = max(last, o.Return)
	}
	if s.inService() && last > 0 {
		return min(f.Time, last+2*sim.Second)
	}
	return f.Time
}

// costKind returns the kind of failure that determines the limit for f's trace. The first seconds show why a run
// exceeds a budget for RPCs, but a service's size can only be explained from the end of its run.
func (s *search) costKind(f *grader.Failure) check.Kind {
	if s.inService() && f.Property == string(check.LogSize) {
		return check.Safety
	}
	return diagnosis.ExplainedKind(f)
}

// analyzeService finds the cause and the key's history in the execution trace of a service.
func (s *search) analyzeService(e *examination, trace *exectrace.Trace) {
	f := e.Failure
	if diagnosis.BeatsTrace(f) {
		return // f.Steps was chosen to go with the cause
	}

	if trace.StateTooLarge {
		e.found.Unread = append(e.found.Unread, i18n.New(
			"A server's state grows too large to be traced, so the history of the key is not shown.",
			"服务器的状态变得太大，无法跟踪，因此没有显示键的历史。"))
	}

	symptom := s.serviceSymptom(e)
	// If Raft breaks its rules, even a correct service has rows that would be marked.
	symptom.RaftErred = raftBrokeRule(e.TestResult)
	if !symptom.RaftErred {
		e.found.History = keyhistory.Build(trace, keyhistory.Failure{
			Servers: e.test.Servers, Groups: e.test.Groups(), Time: f.Time, Operations: f.History,
			Judged: f.JudgedOperation, Stuck: f.StuckOperation, StuckSince: f.StuckSince,
			Property: symptom.Property, Decode: symptom.Decode, Refuses: symptom.Refuses,
		})
		symptom.Mistake, symptom.HasHistory = e.found.History.Mistake, e.found.History.History != nil
		symptom.LostValue = e.found.History.LostValue
	}

	var againstRaft i18n.Text
	e.found.Traced, againstRaft = diagnosis.FindInService(trace, symptom)
	if !symptom.RaftErred {
		e.found.Note(diagnosis.Note{Text: againstRaft, IsKey: true})
	}
}

func (s *search) serviceSymptom(e *examination) diagnosis.ServiceSymptom {
	return diagnosis.ServiceSymptom{
		Property: diagnosis.ExplainedProperty(e.Failure), History: e.Failure.History, Judged: e.Failure.JudgedOperation,
		Servers: e.test.Servers, Groups: e.test.Groups(), OnReference: s.program.Raft().IsReference(),
		Decode: s.messages.Values,
	}
}

// showsShard reports whether the failure has the history of a shard. In a stall, that history replaces the code paths of
// the stuck nodes, which would take another trace. But no history shows what an idle leader does instead of Start.
func (e *examination) showsShard() bool {
	f := e.current()
	return e.test.Groups() > 1 && f.KeyHistory != nil && !diagnosis.IsIdleLeader(f.Cause)
}
