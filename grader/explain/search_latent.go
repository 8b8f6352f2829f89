package explain

// This file finds the source lines of latent mistakes and deadlocks, which a batch's feedback needs even if the report
// omits them.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/grader/explain/view"
)

// latentCost limits the work of FindLatentCauses, in the unit of causesCost. It keeps the search far from a batch's limit
// on CPU time, at which the submission would earn no points.
const latentCost = 20 * causesCost

// FindLatentCauses adds causes to the failures for latent mistakes that [FindCauses] left without source lines,
// including those in [TestResult.Waived]. A course file decides which of these tests loses its points, so call it for a
// result that is stored before the course file is known. The rest of its budget goes to deadlocks, which have no cause
// without a trace. It returns an error only if ctx is done.
func FindLatentCauses(ctx context.Context, p *grader.Program, res *grader.Result) error {
	deadlocks := slices.DeleteFunc(view.FailingTests(res), func(t *grader.TestResult) bool {
		return t.Mistake != "" || !isUnexplainedDeadlock(t.Failure)
	})
	tests := slices.DeleteFunc(append(latentFailures(res), deadlocks...), func(t *grader.TestResult) bool {
		return !needsRaftTrace(p, t) || (t.Failure.Cause != nil && len(t.Failure.Cause.Lines) > 0)
	})
	if len(tests) == 0 || len(p.Sources()) == 0 {
		return nil
	}
	s := newSearch(p, 1)
	defer s.close()
	if s.useTracer(ctx, tracer.Raft) != nil {
		return ctx.Err() // FindCauses has already noted that the program can't be traced
	}

	spent := 0
	for _, t := range tests {
		if spent >= latentCost || ctx.Err() != nil {
			break
		}
		// Any of these failures may be the only one in a report, so each gets the budget of a first failure.
		s.tracer.ResetCost()
		e := s.begin(t)
		s.examineFailures(ctx, []*examination{e})
		e.finish()
		spent += s.tracer.Cost()
	}
	return ctx.Err()
}

// latentFailures returns the tests with a latent mistake, each as if it had failed. They share their failures with res.
// Each mistake of each part appears once before any of them repeats, so that one part can't use up the budget.
func latentFailures(res *grader.Result) []*grader.TestResult {
	var rounds [][]*grader.TestResult
	for _, part := range res.Parts {
		seen := make(map[string]int)
		for _, t := range part.Tests {
			if t.Mistake == "" {
				continue
			}
			if t.Waived != nil {
				t.Failure, t.Runs = t.Waived, t.WaivedRuns
			}

			round := seen[t.Mistake]
			seen[t.Mistake]++
			if round == len(rounds) {
				rounds = append(rounds, nil)
			}
			rounds[round] = append(rounds[round], &t)
		}
	}
	return slices.Concat(rounds...)
}
