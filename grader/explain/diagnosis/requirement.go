package diagnosis

import (
	"cmp"

	"github.com/raftlab/raftlab/grader"
)

// Requirement identifies what c violates. It is the same for rules that share a title. For example, "vote-unsaved" and
// "vote-lost" detect one mistake, before and after a crash.
func Requirement(c *grader.Cause) string {
	id, _, _ := Summarize(c)
	return cmp.Or(id, c.Rule)
}
