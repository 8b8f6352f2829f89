package diagnosis

// This file selects the blocked goroutines that the terminal and the website show with a failure.

import (
	"go/token"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/explain/activity"
)

// These patterns match the source line at which a goroutine is blocked.
var (
	sleepCall = regexp.MustCompile(`\bSleep\(`)
	lockCall  = regexp.MustCompile(`\.R?Lock\(`)
	rangeLoop = regexp.MustCompile(`^for\b.*\brange\b`)
)

// MarkIdleWaits returns a copy of a failure's activities with Wait.Idle set. The failure's cause c may be nil. Node IDs
// from `servers` up are clients, unless it is 0.
func MarkIdleWaits(nodes []activity.Activity, servers int, c *Cause) []activity.Activity {
	nodes = slices.Clone(nodes)
	for i, a := range nodes {
		relevant := RelevantWaits(a, servers, c)
		nodes[i].Waits = slices.Clone(a.Waits)
		for k, w := range a.Waits {
			nodes[i].Waits[k].Idle = !slices.Contains(relevant, w)
		}
	}
	return nodes
}

// RelevantWaits returns the waits of a node that may help with a failure. It omits the goroutines that only sleep,
// as every ticker does most of the time. It returns nil if all others only wait for work, as an applier does.
func RelevantWaits(a activity.Activity, servers int, c *Cause) []activity.Wait {
	isClient := servers > 0 && a.Node >= servers
	waitsForLock := func(w activity.Wait) bool { return lockCall.MatchString(w.At.Text) }
	if isClient || slices.ContainsFunc(a.Waits, waitsForLock) {
		// A client has no background work, and any goroutine may be the one that holds the lock.
		return a.Waits
	}

	waits := slices.DeleteFunc(slices.Clone(a.Waits), func(w activity.Wait) bool {
		return !isSuspectWait(c, w) && sleepCall.MatchString(w.At.Text)
	})
	if slices.ContainsFunc(waits, func(w activity.Wait) bool { return isSuspectWait(c, w) || !waitsForWork(w) }) {
		return waits
	}
	return nil
}

// isSuspectWait reports whether w matters regardless of how its goroutines are blocked.
func isSuspectWait(c *Cause, w activity.Wait) bool {
	hasEnded := w.Count == 0
	isPendingCall := token.IsExported(w.Function) // an RPC handler, or a method such as Submit
	isInCause := c != nil && slices.ContainsFunc(c.Lines, func(l Line) bool { return l.Place() == w.At.Place() })
	return hasEnded || isPendingCall || isInCause
}

// waitsForWork reports whether w waits on a sync.Cond, or loops over a channel that isn't nil.
func waitsForWork(w activity.Wait) bool {
	return w.Kind == activity.OnCond || (rangeLoop.MatchString(w.At.Text) && w.Kind != activity.OnNilChannel)
}
