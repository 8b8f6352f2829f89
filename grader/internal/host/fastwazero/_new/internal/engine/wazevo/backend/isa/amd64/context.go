package amd64

import (
	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend/regalloc"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
)

// contextReg holds the execution context, which is the same for all functions on a stack. The
// register is never allocated, and calls into Go preserve it. So a check doesn't have to load the
// context for its trap, and all checks of a function can share their traps.
var contextReg = r14VReg

// keepContext appends the part of a prologue that sets contextReg from the first argument.
func (m *machine) keepContext(cur *instruction) *instruction {
	return linkInstr(cur, m.allocateInstr().asMovRR(raxVReg, contextReg, true))
}

// orContext returns contextReg if v is the execution context, and otherwise reg.
func (m *machine) orContext(v ssa.Value, reg regalloc.VReg) regalloc.VReg {
	if v == m.c.SSABuilder().EntryBlock().Param(0) {
		return contextReg
	}
	return reg
}

// A sharedTrap ends the program for all checks of a function that have its code.
type sharedTrap struct {
	code  wazevoapi.ExitCode
	begin *instruction
}

// lowerCheck replaces lowerExitIfTrueWithCode. It emits the same comparison.
func (m *machine) lowerCheck(check *ssa.Instruction) {
	_, condition, code := check.ExitIfTrueWithCodeData()
	def := m.c.ValueDefinition(condition)
	if !m.c.MatchInstr(def, ssa.OpcodeIcmp) {
		panic("a check must follow its comparison")
	}
	def.Instr.MarkLowered()
	x, y, c := def.Instr.IcmpData()
	if xd, yd := m.c.ValueDefinition(x), m.c.ValueDefinition(y); !m.tryLowerBandToFlag(xd, yd) {
		m.lowerIcmpToFlag(xd, yd, x.Type() == ssa.TypeI64)
	}
	m.insert(m.allocateInstr().asJmpIf(condFromSSAIntCmpCond(c), newOperandLabel(m.trapLabel(code))))
}

func (m *machine) trapLabel(code wazevoapi.ExitCode) label {
	for _, t := range m.traps {
		if t.code == code {
			return t.begin.nop0Label()
		}
	}
	begin, l := m.allocateBrTarget()
	m.traps = append(m.traps, sharedTrap{code, begin})
	return l
}

// appendTraps appends the shared traps to a function, and returns its new last instruction.
func (m *machine) appendTraps(end *instruction) *instruction {
	for _, t := range m.traps {
		m.pendingInstructions = append(m.pendingInstructions[:0], t.begin)
		m.lowerExitWithCode(contextReg, t.code)
		for _, i := range m.pendingInstructions {
			end = linkInstr(end, i)
		}
	}
	m.pendingInstructions = m.pendingInstructions[:0]
	return end
}
