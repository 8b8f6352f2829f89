package instrument

import "fmt"

// A reader decodes the WebAssembly binary format. After an error it returns zeros and keeps the first error, so
// callers can check once at the end.
type reader struct {
	b   []byte
	pos int // at most len(b), and equal to it after an error
	err error
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("byte %d: %s", r.pos, fmt.Sprintf(format, args...))
	}
	r.pos = len(r.b)
}

func (r *reader) left() int { return len(r.b) - r.pos }

func (r *reader) byte() byte {
	if r.pos >= len(r.b) {
		r.fail("truncated")
		return 0
	}
	r.pos++
	return r.b[r.pos-1]
}

func (r *reader) bytes(n uint64) []byte {
	if n > uint64(r.left()) {
		r.fail("want %d more bytes, have %d", n, r.left())
		return nil
	}
	r.pos += int(n)
	return r.b[r.pos-int(n) : r.pos]
}

// u32 reads an unsigned LEB128 of at most 32 bits.
func (r *reader) u32() uint64 {
	var v uint64
	for s := 0; s < 35; s += 7 {
		c := r.byte()
		v |= uint64(c&0x7f) << s
		if c < 0x80 {
			if v >= 1<<32 {
				break
			}
			return v
		}
	}
	r.fail("number exceeds 32 bits")
	return 0
}

// An instruction is a decoded WebAssembly instruction.
type instruction struct {
	op      byte
	at, end int32     // the half-open range [at, end) of offsets in the reader's bytes
	arg     int64     // the immediate operand: a label, an index, a constant, or the offset of a load or store
	table   *[]uint64 // the labels of opBrTable, the default last; nil for other instructions
}

// isBulk reports whether the instruction is memory.copy or memory.fill.
func (in *instruction) isBulk() bool { return in.op == opPrefix && in.arg >= opMemoryCopy }

// instruction decodes the next instruction. It fails for instructions that Go does not use.
func (r *reader) instruction(in *instruction) {
	*in = instruction{at: int32(r.pos)}
	in.op = r.byte()
	switch op := in.op; {
	case op == opBlock || op == opLoop || op == opIf:
		in.arg = r.s33()
	case op == opCallInd:
		in.arg = int64(r.u32())
		r.skip()
	case op == opBrTable:
		in.table = new([]uint64)
		for n := r.u32() + 1; n > 0 && r.err == nil; n-- {
			*in.table = append(*in.table, r.u32())
		}
	case op == opBr, op == opBrIf, op == opCall, op >= opLocalGet && op <= opGlobalSet:
		in.arg = int64(r.u32())
	case op == opI32Const:
		in.arg = r.s32()
	case op == opI64Const:
		in.arg = r.signed(64)
	case op >= opI32Load && op <= opI64Store32:
		r.skip()
		in.arg = int64(r.u32())
	case op == opMemorySize || op == opMemoryGrow:
		r.byte()
	case op == opF32Const:
		r.bytes(4)
	case op == opF64Const:
		r.bytes(8)
	case op == opPrefix:
		in.arg = int64(r.u32())
		switch {
		case in.arg <= 7: // saturating conversions
		case in.arg == opMemoryCopy:
			r.bytes(2)
		case in.arg == opMemoryFill:
			r.byte()
		default:
			r.fail("Go does not use instruction fc %d", in.arg)
		}
	case op <= opNop, op == opElse, op == opEnd, op == opReturn, op == opDrop, op == opSelect,
		op >= opI32Eqz && op <= opI64Extend32: // these have no immediate operands
	default:
		r.fail("Go does not use instruction %#x", op)
	}
	in.end = int32(r.pos)
}

// s32 reads a signed LEB128 of at most 32 bits.
func (r *reader) s32() int64 { return r.signed(32) }

// s33 reads a block type, a signed LEB128 of at most 33 bits.
func (r *reader) s33() int64 { return r.signed(33) }

func (r *reader) signed(bits int) int64 {
	var v int64
	maxBytes := (bits + 6) / 7 // each byte holds 7 bits of the number
	for s := 0; s < 7*maxBytes; s += 7 {
		c := r.byte()
		v |= int64(c&0x7f) << s
		if c < 0x80 {
			if c&0x40 != 0 {
				v |= -1 << (s + 7)
			}
			if over := 64 - bits; v<<over>>over != v { // v overflows the given number of bits
				break
			}
			return v
		}
	}
	r.fail("number exceeds %d bits", bits)
	return 0
}

// skip skips a LEB128 of at most 64 bits.
func (r *reader) skip() {
	for range 10 {
		if r.byte() < 0x80 {
			return
		}
	}
	r.fail("number exceeds 64 bits")
}

func (r *reader) name() string { return string(r.bytes(r.u32())) }

// appendU appends v as an unsigned LEB128, WebAssembly's variable-length encoding of integers.
func appendU(b []byte, v uint64) []byte {
	for v >= 0x80 {
		b = append(b, byte(v)|0x80)
		v >>= 7
	}
	return append(b, byte(v))
}

// appendS appends v as a signed LEB128.
func appendS(b []byte, v int64) []byte {
	for {
		c := byte(v & 0x7f)
		v >>= 7
		// Bit 6 of the last byte is the sign, so the number ends when all remaining bits equal that bit.
		if sign := -int64(c >> 6); v == sign {
			return append(b, c)
		}
		b = append(b, c|0x80)
	}
}
