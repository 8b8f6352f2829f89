package batch

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// HiddenTests returns the tests of the lab that the setting feedback.hidden names, whatever the deadlines are.
func (c *Course) HiddenTests(lab *grader.Lab) (hidden []*script.Test) {
	a := c.assignmentFor(lab)
	for _, part := range lab.Parts {
		for _, t := range part.Tests {
			if a.matchesTest(c.Feedback.Hidden, t) {
				hidden = append(hidden, t)
			}
		}
	}
	return hidden
}
