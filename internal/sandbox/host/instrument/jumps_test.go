package instrument

import (
	"math/rand/v2"
	"testing"

	"github.com/tetratelabs/wazero/api"
)

// Addresses in the memory of the test programs.
const (
	coins   = 0x1000 // input: random bytes of 0 or 1 that decide the branches
	visited = 0x2000 // output: the blocks that ran
	counter = 0x0800 // number of blocks that ran
)

// jumpingFunction returns the code of a function in the style of Go's compiler. Block k jumps to block targets[k],
// either always or depending on a coin flip. If it doesn't jump, or targets[k] is -1, the next block runs. As in Go's
// code, several entries of the jump table may lead to the same block.
func jumpingFunction(r *rand.Rand, targets []int) []byte {
	n := len(targets)
	var table []byte
	number := make([]int64, n) // number[k] is an index of the jump table that leads to block k
	entries := 0
	for k := range n {
		for more := true; more; more = r.IntN(3) == 0 {
			number[k] = int64(entries)
			table = appendU(table, uint64(k))
			entries++
		}
	}

	b := []byte{opLoop, blockEmpty}
	for range n {
		b = append(b, opBlock, blockEmpty)
	}
	b = appendU(append(b, opLocalGet, 0, opBrTable), uint64(entries-1))
	b = append(b, table...)

	load := func(at int64) { b = append(appendS(append(b, opI32Const), at), 0x28, 2, 0) }
	for k, to := range targets {
		b = append(b, opEnd)
		open := byte(n - 1 - k) // the number of WebAssembly blocks between this code and the loop

		// visited[counter] = k; counter++
		load(counter)
		b = append(appendS(append(b, opI32Const), int64(k)), 0x3a, 0)
		b = appendU(b, visited) // i32.store8
		b = appendS(append(b, opI32Const), counter)
		load(counter)
		b = append(b, opI32Const, 1, opI32Add, 0x36, 2, 0)

		// Return after 100 blocks.
		load(counter)
		b = append(appendS(append(b, opI32Const), 99), opI32GtU, opIf, blockEmpty, opI32Const, 0, 0x0f, opEnd)

		if to < 0 {
			continue
		}
		jump := func(depth byte) { b = append(appendS(append(b, opI32Const), number[to]), opLocalSet, 0, opBr, depth) }
		switch r.IntN(4) {
		case 0:
			jump(open)
		case 1: // an if that contains more than the jump
			load(counter)
			b = appendU(append(b, 0x2d, 0), coins) // i32.load8_u
			b = append(b, opIf, blockEmpty, 0x01)
			jump(open + 1)
			b = append(b, opElse, 0x01, opEnd)
		default:
			load(counter)
			b = appendU(append(b, 0x2d, 0), coins)
			b = append(b, opIf, blockEmpty)
			jump(open + 1)
			b = append(b, opEnd)
		}
	}
	return append(b, opI32Const, 0, 0x0f, opEnd, opUnreachable)
}

// Randomly generated functions must execute the same blocks before and after instrumenting. A function that contains a
// backward jump uses one unit of fuel (the sandbox's measure of work) on entry, and one each time it jumps backward.
// Other functions use none.
func TestDirectJumpsBehaveTheSame(t *testing.T) {
	direct := 0
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		targets := make([]int, 1+r.IntN(9))
		back := false
		for k := range targets {
			targets[k] = r.IntN(len(targets)+1) - 1
			if seed%4 == 0 && targets[k] <= k {
				targets[k] = -1
			}
			back = back || (targets[k] >= 0 && targets[k] <= k)
		}

		s := program.clone()
		s.names, s.bodies = append(s.names, "main.blocks"), append(s.bodies, jumpingFunction(r, targets))
		before := s.build()
		after, err := fromScratch(before, 16)
		if err != nil {
			t.Fatal(err)
		}

		sc, err := scan(append([]byte{0}, append(s.bodies[len(s.bodies)-1], opEnd)...), nil)
		if err != nil {
			t.Fatal(err)
		}
		if sc.hasLoop != back {
			t.Errorf("seed %d, jumps %v: it is a loop: %v", seed, targets, sc.hasLoop)
		}
		for _, p := range sc.list {
			if p.op == opBr || p.op == opBrIf {
				direct++
			}
		}

		flips := make([]byte, 128)
		for i := range flips {
			flips[i] = byte(r.IntN(2))
		}
		visitedBlocks := func(wasm []byte) ([]byte, api.Module) {
			m := load(t, wasm)
			m.Memory().Write(coins, flips)
			if _, err := m.ExportedFunction("main.blocks").Call(t.Context(), 0); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			n, _ := m.Memory().ReadUint32Le(counter)
			b, _ := m.Memory().Read(visited, n)
			return b, m
		}
		want, _ := visitedBlocks(before)
		got, m := visitedBlocks(after)
		if string(got) != string(want) {
			t.Fatalf("seed %d, jumps %v: it went %v, expected %v", seed, targets, got, want)
		}

		fuel := int64(0)
		if back {
			fuel++
			for i := range got[1:] {
				if got[i+1] <= got[i] {
					fuel++
				}
			}
		}
		if burnt := StartFuel - int64(m.ExportedGlobal(FuelGlobal).Get()); burnt != fuel {
			t.Errorf("seed %d, jumps %v: %d fuel for %v, expected %d", seed, targets, burnt, got, fuel)
		}
	}

	if direct < 500 {
		t.Errorf("%d jumps became direct: this test shows little", direct)
	}
}

// The real runtime.sigpanic never returns normally, so instrumenting makes the branch after its call unconditional.
// This test's sigpanic (function 2) returns 0, so the original code would not branch, and would return 7. The
// instrumented code must branch, and return 1.
func TestNilPointerLeavesFunction(t *testing.T) {
	s := program.clone()
	s.names = append(s.names, "main.nil")
	s.bodies = append(s.bodies, []byte{
		opBlock, blockEmpty, opI32Const, 0, opCall, 2, opGlobalGet, sp, opLocalSet, 0, opBrIf, 0,
		opI32Const, 7, opReturn, opEnd, opI32Const, 1,
	})
	wasm, err := fromScratch(s.build(), 16)
	if err != nil {
		t.Fatal(err)
	}
	got, err := load(t, wasm).ExportedFunction("main.nil").Call(t.Context(), 0)
	if err != nil || got[0] != 1 {
		t.Errorf("expected 1, found %v, %v", got, err)
	}
}
