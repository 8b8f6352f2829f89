package confine

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// The watchdog polls the use of memory and processor time. It must stop at the first reading that exceeds its limit,
// and Death.Verdict must turn the watchdog's message into the right verdict.
func TestWatchdog(t *testing.T) {
	lim := Limits{CPU: 300, Memory: 2 << 30}
	for _, c := range []struct {
		name        string
		memory, cpu []int64 // successive readings
		looks       int     // the expected number of polls
		want        verdict.Verdict
	}{
		{"memory at last", []int64{0, lim.Memory, lim.Memory + 1}, nil, 3, verdict.OutOfSpace},
		{"time at last", nil, []int64{0, int64(lim.CPU) * 1e9, int64(lim.CPU)*1e9 + 1}, 3, verdict.TooSlow},
		{"both", []int64{0, 0}, []int64{0, 1 << 62}, 2, verdict.TooSlow},
	} {
		looks := 0
		meter := func(readings []int64, counts bool) func() int64 {
			if readings == nil {
				return nil
			}
			at := -1
			return func() int64 {
				at++
				if counts {
					looks++
				}
				return readings[at]
			}
		}

		stderr := ""
		watch(lim, 0, meter(c.memory, true), meter(c.cpu, c.memory == nil), func(message string) { stderr = message })
		got, reason := Death{Err: os.ErrProcessDone, Stderr: stderr}.Verdict(lim)
		if got != c.want || looks != c.looks || !strings.Contains(reason.En, "the limit") {
			t.Errorf("%s: after %d looks %q: %s, %s; expected %s after %d", c.name, looks, stderr, got, reason, c.want, c.looks)
		}
	}

	// memoryUsed must notice a real allocation.
	debug.FreeOSMemory() // otherwise the allocation could reuse memory from earlier tests
	before := memoryUsed()
	b := make([]byte, 64<<20)
	for i := range b {
		b[i] = 1
	}
	ended := make(chan string, 1)
	watch(Limits{Memory: before + 32<<20}, time.Millisecond, memoryUsed, nil, func(message string) { ended <- message })
	if message := <-ended; !strings.HasPrefix(message, outOfMemoryMessage) || b[len(b)-1] != 1 {
		t.Errorf("it said %q", message)
	}
}
