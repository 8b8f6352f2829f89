package instrument

// This file rewrites accesses to Go's stack so that wazero needs fewer bounds checks.
//
// Go keeps a copy of its stack pointer SP in local 1, and changes it at every call. wazero therefore can't tell that
// two stack accesses are close together, and checks the bounds of each. These checks would be half of the machine
// code. After the rewrite, local 1 holds the base instead: an address 8 bytes below the function's frame, which stays
// the same while the function runs. The function first reads the highest address that it uses, and only that read
// needs a check.
//
//	before                                            after
//	SP = SP - 8; store the return address at SP       store the return address at base
//	load from SP + 40                                 load from base + 48
//
// A stack moves when it grows. That is safe, because Go then leaves all functions and resumes them, which recomputes
// the base. A shrinking stack could move while its functions run, so package host turns shrinking off.
//
// Three constructs make wazero forget its earlier checks, so the rewrite replaces them with equivalent code:
//
//   - A jump table becomes a series of comparisons.
//   - An if without an else gets an empty else.
//   - Where control flow merges, the base is assigned to itself.

const (
	base       = 1       // index of the local that holds SP before the rewrite, and the base after it
	returnSize = 8       // size of a return address, in bytes
	maxFrame   = 1 << 16 // largest frame to rewrite, in bytes; the base of a larger one could be negative
)

// A frameRewriter makes functions address their stack frame from a fixed base. It handles one function at a time, and
// reuses its buffers.
type frameRewriter struct {
	code           []instruction // the current function
	edits          []edit        // edits[i] applies to code[i]
	outerSPOffsets []int64       // used by plan(): SP minus the base at the start of each enclosing block
	openBlocks     []byte        // used by write(): the opcodes of the enclosing blocks
	size           int64         // size of the function's frame, in bytes
	top            int64         // end of the highest stack access, as an offset from the base
}

// An edit is the planned change to one instruction. The zero value leaves the instruction unchanged.
type edit struct {
	drop        bool
	addToArg    int64 // added to the instruction's constant or memory offset
	addToResult int64 // added at run time to the instruction's i32 result
}

// rewrite appends the rewritten code of one function to out. `function` is the function's index, and src is its code.
// src is copied unchanged if it doesn't use the stack pointer (SP) in the way that Go's compiler does.
func (f *frameRewriter) rewrite(m *module, function int, out, src []byte) []byte {
	r := reader{b: src}
	// Skip the declarations of the locals.
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.u32()
		r.byte()
	}
	locals := r.pos

	f.code = f.code[:0]
	f.edits = f.edits[:0]
	for r.left() > 0 {
		f.code = append(f.code, instruction{})
		r.instruction(&f.code[len(f.code)-1])
		f.edits = append(f.edits, edit{})
	}

	// Find the code that copies SP to local 1, and the jump table. Both variables are instruction indexes. The table's
	// index is 0 if the function has no jump table.
	begin := f.find(opGlobalGet, opLocalSet)
	table := f.find(opLocalGet, opBrTable) + 1
	copiesSP := begin >= 0 && f.code[begin].arg == sp && f.code[begin+1].arg == base
	usualTable := table == 0 || f.code[table-1].arg == 0
	likeGo := m.isGo(function) && copiesSP && usualTable
	if r.err != nil || !likeGo || !f.plan(m, function, begin) {
		return append(out, src...)
	}
	return f.write(append(out, src[:locals]...), src, begin, table)
}

// find returns the index at which a sequence of opcodes first occurs in the function, or -1.
func (f *frameRewriter) find(ops ...byte) int {
	for i := range f.code {
		if f.matches(i, ops...) {
			return i
		}
	}
	return -1
}

// matches reports whether the instructions starting at index i have the given opcodes.
func (f *frameRewriter) matches(i int, ops ...byte) bool {
	if i+len(ops) > len(f.code) {
		return false
	}
	for k, op := range ops {
		if f.code[i+k].op != op {
			return false
		}
	}
	return true
}

// spChange returns n if the five instructions starting at index i mean SP += n, where n may be negative. Otherwise it
// returns 0.
func (f *frameRewriter) spChange(i int) int64 {
	if readsSP := f.matches(i, opLocalGet, opI32Const) && f.code[i].arg == base; !readsSP {
		return 0
	}
	writesSP := f.matches(i+3, opLocalTee, opGlobalSet) && f.code[i+3].arg == base && f.code[i+4].arg == sp
	if !writesSP {
		return 0
	}
	switch f.code[i+2].op {
	case opI32Add:
		return f.code[i+1].arg
	case opI32Sub:
		return -f.code[i+1].arg
	}
	return 0
}

// plan computes f.edits for the function with the given index. `begin` is the index of the instruction that first
// reads the stack pointer (SP). The result is false if the function uses SP in an unknown way.
func (f *frameRewriter) plan(m *module, function, begin int) bool {
	f.size = 0
	f.top = 0
	f.outerSPOffsets = f.outerSPOffsets[:0]

	// Find the prologue, which lowers SP by the size of the frame.
	prologue := begin
	for k := begin; k < len(f.code); k++ {
		by := f.spChange(k)
		if by >= 0 || f.storesReturnAddress(k+5, m.address(function)) {
			continue // this code doesn't lower SP, or only pushes a return address
		}
		if f.size > 0 || by < -maxFrame {
			return false
		}
		prologue, f.size = k, -by
	}

	// Follow SP through the function. spOffset is the distance from the frame's fixed base address to SP at
	// instruction k.
	spOffset := f.size + returnSize
	for k := begin + 2; k < len(f.code); k++ {
		in := f.code[k]
		if by := f.spChange(k); by != 0 {
			// Set the global SP to base+spOffset, and leave local 1 unchanged.
			spOffset += by
			f.edits[k].addToResult = spOffset
			f.drop(k+1, 3)
			k += 4
			continue
		}

		switch in.op {
		case opBlock, opLoop, opIf:
			f.outerSPOffsets = append(f.outerSPOffsets, spOffset)
		case opElse, opEnd:
			if n := len(f.outerSPOffsets); n > 0 {
				spOffset = f.outerSPOffsets[n-1]
				if in.op == opEnd {
					f.outerSPOffsets = f.outerSPOffsets[:n-1]
				}
			}
			if k > prologue {
				spOffset = returnSize
			}
		case opCall, opCallInd:
			if in.op == opCallInd || m.isGo(int(in.arg)) {
				spOffset += returnSize // the callee pops the return address
			}
			// After a call, Go copies SP to local 1 again. Drop that code, because local 1 must keep the frame's base
			// address.
			if f.matches(k+1, opGlobalGet, opLocalSet) && f.code[k+1].arg == sp && f.code[k+2].arg == base {
				f.drop(k+1, 2)
				k += 2
			}
		case opLocalGet:
			if in.arg == base {
				f.planSPRead(k, spOffset)
			}
		case opLocalSet, opLocalTee:
			if in.arg == base {
				return false
			}
		}
	}
	return true
}

// storesReturnAddress reports whether the instructions at index i store a return address, that is, a PC inside the
// current function. start is the function's first PC.
func (f *frameRewriter) storesReturnAddress(i int, start int64) bool {
	return f.matches(i, opLocalGet, opI64Const, opI64Store) && f.code[i+1].arg>>16 == start>>16
}

func (f *frameRewriter) drop(i, n int) {
	for k := range n {
		f.edits[i+k].drop = true
	}
}

// planSPRead plans the edits for instruction i, which reads SP from local 1. After the rewrite, local 1 holds the
// frame's base address instead, and SP is base+spOffset. So spOffset must be added to the value. If a load or store
// uses the value as its address, spOffset goes into that instruction's constant offset.
func (f *frameRewriter) planSPRead(i int, spOffset int64) {
	// Skip the instructions that only convert SP or add a constant to it. Afterwards, f.code[next] is the first
	// remaining instruction, and the skipped instructions compute base+offset.
	next := i + 1
	offset := spOffset
	switch {
	case f.matches(i+1, opI64ExtendU, opI64Const, opI64Add) && f.code[i+2].arg >= 0 && f.code[i+2].arg < 2*maxFrame:
		if !f.matches(i+4, opI32Wrap) {
			f.edits[i+2].addToArg = spOffset
			return
		}
		next = i + 5
		offset = spOffset + f.code[i+2].arg
	case f.matches(i+1, opI64ExtendU, opI32Wrap):
		next = i + 3
	}

	access := f.findAccess(next)
	if access < 0 {
		f.edits[i].addToResult = spOffset
		return
	}

	f.drop(i+1, next-i-1)
	f.edits[access].addToArg = offset
	f.top = max(f.top, f.code[access].arg+offset+8)
}

// findAccess follows the value that is on top of the operand stack before instruction i. It returns the index of the
// load or store that uses the value as its address, or -1 if the value is used in another way.
func (f *frameRewriter) findAccess(i int) int {
	above := 0 // number of operands above the followed value
	for ; i < len(f.code); i++ {
		pops, pushes := 0, 0
		switch op := f.code[i].op; {
		case op == opLocalGet, op == opGlobalGet, op >= opI32Const && op <= opF64Const:
			pushes = 1
		case op == opLocalSet || op == opGlobalSet || op == opDrop:
			pops = 1
		case op >= opI32Load && op <= opI64Load32U:
			if above == 0 {
				return i
			}
			pops, pushes = 1, 1
		case op >= opI32Store && op <= opI64Store32:
			if above == 1 {
				return i
			}
			pops = 2
		case op == opLocalTee || isUnary(op):
			pops, pushes = 1, 1
		case op > opF64Const && op < opPrefix:
			pops, pushes = 2, 1
		case op != opNop:
			return -1
		}

		if pops > above {
			return -1
		}
		above += pushes - pops
	}
	return -1
}

// isUnary reports whether an arithmetic instruction has one operand: tests for zero, counts of
// bits, absolute values, roots and conversions.
func isUnary(op byte) bool {
	switch {
	case op == opI32Eqz, op == opI64Eqz,
		op >= 0x67 && op <= 0x69, // i32.clz to i32.popcnt
		op >= 0x79 && op <= 0x7b, // i64.clz to i64.popcnt
		op >= 0x8b && op <= 0x91, // f32.abs to f32.sqrt
		op >= 0x99 && op <= 0x9f, // f64.abs to f64.sqrt
		op >= opI32Wrap && op <= opI64Extend32:
		return true
	}
	return false
}

// write appends the code with all edits to out.
func (f *frameRewriter) write(out, src []byte, begin, table int) []byte {
	needsCheck := f.top > 0 // whether the read of the highest address is still to be written
	hasLoop := f.find(opLoop) >= 0
	f.openBlocks = f.openBlocks[:0]
	for i, in := range f.code {
		n := len(f.openBlocks)
		e := f.edits[i]
		if in.op == opEnd && n > 0 {
			if f.openBlocks[n-1] == opIf {
				out = append(out, opElse)
			}
			f.openBlocks = f.openBlocks[:n-1]
		}

		switch {
		case i == begin+1:
			out = f.appendBase(out, table)
		case table > 0 && i == table:
			out = appendJump(out, jumpTargets(*in.table))
		case e.drop || i+1 == table:
		case e.addToArg != 0 && in.op == opI64Const:
			out = appendS(append(out, in.op), in.arg+e.addToArg)
		case e.addToArg != 0: // a load or store, which consists of opcode, alignment and offset
			out = appendU(append(out, in.op, src[in.at+1]), uint64(in.arg+e.addToArg))
		default:
			out = append(out, src[in.at:in.end]...)
		}
		if e.addToResult != 0 {
			out = append(appendS(append(out, opI32Const), e.addToResult), opI32Add)
		}

		switch in.op {
		case opBlock, opLoop, opIf:
			f.openBlocks = append(f.openBlocks, in.op)
		case opElse:
			if n > 0 {
				f.openBlocks[n-1] = opElse
			}
		case opEnd:
			if i > begin && n > 0 {
				out = append(out, opLocalGet, base, opLocalSet, base)
			}
		}

		// Read the highest stack address that the function uses. After this one bounds check, wazero needs none for
		// lower addresses.
		startsBody := i > begin && (in.op == opLoop || !hasLoop)
		if needsCheck && startsBody {
			out = appendU(append(out, opLocalGet, base, opI64Load8U, 0), uint64(f.top-1))
			out = append(out, opDrop)
			needsCheck = false
		}
	}
	return out
}

// appendBase appends code that computes the frame's base address from SP. The code expects SP on WebAssembly's operand
// stack. SP is above the frame when the function starts, and at the bottom of the frame when the function resumes
// after a call.
func (f *frameRewriter) appendBase(b []byte, table int) []byte {
	b = appendS(append(b, opI32Const), f.size+returnSize)
	if f.size > 0 && table > 0 {
		b = append(b, opI32Const, returnSize, opLocalGet, 0)
		b = appendS(append(b, opI32Const), jumpTargets(*f.code[table].table)[0].last)
		b = append(b, opI32LeU, opSelect)
	}
	return append(b, opI32Sub, opLocalSet, base)
}

// A target is the destination of consecutive entries in a jump table.
type target struct {
	label uint64
	last  int64 // index of the last of these entries
}

// jumpTargets returns the targets of a jump table in their order.
func jumpTargets(table []uint64) []target {
	var list []target
	for i, label := range table {
		if n := len(list); n == 0 || list[n-1].label != label {
			list = append(list, target{label: label})
		}
		list[len(list)-1].last = int64(i)
	}
	return list
}

// appendJump appends code that replaces a jump table with a binary search for the value of local 0. In a long table,
// the first target is tested before the search, because most calls start at the beginning of the function.
func appendJump(b []byte, list []target) []byte {
	if len(list) > 4 {
		b = appendS(append(b, opLocalGet, 0, opI32Const), list[0].last)
		b = appendU(append(b, opI32LeU, opBrIf), list[0].label)
		list = list[1:]
	}
	return appendSearch(b, list, 0)
}

// appendSearch appends a binary search for the number in local 0, and jumps to its target. depth
// is the number of blocks around this code.
func appendSearch(b []byte, list []target, depth uint64) []byte {
	for len(list) > 4 {
		half := len(list) / 2
		b = appendS(append(b, opBlock, blockEmpty, opLocalGet, 0, opI32Const), list[half-1].last)
		b = append(b, opI32GtU, opBrIf, 0)
		b = append(appendSearch(b, list[:half], depth+1), opEnd)
		list = list[half:]
	}

	for ; len(list) > 1; list = list[1:] {
		b = appendS(append(b, opLocalGet, 0, opI32Const), list[0].last)
		b = appendU(append(b, opI32LeU, opBrIf), list[0].label+depth)
	}
	return appendU(append(b, opBr), list[0].label+depth)
}
