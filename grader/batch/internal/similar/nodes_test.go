package similar

import (
	"go/ast"
	"strings"
	"testing"
)

func flatten(body string) []node {
	_, file := parseFile("f.go", []byte("package p\nfunc f() {\n"+body+"\n}"))
	var f flattener
	f.walk(file.Decls[0].(*ast.FuncDecl).Body)
	return f.nodes
}

func TestDisguisesKeepTheNodes(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"rf.term = 1", "r.epoch = first", true},
		{"x := f(y)", "var x int = f((y))", true},
		{"x.n++", "x.n = 1 + x.n", true},
		{"x -= y[i]", "x = x - y[i]", true},
		{"return a.x > b", "return b < a.x", true},
		{"return a.x == f()", "return f() == a.x", true},
		{"if a.x < b { f() } else { return }", "if a.x >= b { return } else { f() }", true},
		{"switch r.x { case a: f(); default: return }", "if r.x == a { f() } else { return }", true},
		{"for i := range r.p { f(i) }", "for i := 0; i < len(r.p); i++ { f(i) }", true},
		{"f()", `mu.Lock(); defer mu.Unlock(); if verbose { log("x") }; _ = x; if false { g() }; f()`, true},
		{"return a.x > b", "return a.x < b", false},
		{"x++", "x--", false},
		{`locked("f", func() { x++ })`, `locked("f", func() { x-- })`, false},
		{"_ = try(func() { x++ })", "_ = try(func() { x-- })", false},
		{"var _ = try(func() { x++ })", "var _ = try(func() { x-- })", false},
		{"f()", "go f()", false},
		{"f()", "if x { f() }", false},
	} {
		if same := hashNodes(flatten(c.a)) == hashNodes(flatten(c.b)); same != c.same {
			t.Errorf("%q and %q: same = %v", c.a, c.b, same)
		}
	}
}

func TestNestedUpdatesStaySmall(t *testing.T) {
	body := strings.Repeat("a[func() int {", 100) + strings.Repeat("}()]++", 100)
	if n := len(flatten(body)); n > 100*2*windowSize {
		t.Errorf("%d nodes", n)
	}
}

// Refused code is parsed in the batch's own process, so no syntax error may cause a panic.
func FuzzBrokenCode(f *testing.F) {
	const src = `package p; import "a"; type T int
func f() { var a, b = 1, 2; a += b; switch x := a; x.y { case 1, 2: a++; default: }
for i := 0; i < 1; i++ { if !a { defer g() } else { go h(T{a: b[1:]}) } }; select { case c <- 1: } }`
	for i := range len(src) {
		f.Add(src[:i])
		f.Add(src[:i] + src[i+1:])
	}
	f.Fuzz(func(t *testing.T, src string) {
		isHarness([]byte(src))
		fset, file := parseFile("f.go", []byte(src))
		removeCourseCode(file)
		new(Code).addFile(fset, file)
	})
}
