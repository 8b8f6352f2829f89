package instrument

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestLineTableValues(t *testing.T) {
	// Go's line table encodes a value for each program counter (PC) as pairs: a zigzag-encoded change, and a number of
	// PCs. The value starts at -1. The pair 22, 2 adds 11 for two PCs, and the pair 5, 1 subtracts 3 for one PC.
	table := append(make(lineTable, 100), 22, 2, 5, 1, 0)
	if got, want := table.values(100, maxAddresses), []int{10, 10, 7}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFunctionsWithOneNameKeepTheirDescriptors(t *testing.T) {
	const list, names = 100, 200
	table := make(lineTable, 300)
	put := func(at, n int) { binary.LittleEndian.PutUint32(table[at:], uint32(n)) }
	put(tableCount, 2)
	put(tableFunctions, list)
	put(tableNames, names)
	put(list+4, 20) // both descriptors are all zero, so they have the first name
	put(list+12, 40)
	copy(table[names:], "raft.each.func1")

	m := &module{imports: 5, types: make([]uint64, 2), names: map[int]string{5: "raft.each.func1", 6: "raft.each.func1"}}
	if got, want := table.descriptors(m), map[int]int{5: list + 20, 6: list + 40}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A program's own data can be mistaken for the line table, so reading random bytes must be safe.
func TestAnyLineTableCanBeRead(t *testing.T) {
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		table := make(lineTable, rng.IntN(800))
		for i := range table {
			if i%4 == 0 || rng.IntN(9) == 0 {
				table[i] = byte(rng.Uint32())
			}
		}
		for _, f := range slices.Concat(slices.Collect(maps.Values(table.functions(20)))...) {
			if n := len(table.lines(f, 50)); n > 50 {
				t.Fatalf("seed %d: got %d lines, want at most 50", seed, n)
			}
		}
	}
}
