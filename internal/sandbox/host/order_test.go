package host

import (
	"context"
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// notes records the order in which a test server reports events. For example, the reports "started: 2" and then
// "started: 0" become {"started": "20"}.
type notes map[string]string

var orderNote = regexp.MustCompile(`(\w+): (\d)`)

func (n notes) Watch(r *sim.Record) {
	if r.Kind != sim.RecNote {
		return
	}
	if m := orderNote.FindStringSubmatch(r.Name); m != nil {
		n[m[1]] += m[2]
	}
}

// Go does not specify which goroutine starts first, which sleeper or waiter runs first, which
// case of a select is taken, and where a range over a map starts. The seed decides all of this.
// Without preemption, goroutines start in the order of their go statements.
func TestSeedDecidesWhatGoLeavesOpen(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	orders := func(preempt int, seed uint64) notes {
		n := notes{}
		w := sim.New(sim.Config{Servers: 1, New: m.Factory(context.Background()), Seed: seed, TimerRaces: preempt > 0,
			ServerConfig: wire.ServerConfig{Preempt: preempt}}, n)
		defer w.Close()
		w.BootAll()
		w.RunUntil(20 * sim.Millisecond)
		w.Request(0, "start", 0, wire.AppendCommand(nil, "orders"), nil)
		w.RunUntil(sim.Second)
		return n
	}

	first := map[string]map[byte]bool{}
	for seed := uint64(1); seed <= 40; seed++ {
		for what, order := range orders(1, seed) {
			if len(order) != 3 {
				t.Fatalf("seed %d: want three goroutines that %s, found %q", seed, what, order)
			}
			if first[what] == nil {
				first[what] = map[byte]bool{}
			}
			first[what][order[0]] = true
		}
	}
	for _, what := range []string{"started", "slept", "woken", "received", "selected", "ranged"} {
		if len(first[what]) != 3 {
			t.Errorf("%s: want each of the three first with some seed, found only %v", what, first[what])
		}
	}

	for seed := uint64(1); seed <= 5; seed++ {
		if got := orders(0, seed)["started"]; got != "012" {
			t.Errorf("seed %d: without preemption goroutines started in the order %s", seed, got)
		}
	}
}
