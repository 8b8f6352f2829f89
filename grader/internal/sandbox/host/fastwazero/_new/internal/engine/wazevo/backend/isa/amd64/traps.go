package amd64

// moveTraps moves code that ends the program or grows its stack to the end of the function. There
// are thousands of such places. Between the other instructions, they would fill the processor's
// caches with code that never runs.
func (m *machine) moveTraps() {
	blocks := m.orderedSSABlockLabelPos
	if len(blocks) == 0 {
		return
	}
	// Join all blocks, because a trap can be a separate block. Blocks begin with an empty
	// instruction, which keeps their labels.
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
	// Jumps over traps now lead to the next instruction.
	for i := first; i != nil; i = i.next {
		if i.kind == jmp && i.op1.kind == operandKindLabel && isAt(i.next, i.op1.label()) {
			linkInstr(i.prev, i.next)
		}
	}
	blocks[0].end = end
	m.orderedSSABlockLabelPos = blocks[:1]
}

// trapBefore returns the last instruction of a trap that begins at i and ends just before the label.
// It returns nil if something else is there, or if it is long.
func trapBefore(l label, i *instruction) *instruction {
	for n := 0; n < 40 && i != nil && !isAt(i, l); n, i = n+1, i.next {
		switch i.kind {
		case exitSequence:
		case jmp:
			// Behind the call that grows the stack, the only one without a signature. Or behind a call
			// whose result isn't used, which is Go's panic for nil pointers.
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

// isAt reports whether a label belongs to the code at i. No jump leads to label 0, the function's start.
func isAt(i *instruction, l label) bool {
	for ; i != nil && i.kind == nop0 && l != 0; i = i.next {
		if i.nop0Label() == l {
			return true
		}
	}
	return false
}
