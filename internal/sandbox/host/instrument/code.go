package instrument

// This file rewrites the code of each function. First, the function scan finds the instructions to replace. Then
// appendInstrumented writes the new code, with fuel checks and with calls to hooks. Fuel is a budget of work that
// loops and calls use up. The hooks are functions of the kit, which is our code inside the student's program. The
// package comment explains Go's calling convention on WebAssembly.
//
// In the generated code, each load or store opcode is followed by two numbers: log2 of the alignment, and the offset.

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// WebAssembly opcodes and block types.
const (
	opUnreachable = 0x00
	opNop         = 0x01
	opBlock       = 0x02
	opLoop        = 0x03
	opIf          = 0x04
	opElse        = 0x05
	opEnd         = 0x0b
	opBr          = 0x0c
	opBrIf        = 0x0d
	opBrTable     = 0x0e
	opReturn      = 0x0f
	opCall        = 0x10
	opCallInd     = 0x11
	opDrop        = 0x1a
	opSelect      = 0x1b
	opLocalGet    = 0x20
	opLocalSet    = 0x21
	opLocalTee    = 0x22
	opGlobalGet   = 0x23
	opGlobalSet   = 0x24
	opI32Load     = 0x28 // the first load
	opI64Load     = 0x29
	opI64Load8U   = 0x31
	opI64Load32U  = 0x35 // the last load
	opI32Store    = 0x36 // the first store
	opI64Store    = 0x37
	opI64Store32  = 0x3e // the last store
	opMemorySize  = 0x3f
	opMemoryGrow  = 0x40
	opI32Const    = 0x41
	opI64Const    = 0x42
	opF32Const    = 0x43
	opF64Const    = 0x44
	opI32Eqz      = 0x45
	opI32Eq       = 0x46
	opI32GtU      = 0x4b
	opI32LeU      = 0x4d
	opI64Eqz      = 0x50
	opI64LtS      = 0x53
	opI32Add      = 0x6a
	opI32Sub      = 0x6b
	opI32And      = 0x71
	opI32ShrU     = 0x76
	opI64Add      = 0x7c
	opI64Sub      = 0x7d
	opI64And      = 0x83
	opI32Wrap     = 0xa7
	opI64ExtendU  = 0xad
	opI64Extend32 = 0xc4 // the last arithmetic instruction; opI32Eqz is the first
	opPrefix      = 0xfc
	opMemoryCopy  = 10 // follows opPrefix
	opMemoryFill  = 11 // follows opPrefix

	blockEmpty = 0x40
	blockI32   = 0x7f
)

// sp is the index of the global that holds Go's stack pointer, SP.
const sp = 0

// rewriteCode returns the instrumented code section. The parameter `like` is a module that was instrumented earlier,
// or nil. If a function is the same in both modules, its instrumented code is copied from there.
func (m *module) rewriteCode(s section, like *Model) ([]byte, error) {
	r := reader{b: s.body}
	n := r.u32()
	if r.err == nil && n != uint64(len(m.types)) {
		return nil, fmt.Errorf("%d functions are declared, %d have code", len(m.types), n)
	}

	var functions [][]byte
	for len(functions) < int(n) && r.err == nil {
		functions = append(functions, r.bytes(r.u32()))
	}
	if r.err == nil && r.left() > 0 {
		r.fail("%d extra bytes", r.left())
	}
	if r.err != nil {
		return nil, r.err
	}
	return m.rewriteInParallel(functions, like.functions())
}

// rewriteInParallel returns the code section with the given functions instrumented. They are independent of each other,
// and no test can use the other cores until the module is ready.
func (m *module) rewriteInParallel(functions [][]byte, known []modelFunction) ([]byte, error) {
	type share struct {
		code     []byte
		err      error
		panicked any
	}
	shares := make([]share, min(runtime.GOMAXPROCS(0), 4))
	var work sync.WaitGroup
	for i := range shares {
		s := &shares[i]
		from, to := i*len(functions)/len(shares), (i+1)*len(functions)/len(shares)
		work.Go(func() {
			defer func() { s.panicked = recover() }()
			s.code, s.err = m.rewriteFunctions(functions[from:to], from, known)
		})
	}
	work.Wait()

	pieces := [][]byte{appendU(nil, uint64(len(functions)))}
	for _, s := range shares {
		if s.panicked != nil {
			panic(s.panicked) // here, an optional analysis such as the race detector can recover from it
		}
		if s.err != nil {
			return nil, s.err
		}
		pieces = append(pieces, s.code)
	}
	return slices.Concat(pieces...), nil
}

// rewriteFunctions returns the instrumented code of consecutive functions, each preceded by its length. `first` is the
// position of functions[0] in the code section.
func (m *module) rewriteFunctions(functions [][]byte, first int, known []modelFunction) ([]byte, error) {
	size := 0
	for _, src := range functions {
		size += len(src)
	}
	out := make([]byte, 0, size+size/16)

	var fuelCheck, body, final []byte
	var frame frameRewriter
	for k, src := range functions {
		f := first + k
		if f < len(known) && bytes.Equal(known[f].original, src) {
			out = appendU(out, uint64(len(known[f].instrumented)))
			out = append(out, known[f].instrumented...)
			continue
		}

		i := m.imports + f
		sc, err := scan(src, m.unwinds)
		if err != nil {
			return nil, fmt.Errorf("function %d (%s): %w", i, m.names[i], err)
		}

		fuelCheck = m.appendFuelCheck(fuelCheck[:0], i)
		body = m.appendInstrumented(body[:0], src, sc, fuelCheck, i)
		// frame.rewrite makes accesses to the stack frame need fewer bounds checks. Skip it in browsers, where these
		// checks cost nothing.
		if runtime.GOOS == "js" {
			final = body
		} else {
			final = frame.rewrite(m, i, final[:0], body)
		}
		out = appendU(out, uint64(len(final)))
		out = append(out, final...)
	}
	return out, nil
}

// appendFuelCheck appends code for function i that decrements the fuel, the program's remaining budget of work. If the
// fuel is then negative, the code calls m.spin, our handler for endless loops. A function that can't safely make that
// call continues instead, and traps once the fuel is below -Overdraft.
func (m *module) appendFuelCheck(b []byte, i int) []byte {
	fuel := m.fuelGlobal()
	b = appendU(append(b, opGlobalGet), fuel)
	b = append(b, opI64Const, 1, opI64Sub, opGlobalSet)
	b = appendU(b, fuel)

	b = appendU(append(b, opGlobalGet), fuel)
	b = append(b, opI64Const)
	if !m.isInterruptible(i) {
		b = appendS(b, -Overdraft)
		return append(b, opI64LtS, opIf, blockEmpty, opUnreachable, opEnd)
	}
	b = append(b, 0, opI64LtS, opIf, blockEmpty)
	b = m.appendHookCall(b, i, m.spin)
	return append(b, opEnd)
}

// appendHookCall appends a call from function i to `hook`, a function of our support code that never returns. The hook
// takes a stack trace, so Go's traceback must accept the call at any point of a function. Go allows that for a nil
// dereference. So the code imitates one, by pushing a frame of runtime.sigpanic between function i and the hook.
func (m *module) appendHookCall(b []byte, i, hook int) []byte {
	b = append(b, opGlobalGet, sp, opI32Const, 16, opI32Sub, opGlobalSet, sp)
	b = append(b, opGlobalGet, sp, opI64Const)
	b = appendS(b, m.address(i))
	b = append(b, opLocalGet, 0, opI64ExtendU, opI64Add, opI64Store, 3, 8)
	b = append(b, opGlobalGet, sp, opI64Const)
	b = appendS(b, m.address(m.sigpanic))
	b = append(b, opI64Store, 3, 0)
	b = append(b, opI32Const, 0, opCall)
	b = appendU(b, uint64(hook))
	return append(b, opDrop, opUnreachable)
}

// appendTurnCall appends code for runtime.runqget, with which Go's scheduler picks the next goroutine. The code calls
// our function raftlabTurn, which shuffles the run queue. raftlabTurn gets runqget's argument, and returns normally.
func (m *module) appendTurnCall(b []byte) []byte {
	b = append(b, opGlobalGet, sp, opI32Const, 16, opI32Sub, opGlobalSet, sp)
	b = append(b, opGlobalGet, sp, opI64Const)
	b = appendS(b, m.address(m.runqget))
	b = append(b, opI64Store, 3, 0)
	b = append(b, opGlobalGet, sp, opGlobalGet, sp, opI64Load, 3, 24, opI64Store, 3, 8)
	b = append(b, opI32Const, 0, opCall)
	b = appendU(b, uint64(m.turn))
	// The callee has popped the return address.
	return append(b, opDrop, opGlobalGet, sp, opI32Const, 8, opI32Add, opGlobalSet, sp)
}

// appendStackSize appends code for the start of runtime.malg that raises a requested stack size of 2 KiB to 8 KiB.
// Otherwise, most stacks would soon have to grow and be copied.
func appendStackSize(b []byte) []byte {
	// The requested size is 8 bytes above SP. Change it only if local 0 is 0, which means that the function is
	// starting, and not resuming after a call.
	b = append(b, opLocalGet, 0, opI32Const, 0, opI32Eq, opIf, blockEmpty)
	b = append(appendS(append(b, opGlobalGet, sp, opI32Load, 2, 8, opI32Const), 2<<10), opI32Eq, opIf, blockEmpty)
	b = append(appendS(append(b, opGlobalGet, sp, opI32Const), 8<<10), opI32Store, 2, 8)
	return append(b, opEnd, opEnd)
}

// address returns the first PC of function i.
func (m *module) address(i int) int64 { return int64(0x1000+i-m.imports) << 16 }

// isInterruptible reports whether function i can safely call m.spin, our handler for endless loops. For that, it must
// run on a goroutine's own stack while the scheduler is in a consistent state. This excludes Go's runtime, low-level
// packages such as sync, and the package kit/guest, which contains the handler.
func (m *module) isInterruptible(i int) bool {
	name := m.names[i]
	if !m.isGo(i) || strings.Contains(name, kitGuest) {
		return false
	}

	prefixes := []string{
		"runtime.", "runtime_", "internal_", "sync.", "sync_", "_rt0_", "gogo", "syscall.", "syscall_", "os.",
	}
	for _, p := range prefixes {
		if strings.HasPrefix(name, p) {
			return false
		}
	}
	return name != "" && strings.Contains(name, ".")
}

// A scanResult describes the changes that one function needs.
type scanResult struct {
	start   int           // offset of the first instruction, after the locals
	list    []replacement // in the order of the code, without overlaps
	hasLoop bool          // whether the function really loops; Go also emits a loop for forward jumps
	hasCall bool          // whether the function contains a call
}

// A replacement is a range of a function's code that appendInstrumented replaces or extends.
type replacement struct {
	from, to int  // the half-open range [from, to) of byte offsets in the function
	op       byte // selects the new code in appendInstrumented
	label    int  // the branch target, if op is opBr, opBrIf or opDrop
}

// appendInstrumented appends the instrumented code of function i to out. src is the original code, and sc is the
// result of scanning it.
func (m *module) appendInstrumented(out, src []byte, sc scanResult, fuelCheck []byte, i int) []byte {
	out = append(out, src[:sc.start]...)
	if i == m.osExit {
		// Save the exit code, which os.Exit receives 8 bytes above SP.
		out = append(out, opGlobalGet, sp, opI64Load, 3, 8, opGlobalSet)
		out = appendU(out, m.exitGlobal())
		out = m.appendHookCall(out, i, m.exit)
	}
	if i == m.runqget {
		out = m.appendTurnCall(out)
	}
	if i == m.malg {
		out = appendStackSize(out)
	}

	// Recursion can run forever without a loop, so a function that makes calls must count against the budget of work
	// too.
	if !sc.hasLoop && sc.hasCall && m.isGo(i) {
		out = append(out, fuelCheck...)
	}

	last := sc.start
	for _, s := range sc.list {
		out = append(out, src[last:s.from]...)
		last = s.to
		switch s.op {
		case opLoop:
			out = append(append(out, src[s.from:s.to]...), fuelCheck...)
		case opBlock:
			out = append(append(out, opBlock), src[s.from+1:s.to]...)
		case opBr, opBrIf:
			out = appendU(append(out, s.op), uint64(s.label))
		case opDrop:
			// A conditional branch that is always taken becomes unconditional.
			out = appendU(append(out, opDrop, opBr), uint64(s.label))
		case opPrefix:
			out = append(m.appendLengthCharge(out), src[s.from:s.to]...)
		case opI32And:
			// Adding 0 avoids the bug in wazero that mustHideAnd describes.
			out = append(out, opI32And, opI32Const, 0, opI32Add)
		case opI64And:
			out = append(out, opI64And, opI64Const, 0, opI64Add)
		case opMemorySize:
			out = appendU(append(out, opGlobalGet), m.pagesGlobal())
		case opMemoryGrow:
			out = m.appendGrow(out)
		}
	}
	return append(out, src[last:]...)
}

// appendGrow appends the replacement of memory.grow. The program keeps its own count of pages in a global. That lets
// it run in a reused memory that is already larger than the program expects. For a request of n pages, the code is:
//
//	if pages+n > memory.size && memory.grow(pages+n-memory.size) == -1 {
//		result = -1
//	} else {
//		result = pages
//		pages += n
//	}
func (m *module) appendGrow(b []byte) []byte {
	get := func(g uint64) { b = appendU(append(b, opGlobalGet), g) }
	sum := func() {
		get(m.pagesGlobal())
		get(m.scratchGlobal())
		b = append(b, opI32Add)
	}

	b = appendU(append(b, opGlobalSet), m.scratchGlobal())
	sum()
	b = append(b, opMemorySize, 0, opI32GtU, opIf, blockI32)
	sum()
	b = append(b, opMemorySize, 0, opI32Sub, opMemoryGrow, 0)
	b = append(appendS(append(b, opI32Const), -1), opI32Eq)
	b = append(b, opElse, opI32Const, 0, opEnd)

	b = append(b, opIf, blockI32)
	b = appendS(append(b, opI32Const), -1)
	b = append(b, opElse)
	get(m.pagesGlobal())
	sum()
	b = appendU(append(b, opGlobalSet), m.pagesGlobal())
	return append(b, opEnd)
}

// appendLengthCharge appends code that uses one unit of fuel per 16 bytes of a bulk copy or fill. The length is on top
// of the operand stack, and stays there.
func (m *module) appendLengthCharge(b []byte) []byte {
	b = appendU(append(b, opGlobalSet), m.scratchGlobal())
	b = appendU(append(b, opGlobalGet), m.fuelGlobal())
	b = appendU(append(b, opGlobalGet), m.scratchGlobal())
	b = append(b, opI32Const, 4, opI32ShrU, opI64ExtendU, opI64Sub, opGlobalSet)
	b = appendU(b, m.fuelGlobal())
	return appendU(append(b, opGlobalGet), m.scratchGlobal())
}

// scan finds the places to change in a function. It returns an error for instructions that Go does not use.
//
// The parameter `unwinds` is the set of functions that never return normally. After a call to one of them, Go still
// emits a conditional branch out of the caller, which is always taken. Making that branch unconditional tells the
// WebAssembly compiler that the following code never runs after the call. That code can then assume that the memory
// and the stack have not moved.
func scan(code []byte, unwinds map[int64]bool) (scanResult, error) {
	var s scanResult
	var j jumpFinder
	r := reader{b: code}
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.u32()
		r.byte()
	}
	s.start = r.pos

	var in instruction
	for r.left() > 0 {
		r.instruction(&in)
		if r.err != nil {
			break
		}

		at := replacement{from: int(in.at), to: int(in.end), op: in.op}
		switch {
		case in.op == opCall || in.op == opCallInd:
			s.hasCall = true
		case in.op == opBrIf && unwinds[j.lastCallee()]:
			at.op = opDrop
			at.label = int(in.arg)
			s.list = append(s.list, at)
		case in.op == opLoop, in.op == opMemorySize, in.op == opMemoryGrow, in.isBulk():
			s.list = append(s.list, at)
		case mustHideAnd(in.op, code[in.end:]):
			s.list = append(s.list, at)
		}
		s.list = j.next(&in, code, s.list)
	}
	if r.err == nil && (len(code) == 0 || code[len(code)-1] != opEnd) {
		r.fail("the function has no end")
	}

	j.finish(s.list)
	for _, p := range s.list {
		s.hasLoop = s.hasLoop || p.op == opLoop
	}
	return s, r.err
}

// mustHideAnd reports whether op is a bitwise AND that needs a workaround for a bug in wazero. rest is the code that
// follows op.
//
// wazero 1.12 merges an AND and a comparison with zero into one instruction, and then reads the wrong flags: 0 < a&b
// branches like a&b < 0, and on arm64 the unsigned comparisons are wrong too. Adding 0 to the result prevents the
// merge. The result can reach a comparison through locals, so every AND needs the workaround unless the next
// instruction tests it for equality with zero.
func mustHideAnd(op byte, rest []byte) bool {
	if op != opI32And && op != opI64And {
		return false
	}
	return len(rest) > 0 && rest[0] != opI32Eqz && rest[0] != opI64Eqz
}
