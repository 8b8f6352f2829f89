package amd64

import (
	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// encodeHole emits a move of 32 bits that are filled in later. It clears the upper half of the register.
func encodeHole(c backend.Compiler, dst regEnc, hole ssa.FuncRef) {
	if dst.rexBit() > 0 {
		c.EmitByte(rexEncodingDefault | 0x1)
	}
	c.EmitByte(0xb8 | dst.encoding())
	c.AddRelocationInfo(hole, false)
	c.Emit4Bytes(0)
}
