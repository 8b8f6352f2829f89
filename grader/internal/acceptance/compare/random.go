package compare

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Random returns a program with n random functions (cases). The same seed gives the same program. The Go specification
// fully determines the output: nothing depends on the iteration order of a map or on the capacity that append chooses.
func Random(seed uint64, n int) Program {
	bodies := make([]string, n)
	for i := range bodies {
		g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(i)))}
		bodies[i] = g.body()
	}
	// To save time, the program calls each function with only every 11th pair of test arguments.
	return newProgram(fmt.Sprint("random ", seed), 11, bodies)
}

// A generator produces the source code of one random function. The function works on a slice s, a map m and some
// integer variables. It reports each result v by calling a helper, see(v), which is defined in the text casesSource.
type generator struct {
	*rand.Rand
	variables         []variable
	elemType, keyType string // the element type of s and m, and the key type of m
	labels            int    // the number of loop labels generated so far
}

// A variable is an assignable expression, such as "x" or "p.f", with the name of its integer type.
type variable struct{ name, integer string }

func oneOf[T any](g *generator, list []T) T { return list[g.IntN(len(list))] }

// integer returns the name of an integer type, taken from a randomly chosen variable.
func (g *generator) integer() string { return oneOf(g, g.variables).integer }

// body returns the whole function body: declarations, random statements, and code that hashes the final values.
func (g *generator) body() string {
	t := oneOf(g, Integers)
	u := oneOf(g, Integers)
	g.elemType = oneOf(g, []string{t, u})
	g.keyType = oneOf(g, Integers)
	lines := []string{
		fmt.Sprintf("x, y, z := %s(a), %[1]s(b), %s(a>>%d - b)", t, u, g.IntN(40)),
		fmt.Sprintf("p := &struct{ f %s; g [2]%s }{f: z + 1, g: [2]%[2]s{y, x}}", u, t),
		fmt.Sprintf("s := []%s{%[1]s(a), %[1]s(b), %s}", g.elemType, g.constant(g.elemType)),
		fmt.Sprintf("m := map[%s]%s{%[1]s(a): 7}", g.keyType, g.elemType),
	}

	// Listing x, y and z several times makes them the most frequent operands. Unlike the fields of p, they can stay in
	// registers.
	x := variable{"x", t}
	y := variable{"y", t}
	z := variable{"z", u}
	g.variables = []variable{x, x, x, y, y, y, z, z, {"p.f", u}, {"p.g[y&1]", t}}

	for range 2 + g.IntN(4) {
		lines = append(lines, g.statement(2))
	}
	return strings.Join(append(lines,
		"see(uint64(x)); see(uint64(y)); see(uint64(z)); see(uint64(p.f)); see(uint64(p.g[0])); see(uint64(p.g[1]))",
		"for _, v := range s { see(uint64(v)) }",
		"for k, v := range m { hash += (uint64(k) + 1) * (uint64(v) + 3) }",
	), "\n")
}

// block returns one or two statements. The parameter depth limits how deeply they nest.
func (g *generator) block(depth int) string {
	var lines []string
	for range 1 + g.IntN(2) {
		lines = append(lines, g.statement(depth-1))
	}
	return strings.Join(lines, "\n")
}

func (g *generator) statement(depth int) string {
	if depth == 0 {
		return oneOf(g, []func() string{g.assignment, g.assignment, g.observation, g.sliceStatement, g.mapStatement})()
	}
	kinds := []func(depth int) string{
		func(int) string { return g.statement(0) },
		g.ifStatement, g.ifStatement, g.switchStatement, g.loop, g.loop, g.closure,
	}
	return oneOf(g, kinds)(depth)
}

func (g *generator) assignment() string {
	v := oneOf(g, g.variables)
	return fmt.Sprintf("%s %s %s", v.name, oneOf(g, []string{"=", "=", "+=", "-=", "^=", "*="}), g.expression(v.integer, 3))
}

func (g *generator) observation() string {
	return fmt.Sprintf("see(uint64(%s))", g.expression(oneOf(g, Integers), 3))
}

func (g *generator) sliceStatement() string {
	switch g.IntN(6) {
	case 0, 1:
		return fmt.Sprintf("s = append(s, %s)", g.expression(g.elemType, 2))
	case 2:
		return fmt.Sprintf("s = s[%s:len(s):len(s)]", g.index())
	case 3:
		return fmt.Sprintf("see(uint64(copy(s[%s:], s[%s:])))", g.index(), g.index())
	}
	return fmt.Sprintf("s[%s] = %s", g.index(), g.expression(g.elemType, 2))
}

func (g *generator) mapStatement() string {
	switch g.IntN(4) {
	case 0:
		return fmt.Sprintf("delete(m, %s)", g.key())
	case 1:
		return fmt.Sprintf("if v, ok := m[%s]; ok { see(uint64(v)) }", g.key())
	}
	return fmt.Sprintf("m[%s] %s %s", g.key(), oneOf(g, []string{"=", "+="}), g.expression(g.elemType, 2))
}

func (g *generator) ifStatement(depth int) string {
	s := fmt.Sprintf("if %s {\nhash++\n%s\n}", g.condition(2), g.block(depth))
	if g.IntN(2) == 0 {
		s += fmt.Sprintf(" else {\n%s\n}", g.block(depth))
	}
	return s
}

func (g *generator) switchStatement(depth int) string {
	var head string
	var cases []string
	switch g.IntN(3) {
	case 0:
		cases = []string{g.condition(1), g.condition(1)}
	case 1:
		head = fmt.Sprintf("pick(%s, %s, %s) & 15", g.condition(0), g.operand(g.elemType), g.expression(g.elemType, 1))
		cases = []string{"0", "1, 9", "2, 3, 4", "5, 7, 15"}
	case 2:
		head = fmt.Sprintf("[]any{x, z, nil, s}[%s%%4].(type)", g.operand("uint8"))
		cases = []string{"int, int16, uint8, uint32", "int64, uint64, nil"}
	}

	s := "switch " + head + " {\n"
	for i, c := range cases {
		s += fmt.Sprintf("case %s:\nhash += %d\n%s\n", c, i+1, g.statement(depth-1))
		if g.IntN(4) == 0 && !strings.HasSuffix(head, ".(type)") {
			s += "fallthrough\n"
		}
	}
	return s + "default:\n" + g.statement(depth-1) + "\n}"
}

// loop returns a random loop. The grader rewrites some forms of loops so that they pause after many iterations, and
// leaves other forms unchanged. This method generates both kinds.
func (g *generator) loop(depth int) string {
	g.labels++
	label := fmt.Sprint("loop", g.labels)
	rounds := fmt.Sprintf("int(%s&3)", g.operand("uint8"))
	exit := fmt.Sprintf("if %s { %s %s }", g.condition(1), oneOf(g, []string{"break", "continue"}), label)
	labeled := func(head, first string) string {
		return fmt.Sprintf("%s:\nfor %s {\n%s\n%s\n%s\n}", label, head, first, exit, g.block(depth))
	}

	switch g.IntN(7) {
	case 0:
		return labeled("i, n := 0, "+rounds+"; i < n; i++", "see(uint64(i))")
	case 1:
		return labeled("i := range "+rounds, "x += "+g.variables[0].integer+"(i)")
	case 2:
		return labeled("i := range upTo("+rounds+")", "see(uint64(i))")
	case 3:
		return labeled("n := "+rounds+"; ; n--", "if n == 0 { break }")
	case 4:
		return labeled("n := "+rounds+"; n != 0; n = n >> 1", "see(uint64(n))")
	case 5:
		return fmt.Sprintf("{\nn := %s\n%s:\n{\n%s\n}\nif n--; n > 0 && %s { goto %[2]s }\n}",
			rounds, label, g.block(depth), g.condition(1))
	}
	// If the generated function's arguments a and b are both 0, this loop runs 4200 times. That is long enough for the
	// grader to pause it.
	return fmt.Sprintf("for n := pick(a|b == 0, 4200, 2); ; n-- {\nif n == 0 { break }\nx += y + 1\nif %s { hash++ }\n}",
		g.condition(0))
}

func (g *generator) closure(depth int) string {
	v := oneOf(g, g.variables)
	switch g.IntN(4) {
	case 0:
		return fmt.Sprintf("defer func(v %s) {\nsee(uint64(v))\n%s\n%s\n}(%s)",
			v.integer, g.block(depth), g.observation(), g.expression(v.integer, 2))
	case 1:
		return fmt.Sprintf("func() {\ndefer caught()\n%s\nif %s { panic(x) }\n%s\n}()",
			g.block(depth), g.condition(1), g.assignment())
	case 2:
		return fmt.Sprintf("{\nv := func() (r %s) {\ndefer func() { r ^= %s }()\n%s\nreturn %s\n}()\n%s = v\n}",
			v.integer, g.operand(v.integer), g.block(depth), g.expression(v.integer, 2), v.name)
	}
	return fmt.Sprintf("{\nvar fs []func()\nfor i := range 2 {\nfs = append(fs, func() {\nsee(uint64(i))\n%s\n})\n}\nfs[1]()\nfs[%s&1]()\n}",
		g.block(depth), g.operand("uint"))
}
