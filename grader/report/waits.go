package report

// This file selects the blocked goroutines that a report shows. The website does the same in site/src/player/waits.ts.

import (
	"go/token"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
)

// These patterns match the source line at which a goroutine is blocked.
var (
	sleepCall = regexp.MustCompile(`\bSleep\(`)
	lockCall  = regexp.MustCompile(`\.R?Lock\(`)
	rangeLoop = regexp.MustCompile(`^for\b.*\brange\b`)
)

// relevantWaits returns the waits of a node that may help with the failure f. It omits the goroutines that only sleep,
// as every ticker does most of the time. It returns nil if all others only wait for work, as an applier does.
func relevantWaits(f *grader.Failure, a grader.Activity) []activity.Wait {
	isClient := f.Servers > 0 && a.Node >= f.Servers
	waitsForLock := func(w activity.Wait) bool { return lockCall.MatchString(w.At.Text) }
	if isClient || slices.ContainsFunc(a.Waits, waitsForLock) {
		// A client has no background work, and any goroutine may be the one that holds the lock.
		return a.Waits
	}

	waits := slices.DeleteFunc(slices.Clone(a.Waits), func(w activity.Wait) bool {
		return !isSuspect(f, w) && sleepCall.MatchString(w.At.Text)
	})
	if slices.ContainsFunc(waits, func(w activity.Wait) bool { return isSuspect(f, w) || !waitsForWork(w) }) {
		return waits
	}
	return nil
}

// isSuspect reports whether w matters regardless of how its goroutines are blocked.
func isSuspect(f *grader.Failure, w activity.Wait) bool {
	hasEnded := w.Count == 0
	isPendingCall := token.IsExported(w.Function) // an RPC handler, or a method such as Submit
	isInCause := slices.ContainsFunc(causeLines(f), func(l diagnosis.Line) bool { return l.Place() == w.At.Place() })
	return hasEnded || isPendingCall || isInCause
}

// waitsForWork reports whether w waits on a sync.Cond, or loops over a channel that isn't nil.
func waitsForWork(w activity.Wait) bool {
	return w.Kind == activity.OnCond || (rangeLoop.MatchString(w.At.Text) && w.Kind != activity.OnNilChannel)
}
