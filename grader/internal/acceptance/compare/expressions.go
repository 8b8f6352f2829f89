package compare

import (
	"fmt"
	"strings"
)

// This file generates random Go expressions as source text. They have no side effects except for panics, because Go
// doesn't fully specify the order of evaluation. Each expression contains a variable, because the compiler rejects
// constant expressions that overflow.
//
// The generated code can use a slice s, a map m, and two helper functions: same(v) returns v but isn't inlined, and
// pick(cond, v, w) returns v if cond is true, and w otherwise.

// operand returns a variable, field or element, converted to the type t.
func (g *generator) operand(t string) string {
	v := oneOf(g, g.variables)
	if v.integer == t {
		return v.name
	}
	return fmt.Sprintf("%s(%s)", t, v.name)
}

// constant returns a constant of type t. Most are small, or next to a power of two.
func (g *generator) constant(t string) string {
	var v uint64
	switch g.IntN(4) {
	case 0:
		v = g.Uint64N(4)
	case 1:
		v = -g.Uint64N(4)
	case 2:
		v = 1<<g.IntN(width(t)) + g.Uint64N(3) - 1
	case 3:
		v = g.Uint64()
	}

	// Truncate v to the width of t.
	unused := 64 - width(t)
	if strings.HasPrefix(t, "u") {
		return fmt.Sprintf("%s(%d)", t, v<<unused>>unused)
	}
	return fmt.Sprintf("%s(%d)", t, int64(v)<<unused>>unused)
}

// expression returns an expression of type t with at most depth levels of operators.
func (g *generator) expression(t string, depth int) string {
	if depth == 0 {
		return g.operand(t)
	}

	sub := func(t string) string { return g.expression(t, g.IntN(depth)) }
	op := oneOf(g, []string{"+", "-", "*", "&", "&", "|", "^", "&^"})
	switch g.IntN(16) {
	case 0, 1, 2, 3:
		return fmt.Sprintf("(%s %s %s)", sub(t), op, sub(t))
	case 4, 5:
		return fmt.Sprintf("(%s %s %s)", sub(t), op, g.constant(t))
	case 6:
		return fmt.Sprintf("(%s %s %s)", g.constant(t), op, sub(t))
	case 7:
		return fmt.Sprintf("(%s %s %s)", sub(t), oneOf(g, []string{"/", "%"}), g.divisor(t))
	case 8, 9:
		return fmt.Sprintf("(%s %s %s)", sub(t), oneOf(g, []string{"<<", ">>"}), g.shiftCount())
	case 10:
		return fmt.Sprintf("(%s & (%s(1) << (%s & 63)))", sub(t), t, g.operand("uint"))
	case 11:
		return fmt.Sprintf("%s(%s)", t, g.expression(oneOf(g, Integers), depth-1))
	case 12:
		return fmt.Sprintf("%s(%s)", oneOf(g, []string{"-", "^", "same"}), sub(t))
	case 13:
		if g.IntN(2) == 0 {
			return fmt.Sprintf("pick(%s, %s, %s)", g.condition(depth-1), sub(t), sub(t))
		}
		return fmt.Sprintf("%s(%s, %s)", oneOf(g, []string{"min", "max"}), sub(t), sub(t))
	case 14:
		return fmt.Sprintf("%s(%s)", t, g.bitFunction(sub))
	}
	return fmt.Sprintf("%s(%s)", t, oneOf(g, []string{"len(s)", "len(m)", "m[" + g.key() + "]", "s[" + g.index() + "]"}))
}

// bitFunction returns a call of a function in math/bits. sub generates an argument of a given type.
func (g *generator) bitFunction(sub func(t string) string) string {
	bits := oneOf(g, []string{"8", "16", "32", "64"})
	name := oneOf(g, []string{"OnesCount", "LeadingZeros", "TrailingZeros", "Len", "Reverse", "RotateLeft"})
	if name == "RotateLeft" {
		return fmt.Sprintf("bits.RotateLeft%s(%s, %s)", bits, sub("uint"+bits), sub("int"))
	}
	return fmt.Sprintf("bits.%s%s(%s)", name, bits, sub("uint"+bits))
}

// A panic skips the rest of a generated function. The following methods therefore usually generate a safe divisor,
// shift count or index, and only rarely a value that can panic.

func (g *generator) divisor(t string) string {
	switch g.IntN(8) {
	case 0:
		return g.operand(t)
	case 1, 2, 3:
		return fmt.Sprintf("(%s | 1)", g.operand(t))
	}
	return fmt.Sprintf("(%s | %d)", g.constant(t), 1<<g.IntN(3))
}

func (g *generator) shiftCount() string {
	switch g.IntN(12) {
	case 0:
		return g.operand("int8")
	case 1, 2, 3:
		return g.operand(oneOf(g, []string{"uint8", "uint16", "uint32", "uint64"}))
	case 4, 5, 6:
		return fmt.Sprintf("(%s & %d)", g.operand(oneOf(g, Integers)), oneOf(g, []int{7, 15, 31, 63, 127}))
	}
	return fmt.Sprint(g.IntN(66))
}

func (g *generator) index() string {
	if g.IntN(8) == 0 {
		return g.operand(oneOf(g, Integers)) + " % 5"
	}
	return g.operand("uint") + " % uint(len(s))"
}

func (g *generator) key() string { return g.operand(g.keyType) }

// condition returns a boolean expression.
func (g *generator) condition(depth int) string {
	t := g.integer()
	op := oneOf(g, comparisons)
	left := g.expression(t, min(depth, 1+g.IntN(2)))
	switch n := g.IntN(10); {
	case n < 2 && depth > 0:
		return fmt.Sprintf("(%s %s !(%s))", g.condition(depth-1), oneOf(g, []string{"&&", "||"}), g.condition(depth-1))
	case n < 4:
		return fmt.Sprintf("%s %s 0", left, op)
	case n == 4:
		return fmt.Sprintf("0 %s %s", op, left)
	case n == 5:
		return fmt.Sprintf("%s %s %s", left, op, g.constant(t))
	case n == 6:
		return fmt.Sprintf("float64(%s) %s float64(%s)", left, op, g.operand(g.integer()))
	}
	return fmt.Sprintf("%s %s %s", left, op, g.expression(t, g.IntN(depth+1)))
}
