package amd64

// The command fastwazero adds this file to wazero's amd64 backend. In this file, a trap is a short, rarely executed
// piece of code that ends the program, panics, or grows the stack. wazero emits it inline, after a conditional jump
// that normally skips it.

// moveTraps moves all traps to the end of the function. A module has thousands of them. If they stayed inline, they
// would fill the processor's caches with code that hardly ever runs.
func (m *machine) moveTraps() {
	blocks := m.orderedSSABlockLabelPos
	if len(blocks) == 0 {
		return
	}

	// Treat all blocks as one list, because a trap can be a separate block. Each block begins with a no-op, which now
	// carries the block's label.
	for _, b := range blocks {
		if l := ssaBlockLabel(b.sb); l != labelReturn {
			b.begin.asNop0WithLabel(l)
		}
	}
	first := blocks[0].begin
	last := first
	for ; last.next != nil; last = last.next {
		last.next.prev = last
	}

	// Move each trap to the end, and invert the jump that skipped it so that it leads to the trap.
	end := last
	for jump := last; jump != first; jump = jump.prev { // backwards, because a trap can contain others
		if jump.kind != jmpIf || jump.op1.kind != operandKindLabel {
			continue
		}
		trap := trapBefore(jump.op1.label(), jump.next)
		if trap == nil {
			continue
		}

		begin, l := m.allocateBrTarget()
		linkInstr(linkInstr(end, begin), jump.next)
		linkInstr(jump, trap.next)
		end, trap.next = trap, nil
		jump.asJmpIf(cond(jump.u1).invert(), newOperandLabel(l))
	}

	// Remove jumps that skipped a trap and now lead to the next instruction.
	for i := first; i != nil; i = i.next {
		if i.kind == jmp && i.op1.kind == operandKindLabel && isAt(i.next, i.op1.label()) {
			linkInstr(i.prev, i.next)
		}
	}

	blocks[0].end = end
	m.orderedSSABlockLabelPos = blocks[:1]
}

// trapBefore returns the last instruction of a trap that begins at i and ends just before the label l. It returns nil
// if the code is not a trap, or is longer than 40 instructions.
func trapBefore(l label, i *instruction) *instruction {
	for n := 0; n < 40 && i != nil && !isAt(i, l); n, i = n+1, i.next {
		switch i.kind {
		case exitSequence:
		case jmp:
			// A jump ends a trap only if it directly follows one of two calls. The call that grows the stack is the
			// only indirect call without a signature. Go's nil pointer panic is a direct call whose result isn't used.
			if grows := i.prev.kind == callIndirect && i.prev.u2 == 0; !grows && i.prev.kind != call {
				return nil
			}
		case jmpTableIsland, ret, tailCall, tailCallIndirect:
			return nil
		default:
			continue
		}
		if isAt(i.next, l) {
			return i
		}
		return nil
	}
	return nil
}

// isAt reports whether the label l is on one of the no-ops that start at i. It returns false for label 0, the
// function's start, to which no jump leads.
func isAt(i *instruction, l label) bool {
	for ; i != nil && i.kind == nop0 && l != 0; i = i.next {
		if i.nop0Label() == l {
			return true
		}
	}
	return false
}
