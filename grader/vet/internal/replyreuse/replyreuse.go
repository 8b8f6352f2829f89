package replyreuse

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports an RPC in a loop whose iterations share one reply variable.
var Analyzer = &analysis.Analyzer{
	Name: "replyreuse",
	Doc: "one reply variable for several RPCs\n\n" +
		"The reply still contains an earlier answer, or that of another call.",
	Requires: []*analysis.Analyzer{rpc.Analyzer},
	Run:      run,
}

func run(pass *analysis.Pass) (any, error) {
	calls := pass.ResultOf[rpc.Analyzer].(*rpc.Calls)
	for _, f := range pass.Files {
		ast.PreorderStack(f, nil, func(n ast.Node, parents []ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				if site, ok := calls.Sites[call]; ok && !site.ReturnsReply {
					check(pass, call, site, parents)
				}
			}
			return true
		})
	}
	return nil, nil
}

// check reports an RPC in a loop if all iterations share one reply variable. Only the innermost loop counts. parents
// are the nodes that enclose the call, outermost first.
func check(pass *analysis.Pass, call *ast.CallExpr, site rpc.Site, parents []ast.Node) {
	reply := localVariable(pass, site.Reply)
	if reply == nil {
		return
	}

	// async is true if the call is in a function literal, so it may run in parallel with later iterations.
	async := false
	for _, n := range slices.Backward(parents) {
		if n.Pos() <= reply.Pos() && reply.Pos() < n.End() {
			return // no loop lies between the reply's declaration and the call
		}

		var body *ast.BlockStmt
		switch n := n.(type) {
		case *ast.FuncLit:
			async = true
			continue
		case *ast.ForStmt:
			body = n.Body
			if !async && retriesUntilSuccess(pass.TypesInfo, n, call) {
				return
			}
		case *ast.RangeStmt:
			body = n.Body
		default:
			continue
		}

		if !isAssigned(pass.TypesInfo, body, reply) && !endsLoop(body, call) {
			finding.ReportExpr(pass, call.Pos(), reply.Name(), i18n.Sprintf(
				"%s is declared outside the loop, so all calls share it: use a new reply for each call",
				"%s 在循环之外声明，所有调用共用它：请为每次调用使用新的 reply", reply.Name()))
		}
		return
	}
}

// localVariable returns the variable x if e is x or &x and x is local, and nil otherwise.
func localVariable(pass *analysis.Pass, e ast.Expr) *types.Var {
	e = ast.Unparen(e)
	if u, ok := e.(*ast.UnaryExpr); ok && u.Op == token.AND {
		e = ast.Unparen(u.X)
	}
	id, ok := e.(*ast.Ident)
	if !ok {
		return nil
	}
	v, ok := pass.TypesInfo.Uses[id].(*types.Var)
	if !ok || v.IsField() || v.Pkg() == nil || v.Parent() == v.Pkg().Scope() {
		return nil
	}
	return v
}

// isAssigned reports whether body contains an assignment to v or *v.
func isAssigned(info *types.Info, body *ast.BlockStmt, v *types.Var) bool {
	for as := range nodes.Of[*ast.AssignStmt](body) {
		for _, l := range as.Lhs {
			l = ast.Unparen(l)
			if star, ok := l.(*ast.StarExpr); ok {
				l = ast.Unparen(star.X)
			}
			if id, ok := l.(*ast.Ident); ok && info.ObjectOf(id) == v {
				return true
			}
		}
	}
	return false
}

// retriesUntilSuccess reports whether the loop ends as soon as the RPC returns true. Such a loop may reuse its reply,
// because a failed RPC leaves the reply unchanged.
func retriesUntilSuccess(info *types.Info, loop *ast.ForStmt, call *ast.CallExpr) bool {
	var ok types.Object // the variable that receives the RPC's result
	succeeded := func(e ast.Expr) bool {
		id, isIdent := ast.Unparen(e).(*ast.Ident)
		return ast.Unparen(e) == call || (isIdent && ok != nil && info.ObjectOf(id) == ok)
	}

	// Look for a statement such as "if ok { break }" in the body.
	ends := false
	ast.Inspect(loop.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if id, isIdent := n.Lhs[0].(*ast.Ident); isIdent && len(n.Rhs) == 1 && ast.Unparen(n.Rhs[0]) == call {
				ok = info.ObjectOf(id)
			}
		case *ast.IfStmt:
			if n.Init != nil {
				as, isAssign := n.Init.(*ast.AssignStmt)
				if isAssign && len(as.Rhs) == 1 && ast.Unparen(as.Rhs[0]) == call {
					if id, isIdent := as.Lhs[0].(*ast.Ident); isIdent {
						ok = info.ObjectOf(id)
					}
				}
			}
			ends = ends || (succeeded(n.Cond) && endsLoop(n.Body, nil))
		}
		return true
	})

	// The loop's condition may also check the RPC's result, as in "for !ok && !rf.killed()".
	return ends || (loop.Cond != nil && slices.ContainsFunc(conjuncts(loop.Cond), func(e ast.Expr) bool {
		not, isNot := e.(*ast.UnaryExpr)
		return isNot && not.Op == token.NOT && succeeded(not.X)
	}))
}

// conjuncts splits a condition such as a && b && c into a, b and c.
func conjuncts(e ast.Expr) []ast.Expr {
	e = ast.Unparen(e)
	if and, ok := e.(*ast.BinaryExpr); ok && and.Op == token.LAND {
		return append(conjuncts(and.X), conjuncts(and.Y)...)
	}
	return []ast.Expr{e}
}

// endsLoop reports whether a block ends with a return or an unlabeled break, so that the enclosing loop doesn't repeat
// it. If `call` is not nil, the block must also contain that call.
func endsLoop(body *ast.BlockStmt, call *ast.CallExpr) bool {
	if len(body.List) == 0 || (call != nil && (call.Pos() < body.Pos() || body.End() < call.End())) {
		return false
	}
	switch last := body.List[len(body.List)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return last.Tok == token.BREAK && last.Label == nil
	}
	return false
}
