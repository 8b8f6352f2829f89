package amd64

import (
	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// encodeHole emits "mov dst, imm32" for a hole, a constant that is filled in after compiling. A relocation records the
// position of the constant. The instruction clears the upper half of the register.
func encodeHole(c backend.Compiler, dst regEnc, hole ssa.FuncRef) {
	if dst.rexBit() > 0 {
		c.EmitByte(rexEncodingDefault | 0x1)
	}
	c.EmitByte(0xb8 | dst.encoding())
	c.AddRelocationInfo(hole, false)
	c.Emit4Bytes(0)
}
