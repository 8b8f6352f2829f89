package report

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// raftRPC matches the name of one of Raft's RPCs, such as Raft.AppendEntries, which is the same in all languages.
var raftRPC = regexp.MustCompile(`\bRaft\.[A-Z]`)

// withRelevantEvents returns a copy of a failure without the events that only a verbose report shows.
func (r *Report) withRelevantEvents(failure *grader.Failure) *grader.Failure {
	f := new(*failure)
	if r.opts.Verbose {
		return f
	}

	// The student has never seen the messages of the reference Raft.
	if strings.Contains(f.Replay, grader.ReferenceRaft.Flag()) {
		isRafts := func(e grader.TimelineEvent) bool { return raftRPC.MatchString(e.What.In(r.opts.Lang)) }
		f.Steps = slices.DeleteFunc(slices.Clone(f.Steps), isRafts)
		f.Events = slices.DeleteFunc(slices.Clone(f.Events), isRafts)
	}

	if len(f.Steps) == 1 && repeatsMessage(f.Steps[0]) {
		f.Steps = nil
	}
	return f
}

// repeatsMessage reports whether the only step of a failure adds nothing to its message. Such a step is the
// failing call, or says that no node has done anything.
func repeatsMessage(step grader.TimelineEvent) bool {
	isBareEvent := step.Record > 0 && step.Code == "" && step.Changes == ""
	return step.Server < 0 || isBareEvent
}
