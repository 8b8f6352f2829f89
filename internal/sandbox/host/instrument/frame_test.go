package instrument

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// stackFunction returns the WebAssembly code of a random function in the style of Go's compiler. The function stores
// and copies numbers and addresses in its stack frame, and calls two other functions.
//
// In Go's WebAssembly, a function returns 1 to unwind the stack for a goroutine switch. It is later called again, with
// an argument that selects the point at which to resume.
//
// The integer parameters are function indexes. `i` is the new function itself, `leaf` always returns normally, and
// `callee` may unwind the stack.
func stackFunction(r *rand.Rand, i, leaf, callee int) []byte {
	size := int64(r.IntN(5)+2) * 8
	calls := r.IntN(4)
	slot := func() uint64 { return uint64(r.Int64N(size/8)) * 8 }
	b := []byte{opGlobalGet, sp, opLocalSet, base, opBlock, blockEmpty, opLoop, blockEmpty}
	for range calls + 1 {
		b = append(b, opBlock, blockEmpty)
	}
	b = append(b, opLocalGet, 0, opBrTable, byte(calls+1), 0) // the resume points 0 and 1 are both the start
	for k := range calls + 1 {
		b = append(b, byte(k))
	}
	b = append(b, opEnd)

	// move appends code that adds to the stack pointer or subtracts from it.
	move := func(op byte, by int64) {
		b = appendS(append(b, opLocalGet, base, opI32Const), by)
		b = append(b, op, opLocalTee, base, opGlobalSet, sp)
	}
	// address appends code that computes the address of a random 8-byte word in the stack frame, as Go does for &x.
	address := func() {
		b = appendS(append(b, opLocalGet, base, opI64ExtendU, opI64Const), int64(slot()))
		b = append(b, opI64Add)
	}
	call := func(number int64, f int) {
		move(opI32Sub, 8)
		b = appendS(append(b, opLocalGet, base, opI64Const), int64(0x1000+i)<<16+number)
		b = append(b, opI64Store, 3, 0, opI32Const, 0, opCall, byte(f), opGlobalGet, sp, opLocalSet, base)
	}

	move(opI32Sub, size)
	for k := range calls + 1 {
		for range r.IntN(6) {
			switch r.IntN(6) {
			case 0: // store a number
				b = appendS(append(b, opLocalGet, base, opI64Const), r.Int64N(1000))
				b = appendU(append(b, opI64Store, 3), slot())
			case 1: // store an address
				b = append(b, opLocalGet, base)
				address()
				b = appendU(append(b, opI64Store, 3), slot())
			case 2: // store the sum of two words of the frame at a computed address
				address()
				b = appendU(append(b, opI32Wrap, opLocalGet, base, opI64Load, 3), slot())
				address()
				b = append(b, opI32Wrap, opI64Load, 3, 0, opI64Add, opI64Store, 3, 0)
			case 3: // store the stack pointer itself if a random word of the frame isn't 0
				b = appendU(append(b, opLocalGet, base, opI32Load, 2), slot())
				b = append(b, opIf, blockEmpty, opLocalGet, base, opLocalGet, base, opI64ExtendU)
				b = append(appendU(append(b, opI64Store, 3), slot()), opEnd)
			case 4:
				call(1, leaf)
				b = append(b, opDrop)
			default: // store the function's argument
				b = appendU(append(b, opLocalGet, base, opLocalGet, base, opI64Load, 3), uint64(size)+8)
				b = appendU(append(b, opI64Store, 3), slot())
			}
		}
		if k < calls {
			call(int64(k)+2, callee)
			b = append(b, opBrIf, byte(calls-k+1), opEnd)
		}
	}
	move(opI32Add, size)
	move(opI32Add, 8)
	return append(b, opI32Const, 0, opReturn, opEnd, opEnd, opI32Const, 1)
}

// Instrumenting must not change what a random function does to the memory and the stack pointer, even if the function
// is suspended and resumed as in a goroutine switch.
func TestFrameBehavesTheSame(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		s := program.clone()
		leaf := len(s.bodies) + 1
		callee := len(s.bodies) + 2
		i := len(s.bodies) + 3

		// main.callee returns 0 or 1, where 1 suspends its caller. It takes these results from a random list at the
		// address `coins`, and keeps its index into that list at address 0.
		s.names = append(s.names, "main.sp", "main.leaf", "main.callee", "main.frame")
		pop := []byte{opGlobalGet, sp, opI32Const, 8, opI32Add, opGlobalSet, sp}
		s.bodies = append(s.bodies, []byte{opGlobalGet, sp}, append(pop, opI32Const, 0), cat(pop,
			[]byte{opI32Const, 0, opI32Const, 0, opI32Load, 2, 0, opI32Const, 1, opI32Add, opI32Store, 2, 0},
			[]byte{opI32Const, 0, opI32Load, 2, 0, 0x2d, 0}, appendU(nil, coins), // i32.load8_u
		), stackFunction(r, i, leaf, callee))
		s.locals = []byte{1, 1, 0x7f}
		before := s.build()
		after, err := fromScratch(before, 16)
		if err != nil {
			t.Fatal(err)
		}

		flips := make([]byte, 8)
		for k := range flips {
			flips[k] = byte(r.IntN(2))
		}

		finalMemory := func(wasm []byte) []byte {
			m := load(t, wasm)
			m.Memory().Write(coins, flips)
			m.Memory().WriteUint64Le(512+8, 77) // the argument of main.frame, on Go's stack
			for number := uint64(0); ; {
				left, err := m.ExportedFunction("main.frame").Call(t.Context(), number)
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				stack, err := m.ExportedFunction("main.sp").Call(t.Context(), 0)
				if err != nil {
					t.Fatal(err)
				}
				if left[0] == 0 {
					m.Memory().WriteUint64Le(8, stack[0])
					b, _ := m.Memory().Read(0, 0x2000)
					return b
				}

				// The function was suspended. The low 16 bits of the last return address tell where to resume it.
				number, _ = m.Memory().ReadUint64Le(uint32(stack[0]) - 8)
				number &= 0xffff
			}
		}

		want := finalMemory(before)
		got := finalMemory(after)
		if !bytes.Equal(got, want) {
			t.Fatalf("seed %d: the memory differs", seed)
		}
		if bytes.Contains(after, []byte{opGlobalGet, sp, opLocalSet, base}) {
			t.Fatalf("seed %d: the function is unchanged", seed)
		}
	}
}
