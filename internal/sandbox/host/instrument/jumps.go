package instrument

// This file makes forward jumps direct.
//
// WebAssembly has no goto. Go compiles a function with several basic blocks to one loop, which
// contains a jump table indexed by the function's parameter:
//
//	loop
//	  block block ... block
//	    local.get 0
//	    br_table ...
//	  end                      start of the function
//	    ...
//	  end                      block 1
//	    ...
//
// To jump to another block, for example because of an if statement, the code sets the parameter
// and goes to the head of the loop. Only backward jumps need this detour. A forward jump, which
// is the more frequent kind, can branch directly out of all blocks that end before its target.

// jumpFinder follows a function's instructions and finds forward jumps.
type jumpFinder struct {
	openBlocks []byte         // opcodes of the blocks that enclose the current instruction, outermost first
	recent     [3]instruction // the previous instructions, latest last

	// These fields describe the function's jump table. Its blocks are numbered from the innermost, starting at 0.
	state        tableState
	loop         int      // the loop's index in openBlocks
	loopAt       int      // the loop's offset in the code
	blocks       int      // number of blocks between the loop and the table
	table        []uint64 // the target block for each value of local 0; valid only in the state tableSeen
	closedBlocks int      // number of the table's blocks that ended before the current instruction
	backJumps    int      // number of jumps that still use the loop's head
}

// A tableState is the progress in recognizing the jump table at the start of a function.
type tableState byte

const (
	tableUnseen tableState = iota // before the loop
	tableBlocks                   // inside the loop, before the table
	tableGet                      // after the instruction that reads the parameter
	tableSeen                     // after the table
	tableNone                     // this function has no jump table
)

// next processes the next instruction of the function src. If the instruction is a forward jump, next appends its
// replacement to list.
func (j *jumpFinder) next(in *instruction, src []byte, list []replacement) []replacement {
	j.findTable(in)

	switch in.op {
	case opBlock, opLoop, opIf:
		j.openBlocks = append(j.openBlocks, in.op)
	case opEnd:
		if n := len(j.openBlocks); n > 0 {
			j.openBlocks = j.openBlocks[:n-1]
			if j.state == tableSeen && j.closedBlocks < j.blocks && n-1 == j.loop+j.blocks-j.closedBlocks {
				j.closedBlocks++
			}
		}
	case opBr, opBrIf:
		if j.targetsLoop(uint64(in.arg)) {
			if direct, ok := j.forwardJump(in, src); ok {
				list = append(list, direct)
			} else {
				j.backJumps++
			}
		}
	case opBrTable:
		for _, d := range *in.table {
			if j.targetsLoop(d) {
				j.backJumps++
			}
		}
	}

	j.recent[0] = j.recent[1]
	j.recent[1] = j.recent[2]
	j.recent[2] = *in
	return list
}

// findTable advances j.state by one instruction.
func (j *jumpFinder) findTable(in *instruction) {
	const empty = blockEmpty - 0x80 // the reader decodes block types as signed numbers
	switch {
	case j.state == tableUnseen && in.op == opLoop && in.arg == empty:
		j.state = tableBlocks
		j.loop = len(j.openBlocks)
		j.loopAt = int(in.at)
	case j.state == tableUnseen && in.op != opLoop, j.state == tableSeen:
	case j.state == tableBlocks && in.op == opBlock && in.arg == empty:
		j.blocks++
	case j.state == tableBlocks && in.op == opLocalGet && in.arg == 0:
		j.state = tableGet
	case j.state == tableGet && in.op == opBrTable:
		j.state = tableSeen
		j.table = *in.table
		for _, d := range *in.table {
			if d >= uint64(j.blocks) {
				j.state = tableNone
			}
		}
	default:
		j.state = tableNone
	}
}

// targetsLoop reports whether a branch to this label goes to the head of the jump table's loop.
func (j *jumpFinder) targetsLoop(label uint64) bool {
	return j.state == tableSeen && label < uint64(len(j.openBlocks)) && len(j.openBlocks)-1-int(label) == j.loop
}

// forwardJump examines a branch back to the function's jump table. If the table would send it on to a later block,
// forwardJump returns a direct branch to that block.
func (j *jumpFinder) forwardJump(in *instruction, src []byte) (replacement, bool) {
	set := j.recent[2]
	number := j.recent[1]
	setsTarget := number.op == opI32Const && set.op == opLocalSet && set.arg == 0
	if in.op != opBr || !setsTarget {
		return replacement{}, false
	}

	to := j.table[min(uint64(uint32(number.arg)), uint64(len(j.table)-1))]
	if to < uint64(j.closedBlocks) { // the target lies before this instruction
		return replacement{}, false
	}

	direct := replacement{from: int(number.at), to: int(in.end), op: opBr}
	direct.label = len(j.openBlocks) - 1 - (j.loop + j.blocks - int(to))

	cond := j.recent[0]
	// An `if` that contains only the jump becomes a br_if. The branch then leaves one block fewer, so its label
	// decreases.
	opensIf := cond.op == opIf && cond.arg == blockEmpty-0x80
	endsIf := int(in.end) < len(src) && src[in.end] == opEnd
	if opensIf && endsIf {
		direct.from = int(cond.at)
		direct.to = int(in.end) + 1
		direct.op = opBrIf
		direct.label--
	}
	return direct, true
}

// finish turns the loop around the jump table into a plain block if no branch goes back to the table anymore.
func (j *jumpFinder) finish(list []replacement) {
	if j.state != tableSeen || j.backJumps > 0 {
		return
	}
	for i := range list {
		if list[i].from == j.loopAt {
			list[i].op = opBlock
		}
	}
}

// lastCallee returns the index of the function that the previous instruction called, or -1 if it was not a call. It
// skips the two instructions with which Go reloads the stack pointer after a call.
func (j *jumpFinder) lastCallee() int64 {
	switch r := &j.recent; {
	case r[2].op == opCall:
		return r[2].arg
	case r[0].op == opCall && r[1].op == opGlobalGet && r[2].op == opLocalSet:
		return r[0].arg
	}
	return -1
}
