package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// PauseBehind returns the position at which the test paused the goroutine that runs the code of c when it continues, or
// -1. The pause of a goroutine's parent counts too. Call it before AddPaths. c may be nil.
func PauseBehind(c *Cause, t *exectrace.Trace) int {
	if c == nil {
		return -1
	}
	steps := []int{c.place.At()}
	for _, spot := range c.spots {
		steps = append(steps, spot.At)
	}

	for _, step := range slices.Backward(slices.Sorted(slices.Values(steps))) {
		for at := step; at >= 0; at = t.GoroutineAt(at).Started {
			if paused := findPause(t, at); paused >= 0 {
				return paused
			}
		}
	}
	return -1
}

// findPause returns the start of the pause from which the goroutine at a position can just have continued, or -1.
func findPause(t *exectrace.Trace, at int) int {
	for earlier := at; earlier >= t.GoroutineAt(at).First && earlier >= 0; earlier-- {
		rec := t.Record(earlier)
		if rec == nil || t.Marks[earlier].Goroutine != t.Marks[at].Goroutine {
			continue
		}
		if length, _, ok := timeline.ParsePause(rec); ok && t.Time(at) <= rec.T+length+longestPause*sim.Millisecond {
			return earlier
		}
	}
	return -1
}
