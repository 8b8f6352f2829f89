package compare

import (
	"fmt"
	"strings"
)

// terms lists the left sides of conditions such as x&y > 0. A compiler may merge each of these operations with the
// comparison. WIDE is a placeholder for a large constant that depends on the integer type. The other constants fit
// into every type.
var terms = []string{
	"x&y", "x|y", "x^y", "x&^y", "x-y", "x&(1<<uint(y&7))", "x&WIDE", "x&(WIDE-16)", "x+WIDE",
	"x<<(uint(y)&31)", "x>>3", "(x+WIDE)/(y|1)",
}

// branches lists statements in which %s stands for a condition. Go compiles each of them to a different pattern of
// jumps.
var branches = []string{
	"if %s { hash += 3 }; see(uint64(x))",
	"for i := 0; i < 2; i++ { if %s { continue }; hash++ }; see(0)",
	"see(0); if %s { hash++; return }; hash += 2",
	"if x != 123 && %s || y == 77 { hash++ }; see(0)",
}

// Conditions returns a program that evaluates conditions such as x&y > 0 for the given integer type. It combines every
// expression in the list `terms` with every comparison operator and every kind of branch. limit is the right side of
// the comparison: "0", "y", or "WIDE" for a large constant.
func Conditions(integer, limit string) Program {
	wide := map[int]string{8: "0x40", 16: "0x4000", 32: "0x10000", 64: "0x40000000"}[width(integer)]
	var bodies []string
	for _, term := range terms {
		for _, op := range comparisons {
			condition := strings.ReplaceAll(term+" "+op+" "+limit, "WIDE", wide)
			for _, branch := range branches {
				bodies = append(bodies, fmt.Sprintf("x, y := %s(a), %[1]s(b); _ = y; ", integer)+fmt.Sprintf(branch, condition))
			}
		}
	}
	return newProgram("conditions "+integer+" "+strings.ToLower(limit), 2, bodies)
}

// width returns the size of an integer type in bits. int, uint and uintptr have 64 bits in WebAssembly and on every
// platform that raftlab supports.
func width(integer string) int {
	for _, bits := range []int{8, 16, 32} {
		if strings.HasSuffix(integer, fmt.Sprint(bits)) {
			return bits
		}
	}
	return 64
}
