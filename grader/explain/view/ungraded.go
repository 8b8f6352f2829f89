package view

import (
	"fmt"

	"github.com/raftlab/raftlab/grader"
)

// Ungraded returns the tests that have no verdict because a built-in script stopped with an error.
func Ungraded(parts []grader.PartResult) (tests []grader.TestResult) {
	for _, p := range parts {
		for _, t := range p.Tests {
			if t.Status == grader.NotGraded && t.Failure != nil {
				tests = append(tests, t)
			}
		}
	}
	return tests
}

// UngradedError returns the grader's error in the first test without a verdict, or nil. It serves callers that would
// otherwise take a result without failures for a pass.
func UngradedError(res *grader.Result) error {
	if tests := Ungraded(res.Parts); len(tests) > 0 {
		return fmt.Errorf("%w: %s", grader.ErrEngine, tests[0].Failure.Message.En)
	}
	return nil
}
