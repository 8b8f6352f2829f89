package exectrace

import (
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

const source = `package raft
func (rf *Raft) f() {
	rf.term++
	rf.persist()
	n := min(1, 2)
	if n > rf.commit {
		atomic.StoreInt32(&rf.role, 1)
		DPrintf("leader")
	}
	go func() { rf.log.entries[0] = e }()
}`

func parseSource() *Code {
	return Parse([]File{{Path: "raft.go", Compiled: "lab/raft.go", Data: []byte(source)}})
}

// Go's line table omits some statements, here those on lines 3, 6 and 7 of the source above. Each must be added to the
// basic block of a neighboring statement.
func TestBlocksGetTheStatementsThatGoDoesNotList(t *testing.T) {
	// block returns a basic block that lists one line. head is the first line of the block's function.
	block := func(head, line int) instrument.Block {
		at := func(n int) instrument.Line { return instrument.Line{File: "lab/raft.go", Line: n} }
		return instrument.Block{Function: head, Head: at(head), Lines: []instrument.Line{at(line)}}
	}

	c := parseSource()
	c.SetBlocks([]instrument.Block{block(2, 4), block(2, 4), block(2, 5), block(2, 8), block(2, 10), block(10, 10)})

	got := make([][]int, len(c.blocks))
	for i, statements := range c.blocks {
		for _, s := range statements {
			_, line := c.Position(s.Node.Pos())
			got[i] = append(got[i], line)
		}
	}
	if want := [][]int{{3, 4}, {4}, {5, 6}, {7}, {10}, {10}}; !reflect.DeepEqual(got, want) {
		t.Fatalf("got the lines %v, want %v", got, want)
	}

	for block, v := range map[int]Variable{0: "term", 3: "role", 5: "log.entries[].Term"} {
		if s := c.blocks[block][0]; s.Sets(v) == nil || s.Sets("commit") != nil || c.blocks[4][0].Sets(v) != nil {
			t.Errorf("block %d should be the one that sets %s, and nothing else", block, v)
		}
	}
}

func TestABranchWithoutAJumpHasRun(t *testing.T) {
	const source = `package a
func (rf *Raft) vote(term int) {
	rf.follow(term)
}
func (rf *Raft) follow(term int) {
	if term > rf.term {
		rf.term = term
		rf.persist()
	}
}`
	for _, c := range []struct {
		name         string
		block        []int
		mayBeSkipped bool
	}{
		{"the compiler has proven the condition", []int{3, 6, 7, 8}, false},
		{"a conditional move", []int{3, 6, 7}, true},
		{"the caller goes on with a line of the branch", []int{7, 8, 3}, true},
	} {
		r := NewRecorder(Parse([]File{{Path: "a.go", Compiled: "a.go", Data: []byte(source)}}), 1, sim.Never, 1000)
		r.ExecuteBlock(0, "a.go", c.block...)
		if got := r.trace.MayBeSkipped(slices.Index(c.block, 7)); got != c.mayBeSkipped {
			t.Errorf("%s: MayBeSkipped = %v, want %v", c.name, got, c.mayBeSkipped)
		}
	}
}

func TestTheEndOfAFunctionIsNoPartOfItsLastBranch(t *testing.T) {
	const source = `package a
func (rf *Raft) raise(n int) {
	if n > rf.commit {
		rf.commit = n
	}
}`
	c := Parse([]File{{Path: "a.go", Compiled: "a.go", Data: []byte(source)}})
	store, brace := instrument.Line{File: "a.go", Line: 4}, instrument.Line{File: "a.go", Line: 6}
	c.SetBlocks([]instrument.Block{{Lines: []instrument.Line{store}}, {Lines: []instrument.Line{store, brace}}})

	if !slices.Contains(c.blocks[0], c.At("a.go", 4)) {
		t.Error("the branch lacks its assignment")
	}
	if len(c.blocks[1]) > 0 {
		t.Error("the block that ends the function has a statement, want none")
	}
}

// A server handles one event with two effects, such as saves (the entries of kind Recorded). It crashes after the
// first effect. The statement between the two effects must not appear in the trace.
func TestCrashCutsOffTheRestOfAStep(t *testing.T) {
	r := NewRecorder(parseSource(), 1, sim.Never, 1000)
	r.pending = []Mark{{Kind: Ran}, {Kind: Recorded, Goroutine: 7}, {Kind: Ran}, {Kind: Recorded}, {Kind: Idle}}
	r.Watch(&sim.Record{Kind: sim.RecSave})
	r.Watch(&sim.Record{Kind: sim.RecCrash, Flag: true})
	r.Watch(&sim.Record{Kind: sim.RecViolation})

	want := []Mark{{Kind: Ran, nth: 1}, {Kind: Recorded, Goroutine: 7}, {Kind: Recorded, index: 1}}
	if !slices.Equal(r.Trace().Marks, want) {
		t.Errorf("got %v, want %v", r.Trace().Marks, want)
	}
}

type plainMemory []byte

func (m plainMemory) Read(address, n uint32) []byte {
	if uint64(address)+uint64(n) > uint64(len(m)) {
		return nil
	}
	return m[address:][:n]
}

// A student's program can put anything into its memory, so reading random contents must not panic or hang.
func TestAnyMemoryCanBeRead(t *testing.T) {
	const size = 2048
	cells := 0
	for seed := range uint64(1000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		m := make(plainMemory, size)
		// Fill the memory with aligned pointers. Half of the words also get a reflect.Kind in their top byte, so that
		// they can pass as part of a type descriptor.
		scramble := func() {
			for at := 0; at < size; at += wordSize {
				binary.LittleEndian.PutUint64(m[at:], rng.Uint64N(size)&^7|rng.Uint64N(2)*(18+rng.Uint64N(8))<<56)
			}
		}

		s := &tracedServer{r: NewRecorder(parseSource(), 1, sim.Never, 1000)}
		scramble()
		s.findCells(memory{m}, wordSize)
		scramble()
		s.readCells(memory{m}, false)
		s.watchState(memory{m}, instrument.ProbeServer, 0, false)

		cells += len(s.cells)
		if len(s.cells) > maxCells {
			t.Fatalf("seed %d: %d variables", seed, len(s.cells))
		}
	}

	if cells == 0 {
		t.Error("no memory had a variable")
	}
}

// Traces omit statements that only print ("noise"). A call that also ends the program or changes a field must be kept.
func TestACallWithAnEffectIsNoNoise(t *testing.T) {
	const functions = `
		func (rf *Raft) resetBecause(format string, a ...any) { rf.reset() }
		func (rf *Raft) reset() { rf.deadline = time.Now() }
		func (rf *Raft) say(format string, a ...any) { rf.debugf(format, a...) }
		func (rf *Raft) debugf(format string, a ...any) { rf.lines++ }`
	for call, noise := range map[string]bool{
		`log.Printf("%d", n)`:         true,
		`log.Fatalf("%d", n)`:         false,
		`log.Panicf("%d", n)`:         false,
		`panic(fmt.Sprintf("%d", n))`: false,

		`rf.resetBecause("%d", n)`:       false,
		`rf.resetBecause(fmt.Sprint(n))`: false,
		`rf.say("%d", n)`:                true,
		`rf.debugf("%d", n)`:             true,
	} {
		c := Parse([]File{{Path: "a.go", Data: []byte("package a\nfunc f() { " + call + " }" + functions)}})
		if got := c.Statements[0].isNoise; got != noise {
			t.Errorf("%s: noise is %v, want %v", call, got, noise)
		}
	}
}
