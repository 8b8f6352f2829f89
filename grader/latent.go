package grader

import (
	"context"
	"slices"
)

// A LatentMistake is an action that Raft or the lab's handout forbids, but that did no damage in the test as written.
// There are two cases:
//
//   - A server broke a rule of Raft, for example by granting a vote without saving it. The run failed only when the
//     grader repeated it and injected a fault, such as a crash, right after that action.
//   - A server violated a property in a way that the tester of MIT's course cannot see, and the run passed when it
//     was allowed to continue. For example, a deposed leader sent one more heartbeat, or a snapshot rolled the service
//     back to an older state.
//
// Such a mistake is unrelated to what the test is meant to check. For example, a server that saves twice for each
// snapshot can be crashed between the two saves in every test that takes a snapshot. So a latent mistake fails at most
// one test in each part.
type LatentMistake struct {
	Kind   string    `json:"kind"`   // the broken rule, such as "vote-unsaved", or the check, such as "rollback"
	Passed RunResult `json:"passed"` // the same run without the injected fault, or without that check
}

// latentCost limits the work of FindLatentCauses, in the unit of causesCost. It keeps the search far from a batch's limit
// on CPU time, at which the submission would earn no points.
const latentCost = 20 * causesCost

// FindLatentCauses adds causes to the failures for latent mistakes that [FindCauses] left without source lines,
// including those in [TestResult.Waived]. A course file decides which of these tests loses its points, so call it for a
// result that is stored before the course file is known. It returns an error only if ctx is done.
func FindLatentCauses(ctx context.Context, p *Program, res *Result) error {
	tests := slices.DeleteFunc(latentFailures(res), func(t *TestResult) bool {
		return !p.needsRaftTrace(t) || (t.Failure.Cause != nil && len(t.Failure.Cause.Lines) > 0)
	})
	if len(tests) == 0 || len(p.Sources()) == 0 {
		return nil
	}
	tracer, err := p.newTracer(ctx)
	if err != nil {
		return ctx.Err() // FindCauses has already noted that the program can't be traced
	}
	defer tracer.close()

	spent := 0
	for _, t := range tests {
		if spent >= latentCost || ctx.Err() != nil {
			break
		}
		// Any of these failures may be the only one in a report, so each gets the budget of a first failure.
		tracer.cost = 0
		tracer.runJobs(ctx, tracer.failureJobs([]*TestResult{t})...)
		spent += tracer.cost
	}
	return ctx.Err()
}

// latentFailures returns the tests with a latent mistake, each as if it had failed. They share their failures with res.
// Each mistake of each part appears once before any of them repeats, so that one part can't use up the budget.
func latentFailures(res *Result) []*TestResult {
	var rounds [][]*TestResult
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
