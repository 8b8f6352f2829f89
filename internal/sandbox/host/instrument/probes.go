package instrument

import (
	"errors"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// This file inserts the probes for execution traces. A probe is a call that tells the host which code the program is
// running. Probes change no memory, so the program behaves exactly as it does without them.
//
// The kit, our support code inside the student's program, already imports a host function named stop. A probe calls
// stop(^number, goroutine, stackPointer), and the negative first argument marks the call as a probe. A new import
// would renumber all functions, and the engine would have to compile them again.

// Each probe passes one of these numbers to the host, to say what is happening.
const (
	ProbeEffect    = iota // the kit is about to report an effect, such as a message or a save
	ProbeIdle             // no goroutine can run
	ProbeExit             // the goroutine ends
	ProbeServer           // the kit registers a server's RPC methods; the server is an interface value at SP+8
	ProbeGo               // runtime.newproc1 returns; the parent goroutine is at SP+8, and the new one at SP+32
	ProbeServeCall        // the goroutine begins to handle an RPC, whose message ID is at SP+16
	ProbeServeTest        // the goroutine begins to handle a request of the test, whose ID is at SP+16
	ProbeLock             // the goroutine calls Lock or RLock; the lock's address is at SP+8
	ProbeLocked           // that call returns; the lock's address is at SP
	ProbeTried            // TryLock or TryRLock returns; the lock's address is at SP, and the result at SP+8
	ProbeUnlock           // the goroutine calls Unlock or RUnlock; the lock's address is at SP+8
	ProbeStart            // Raft's Start is called, unless its blocks have probes; the command is an interface value at SP+16
	ProbeSend             // a goroutine begins to send on a channel
	ProbeReceive          // a goroutine begins to receive from a channel
	ProbeSelect           // a goroutine begins a select statement
	ProbeBlock            // ProbeBlock+i means that Block i is about to run
)

const (
	startHook       = ".__Raft_.Start" // name suffix of (*Raft).Start in a module
	kitSync         = "kit_sync."      // precedes the names in the kit's package sync
	goroutineGlobal = 2                // index of the global in which Go keeps the current goroutine
)

// kitProbes maps the name of a function in the kit's package guest to the probe at its start.
var kitProbes = map[string]int{
	"hostEmit":           ProbeEffect,
	"remoteMethods":      ProbeServer,
	"__server_.serve":    ProbeServeCall,
	"__server_.start":    ProbeServeTest,
	"__server_.snapshot": ProbeServeTest,
	"__server_.invoke":   ProbeServeTest,
}

// A Block is a basic block: a sequence of instructions that ends at a jump or a call.
type Block struct {
	Function int  // index of the enclosing function in the module
	Head     Line // the first line of that function
	// Lines lists the source lines of the block's calls and of its last instruction. On WebAssembly, Go records hardly
	// any other lines.
	Lines []Line
	// InAssignment is set if the block begins between the stores of one assignment, so that its probe may see a
	// half-written value in memory.
	InAssignment bool
}

// A blockProber adds probes to a module.
type blockProber struct {
	*module
	stop   uint64  // index of the imported function that probes call
	blocks []Block // blocks[i] has the probe ProbeBlock+i
}

// Probes inserts a probe (a call to the host) before each basic block of a WebAssembly module. It returns the new
// module and the list of these blocks. Only source files for which wanted(file) is true are covered. Probes also adds
// the probes whose numbers are below ProbeBlock. The new module must then be passed to the function [Module].
func Probes(wasm []byte, wanted func(file string) bool) ([]byte, []Block, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, nil, err
	}
	p := &blockProber{module: m, stop: m.importIndex("stop")}

	var table lineTable
	err = errors.New("the module has no data")
	for _, s := range m.sections {
		if s.id == secData {
			table, err = findLineTable(s)
		}
	}
	if err != nil {
		return nil, nil, err
	}

	isWanted := func(l Line) bool { return wanted(l.File) }
	offsets := table.descriptors(m)
	out := m.withCode(len(wasm), func(i int, src []byte) []byte {
		name := p.names[i]
		f, known := offsets[i]
		_, inKit, _ := strings.Cut(name, kitGuest)
		kitProbe, hasKitProbe := kitProbes[inKit]
		_, inSync, _ := strings.Cut(name, kitSync)
		switch first := table.lines(f, 1); {
		case hasKitProbe:
			return p.probeEntry(src, kitProbe)
		case inSync == "__Mutex_.Lock", inSync == "__RWMutex_.Lock", inSync == "__RWMutex_.RLock":
			return p.probeEntry(p.probeReturns(src, ProbeLocked), ProbeLock)
		case inSync == "__Mutex_.TryLock", inSync == "__RWMutex_.TryLock", inSync == "__RWMutex_.TryRLock":
			return p.probeReturns(src, ProbeTried)
		case inSync == "__Mutex_.Unlock", inSync == "__RWMutex_.Unlock", inSync == "__RWMutex_.RUnlock":
			return p.probeEntry(src, ProbeUnlock)
		case name == goruntime.PollOneoff:
			return p.probeEntry(src, ProbeIdle)
		case name == goruntime.Goexit:
			return p.probeEntry(src, ProbeExit)
		case name == goruntime.Newproc1:
			return p.probeReturns(src, ProbeGo)
		case known && len(first) > 0 && wanted(first[0].File):
			return p.probeBlocks(src, i, table.lines(f, maxAddresses))
		case known && strings.HasPrefix(name, "main.") && slices.ContainsFunc(table.lines(f, maxAddresses), isWanted):
			// The compiler has inlined a short function of the student, such as MakeLock, into the lab's adapter.
			return p.probeBlocks(src, i, table.lines(f, maxAddresses))
		case strings.HasSuffix(name, startHook):
			return p.probeEntry(src, ProbeStart)
		case name == goruntime.Chansend:
			return p.probeEntry(src, ProbeSend)
		case name == goruntime.Chanrecv:
			return p.probeEntry(src, ProbeReceive)
		case name == goruntime.Select:
			return p.probeEntry(src, ProbeSelect)
		}
		return src
	})
	return out, p.blocks, nil
}

// importIndex returns the index of an imported function, or 0.
func (m *module) importIndex(name string) (index uint64) {
	for _, s := range m.sections {
		if s.id != secImport {
			continue
		}

		r := reader{b: s.body}
		for i := range r.u32() {
			r.name() // skip the module's name
			field := r.name()
			r.byte() // skip the kind
			r.u32()  // skip the type
			if field == name {
				index = i
			}
		}
	}
	return index
}

// withCode encodes the module, and replaces the code of each function i with change(i, code). The parameter `size` is
// the original module's size in bytes, and only serves to preallocate buffers.
func (m *module) withCode(size int, change func(i int, src []byte) []byte) []byte {
	out := append(make([]byte, 0, size+size/16), header...)
	for _, s := range m.sections {
		if s.id == secCode {
			r := reader{b: s.body}
			s.body = appendU(make([]byte, 0, len(r.b)+size/16), r.u32())
			for i := m.imports; r.left() > 0; i++ {
				code := change(i, r.bytes(r.u32()))
				s.body = append(appendU(s.body, uint64(len(code))), code...)
			}
		}
		out = append(appendU(append(out, s.id), uint64(len(s.body))), s.body...)
	}
	return out
}

func (p *blockProber) appendProbe(b []byte, n int) []byte {
	b = appendS(append(b, opI32Const), int64(^n))
	b = append(b, opGlobalGet, goroutineGlobal, opI32Wrap, opGlobalGet, sp, opCall)
	return appendU(b, p.stop)
}

// skipLocals returns a reader at the first instruction of a function.
func skipLocals(src []byte) reader {
	r := reader{b: src}
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.u32()
		r.byte()
	}
	return r
}

// probeEntry returns the function src with probe n at its start. The probe doesn't run when Go resumes the function
// after a call.
func (p *blockProber) probeEntry(src []byte, n int) []byte {
	start := skipLocals(src).pos
	probe := p.appendProbe([]byte{opLocalGet, 0, opI32Const, 0, opI32Eq, opIf, blockEmpty}, n)
	return slices.Concat(src[:start], probe, []byte{opEnd}, src[start:])
}

// probeReturns returns the function src with probe n before each return. A Go function returns 0 when it has finished,
// and 1 if it only unwinds the WebAssembly stack to be resumed later.
func (p *blockProber) probeReturns(src []byte, n int) (out []byte) {
	r := skipLocals(src)
	copied, afterZero := 0, false
	var in instruction
	for r.left() > 0 {
		start := r.pos
		r.instruction(&in)
		if in.op == opReturn && afterZero {
			out = p.appendProbe(append(out, src[copied:start]...), n)
			copied = start
		}
		afterZero = in.op == opI32Const && in.arg == 0
	}
	return append(out, src[copied:]...)
}

// probeBlocks returns the function src with probes before its blocks. lines[pc] is the source line of each code
// address (PC) in the function. The function's jump table, which jumps.go describes, maps each PC to its block.
func (p *blockProber) probeBlocks(src []byte, function int, lines []Line) (out []byte) {
	r := skipLocals(src)
	in := instruction{}
	for r.left() > 0 && in.op != opBrTable {
		r.instruction(&in)
	}
	if in.op != opBrTable {
		return src
	}

	linesOf := map[int][]Line{}
	for address, block := range (*in.table)[:min(len(lines), len(*in.table))] {
		linesOf[int(block)] = append(linesOf[int(block)], lines[address])
	}

	// Block -1 is the code up to the end of the jump table.
	inAssignment := false
	probed := map[int][]Line{} // the part of linesOf whose blocks have probes
	probeOf := map[int]int{}   // by block: its index in p.blocks
	var continuations []int    // the blocks that a half-done assignment jumps to
	for block, start := -1, 0; r.left() > 0; block, start = block+1, r.pos {
		// The compiler adds blocks that belong to no statement, but the line table gives them source lines anyway.
		// They must get no probe, or those lines would be reported as executed. Such a block either only moves
		// variables, or repeats ("inherits") a line of one of the previous three blocks.
		//
		// After an inlined call, a real block can also begin with a repeated line. Then only that line is dropped.
		//
		// A block that begins with a write is real, so it keeps its only line. It keeps the first of several lines only
		// if no earlier probe has that line, which may otherwise belong to a branch that didn't run.
		content := p.skipBlock(&r)
		own := slices.Compact(slices.Clone(linesOf[block]))
		isIn := func(earlier map[int][]Line) bool {
			return own != nil && slices.Contains(slices.Concat(earlier[block-3], earlier[block-2], earlier[block-1]), own[0])
		}
		inherits := isIn(linesOf)
		if content.beginsWithWrite {
			inherits = len(own) > 1 && isIn(probed)
		}
		if inherits && len(own) > 1 {
			own = own[1:]
			inherits = false
		}

		computesOwnLine := content.computes && !inherits
		if own != nil && (content.jumps || computesOwnLine) {
			probed[block], probeOf[block] = linesOf[block], len(p.blocks)
			out = p.appendProbe(out, ProbeBlock+len(p.blocks))
			p.blocks = append(p.blocks, Block{
				Function: function, Head: lines[0], Lines: own, InAssignment: inAssignment || content.hasBarrier,
			})
		}
		// The assignment's remaining stores are in the next block that does more than load registers.
		inAssignment = content.hasBarrier || content.addsMapEntry || (inAssignment && !content.stores && !content.jumps)
		// That block may be anywhere. For example, the last store of a loop's body often comes before the loop's head.
		if inAssignment && content.hasGoto && content.target < uint64(len(*in.table)) {
			continuations = append(continuations, int((*in.table)[content.target]))
		}
		out = append(out, src[start:r.pos]...)
	}

	for _, block := range continuations {
		if i, ok := probeOf[block]; ok {
			p.blocks[i].InAssignment = true
		}
	}
	return out
}

// A blockContent describes the instructions of a basic block.
type blockContent struct {
	jumps        bool // it has a condition, a return or a call; Go marks an inlined call with a nop
	computes     bool // it has more than loads, stores and constants
	stores       bool // it writes to memory
	hasBarrier   bool // it calls the garbage collector's write barrier, which precedes the store of a pointer
	addsMapEntry bool // it asks the runtime for the address of a map's entry, which is zero until a later block fills it

	// beginsWithWrite is set if the code stores through a pointer before any jump. Spilling a register doesn't count.
	beginsWithWrite bool

	hasGoto bool   // it ends with a jump without a condition
	target  uint64 // the PC that this jump goes to
}

// skipBlock reads up to the end of the current block, and describes that block.
func (p *blockProber) skipBlock(r *reader) (content blockContent) {
	var in instruction
	pointers := 0 // addresses that no load has used; unlike the stack pointer, Go must first narrow them to 32 bits
	for depth := 0; depth >= 0 && r.left() > 0; {
		previous := in
		r.instruction(&in)
		switch {
		case in.op == opI32Wrap:
			pointers++
		case opI32Load <= in.op && in.op <= opI64Load32U && previous.op == opI32Wrap:
			pointers--
		case opI32Store <= in.op && in.op <= opI64Store32 && pointers > 0 && !content.jumps:
			content.beginsWithWrite = true
		case in.op == opLocalSet && in.arg == 0 && previous.op == opI32Const && depth == 0:
			content.hasGoto, content.target = true, uint64(previous.arg)
		}

		switch in.op {
		case opBlock, opLoop, opIf:
			depth++
			content.jumps = true
		case opEnd:
			depth--
		case opCall:
			callee := p.names[int(in.arg)]
			content.jumps = true
			content.hasBarrier = content.hasBarrier || goruntime.IsWriteBarrier(callee)
			content.addsMapEntry = content.addsMapEntry || strings.HasPrefix(callee, goruntime.MapAssign)
		case opNop, opReturn, opCallInd:
			content.jumps = true
		default:
			content.computes = content.computes || in.op > opF64Const
			content.stores = content.stores || (opI32Store <= in.op && in.op <= opI64Store32) || in.isBulk()
		}
	}
	return content
}
