package wazevo

// The command fastwazero adds this file to wazero, for the function cache in functions.go.

import (
	"encoding/binary"
	"runtime"
	"slices"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/leb128"
	"github.com/tetratelabs/wazero/internal/wasm"
)

// A template is a function's WebAssembly code without the numbers that Go's linker assigns: addresses and the indexes
// of callees. One new string or function changes these numbers all over a program. Functions with equal templates
// share their machine code.
type template struct {
	text    []byte // the function's body, with callMark for each call and holeMark for each address
	holes   []hole
	callees []ssa.FuncRef // in the order of their first calls
}

// A hole is the operand of an i64.const that may be an address.
type hole struct {
	from, to int // byte offsets in the function's body; to is exclusive
	value    uint32
}

// Marks that replace instructions in template.text. They can't be confused with real opcodes, because skipOperands
// rejects these values.
const (
	callMark = 0xfe // followed by the index in callees, and the callee's type
	holeMark = 0xff
)

// maxCallees limits the length of template.callees, which is searched linearly.
const maxCallees = 1 << 10

// newTemplate returns the template of a function body that wazero already validated. It returns nil if the body
// contains instructions that Go doesn't use, or too many holes or callees.
func newTemplate(m *wasm.Module, body []byte) *template {
	t := &template{text: make([]byte, 0, len(body))}
	copied := 0
	for at, end := 0, 0; at < len(body); at = end {
		if end = skipOperands(body, at); end < 0 || len(t.holes) == backend.MaxHoles || len(t.callees) == maxCallees {
			return nil
		}

		switch body[at] {
		case wasm.OpcodeI64Const:
			if v, _, _ := leb128.LoadInt64(body[at+1:]); v >= 1<<16 && v < 1<<31 && runtime.GOARCH == "amd64" {
				t.holes = append(t.holes, hole{at + 1, end, uint32(v)})
				t.text, copied = append(append(t.text, body[copied:at]...), holeMark), end
			}
		case wasm.OpcodeCall:
			if callee, _, _ := leb128.LoadUint32(body[at+1:]); callee >= m.ImportFunctionCount {
				t.text, copied = append(append(t.text, body[copied:at]...), callMark), end
				t.text = binary.AppendUvarint(t.text, uint64(t.number(ssa.FuncRef(callee))))
				t.text = binary.AppendUvarint(t.text, uint64(m.FunctionSection[callee-m.ImportFunctionCount]))
			}
		}
	}
	t.text = append(t.text, body[copied:]...)
	return t
}

// number returns the index of a function in callees, and adds it if necessary.
func (t *template) number(callee ssa.FuncRef) int {
	if i := slices.Index(t.callees, callee); i >= 0 {
		return i
	}
	t.callees = append(t.callees, callee)
	return len(t.callees) - 1
}

// skipOperands returns the end of the instruction at an offset, or -1 if Go doesn't use that instruction.
func skipOperands(body []byte, at int) int {
	// numbers counts the instruction's LEB128 operands.
	op, numbers := body[at], 0
	switch at++; {
	case op >= wasm.OpcodeLocalGet && op <= wasm.OpcodeGlobalSet, op >= wasm.OpcodeMemorySize && op <= wasm.OpcodeI64Const,
		op == wasm.OpcodeBr, op == wasm.OpcodeBrIf, op == wasm.OpcodeCall:
		numbers = 1
	case op >= wasm.OpcodeI32Eqz && op <= wasm.OpcodeI64Extend32S, op <= wasm.OpcodeNop, op == wasm.OpcodeElse,
		op == wasm.OpcodeEnd, op == wasm.OpcodeReturn, op == wasm.OpcodeDrop, op == wasm.OpcodeSelect:
	case op >= wasm.OpcodeI32Load && op <= wasm.OpcodeI64Store32, op == wasm.OpcodeCallIndirect:
		numbers = 2
	case op >= wasm.OpcodeBlock && op <= wasm.OpcodeIf && (body[at] == 0x40 || (body[at] >= 0x7c && body[at] <= 0x7f)):
		numbers = 1 // the block type, which is empty or numeric
	case op == wasm.OpcodeBrTable:
		n, _, _ := leb128.LoadUint32(body[at:])
		numbers = int(n) + 2
	case op == wasm.OpcodeF32Const:
		at += 4
	case op == wasm.OpcodeF64Const:
		at += 8
	case op == wasm.OpcodeMiscPrefix && body[at] <= wasm.OpcodeMiscI64TruncSatF64U:
		numbers = 1
	case op == wasm.OpcodeMiscPrefix && body[at] == wasm.OpcodeMiscMemoryFill:
		numbers = 2
	case op == wasm.OpcodeMiscPrefix && body[at] == wasm.OpcodeMiscMemoryCopy:
		numbers = 3
	default:
		return -1
	}

	for ; numbers > 0; at++ {
		if body[at] < 0x80 {
			numbers--
		}
	}
	return at
}

// compile compiles body with placeholders in its holes. In the result, the relocations of calls hold indexes into
// t.callees instead of function indexes.
func (t *template) compile(body []byte, compile compileFunc) (*function, error) {
	var b []byte
	copied := 0
	for i, h := range t.holes {
		b, copied = append(append(b, body[copied:h.from]...), leb128.EncodeInt64(backend.Placeholder(i))...), h.to
	}

	code, rels, err := compile(append(b, body[copied:]...))
	f := &function{code, slices.Clone(rels)}
	for i, r := range f.rels {
		if r.FuncRef < backend.FirstHole {
			f.rels[i].FuncRef = ssa.FuncRef(t.number(r.FuncRef))
		}
	}
	return f, err
}

// fill returns a copy of the machine code f with t's addresses filled in, and the relocations for t's callees. f must
// be compiled from an equal template.
func (t *template) fill(f *function) (code []byte, calls []backend.RelocationInfo) {
	code = slices.Clone(f.body)
	for _, r := range f.rels {
		if r.FuncRef >= backend.FirstHole {
			binary.LittleEndian.PutUint32(code[r.Offset:], t.holes[r.FuncRef-backend.FirstHole].value)
		} else {
			r.FuncRef = t.callees[r.FuncRef]
			calls = append(calls, r)
		}
	}
	return code, calls
}
