package submission

import (
	"go/parser"
	"go/scanner"
	"go/token"
	"strings"
	"testing"
)

func TestSyntaxProblemNamesTheUnmatchedBrace(t *testing.T) {
	const neverClosed, extra = "is never closed", "has no matching {"

	// Each case is the body of a function. The error belongs on the line with "// here".
	for _, c := range []struct{ name, body, want string }{
		{"outer block", "\tfor { // here\n\t\tif a {\n\t\t}", neverClosed},
		{"inner block", "\tfor {\n\t\tif a { // here\n\t}", neverClosed},
		{"before another block", "\tif a { // here\n\t\tg()\n\tif b {\n\t}", neverClosed},
		{"before else", "\tif a { // here\n\t\tg()\n\telse {\n\t}", neverClosed},
		{"on one line", "\tif a { return // here", neverClosed},
		{"literal", "\te := Entry{Term: 1 // here\n\tg(e)", neverClosed},
		{"goroutine", "\tgo func() {\n\t\tif a { // here\n\t}()", neverClosed},
		{"no indentation", "for { // here\nif a {\n}", neverClosed},
		{"no indentation inside a block", "\tfor {\nif a { // here\n\t}", neverClosed},
		{"after a long condition", "\tif a &&\n\t\tb {\n\t}\n\tfor { // here", neverClosed},
		{"strings and comments", "\tfor { // here\n\t\tg(\"}\", '}') // }", neverClosed},
		{"after a badly indented block", "\tif a {\n\t\t}\n\tfor { // here", neverClosed},
		{"raw string", "\tg(`\nfunc {\n`) /* { */\n\tfor { // here", neverClosed},
		{"doubled, before another block", "\tif a {\n\t}} // here\n\tif b {\n\t}", extra},
		{"doubled inside a block", "\tfor {\n\t\tif a { g() }} // here\n\t\tif b {\n\t\t}\n\t}", extra},
		{"one too many after a badly indented block", "\tfor {\n\t\tif a {\n\t\t\t}\n\t}\n\t} // here", extra},
		{"one too many after a long literal", "\tg(T{a,\n\t\tb})\n\t} // here", extra},
		{"one too many", "\tif a {\n\t}\n\t} // here\n\tg()", extra},
		{"one too many without indentation", "} // here\ng()", extra},
		{"a full-width bracket", "\tg（a) // here", "（ is a full-width or typographic character; type ( instead"},
		{"a full-width brace", "\tif a {\n\t｝ // here", "type } instead"},
		{"a full-width colon", "\tif a ：= 1; a > 0 { // here\n\t}", "type : instead"},
		{"a Chinese period", "\tr。g() // here", "type . instead"},
		{"curly quotes", "\tg(“a”) // here", `type " instead`},
		{"a full-width space", "\ta\u3000= 1 // here", "full-width space"},
		{"Chinese text is fine", "\tg(\"，\" b) // here（注释）", "missing ','"},
		{"an error before a full-width character", "\ta := := 1 // here\n\tg（)", "expected operand"},
		{"an earlier error comes first", "\ta := := 1 // here\n\tfor {", "expected operand"},
		{"a string hides the brace", "\tif a {\n\t\tg(\"x) } // here", "string literal not terminated"},
		{"balanced but misaligned", "\tif a {\n\t\t\t}\n\tg(a b) // here", "missing ','"},
	} {
		t.Run(c.name, func(t *testing.T) {
			src := "package p\n\nfunc f() {\n" + c.body + "\n}\n\nfunc (r *R) g(a int) {\n}\n"
			line := lineCol([]byte(src), strings.Index(src, "// here")).line

			_, err := parser.ParseFile(token.NewFileSet(), "", src, 0)
			got := syntaxProblem("p.go", []byte(src), err.(scanner.ErrorList))
			if got.Line != line || !strings.Contains(got.Reason.En, c.want) {
				t.Errorf("got %q in line %d, want %q in line %d", got.Reason.En, got.Line, c.want, line)
			}
		})
	}
}

// FuzzUnmatchedBrace checks that unmatchedBrace never panics, and that any offset it returns points at a brace.
func FuzzUnmatchedBrace(f *testing.F) {
	f.Add([]byte("func f() {\n\tfor {\n}\nfunc g() {}"))
	f.Add([]byte("} {{ `\n` /*\n*/ }}\n"))
	f.Fuzz(func(t *testing.T, src []byte) {
		b, found := unmatchedBrace(src)
		if found && src[b.offset] != '{' && src[b.offset] != '}' {
			t.Errorf("offset %d has no brace", b.offset)
		}
	})
}
