package compare

// This file contains the boilerplate that all generated programs share. A generated program consists of cases. A case
// is a small function that computes with two integers, and produces one line of output.

import (
	"fmt"
	"strings"
)

// Integers lists Go's integer types.
var Integers = []string{"int", "int8", "int16", "int32", "int64", "uint", "uint8", "uint16", "uint32", "uint64", "uintptr"}

var comparisons = []string{"<", "<=", ">", ">=", "==", "!="}

// casesSource is the fixed part of a generated program. It calls each generated function (case) with many pairs of
// arguments. A case reports its results by calling see(v), and the program prints a hash of these results. All panics
// have the same hash, because Go doesn't specify which of two panics in one expression happens first.
const casesSource = `package cases

import (
	"fmt"
	"math/bits"
	"time"
)

var _ = bits.Len

var values = []int64{
	0, 1, 2, 5, -1, -2, 127, 128, -129, 255, 32768, 65536, 65537, 1<<31 - 1, 1 << 31, 1 << 32,
	1<<63 - 1, -1 << 63, 0x123456789abcdef,
}

var hash uint64

func see(v uint64) {
	hash = (hash^v)*0x9e3779b97f4a7c15 + 1
	hash ^= hash >> 29
}

func caught() {
	if recover() != nil {
		see(0xdead)
	}
}

func try(f func(a, b int64), a, b int64) {
	defer caught()
	f(a, b)
}

type number interface {
	int | int8 | int16 | int32 | int64 | uint | uint8 | uint16 | uint32 | uint64 | uintptr
}

//go:noinline
func same[T number](v T) T { return v }

func pick[T number](first bool, v, w T) T {
	if first {
		return v
	}
	return w
}

func upTo(n int) func(func(int) bool) {
	return func(yield func(int) bool) {
		for i := 0; i < n && yield(i); i++ {
		}
	}
}

func Main() {
	for n, f := range cases {
		hash = 0
		for i := 0; i < len(values)*len(values); i += stride {
			try(f, values[i/len(values)], values[i%len(values)])
		}
		fmt.Printf("case %d: %016x\n", n, hash)
		time.Sleep(time.Microsecond) // the next case gets a new step, with new fuel
	}
}
`

// newProgram returns a program with one function for each of the given bodies. A body can use the parameters a and b,
// of type int64. A stride above 1 saves time by skipping inputs: with stride 2, the program tries every second pair of
// arguments.
func newProgram(name string, stride int, bodies []string) Program {
	var functions, names strings.Builder
	for i, body := range bodies {
		fmt.Fprintf(&functions, "\nfunc case%d(a, b int64) {\n%s\n}\n", i, body)
		fmt.Fprintf(&names, "\tcase%d,\n", i)
	}
	table := fmt.Sprintf("\nconst stride = %d\n\nvar cases = []func(a, b int64){\n%s}\n", stride, &names)
	return Program{Name: name, Cases: bodies, Files: map[string]string{"cases.go": casesSource + table + functions.String()}}
}
