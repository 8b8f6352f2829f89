package submission

import (
	"fmt"
	"go/ast"
	"go/token"
	gotypes "go/types"
	"slices"
	"strconv"
	"strings"
)

// loopVarPrefix is the start of the names of the variables that instrumentLoops adds.
const loopVarPrefix = "raftlabLoops"

// instrumentLoops adds a call to the compiled copy of each loop that may run without end, so that the
// kit can let time pass in it: see sched.Loop. path is the import path of the kit's package sched,
// and n makes the names unique in their package.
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
	f.edits = append(f.edits, edit{from: len(f.src), to: len(f.src), text: fmt.Sprintf("\nvar %s [%d]raftlabsched.Loop\n", loops, count)})
}

// removeTurns removes the calls that instrumentLoops has added, so that checks see the student's loops.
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

// isCountingLoop reports whether a loop ends by itself, as far as one can see: its condition contains a
// variable that each round increases or decreases.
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
	found := false
	ast.Inspect(loop.Cond, func(n ast.Node) bool {
		if e, ok := n.(ast.Expr); ok && changed[gotypes.ExprString(e)] {
			found = true
		}
		return !found
	})
	return found
}

// insert adds text to the compiled copy.
func (f *file) insert(before token.Pos, text string) {
	at := f.fset.PositionFor(before, false)
	f.edits = append(f.edits, edit{at.Offset, at.Offset, at.Line, at.Column, text})
}
