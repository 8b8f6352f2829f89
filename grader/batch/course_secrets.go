package batch

// This file decides when students see a lab's secrets, which are its hidden tests and its seed. A secret is withheld
// while any work can still earn points, because one student's feedback would help a classmate who can still submit.

import (
	"maps"
	"slices"
	"time"
)

// secrets is a set of a lab's secrets.
type secrets struct {
	tests bool // the tests that the setting feedback.hidden lists
	seed  bool // the seed, and everything that reveals it, such as a replay
}

// hidesSeeds reports whether the course withholds its seeds until the lab closes. A seed from seeds.first_env is
// withheld unless the course file says hide_seeds = false.
func (c *Course) hidesSeeds() bool {
	return c.Feedback.HideSeeds || (c.Seeds.FirstEnv != "" && c.rawSettings.Text("feedback.hide_seeds") != "false")
}

// HasSecretSeed reports whether the course withholds a seed that students can't know. The default seed is no secret.
func (c *Course) HasSecretSeed() bool {
	return c.hidesSeeds() && (c.Seeds.FirstEnv != "" || c.Seeds.First > 1)
}

// LastDeadline returns the latest deadline in the course file, including its extensions, or zero if there is none.
// Secrets are always still withheld at that time.
func (c *Course) LastDeadline() time.Time {
	if !c.hasDeadline() {
		return time.Time{}
	}
	all := c.allDeadlines()
	for _, s := range c.Students {
		all = append(slices.AppendSeq(all, maps.Values(s.deadlines)), s.due)
	}
	return slices.MaxFunc(all, time.Time.Compare)
}

// isClosed reports whether work that is submitted at the given time earns nothing, even with the longest extension in
// the course file and all free days. A lab without a deadline or a late penalty never closes.
func (c *Course) isClosed(now time.Time) bool {
	return c.latePolicy().IsTooLate(c.LastDeadline(), now, c.Late.FreeDays)
}
