package outline

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

func TestOnlyWhatImportersSeeRemains(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "", `package p
import ("io"; "os"; "math/rand/v2"; t "time"; "runtime"; "lab/raft")
const (first = iota; Second)
var Err = newError()
var out = os.Stderr
type state struct{ r *rand.Rand }
type Logger struct{ state }
type unused struct{}
func (state) write(io.Writer) { runtime.GC(); raft.Make(out) }
func (unused) Close(*os.File) {}
func newError() t.Time
`, 0)
	if err != nil {
		t.Fatal(err)
	}

	DropHidden([]*ast.File{f})
	DropImports(f, func(path string) bool { return path != "lab/raft" })

	// List the remaining imports and declarations. A method is listed under the name of its receiver type.
	var left []string
	for _, spec := range f.Decls[0].(*ast.GenDecl).Specs {
		left = append(left, spec.(*ast.ImportSpec).Path.Value)
	}
	for _, d := range f.Decls {
		left = append(left, declaredNames(d)...)
	}

	const want = `"io" "math/rand/v2" "time" "lab/raft" first Second Err state Logger state newError`
	if got := strings.Join(left, " "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
