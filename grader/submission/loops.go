package submission

// This file makes busy-waiting loops work in the simulator. Virtual time stands still while a server computes, and
// WebAssembly cannot preempt a goroutine. A loop that polls a variable would therefore spin until the run fails. In
// MIT's tests, the same loop only wastes CPU time.
//
// Each loop that may be endless gets a call of Loop.Turn from labs/kit/sched. That method sleeps after a few thousand
// iterations, which lets virtual time pass. Counting loops, such as loops over indexes, are unchanged. If a counting
// loop never ends, the sandbox's limit on computation (fuel) stops the server.

import (
	"fmt"
	"go/ast"
	"go/token"
	gotypes "go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// loopVarPrefix is the name prefix of the variables that instrumentLoops adds.
const loopVarPrefix = "raftlabLoops"

// instrumentLoops inserts a call of sched.Loop.Turn into each loop that may be endless, and before each goto. Turn
// sleeps now and then, which lets simulated time pass. `path` is the import path of package sched. n is the file's
// index in its package. It gives a unique name to the array of sched.Loop values that is added to the file.
func (f *file) instrumentLoops(path string, n int) {
	loops := fmt.Sprintf("%s%d", loopVarPrefix, n)
	count := 0
	turn := func(before token.Pos) {
		f.insert(before, fmt.Sprintf("%s[%d].Turn(); ", loops, count))
		count++
	}

	ast.Inspect(f.ast, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ForStmt:
			if !isCountingLoop(n) {
				turn(n.Body.Lbrace + 1)
			}
		case *ast.BranchStmt:
			if n.Tok == token.GOTO {
				turn(n.Pos())
			}
		}
		return true
	})
	if count == 0 {
		return
	}

	f.insert(f.ast.Name.End(), "; import raftlabsched "+strconv.Quote(path))
	decl := fmt.Sprintf("\nvar %s [%d]raftlabsched.Loop\n", loops, count)
	f.edits = append(f.edits, edit{from: len(f.src), to: len(f.src), text: decl})
}

// removeTurns removes the calls of Loop.Turn that instrumentLoops inserted, so that static analysis sees the loops as
// the student wrote them.
func removeTurns(f *ast.File) {
	added := func(s ast.Stmt) bool {
		e, ok := s.(*ast.ExprStmt)
		return ok && strings.HasPrefix(gotypes.ExprString(e.X), loopVarPrefix)
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			n.List = slices.DeleteFunc(n.List, added)
		case *ast.CaseClause:
			n.Body = slices.DeleteFunc(n.Body, added)
		case *ast.CommClause:
			n.Body = slices.DeleteFunc(n.Body, added)
		}
		return true
	})
}

// isCountingLoop reports whether the loop's condition uses a variable that each iteration updates with an operator
// such as ++ or -=. Such a loop is assumed to terminate.
func isCountingLoop(loop *ast.ForStmt) bool {
	if loop.Cond == nil {
		return false
	}

	changed := make(map[string]bool)
	for _, s := range append(slices.Clone(loop.Body.List), loop.Post) {
		switch s := s.(type) {
		case *ast.IncDecStmt:
			changed[gotypes.ExprString(s.X)] = true
		case *ast.AssignStmt:
			if s.Tok != token.DEFINE && s.Tok != token.ASSIGN {
				changed[gotypes.ExprString(s.Lhs[0])] = true
			}
		}
	}

	return nodes.Any(loop.Cond, func(e ast.Expr) bool { return changed[gotypes.ExprString(e)] })
}

// insert arranges for text to be inserted at the source position `before`. Only the copy of f that is compiled
// changes.
func (f *file) insert(before token.Pos, text string) {
	f.edits = append(f.edits, f.replacement(before, before, text))
}
