package explain

// This file recognizes the failures that are too expensive for every kind of explanation. Repeating one such run takes
// about as long as a quarter of a correct program's grading.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// IsRunaway reports whether the failing run of t used more fuel than any correct program does (see [limits.IsRunaway]).
// An example is a service that retries a refused request without a pause.
func IsRunaway(lab *grader.Lab, t *grader.TestResult) bool {
	for _, part := range lab.Parts {
		for _, test := range part.Tests {
			if part.Name != t.Part || test.Name != t.Name {
				continue
			}
			limit := test.WorkLimit(grader.DefaultFuel / 10)
			return slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool {
				return r.Seed == t.Failure.Seed && limits.IsRunaway(r.Fuel, limit)
			})
		}
	}
	return false
}

// stoppedEarly reports whether the grading skipped tests to save time.
func stoppedEarly(res *grader.Result) bool {
	return slices.ContainsFunc(res.Parts, func(p grader.PartResult) bool {
		return slices.ContainsFunc(p.Tests, func(t grader.TestResult) bool {
			return t.Status == grader.Skipped && t.BuildError == nil
		})
	})
}
