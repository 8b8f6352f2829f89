package explain

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// maxSearchesAlone limits how many failures findCauses examines a second time.
const maxSearchesAlone = 2

// findCauses adds causes to the failures in res.
//
// Only the first failure gets a full search, and the others share the rest of a budget. If the report then prefers one
// of those, it is examined again on its own. That way, the report names the same cause as its command "More details",
// which runs that test alone.
func findCauses(ctx context.Context, p *grader.Program, res *grader.Result) error {
	unexamined := map[*grader.Failure]grader.Failure{}
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			if t.Failure != nil {
				unexamined[t.Failure] = copyOf(t.Failure)
			}
		}
	}

	shown := report.FixFirst(res)
	if err := grader.FindCauses(ctx, p, moveShownFailureFirst(res)); err != nil || shown == nil {
		return err
	}

	for range maxSearchesAlone {
		delete(unexamined, shown.Failure)
		shown = report.FixFirst(res)
		original, ok := unexamined[shown.Failure]
		if !ok {
			break
		}
		*shown.Failure = original
		if err := grader.FindCauses(ctx, p, Alone(shown)); err != nil {
			return err
		}
	}
	return nil
}

// copyOf returns a copy of f that the search for f's cause leaves unchanged.
func copyOf(f *grader.Failure) grader.Failure {
	c := *f
	c.Hints, c.Evidence = slices.Clone(f.Hints), slices.Clone(f.Evidence)
	if f.Cause != nil {
		c.Cause = new(*f.Cause)
	}
	return c
}
