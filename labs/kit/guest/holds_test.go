package guest

// This file tests how often the kit pauses (holds) goroutines at one line of the student's code.

import (
	"testing"
	"time"
)

// However often a line runs, it should be paused about once per siteInterval.
func TestALoopIsPausedNoMoreOftenThanOtherCode(t *testing.T) {
	const rounds = 200
	for _, every := range []time.Duration{time.Millisecond, 100 * time.Millisecond, time.Second} {
		h, count, longest := holds{random: 1}, 0, time.Duration(0)
		for now := time.Duration(0); now < rounds*siteInterval; now += every {
			d := h.duration(" raft.go:7", int64(now))
			if d > 0 {
				count++
			}
			if d > longest {
				longest = d
			}
		}

		if count < rounds*3/4 || count > rounds*5/4 || longest < 3*time.Second {
			t.Errorf("a line that runs every %v: %d holds of up to %v, expected about %d, and some of 3 s", every, count, longest, rounds)
		}
	}
}

// Each call of sched.Point that is considered for a pause costs a stack trace. So of 10,000 calls within a second,
// only a few hundred may be considered.
func TestABusyServerLooksUpFewLines(t *testing.T) {
	h := holds{random: 1}
	for second := int64(0); second < 3; second++ {
		looks := 0
		for i := 0; i < 10000; i++ {
			if h.considers(second * int64(time.Second)) {
				looks++
			}
		}
		if looks < 300 || looks > 500 {
			t.Errorf("second %d: %d of 10000 points are considered, expected about 400", second, looks)
		}
	}
}
