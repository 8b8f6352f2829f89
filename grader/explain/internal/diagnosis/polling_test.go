package diagnosis

import (
	"math/rand/v2"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// Random goroutines sleep for 10 ms or longer in line 4, and each one then wakes a goroutine that waits in line 5. With
// odd seeds, another goroutine sleeps for 1 ms in line 3.
func TestPollingBlamesOnlyShortSleeps(t *testing.T) {
	const file = "raft.go"
	const source = "package raft\nfunc f() {\ntime.Sleep(short)\ntime.Sleep(long)\n<-woken\n}\n"
	code := exectrace.Parse([]exectrace.File{{Path: file, Compiled: file, Data: []byte(source)}})

	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		polls := seed%2 == 1
		due := make([]int, 1+random.IntN(60)) // in ms, by goroutine
		p := NewPolling(code)
		for now := range 300 {
			p.Watch(&sim.Record{Kind: sim.RecTick, T: sim.Time(now) * sim.Millisecond})
			for g := range due {
				if due[g] <= now {
					due[g] = now + 10 + random.IntN(5)
					p.Reach(0, uint32(g), file, 4)
					p.Reach(0, 100, file, 5)
				}
			}
			if polls {
				p.Reach(0, 101, file, 3)
			}
		}

		if c := p.Cause(); (c != nil) != polls || (polls && c.Lines[0].Line != 3) {
			t.Errorf("seed %d: got the cause %+v", seed, c)
		}
	}
}
