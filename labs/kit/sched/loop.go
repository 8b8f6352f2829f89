package sched

import "time"

// A Loop lets virtual time pass in a busy loop of the student's code. Time advances only when all goroutines are
// blocked, so a loop that polls a variable would spin forever, although it works on a real machine. grader/submission
// inserts a call of Turn into each loop that may be endless, and Turn sleeps after a few thousand iterations.
type Loop struct {
	left int    // iterations until the next call of Loop.look
	step uint64 // the server's step (its count of events) when Loop.look last returned
	busy int    // grows with each forced sleep, and shrinks when the loop blocks by itself
	told bool   // whether the hook Busy was already called for this loop
}

const (
	// freeTurns is the number of iterations that a loop may run without blocking before it is forced to sleep. A loop
	// that only computes something usually needs fewer.
	freeTurns = 4096

	// Once a loop was forced to sleep freePauses times, each further sleep halves its iterations, down to minTurns.
	freePauses = 4
	minTurns   = 16
	pause      = time.Millisecond // the length of a forced sleep
	// After busyPauses forced sleeps, which take 100 ms, the loop counts as a busy loop. From then on it sleeps for
	// longPause, because each wakeup costs the grader real time.
	busyPauses = 100
	longPause  = 4 * time.Millisecond
)

// Busy is a hook for reporting a busy loop. It is called once for each such loop, on the loop's goroutine.
var Busy = func() {}

// look is called when the loop has used up its iterations, and grants it more.
func (l *Loop) look() {
	if l.step != step { // the loop blocked by itself since the last call, so it needs no forced sleep
		l.busy = max(0, l.busy-1)
	} else if l.busy++; l.busy <= busyPauses {
		time.Sleep(pause)
	} else {
		if !l.told {
			l.told = true
			Busy()
		}
		time.Sleep(longPause)
	}
	l.step, l.left = step, max(minTurns, freeTurns>>uint(max(0, l.busy-freePauses)))
}

func max(a, b int) int {
	if a > b {
		return a
	}
	return b
}
