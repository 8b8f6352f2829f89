package sched

import "time"

// A Loop lets virtual time pass in a busy loop of the student's code. Time advances only when all goroutines are
// blocked, so a loop that polls a variable would spin forever, although it works on a real machine. grader/submission
// inserts a call of Turn into each loop that may be endless, and Turn sleeps after a few thousand iterations.
type Loop struct {
	left int  // iterations until the next call of Loop.look
	busy int  // grows with each forced sleep, and shrinks when the loop blocks by itself
	woke bool // whether the last call of Loop.look has slept
	told bool // whether the hook Busy was already called for this loop

	// These are copies of the package's variables step, now and slept, from when Loop.look last returned.
	step       uint64
	now, slept int64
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

	// If there is new work after a forced sleep, the first usefulTurns iterations find it. They are preempted like any
	// other code, so that their concurrency bugs still show. The later ones aren't, because a sleep in Point would
	// look as if the loop had blocked by itself.
	usefulTurns = 2
)

// Busy is a hook for reporting a busy loop. It is called once for each such loop, on the loop's goroutine.
var Busy = func() {}

// look is called when the loop has used up its iterations, and grants it more.
func (l *Loop) look() {
	switch {
	case l.woke:
		spinning = true
		l.woke, l.left = false, l.turns()-usefulTurns
	case l.step == step:
		l.sleep()
		l.woke, l.left = true, usefulTurns-1 // the current iteration is the first
	default:
		// The loop has blocked, but perhaps only because Point put it to sleep. If Point's sleeps took most of the time,
		// disable Point for this step. A busy loop then never blocks, and the next call of look forces it to sleep.
		if l.step != 0 && slept-l.slept > (now-l.now)/2 {
			spinning = true
		}
		l.busy = max(0, l.busy-1)
		l.left = l.turns()
	}
	l.step, l.now, l.slept = step, now, slept
}

// turns returns the number of iterations between two forced sleeps.
func (l *Loop) turns() int { return max(minTurns, freeTurns>>uint(max(0, l.busy-freePauses))) }

func (l *Loop) sleep() {
	spinning = false // the goroutines that the loop has woken run now, and must be preempted as usual
	l.busy++
	if l.busy <= busyPauses {
		time.Sleep(pause)
		return
	}
	if !l.told {
		l.told = true
		Busy()
	}
	time.Sleep(longPause)
}

func max(a, b int) int {
	if a > b {
		return a
	}
	return b
}
