package backend

import (
	"math/rand/v2"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// The command fastwazero adds this file to wazero, so that functions that differ only in addresses can share machine
// code. A hole is a constant that is filled in after compiling. Until then, a placeholder value replaces it.
//
// The compiler can't optimize anything based on a placeholder: the value is too large for an immediate operand, it is
// neither zero nor a shift by zero, and an i64 becomes an address only through a register. So bounds checks test the
// value that is filled in.

const (
	// MaxHoles limits the number of holes in a function.
	MaxHoles = 1 << 15
	// FirstHole+n is the FuncRef that marks a relocation as hole n. It can't collide with a real function, because no
	// module has that many.
	FirstHole ssa.FuncRef = 1 << 31
)

// tag is the upper 48 bits of all placeholders. It is random, so that no module can contain one. It never
// reaches the machine code.
var tag = rand.Uint64()>>18 | 1<<46

// Placeholder returns the constant that stands for hole n.
func Placeholder(n int) int64 { return int64(tag<<16) | int64(n)<<1 | 1 }

// Hole reports whether a constant is a placeholder, and returns the FuncRef for its relocation.
func Hole(constant uint64) (ssa.FuncRef, bool) {
	return FirstHole + ssa.FuncRef(uint16(constant)>>1), constant>>16 == tag
}
