package host

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// For any writes, the trace gets their beginning, and the overflow is their end. Unless the whole output is wanted, a
// step holds only a little overflow.
func TestOverflowIsTheEndOfTheOutput(t *testing.T) {
	for seed := range 60 {
		source := rand.NewChaCha8([32]byte{byte(seed)})
		r := rand.New(source)
		p := process{wholeOutput: seed%2 == 0}

		var all, traced, overflow []byte
		saves := 0
		for len(all) < 3*PrintKept {
			b := make([]byte, r.IntN(1<<r.IntN(18)))
			source.Read(b)
			all = append(all, b...)
			p.print(r.IntN(2) == 0, b)
			if r.IntN(3) == 0 {
				p.fx = append(p.fx, sim.Effect{Kind: sim.Save})
				saves++
			}
		}
		for _, e := range p.fx {
			traced, overflow = append(traced, e.Data...), append(overflow, e.More...)
			if e.Kind == sim.Save {
				saves--
			}
		}

		if string(traced) != string(all[:PrintKept])+limits.OutputNotice || saves != 0 {
			t.Fatalf("seed %d: the trace has the wrong output, or lacks %d saves", seed, saves)
		}
		least, most := overflowKept, 2*overflowKept
		if p.wholeOutput {
			least, most = len(all)-PrintKept, len(all)-PrintKept
		}
		if !bytes.HasSuffix(all, overflow) || len(overflow) < least || len(overflow) > most {
			t.Fatalf("seed %d: got %d bytes of overflow, want the last %d to %d", seed, len(overflow), least, most)
		}
	}
}

func TestEndlessOutputIsStopped(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	for _, whole := range []bool{false, true} {
		d := drive(t, m, sim.BootInfo{}, 1)
		d.s.(*server).process.wholeOutput = whole
		d.start("flood")
		if d.fault == nil || d.fault.Text != sim.FaultOutput {
			t.Errorf("whole output %v: got the fault %v, want too much output", whole, d.fault)
		}
	}
}
