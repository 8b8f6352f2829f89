package grader

// This file distinguishes a deliberate panic from a runtime error. Some tests pause goroutines for seconds, and a
// correct program may have a watchdog that panics when it notices the delay. Such a panic need not fail the test, but
// an index out of range must.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// isOwnPanic reports whether the stack trace belongs to a deliberate panic. It looks at the code that panicked, and not
// at the panic's message, which the program could fake.
//
// Go's stack traces omit the runtime's functions, so an index out of range and a call of panic both end in a function
// of the student. Only the text of the source line tells them apart.
func (p *Program) isOwnPanic(stack string) bool {
	file, line := innermostFrame(stack)
	sources := p.Sources()
	if i := slices.IndexFunc(sources, func(f submission.SourceFile) bool { return f.Module == file }); i >= 0 {
		return callsPanic(sources[i].Data, line)
	}

	// The panic is outside the student's code. It counts as deliberate if it comes from a third-party module, such as
	// a logger or a deadlock detector. Only the files of such modules have "@version" in their paths.
	return strings.Contains(file, "@")
}

// innermostFrame returns the file and line of the first frame in a stack trace, or "" and 0 if there is none.
func innermostFrame(stack string) (file string, line int) {
	// The panic's message comes first. It may contain anything, even another stack trace.
	if i := strings.LastIndex(stack, "\n\ngoroutine "); i >= 0 {
		stack = stack[i:]
	}
	m := stackLine.FindStringSubmatch(stack)
	if m == nil {
		return "", 0
	}
	line, _ = strconv.Atoi(m[2])
	return m[1], line
}

// callsPanic reports whether a line belongs to a call of panic, or of a logger's Panic, Panicf or Panicln.
func callsPanic(source []byte, line int) bool {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", source, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	lineOf := func(pos token.Pos) int { return fset.PositionFor(pos, false).Line }

	for n := range ast.Preorder(file) {
		call, ok := n.(*ast.CallExpr)
		if ok && lineOf(call.Pos()) <= line && line <= lineOf(call.End()) && isPanic(call.Fun) {
			return true
		}
	}
	return false
}

func isPanic(function ast.Expr) bool {
	switch f := function.(type) {
	case *ast.Ident:
		return f.Name == "panic"
	case *ast.SelectorExpr:
		return slices.Contains([]string{"Panic", "Panicf", "Panicln"}, f.Sel.Name)
	}
	return false
}
