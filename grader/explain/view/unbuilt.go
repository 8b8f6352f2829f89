package view

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

// BuildError returns the error that kept some tests of res from running, or nil. res may be nil.
func BuildError(res *grader.Result) *submission.Error {
	if res == nil {
		return nil
	}
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.BuildError != nil {
				return t.BuildError
			}
		}
	}
	return nil
}
