package explain

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
)

// maxSearchesAlone limits how many failures findCauses examines a second time.
const maxSearchesAlone = 2

// findCauses adds causes to the failures in res. `search` is FindCauses for the graded program.
//
// Only the first failure gets a full search, and the others share the rest of a budget. If the report then prefers one
// of those, it is examined again on its own. That way, the report names the same cause as the command after "Next",
// which runs that test alone.
func findCauses(res *grader.Result, isService bool, search func(*grader.Result) error) error {
	unexamined := map[*grader.Failure]bool{}
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			if t.Failure != nil {
				unexamined[t.Failure] = true
			}
		}
	}

	shown := view.ExamineFirst(res)
	if err := search(moveShownFailureFirst(res)); err != nil || shown == nil {
		return err
	}

	delete(unexamined, shown.Failure)

	// One trace of a service can use up the budget. If it proved nothing, give the other failures a second budget.
	best := view.FixFirst(res).Failure
	if rest := unexplained(res, shown); isService && len(rest) > 0 && !best.Cause.IsProven() && !best.Unfinished {
		delete(unexamined, rest[0].Failure)
		if err := search(&grader.Result{Parts: []grader.PartResult{{Tests: rest}}}); err != nil {
			return err
		}
	}

	// Only a trace shows who holds a lock, and the failures before a deadlock may have used up the budget.
	rows := view.Groups(res)
	if i := slices.IndexFunc(rows, func(row []*grader.TestResult) bool {
		return unexamined[row[0].Failure] && isUnexplainedDeadlock(row[0].Failure)
	}); i >= 0 {
		delete(unexamined, rows[i][0].Failure)
		if err := search(Alone(rows[i][0])); err != nil {
			return err
		}
	}

	for i := range maxSearchesAlone {
		shown = view.FixFirst(res)
		if i == 0 && !unexamined[shown.Failure] && !isService && lacksLead(shown.Failure) {
			// The full search found nothing here. Another test may be a better example, but lacked the budget.
			// Each search has a new budget, so guess only once.
			shown = cmp.Or(soonestWithoutLead(res, unexamined), shown)
		}
		if !unexamined[shown.Failure] {
			break
		}
		delete(unexamined, shown.Failure)
		if err := search(Alone(shown)); err != nil {
			return err
		}
	}
	return nil
}

// lacksLead reports whether f leaves the student without a place to start.
func lacksLead(f *grader.Failure) bool {
	return !view.HasLines(f) && !view.HasSentence(f) && !f.Unfinished && f.Kind != check.Budget
}

// soonestWithoutLead returns the unexamined test without a lead that fails soonest, or nil. Safety violations
// come first, because their traces most often prove a cause.
func soonestWithoutLead(res *grader.Result, unexamined map[*grader.Failure]bool) (best *grader.TestResult) {
	isBetter := func(f, g *grader.Failure) bool {
		if (f.Kind == check.Safety) != (g.Kind == check.Safety) {
			return f.Kind == check.Safety
		}
		return f.Time < g.Time
	}
	for _, t := range view.FailingTests(res) {
		f := t.Failure
		if unexamined[f] && lacksLead(f) && (best == nil || isBetter(f, best.Failure)) {
			best = t
		}
	}
	return best
}

// unexplained returns the safety violations in res that have neither a cause nor a history, except for `examined`. Those
// that fail soonest come first, because they are the cheapest to trace. A stall's trace is long, and rarely proves a cause.
func unexplained(res *grader.Result, examined *grader.TestResult) (tests []grader.TestResult) {
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			f := t.Failure
			if f != nil && f != examined.Failure && f.Kind == check.Safety && f.Cause == nil && f.KeyHistory == nil {
				tests = append(tests, t)
			}
		}
	}
	slices.SortStableFunc(tests, func(a, b grader.TestResult) int { return cmp.Compare(a.Failure.Time, b.Failure.Time) })
	return tests
}
