package instrument

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// The second block of each function has the line of the first one, which only moves a variable and so gets no probe.
func TestABlockWithARepeatedLineGetsAProbeIfItWrites(t *testing.T) {
	const store = opI32Store + 1 // i64.store
	for name, c := range map[string]struct {
		code []byte
		want int
	}{
		"a write to a field": {[]byte{opLocalGet, 2, opI32Wrap, opLocalGet, 3, store, 3, 8}, 1},
		"a field saved on the stack": {
			[]byte{opLocalGet, 1, opLocalGet, 2, opI32Wrap, opI32Load + 1, 3, 8, store, 3, 8}, 0,
		},
	} {
		jumpTable := []byte{0, opLocalGet, 0, opBrTable, 2, 0, 1, 1, opEnd}
		move := []byte{opLocalGet, 2, opLocalSet, 3, opEnd}
		line := Line{File: "raft.go", Line: 7}

		p := &blockProber{module: new(module)}
		p.probeBlocks(slices.Concat(jumpTable, move, c.code, []byte{opEnd}), 0, []Line{line, line})
		if len(p.blocks) != c.want {
			t.Errorf("%s: got the probes %+v, want %d", name, p.blocks, c.want)
		}
	}
}

// The block after a switch can begin with the line of the last case, and with a write that belongs to a later line.
func TestAWriteDoesNotReportTheLineOfAnotherBranch(t *testing.T) {
	jumpTable := []byte{0, opLocalGet, 0, opBrTable, 3, 0, 1, 1, 1, opEnd}
	write := []byte{opLocalGet, 2, opI32Wrap, opLocalGet, 3, opI32Store + 1, 3, 8, opEnd}
	lastCase, after := Line{File: "raft.go", Line: 7}, Line{File: "raft.go", Line: 9}

	p := &blockProber{module: new(module)}
	p.probeBlocks(slices.Concat(jumpTable, write, write), 0, []Line{lastCase, lastCase, after})
	if len(p.blocks) != 2 || !slices.Equal(p.blocks[1].Lines, []Line{after}) {
		t.Errorf("got the probes %+v, want only line 9 in the second", p.blocks)
	}
}

// In "for k, v := range from { to[k] = v }", the write barrier is the last block, and the pointer is stored in the first.
func TestAnAssignmentContinuesWhereItsBarrierJumps(t *testing.T) {
	const barrier, other = 1, 2 // functions
	jumpTable := []byte{0, opLocalGet, 0, opBrTable, 3, 0, 1, 2, 2, opEnd}
	call := []byte{opCall, other, opEnd}
	jumpBack := []byte{opCall, barrier, opI32Const, 0, opLocalSet, 0, opBr, 0, opEnd}
	lines := []Line{{File: "kv.go", Line: 7}, {File: "kv.go", Line: 8}, {File: "kv.go", Line: 9}}

	p := &blockProber{module: &module{names: map[int]string{barrier: goruntime.WriteBarrier}}}
	p.probeBlocks(slices.Concat(jumpTable, call, call, jumpBack), 0, lines)
	var got []bool
	for _, b := range p.blocks {
		got = append(got, b.InAssignment)
	}
	if want := []bool{true, false, true}; !slices.Equal(got, want) {
		t.Errorf("InAssignment of the blocks: got %v, want %v", got, want)
	}
}
