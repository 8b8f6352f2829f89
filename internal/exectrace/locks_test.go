package exectrace

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

// traceOfLocks returns a trace that ends after steps such as "1 takes a" and "2 awaits a". A goroutine is blocked in its
// Lock if it awaits a lock, unless it then "sleeps". Otherwise it sends on a channel, or "ends".
func traceOfLocks(steps ...string) *Trace {
	t, table, states := NewRecorder(new(Code), 1, sim.Never, 0).Trace(), newLockTable(), map[int32]string{}
	t.locks[0] = table
	for i, step := range steps {
		words := strings.Fields(step + " -")
		id := int32(words[0][0] - '0')
		u := &LockUse{Goroutine: id, lock: uint64(words[2][0]), number: uint64(id) + 10, order: i}
		states[id] = "chan send, 2 minutes"
		switch words[1] {
		case "takes":
			table.take(u)
		case "frees":
			table.release(u.lock, id)
		case "awaits":
			table.awaited[id], states[id] = u, "sync.Mutex.Lock"
		case "sleeps":
			states[id] = "sleep"
		case "handles":
			t.editGoroutine(id).Request = new(Request)
		case "ends":
			t.Exited[id] = true
		}
	}
	for id, state := range states {
		t.Stacks[0] += fmt.Sprintf("goroutine %d [%s]:\nf()\n\ta.go:1\n\n", id+10, state)
	}
	return t
}

func TestFinalHoldersFollowTheWaits(t *testing.T) {
	for _, c := range []struct{ name, steps, want string }{
		{"nobody waits", "1 takes a", ""},
		{"a lock that nobody waits for", "1 takes a, 2 takes b, 3 awaits b", "2 has b: chan send"},
		{"a chain", "1 takes a, 2 takes b, 3 awaits b, 2 awaits a", "1 has a: chan send"},
		{"its own lock", "1 takes a, 2 awaits a, 1 awaits a", "1 has a: sync.Mutex.Lock"},
		{"a cycle", "1 takes a, 2 takes b, 1 takes c, 3 awaits c, 1 awaits b, 2 awaits a",
			"1 has a: sync.Mutex.Lock; 2 has b: sync.Mutex.Lock"},
		{"a holder that has ended", "1 takes a, 1 ends, 2 awaits a", "1 has a: "},
		{"a paused goroutine", "1 takes a, 2 awaits a, 2 sleeps", ""},
		{"a lock that another goroutine has freed", "1 takes a, 2 frees a, 3 awaits a", ""},
		{"a reader that has left", "1 takes a, 2 takes a, 3 takes a, 2 frees a, 1 frees a, 4 awaits a", "3 has a: chan send"},
		{"a second RLock behind a writer", "1 takes a, 2 awaits a, 1 awaits a", "1 has a: sync.Mutex.Lock"},
		{"a handler goes first", "1 takes a, 2 takes b, 3 awaits a, 4 handles, 4 awaits b", "2 has b: chan send"},
	} {
		var got []string
		for _, h := range traceOfLocks(strings.Split(c.steps, ", ")...).FinalHolders(0) {
			got = append(got, fmt.Sprintf("%d has %c: %s", h.Took.Goroutine, rune(h.Took.lock), h.State))
		}
		if diff := cmp.Diff(c.want, strings.Join(got, "; ")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestFinalHoldersAreOneEndOrACycle(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		var steps []string
		for range 12 {
			verb := []string{"takes", "takes", "awaits", "awaits", "frees", "ends"}[random.IntN(6)]
			steps = append(steps, fmt.Sprintf("%d %s %c", 1+random.IntN(4), verb, 'a'+random.IntN(3)))
		}

		holders := traceOfLocks(steps...).FinalHolders(0)
		for i, h := range holders {
			next := holders[(i+1)%len(holders)]
			if (h.Waits == nil && len(holders) > 1) || (h.Waits != nil && h.Waits.lock != next.Took.lock) {
				t.Errorf("seed %d: after %q, the holders %+v form no cycle", seed, steps, holders)
			}
		}
	}
}
