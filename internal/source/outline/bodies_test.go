package outline

import (
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestDropBodiesKeepsAllDeclarations(t *testing.T) {
	pieces := []string{
		"func f() {\n\tif x {\n\t\tdropped()\n\t}\nlabel:\n}",
		"func (t T) short() int { return 1 }",
		"func inAssembly()",
		"func commented() {} // {",
		"func long(\n\ta int,\n) {\n\tg()\n}",
		"func takes(s struct {\n\tA int\n}) {\n\tg()\n}",
		"func gives() interface {\n\tM()\n} {\n\treturn nil\n}",
		"func raw() {\n\t_ = `\n}\n`\n}",
		"func block() {\n\t/*\n}\n*/\n}",
		"/*\nfunc example() {\n*/",
		"const code = `\nfunc main() {\n`",
		"var table = map[int]int{\n\t1: dropped,\n}",
		"var sized = [...]int{\n\t1,\n}",
		"var closed = []int{\n\t1, 2}",
		"var fields struct {\n\tA int\n}",
		"type T struct {\n\tA int\n}",
	}
	declarations := func(src string) string {
		f, err := parser.ParseFile(token.NewFileSet(), "", src, 0)
		if err != nil {
			t.Fatalf("%v in:\n%s", err, src)
		}
		for n := range ast.Preorder(f) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				n.Body = nil
			case *ast.CompositeLit:
				if _, isMap := n.Type.(*ast.MapType); isMap {
					n.Elts = nil
				}
			}
		}
		var text strings.Builder
		printer.Fprint(&text, token.NewFileSet(), f)
		return text.String()
	}

	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		src := "package p"
		for range 6 {
			src += "\n\n" + pieces[random.IntN(len(pieces))]
		}
		got := string(DropBodies([]byte(src)))
		if declarations(got) != declarations(src) || strings.Contains(got, "dropped") {
			t.Fatalf("seed %d turned\n%s\ninto\n%s", seed, src, got)
		}
	}
}
