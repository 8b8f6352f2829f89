package diagnosis

import "cmp"

// Requirement identifies what c violates. It is the same for rules that share a title. For example, "vote-unsaved" and
// "vote-lost" detect one mistake, before and after a crash.
func (c *Cause) Requirement() string {
	id, _, _ := Summarize(c)
	return cmp.Or(id, c.Rule)
}
