package report

// This file removes unhelpful events from a failure before it is shown. A failure has two lists of events: Steps is
// the short timeline under "What happened", and Events is the log that is drawn as a diagram.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// raftRPC matches the name of one of Raft's RPCs, such as Raft.AppendEntries, in English and Chinese texts alike.
var raftRPC = regexp.MustCompile(`\bRaft\.[A-Z]`)

// withRelevantEvents returns a shallow copy of failure. Unless the report is verbose, the copy omits the events and the
// blocked goroutines that would not help the student.
func (r *Report) withRelevantEvents(failure *grader.Failure) *grader.Failure {
	f := new(*failure)
	if r.omitsNothing() {
		return f
	}

	// If the student's service ran on our reference Raft, the Raft RPCs are not the student's and would only confuse.
	if strings.Contains(f.Replay, grader.ReferenceRaft.Flag()) {
		isRafts := func(e grader.TimelineEvent) bool { return raftRPC.MatchString(e.What.In(r.opts.Lang)) }
		f.Steps = slices.DeleteFunc(slices.Clone(f.Steps), isRafts)
		f.Events = slices.DeleteFunc(slices.Clone(f.Events), isRafts)
	}

	if len(f.Steps) == 1 && repeatsMessage(f.Steps[0]) {
		f.Steps = nil
	}

	f.Activity = slices.Clone(f.Activity)
	for i, a := range f.Activity {
		f.Activity[i].Waits = a.RelevantWaits()
	}
	return f
}

// repeatsMessage reports whether a timeline with this single event would add nothing to the failure's message. That is
// true for two events:
//
//   - The remark that no node did anything (Server < 0).
//   - The failing call itself, if it has neither a source line nor changed variables.
func repeatsMessage(step grader.TimelineEvent) bool {
	isBareEvent := step.Record > 0 && step.Code == "" && step.Changes == ""
	return step.Server < 0 || isBareEvent
}
