package racedetector

import (
	"math/big"
	"math/rand/v2"
	"testing"
)

// This test compares the race detector with an exact model of happens-before. Simulated goroutines (tasks) randomly
// start, end, synchronize and access memory. The detector may miss races, because it forgets some history to save
// memory. But every race that it reports must be a race in the model.
func TestConflictsAreUnordered(t *testing.T) {
	type modelled struct {
		task
		past big.Int // bit n is set if access number n happens before the task's next action
	}

	conflicts := 0
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))

		// Create a detector for node 0, without a real server. A `pass` holds the state of one run, and `noise` is
		// fake memory. The `site` makes every access appear to come from the student's code.
		d := newDetector(&pass{seen: map[[2]origin]bool{}}, nil, 0)
		d.Memory = make(noise, noiseSize)
		d.site = &site{role: studentCode}

		tasks := make([]modelled, 6)
		released := make([]big.Int, 2) // for each of two locks, the accesses that happen before its releases
		for i := range tasks {
			tasks[i].slot = noSlot // a task gets its index in the vector clocks at its first access
		}

		// The detector stores d.serial with each access, so the loop counter is also the number of the access.
		for d.serial = range uint32(3000) {
			m := &tasks[r.IntN(len(tasks))]
			key := r.Uint32N(2) // selects the lock
			switch r.IntN(8) {
			case 0, 1:
				d.release(&m.task, key)
				released[key].Or(&released[key], &m.past)
			case 2, 3, 4:
				d.acquire(&m.task, key)
				m.past.Or(&m.past, &released[key])
			case 5: // the goroutine ends, and a new one takes its place
				d.freeSlot(&m.task)
				*m = modelled{task: task{slot: noSlot}}
			default:
				// Read or write 1 to 9 bytes at an address below 64. Each access gets its own code location (origin),
				// because the detector reports each pair of locations only once.
				d.access(&m.task, r.Uint32N(64), 1+r.Uint32N(9), origin{int32(d.serial), mode(r.IntN(2))})
				m.past.SetBit(&m.past, int(d.serial), 1)
			}

			for _, c := range d.conflicts {
				old := c.accesses[0]
				now := c.accesses[1]
				conflicts++

				// Two accesses don't race if they are ordered, if neither writes, or if they share no byte.
				if m.past.Bit(int(old.serial)) == 1 {
					t.Fatalf("seed %d: the accesses are ordered, want unordered ones: %+v", seed, c)
				}
				if (old.mode|now.mode)&write == 0 {
					t.Fatalf("seed %d: neither mode is a write, want at least one: %+v", seed, c)
				}
				if old.mask&now.mask == 0 {
					t.Fatalf("seed %d: the masks share no byte, want at least one: %+v", seed, c)
				}
			}
			d.conflicts = nil
		}
	}

	if conflicts == 0 {
		t.Error("there was no conflict")
	}
}
