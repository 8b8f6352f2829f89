package diagnosis

// This file selects the blocked goroutines that the terminal and the website show with a failure.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/activity"
)

// lockCall matches a source line that takes a lock.
var lockCall = regexp.MustCompile(`\.R?Lock\(`)

// MarkIdleWaits returns a copy of a failure's activities with Wait.Idle set.
func MarkIdleWaits(nodes []activity.Activity) []activity.Activity {
	nodes = slices.Clone(nodes)
	for i, a := range nodes {
		relevant := RelevantWaits(a)
		nodes[i].Waits = slices.Clone(a.Waits)
		for k, w := range a.Waits {
			nodes[i].Waits[k].Idle = !slices.Contains(relevant, w)
		}
	}
	return nodes
}

// RelevantWaits returns all waits of a node if one of its goroutines waits for a lock, because any other may hold that
// lock. Otherwise it omits the ordinary waits, which a correct program has too. That leaves the goroutines that can
// never continue: those that are blocked on a nil channel, and background goroutines that have returned.
func RelevantWaits(a activity.Activity) []activity.Wait {
	if slices.ContainsFunc(a.Waits, func(w activity.Wait) bool { return lockCall.MatchString(w.At.Text) }) {
		return a.Waits
	}
	return slices.DeleteFunc(slices.Clone(a.Waits), func(w activity.Wait) bool {
		return w.Count > 0 && w.Kind != activity.OnNilChannel
	})
}
