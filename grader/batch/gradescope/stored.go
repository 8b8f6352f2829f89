package gradescope

// This file describes the extra_data that earlier releases left in a student's results on Gradescope. It has no
// version, and has only gained fields.
//
//   - Release 0.4 wrote neither extraData.Earlier nor outcome.Tests.
//   - Releases up to 0.6 didn't write outcome.Edition.
//   - An outcome without Rules can have a waived failure that doesn't name its mistake.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
)

// hasUnnamedWaiver reports whether an earlier release limited the cost of a latent mistake. Its results don't name the
// mistake, so the current rule can't be applied to them.
func (o *outcome) hasUnnamedWaiver() bool {
	return slices.ContainsFunc(o.Parts, func(p grader.PartResult) bool {
		return slices.ContainsFunc(p.Tests, func(t grader.TestResult) bool { return t.Waived != nil && t.Mistake == "" })
	})
}
