package callgraph

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
)

// trivialCall matches the functions that do none of a lab's work.
var trivialCall = regexp.MustCompile(`(?i)print|debug|^(r?lock|r?unlock|killed|sleep|len)$`)

// IsStub reports whether a function does no work: it uses neither its receiver nor a package variable, and calls
// nothing. It may lock, print, and put constants into its results or its reply.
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
			global := slices.ContainsFunc(d.graph.byName[qualifiedName{d.Package, n.Name}], func(v *Decl) bool { return v.isVariable })
			works = works || global || n.Name == receiver
		}
		return !works
	})
	return !works
}

// Stubs returns the functions that do no work.
func (s Set) Stubs() Set { return s.Where((*Decl).IsStub) }

// LeavesUnset reports whether a function has a single return statement, whose result i is false or a local variable
// that is declared and never used otherwise.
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
	declared := Has(Set{d}, func(v *ast.ValueSpec) bool { return v.Values == nil && slices.Contains(v.Names, uses[0]) })
	return result.Name == "false" || (declared && len(uses) == 2)
}

// Waits reports whether s has any way to wait for another goroutine.
func (s Set) Waits() bool {
	return s.Loops() || s.Mentions("Wait", "Sleep") || Has(s, func(u *ast.UnaryExpr) bool { return u.Op == token.ARROW })
}

// Loops reports whether s contains a loop, a goto, or a function that may call itself.
func (s Set) Loops() bool {
	recurses := func(d *Decl) bool { return d.Func != nil && slices.Contains(d.names, d.Name) }
	return Nodes[*ast.ForStmt](s) != nil || Nodes[*ast.RangeStmt](s) != nil || Nodes[*ast.LabeledStmt](s) != nil ||
		slices.ContainsFunc(s, recurses)
}

// Wakes reports whether s has any way to wake another goroutine, which may then do the work for it.
func (s Set) Wakes() bool {
	return Nodes[*ast.SendStmt](s) != nil || s.Mentions("close", "Signal", "Broadcast", "Done")
}
