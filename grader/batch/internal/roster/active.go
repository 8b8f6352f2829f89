package roster

import (
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// This file finds Gradescope's active submissions. A student can activate an earlier submission, and an export has only
// the active one. An export doesn't say when it was made, so it is unclear which of several exports is the newest: the
// one that the instructor passed last, or the one with the latest submission of anyone.

// markActiveAttempts sets Student.Active.
func (b *builder) markActiveAttempts() {
	latest := make(map[string]time.Time) // the latest submission in each export, by occurrence.download
	for _, o := range b.occurrences {
		if o.System == lms.Gradescope && o.Submitted.Time.After(latest[o.download]) {
			latest[o.download] = o.Submitted.Time
		}
	}

	for _, s := range b.Students {
		var newest *occurrence
		lastEntry := 0
		for _, o := range s.occurrences {
			if o.System != lms.Gradescope {
				continue
			}
			if newest == nil || !latest[o.download].Before(latest[newest.download]) {
				newest = o
			}
			lastEntry = max(lastEntry, o.entry)
		}

		// Of several exports in one command, each may be the newest.
		mayBeActive := func(o *occurrence) bool {
			return o == newest || (o.System == lms.Gradescope && o.author == s && o.entry == lastEntry)
		}
		for _, a := range s.Attempts {
			if slices.ContainsFunc(a.occurrences, mayBeActive) {
				s.Active = append(s.Active, a)
			}
		}
		slices.SortFunc(s.Active, func(x, y *Attempt) int { return strings.Compare(x.Label, y.Label) })
	}
}
