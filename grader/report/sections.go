package report

// This file selects the sections of a failure's explanation. The choice depends on what is known about the failure, and
// never on a section's length. brief.go and failure.go write them.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
)

// briefEvents is the length of a timeline that shows a request to a server, two resulting RPCs, and their replies.
const briefEvents = 5

// sections holds the parts of a failure that an explanation shows below its words. A zero field is left out.
type sections struct {
	code    []view.Quote
	waits   []grader.Activity      // the nodes whose blocked goroutines are listed
	history *grader.KeyHistory     // takes the place of steps and events
	steps   []grader.TimelineEvent // the short timeline under "What happened"
	events  []grader.TimelineEvent // the log that is drawn as a diagram

	hasTimeline, hasVariables bool
	// Only a short explanation can lack these.
	hasStack, hasDifference, hasOutput bool
}

// ShowsVariables reports whether the report of res has a section for the variables of the failed test t. Finding them
// repeats the run, so a command asks first.
func (r *Report) ShowsVariables(res *grader.Result, t *grader.TestResult) bool {
	for i, tests := range view.Groups(res) {
		example := tests[0]
		if example.ID() != t.ID() {
			continue
		}
		isExplained := i == 0 || r.isDetailed(res)
		return isExplained && r.sectionsOf(example.Failure, r.isDetailed(res)).hasVariables
	}
	return false // a course file hides the test
}

// sectionsOf returns the sections of a detailed or a short explanation of f.
func (r *Report) sectionsOf(f *grader.Failure, isDetailed bool) sections {
	s := sections{
		code: view.Code(f, isDetailed), waits: r.relevantWaits(f), history: f.KeyHistory, steps: r.relevantSteps(f),
	}
	if !isDetailed {
		return r.shorten(s, f)
	}

	s.hasStack, s.hasDifference, s.hasVariables, s.hasOutput = true, true, true, true
	s.hasTimeline = s.history == nil
	if s.hasTimeline && r.showsEventLog() {
		s.events = r.relevantEvents(f, f.Events)
	}
	return s
}

func (r *Report) showsEventLog() bool {
	return r.opts.Verbose || (r.opts.Ending != nil && r.opts.Ending.ShowsEvents)
}

// shorten returns the sections that the cause of f and its code leave a need for.
func (r *Report) shorten(s sections, f *grader.Failure) sections {
	if view.ShowsStall(f) {
		s.history = nil // it may be about another server than the stuck one
	}
	hasEvents := len(s.steps) > 0 || s.history != nil
	isExplained := view.IsExplained(f)

	switch {
	case f.Cause.IsProven() && len(f.Cause.Paths) > 0 && f.Property != string(check.NoDeadlock):
		s.waits = nil // the goroutines only wait as a result of the broken rule
	case f.Servers == 0 && len(s.waits) > 1:
		s.waits = s.waits[:1] // the other server is just the peer of the stuck one
	}

	switch {
	case s.history != nil:
	case len(f.History) > 0, f.Servers > 0 && f.Kind == check.Safety:
		s.hasTimeline = true // a client's wrong result only makes sense together with all earlier operations
	case isExplained, view.ShowsStall(f):
	case f.Kind == check.Liveness: // the first events have the request that got stuck
		s.hasTimeline, s.steps = true, s.steps[:min(len(s.steps), briefEvents)]
	default: // other failures follow from their last events
		s.hasTimeline, s.steps = true, s.steps[max(0, len(s.steps)-briefEvents):]
	}

	// A timeline or a key's history already lists the clients' operations.
	s.hasDifference = view.ShowsDifference(f) || (len(f.History) > 0 && !hasEvents)
	s.hasStack = f.Property == string(check.NoPanic)
	s.hasOutput = !isExplained && !hasCausePrints(f)

	hasNoClue := s.code == nil && !f.Unfinished && !hasEvents
	s.hasVariables = r.opts.State || hasNoClue
	return s
}

func hasCausePrints(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Prints) > 0 }

// relevantWaits returns the stuck nodes of f with the blocked goroutines that would help the student.
func (r *Report) relevantWaits(f *grader.Failure) (nodes []grader.Activity) {
	if r.omitsNothing() {
		return f.Activity
	}
	for _, a := range f.Activity {
		nodes = append(nodes, grader.Activity{Node: a.Node, Waits: a.RelevantWaits()})
	}
	return nodes
}

// relevantSteps returns the timeline of f, unless it adds nothing.
func (r *Report) relevantSteps(f *grader.Failure) []grader.TimelineEvent {
	steps := r.relevantEvents(f, f.Steps)
	if !r.omitsNothing() && len(steps) == 1 && repeatsMessage(steps[0]) {
		return nil
	}
	return steps
}

// raftRPC matches the name of one of Raft's RPCs, such as Raft.AppendEntries, in English and Chinese texts alike.
var raftRPC = regexp.MustCompile(`\bRaft\.[A-Z]`)

// relevantEvents omits Raft's RPCs if the student's service ran on our reference Raft. They are not the student's, and
// would only confuse.
func (r *Report) relevantEvents(f *grader.Failure, events []grader.TimelineEvent) []grader.TimelineEvent {
	if r.omitsNothing() || !strings.Contains(f.Replay, grader.ReferenceRaft.Flag()) {
		return events
	}
	isRafts := func(e grader.TimelineEvent) bool { return raftRPC.MatchString(e.What.In(r.opts.Lang)) }
	return slices.DeleteFunc(slices.Clone(events), isRafts)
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
