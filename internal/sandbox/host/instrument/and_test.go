package instrument

import (
	"math"
	"testing"

	"github.com/tetratelabs/wazero"
)

// wazero compiles some comparisons between x&mask and 0 wrongly, and the function Module works around that. For each
// comparison operator, this test builds a function like "if x&mask > 0 { return 1 }; return 0". After the workaround,
// the compiled function must give the same result as the original does in the interpreter.
func TestComparisonOfAndWithZero(t *testing.T) {
	const comparisons = 10 // from eq to ge_u
	const opI64ExtendS, opI64Eq = 0xac, 0x51
	widths := []struct {
		name          string
		and, zero     []byte
		equal, locals byte // the opcode of eq, and the type code of the local variable
	}{
		{"i32", []byte{opLocalGet, 0, opGlobalGet, sp, opI32Const, 1, opI32Sub, opLocalGet, 0, opI32Add, opI32And},
			[]byte{opI32Const, 0}, opI32Eq, 0x7f},
		{"i64", []byte{opLocalGet, 0, opI64ExtendS, opLocalGet, 0, opI64ExtendS, opI64Const, 3, opI64Add, opI64And},
			[]byte{opI64Const, 0}, opI64Eq, 0x7e},
	}
	for _, w := range widths {
		stored := cat(w.and, []byte{opLocalSet, 1})
		for shape, operands := range map[string][]byte{
			"and first":          cat(w.and, w.zero),
			"zero first":         cat(w.zero, w.and),
			"stored, and first":  cat(stored, []byte{opLocalGet, 1}, w.zero),
			"stored, zero first": cat(stored, w.zero, []byte{opLocalGet, 1}),
		} {
			for op := w.equal; op < w.equal+comparisons; op++ {
				s := program.clone()
				s.names = append(s.names, "main.compare")
				s.bodies = append(s.bodies, cat(operands, []byte{op, opIf, blockEmpty, opI32Const, 1, opReturn, opEnd, opI32Const, 0}))
				s.locals = []byte{1, 1, w.locals}
				wasm, err := fromScratch(s.build(), 16)
				if err != nil {
					t.Fatal(err)
				}

				r := wazero.NewRuntime(t.Context())
				compiled, err := r.Instantiate(t.Context(), wasm)
				if err != nil {
					t.Fatal(err)
				}
				interpreted := load(t, s.build())
				for _, x := range []int32{0, 1, 5, -1, -1000, math.MinInt32} {
					got, err := compiled.ExportedFunction("main.compare").Call(t.Context(), uint64(uint32(x)))
					if err != nil {
						t.Fatal(err)
					}
					want, err := interpreted.ExportedFunction("main.compare").Call(t.Context(), uint64(uint32(x)))
					if err != nil {
						t.Fatal(err)
					}
					if got[0] != want[0] {
						t.Errorf("%s, %s, instruction %#x, x = %d: got %d, want %d", w.name, shape, op, x, got[0], want[0])
					}
				}
				r.Close(t.Context())
			}
		}
	}
}
