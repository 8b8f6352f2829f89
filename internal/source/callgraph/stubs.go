package callgraph

// This file contains heuristics that recognize unfinished functions, such as the stubs that students get at the start
// of a lab.

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
)

// trivialCall matches the names of functions that even a stub may call, such as DPrintf, Lock and Sleep.
var trivialCall = regexp.MustCompile(`(?i)print|debug|^(r?lock|r?unlock|killed|sleep|len)$`)

// IsStub reports whether d is a function that does no real work. A stub may lock, print, and put constants into its
// results or its reply. Apart from that, it makes no calls, sends on no channel, and uses neither its receiver nor a
// package variable.
func (d *Decl) IsStub() bool {
	if d.Func == nil {
		return false
	}
	receiver := ""
	if d.Receiver != "" && d.Func.Recv.List[0].Names != nil {
		receiver = d.Func.Recv.List[0].Names[0].Name
	}

	works := false
	ast.Inspect(d.body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			works = works || !trivialCall.MatchString(Name(n.Fun))
			return false
		case *ast.SendStmt:
			works = true
		case *ast.Ident:
			decls := d.graph.byName[qualifiedName{d.Package, n.Name}]
			global := slices.ContainsFunc(decls, func(v *Decl) bool { return v.isVariable })
			works = works || global || n.Name == receiver
		}
		return !works
	})
	return !works
}

// Stubs returns the functions that do no work.
func (s Set) Stubs() Set { return s.Where((*Decl).IsStub) }

// LeavesUnset reports whether the function's i-th result, counting from 0, is only a placeholder. That is the case if
// the function has a single return statement, in which that result is either the constant false or an otherwise unused
// variable:
//
//	var term int
//	return term
func (d *Decl) LeavesUnset(i int) bool {
	returns := Nodes[*ast.ReturnStmt](Set{d})
	if len(returns) != 1 || i >= len(returns[0].Results) {
		return false
	}
	result, ok := returns[0].Results[i].(*ast.Ident)
	if !ok {
		return false
	}

	isOther := func(id *ast.Ident) bool { return id.Name != result.Name }
	uses := slices.DeleteFunc(Nodes[*ast.Ident](Set{d}), isOther)
	declared := Has(Set{d}, func(v *ast.ValueSpec) bool {
		return v.Values == nil && slices.Contains(v.Names, uses[0])
	})
	return result.Name == "false" || (declared && len(uses) == 2)
}

// Waits reports whether s contains code that could wait for another goroutine: a loop, Wait, Sleep or a receive.
func (s Set) Waits() bool {
	return s.Loops() || s.Mentions("Wait", "Sleep") || Has(s, func(u *ast.UnaryExpr) bool { return u.Op == token.ARROW })
}

// Loops reports whether s contains a loop, a label that a goto could jump to, or a function that may call itself.
func (s Set) Loops() bool {
	recurses := func(d *Decl) bool { return d.Func != nil && slices.Contains(d.names, d.Name) }
	return Nodes[*ast.ForStmt](s) != nil || Nodes[*ast.RangeStmt](s) != nil || Nodes[*ast.LabeledStmt](s) != nil ||
		slices.ContainsFunc(s, recurses)
}

// Wakes reports whether s contains code that could wake another goroutine, such as a send or a Broadcast. Work that
// seems to be missing from s may then be done by that goroutine.
func (s Set) Wakes() bool {
	return Nodes[*ast.SendStmt](s) != nil || s.Mentions("close", "Signal", "Broadcast", "Done")
}
