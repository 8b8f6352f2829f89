package view

// This file decides which failure the student should fix first.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// urgency orders the kinds of failures. A safety violation often explains a panic or a timeout.
var urgency = []check.Kind{check.Safety, check.Fault, check.Liveness, check.Budget, check.Engine}

// A ranking compares the failing tests of one result.
type ranking struct {
	failing []*grader.TestResult // in the lab's order; not empty
	// isExamined is false before the search for causes, when the lack of a lead means nothing yet.
	isExamined bool
}

// sort moves the best test to explain to the front of each group, and the group to fix first to the front of the list.
// The groups must be in the order of GroupFailures.
func (r ranking) sort(groups [][]*grader.TestResult) {
	// A group belongs to the part in which it first fails, even if a later part has the best example.
	inFirstPart := 0
	for _, g := range groups {
		if r.partOf(g[0]) == 0 {
			inFirstPart++
		}
		slices.SortStableFunc(g, r.compareExamples)
	}
	byBestTest := func(a, b []*grader.TestResult) int { return r.compare(a[0], b[0]) }
	slices.SortStableFunc(groups[:inFirstPart], byBestTest)

	// A stalled service keeps retrying, which can use up the work budget of another test, even in an earlier part.
	if isServiceOverworked(groups[0][0].Failure) {
		moveToFront(groups, func(g []*grader.TestResult) bool { return symptom(g[0].Failure) == string(check.ClientProgress) })
	}
	moveCausesBeforeFaults(groups)

	// An exceeded limit explains itself. Any other failure without a lead may have the cause that a later part shows.
	if f := groups[0][0].Failure; r.isExamined && !pointsToCode(f) && f.Kind != check.Budget {
		moveToFront(groups, func(g []*grader.TestResult) bool {
			return Leads(g[0].Failure) != nil && pointsToCode(g[0].Failure) && r.isWritten(g[0])
		})
	}
	if !locatesItself(groups[0][0].Failure) {
		moveToFront(groups, func(g []*grader.TestResult) bool { return g[0].Failure.Cause.IsProven() && r.isWritten(g[0]) })
	}

	// Missing code matters more than any mistake in the same part or a later one.
	moveToFront(groups, func(g []*grader.TestResult) bool {
		return g[0].Failure.Unfinished && r.partOf(g[0]) <= r.partOf(groups[0][0])
	})

	// Of the other problems, those that fail a test of the student's course matter most.
	slices.SortStableFunc(groups[1:], func(a, b []*grader.TestResult) int {
		return trueFirst(slices.ContainsFunc(a, IsInCourse), slices.ContainsFunc(b, IsInCourse))
	})
}

// compareExamples is like compare, for two tests of one group.
func (r ranking) compareExamples(a, b *grader.TestResult) int {
	f, g := a.Failure, b.Failure
	if f.Unfinished || g.Unfinished {
		return trueFirst(f.Unfinished, g.Unfinished) // the first test that needs missing code tells what to write
	}
	return cmp.Or(
		trueFirst(f.Cause.IsProven(), g.Cause.IsProven()),
		trueFirst(HasLines(f) && HasSentence(f), HasLines(g) && HasSentence(g)),
		r.compare(a, b),
	)
}

// compare returns a negative number if the failure of a is a better starting point than that of b.
func (r ranking) compare(a, b *grader.TestResult) int {
	f, g := a.Failure, b.Failure
	return cmp.Or(
		trueFirst(f.Cause.IsProven(), g.Cause.IsProven()),
		trueFirst(pointsToCode(f), pointsToCode(g)),
		trueFirst(!isServiceOverworked(f), !isServiceOverworked(g)),
		r.partOf(a)-r.partOf(b),
		trueFirst(!r.yieldsToRound(a), !r.yieldsToRound(b)),
		slices.Index(urgency, f.Kind)-slices.Index(urgency, g.Kind),
		trueFirst(IsInCourse(a), IsInCourse(b)),
		len(f.History)-len(g.History),
	)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// partOf returns a number that grows with the position of t's part in the lab. It is 0 for the first part that fails.
func (r ranking) partOf(t *grader.TestResult) int {
	return slices.IndexFunc(r.failing, func(other *grader.TestResult) bool { return other.Part == t.Part })
}

// isWritten reports whether no code is missing in t's part or an earlier one.
func (r ranking) isWritten(t *grader.TestResult) bool {
	return !slices.ContainsFunc(r.failing, func(other *grader.TestResult) bool {
		return other.Failure.Unfinished && r.partOf(other) <= r.partOf(t)
	})
}

// yieldsToRound reports whether t has no rounds, and a test of the same part fails much sooner in a round.
//
// A round describes its one fault, whereas a random run hides the decisive fault among many. But if even a short, simple
// test fails, the round's fault is probably irrelevant.
func (r ranking) yieldsToRound(t *grader.TestResult) bool {
	const margin = sim.Second // the first election alone can make this difference
	return t.Failure.Round == 0 && slices.ContainsFunc(r.failing, func(other *grader.TestResult) bool {
		return other.Failure.Round > 0 && other.Part == t.Part && onset(other.Failure)+margin < onset(t.Failure)
	})
}

// onset returns the time at which f began to show. A test may notice a stall or a wrong result much later.
func onset(f *grader.Failure) sim.Time {
	if f.StuckOperation != 0 {
		return f.StuckSince
	}

	var lastReturn sim.Time
	for _, o := range f.History {
		lastReturn = max(lastReturn, o.Return)
	}
	return cmp.Or(lastReturn, f.Time)
}

// locatesItself reports whether f shows where the program fails, so that a proven cause in a later part can wait.
func locatesItself(f *grader.Failure) bool {
	return f.Cause.IsProven() || f.Kind == check.Fault || (HasSentence(f) && f.Cause.Is(grader.CauseStall))
}

// pointsToCode reports whether the explanation of f tells the student where to look. The line at which a service ran out
// of work doesn't count, because it is usually in a correct Raft.
func pointsToCode(f *grader.Failure) bool {
	hasCode := StoppedAt(f) != "" || Leads(f) != nil
	return !isServiceOverworked(f) && (hasCode || f.KeyHistory != nil || diagnosis.IsSilentRaft(f.Cause))
}

// isServiceOverworked reports whether a service used up its work budget, although it lacks no code.
func isServiceOverworked(f *grader.Failure) bool {
	return IsInService(f) && f.Property == string(check.Work) && !f.Unfinished
}

// moveToFront finds the first element for which the function ok returns true, and moves it to the front of the list.
func moveToFront[T any](list []T, ok func(T) bool) {
	if i := slices.IndexFunc(list, ok); i > 0 {
		first := list[i]
		copy(list[1:], list[:i])
		list[0] = first
	}
}
