package exectrace

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"testing"
)

// rebuild reads a map of numbers as a stateReader would, with the entries in a random order.
func rebuild(rng *rand.Rand, old *Value, entries map[string]int64) *Value {
	b := builder{old: old}
	for _, i := range rng.Perm(8) {
		step := Step{Key, strconv.Itoa(i)}
		if n, ok := entries[step.Name]; ok {
			b.add(step, scalar(b.previous(step), Number, n))
		}
	}
	return b.finish(Map)
}

// Applying the differences that Compare reports to the old state yields the new state, however a map orders its entries.
func TestCompareReportsExactlyTheChanges(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		want, got := map[string]int64{}, map[string]int64{}
		var state *Value
		for range 30 {
			if key := strconv.Itoa(rng.IntN(8)); rng.IntN(3) == 0 {
				delete(want, key)
			} else {
				want[key] = rng.Int64N(3)
			}

			next := rebuild(rng, state, want)
			Compare(state, next, func(p Path, before, after *Value) bool {
				switch {
				case len(p) == 0:
				case after == nil:
					delete(got, p[0].Name)
				case before != nil && before.Number == after.Number:
					t.Fatalf("seed %d: %v is reported, but has not changed", seed, p)
				default:
					got[p[0].Name] = after.Number
				}
				return true
			})
			if !maps.Equal(got, want) {
				t.Fatalf("seed %d: got %v, want %v", seed, got, want)
			}
			state = next
		}
	}
}

// A reading that finds no change returns the old Value, which is how the Recorder knows that there is nothing to add.
func TestUnchangedStateIsShared(t *testing.T) {
	read := func(old *Value) *Value {
		return rebuild(rand.New(rand.NewPCG(1, 0)), old, map[string]int64{"1": 1, "2": 2, "3": 3})
	}
	if first := read(nil); read(first) != first {
		t.Error("the second reading is a copy")
	}
}

func TestPathsReadLikeGo(t *testing.T) {
	p := Path{{Embedded, "state"}, {Field, "shards"}, {Index, "4"}, {Field, "Data"}, {Key, "k"}}
	if got, want := p.String(), `shards[4].Data["k"]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
