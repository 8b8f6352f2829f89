package sched

import "time"

// A Loop lets virtual time pass in a busy loop of the student's code. Time advances only when all goroutines are
// blocked, so a loop that polls a variable would spin forever, although it works on a real machine. grader/submission
// inserts a call of Turn into each loop that may be endless, and Turn sleeps after a few thousand iterations.
type Loop struct {
	left int    // iterations until the next call of look
	step uint64 // the number of the step in which look last returned
	busy int    // grows with each forced sleep, and shrinks when the loop blocks by itself
	told bool   // Busy was called for this loop
}

const (
	// freeTurns is the number of iterations that a loop may run without blocking before it is forced to sleep. A loop
	// that only computes something usually needs fewer.
	freeTurns = 4096

	// After freePauses forced sleeps, the number of iterations between two sleeps halves each time, down to minTurns.
	freePauses = 4
	minTurns   = 16
	pause      = time.Millisecond // the length of a forced sleep
	// After busyPauses forced sleeps, which take 100 ms, the loop counts as a busy loop. From then on it sleeps for
	// longPause, because each wakeup costs the grader real time.
	busyPauses = 100
	longPause  = 4 * time.Millisecond
)

// Busy is called once for each busy loop, on its goroutine.
var Busy = func() {}

// look grants the loop more iterations. It first sleeps if the server is still in the same step as at the last call.
func (l *Loop) look() {
	if l.step != step {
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
