package busyloop

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports a for loop that can repeat forever without waiting.
var Analyzer = &analysis.Analyzer{
	Name: "busyloop",
	Doc: "loop that never waits\n\n" +
		"It uses a whole CPU core, and whatever it is looking for may never happen.",
	Requires: []*analysis.Analyzer{lock.Analyzer, rpc.Analyzer},
	Run:      run,
}

// variables is a set of variables and fields. Values of the same struct type are not distinguished, so a.term and
// b.term are the same element.
type variables map[types.Object]bool

type checker struct {
	pass         *analysis.Pass
	calls        *rpc.Calls
	waitingFuncs map[*types.Func]bool // the package's functions that may wait
	// assignments holds, for each function, the variables that the function or its callees assign.
	assignments map[*types.Func]variables
	// nonBlockingOps contains the sends and receives that never wait, because they are cases of a select with a
	// default case. The key is the source position of the operator <-.
	nonBlockingOps map[token.Pos]bool
}

func run(pass *analysis.Pass) (any, error) {
	c := &checker{
		pass:           pass,
		calls:          pass.ResultOf[rpc.Analyzer].(*rpc.Calls),
		waitingFuncs:   make(map[*types.Func]bool),
		assignments:    make(map[*types.Func]variables),
		nonBlockingOps: make(map[token.Pos]bool),
	}
	for sel := range nodes.Of[*ast.SelectStmt](pass.Files...) {
		c.findNonBlockingOps(sel)
	}

	funcs := pass.ResultOf[lock.Analyzer].(*lock.Result).Funcs
	c.summarize(funcs)

	for _, f := range funcs {
		rpc.InspectImmediate(f.Body, func(n ast.Node) {
			if stmt, ok := n.(*ast.ForStmt); ok && !c.isLeftover(f, stmt) && !c.canEndItself(stmt) &&
				c.newLoop(stmt).canSpin(f.CFG) {
				finding.Report(pass, stmt.Pos(), i18n.New(
					"this loop can run without ever waiting: "+
						"make every iteration sleep, or wait for a channel or a condition",
					"这个循环可能一直运行而从不等待：每次迭代都应睡眠，或等待 channel 或条件变量"))
			}
		})
	}
	return nil, nil
}

// isLeftover reports whether a loop is the empty ticker of MIT's skeleton, in a program that never starts it.
func (c *checker) isLeftover(f *lock.Func, loop *ast.ForStmt) bool {
	if len(loop.Body.List) > 0 || f.Obj == nil || f.Obj.Name() != "ticker" {
		return false
	}
	for _, used := range c.pass.TypesInfo.Uses {
		if used == f.Obj {
			return false
		}
	}
	return true
}

// summarize fills c.waitingFuncs and c.assignments. A function's entries depend on the functions that it calls, so
// summarize repeats until nothing changes.
func (c *checker) summarize(funcs []*lock.Func) {
	for again := true; again; {
		again = false
		for _, f := range funcs {
			if f.Obj == nil {
				continue
			}
			if !c.waitingFuncs[f.Obj] && c.mayWait(f.Body) {
				c.waitingFuncs[f.Obj] = true
				again = true
			}
			if now := c.findAssigned(f.Body); len(now) > len(c.assignments[f.Obj]) {
				c.assignments[f.Obj] = now
				again = true
			}
		}
	}
}

// findNonBlockingOps adds the sends and receives of sel to c.nonBlockingOps if sel has a default case.
func (c *checker) findNonBlockingOps(sel *ast.SelectStmt) {
	isDefault := func(s ast.Stmt) bool { return s.(*ast.CommClause).Comm == nil }
	if !slices.ContainsFunc(sel.Body.List, isDefault) {
		return
	}

	for _, s := range sel.Body.List {
		comm := s.(*ast.CommClause).Comm
		if comm == nil {
			continue
		}
		ast.Inspect(comm, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SendStmt:
				c.nonBlockingOps[n.Arrow] = true
			case *ast.UnaryExpr:
				c.nonBlockingOps[n.OpPos] = true
			}
			return true
		})
	}
}

// mayWait reports whether n contains an operation that may block, such as a receive, a sleep or an RPC. Locking a
// mutex doesn't count.
func (c *checker) mayWait(n ast.Node) bool {
	found := false
	rpc.InspectImmediate(n, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.SendStmt:
			found = found || !c.nonBlockingOps[n.Arrow]
		case *ast.UnaryExpr:
			found = found || (n.Op == token.ARROW && !c.nonBlockingOps[n.OpPos])
		case *ast.RangeStmt:
			found = found || c.isChannel(n.X)
		case *ast.SelectStmt:
			found = found || len(n.Body.List) == 0
		case *ast.CallExpr:
			found = found || c.callMayWait(n)
		}
	})
	return found
}

func (c *checker) isChannel(e ast.Expr) bool {
	t := c.pass.TypesInfo.TypeOf(e)
	if t == nil {
		return false
	}
	_, ok := t.Underlying().(*types.Chan)
	return ok
}

// callMayWait reports whether a call may block. A call through a function value or through one of the package's
// interfaces has an unknown target, so it is assumed to block.
func (c *checker) callMayWait(call *ast.CallExpr) bool {
	if tv, ok := c.pass.TypesInfo.Types[call.Fun]; ok && (tv.IsType() || tv.IsBuiltin()) {
		return false
	}
	if lit, ok := ast.Unparen(call.Fun).(*ast.FuncLit); ok {
		return c.mayWait(lit.Body)
	}
	if _, isRPC := c.calls.Sites[call]; isRPC {
		return true
	}
	fn, ok := typeutil.Callee(c.pass.TypesInfo, call).(*types.Func)
	if !ok {
		return true
	}

	if fn.Pkg() == c.pass.Pkg {
		recv := fn.Signature().Recv()
		return (recv != nil && types.IsInterface(recv.Type())) || c.waitingFuncs[fn]
	}
	if fn.Pkg() == nil {
		return false
	}
	switch path := fn.Pkg().Path(); {
	case path == "time":
		return fn.Name() == "Sleep"
	case path == "sync" || strings.HasSuffix(path, "/sync"):
		return fn.Name() == "Wait"
	default:
		// An import path with a dot is outside the standard library. Assume that any function of that package may
		// block, unless the function is named Killed.
		return strings.Contains(path, ".") && fn.Name() != "Killed"
	}
}

// findAssigned returns the variables and fields that n assigns, directly or through the functions it calls.
func (c *checker) findAssigned(n ast.Node) variables {
	found := make(variables)
	rpc.InspectImmediate(n, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, l := range n.Lhs {
				found[c.target(l)] = true
			}
		case *ast.IncDecStmt:
			found[c.target(n.X)] = true
		case *ast.CallExpr:
			if fn, ok := typeutil.Callee(c.pass.TypesInfo, n).(*types.Func); ok {
				maps.Copy(found, c.assignments[fn])
			}
		}
	})
	delete(found, nil)
	return found
}

// target returns the variable or field that changes when e is assigned, or nil.
func (c *checker) target(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return c.pass.TypesInfo.ObjectOf(e)
	case *ast.SelectorExpr:
		return c.pass.TypesInfo.ObjectOf(e.Sel)
	case *ast.IndexExpr:
		return c.target(e.X)
	case *ast.StarExpr:
		return c.target(e.X)
	}
	return nil
}

// addVariables adds each variable and field that e mentions to the given set. e may be nil.
func (c *checker) addVariables(to variables, e ast.Expr) {
	if e == nil {
		return
	}
	for id := range nodes.Of[*ast.Ident](e) {
		if v, ok := c.pass.TypesInfo.ObjectOf(id).(*types.Var); ok {
			to[v] = true
		}
	}
}
