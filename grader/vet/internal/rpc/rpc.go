package rpc

import (
	"go/ast"
	"go/types"
	"reflect"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer finds the RPCs in a package. Its result is a *Calls.
var Analyzer = &analysis.Analyzer{
	Name:       "rpc",
	Doc:        "find RPCs, their arguments and replies",
	Run:        run,
	ResultType: reflect.TypeFor[*Calls](),
}

// Calls describes the RPCs in a package.
type Calls struct {
	// Sites contains all RPCs, including calls of wrappers.
	Sites map[*ast.CallExpr]Site
	// Wrappers is the set of functions, such as sendRequestVote, that make an RPC with the args and reply that they
	// receive as parameters.
	Wrappers map[*types.Func]bool
}

// Site describes the call site of an RPC.
type Site struct {
	Args, Reply ast.Expr
	Direct      bool // true for a call of labrpc's Call, false for a call of a wrapper
}

// IsCall reports whether fn is a method with the name and signature of labrpc's Call:
//
//	Call(method string, args, reply any) bool
func IsCall(fn *types.Func) bool {
	if fn == nil || fn.Name() != "Call" {
		return false
	}
	sig := fn.Signature()
	if sig.Recv() == nil || sig.Params().Len() != 3 || sig.Results().Len() != 1 {
		return false
	}

	isBasic := func(t types.Type, kind types.BasicKind) bool {
		b, ok := t.Underlying().(*types.Basic)
		return ok && b.Kind() == kind
	}
	p := sig.Params()
	return isBasic(p.At(0).Type(), types.String) &&
		types.IsInterface(p.At(1).Type()) && types.IsInterface(p.At(2).Type()) &&
		isBasic(sig.Results().At(0).Type(), types.Bool)
}

func run(pass *analysis.Pass) (any, error) {
	c := &Calls{
		Sites:    make(map[*ast.CallExpr]Site),
		Wrappers: make(map[*types.Func]bool),
	}

	for call := range nodes.Of[*ast.CallExpr](pass.Files...) {
		if len(call.Args) == 3 && IsCall(callee(pass, call)) {
			c.Sites[call] = Site{Args: call.Args[1], Reply: call.Args[2], Direct: true}
		}
	}
	c.findWrappers(pass)
	return c, nil
}

func callee(pass *analysis.Pass, call *ast.CallExpr) *types.Func {
	fn, _ := typeutil.Callee(pass.TypesInfo, call).(*types.Func)
	return fn
}

// findWrappers fills c.Wrappers, and adds the calls of wrappers to c.Sites. A wrapper may call another wrapper, so the
// search repeats until it finds no new one.
func (c *Calls) findWrappers(pass *analysis.Pass) {
	// params maps each wrapper to the indexes of its args parameter and its reply parameter.
	params := make(map[*types.Func][2]int)
	for again := true; again; {
		again = false
		for _, fd := range nodes.Funcs(pass.Files...) {
			if fn, ok := pass.TypesInfo.Defs[fd.Name].(*types.Func); ok && fd.Body != nil && !c.Wrappers[fn] {
				if indexes, ok := c.findForwardedParams(pass, fn, fd.Body); ok {
					c.Wrappers[fn] = true
					params[fn] = indexes
					again = true
				}
			}
		}

		for call := range nodes.Of[*ast.CallExpr](pass.Files...) {
			fn := callee(pass, call)
			if !c.Wrappers[fn] {
				continue
			}
			args := params[fn][0]
			reply := params[fn][1]
			if _, known := c.Sites[call]; !known && max(args, reply) < len(call.Args) {
				c.Sites[call] = Site{Args: call.Args[args], Reply: call.Args[reply], Direct: false}
			}
		}
	}
}

// findForwardedParams checks whether the function fn passes two of its own parameters to an RPC, as the args and the
// reply. If so, it returns the indexes of these parameters and true.
func (c *Calls) findForwardedParams(pass *analysis.Pass, fn *types.Func, body ast.Node) (indexes [2]int, ok bool) {
	params := make(map[types.Object]int)
	for i := range fn.Signature().Params().Len() {
		params[fn.Signature().Params().At(i)] = i
	}

	indexOf := func(e ast.Expr) (int, bool) {
		if u, isUnary := e.(*ast.UnaryExpr); isUnary {
			e = u.X // treat &args like args
		}
		id, isName := e.(*ast.Ident)
		if !isName {
			return 0, false
		}
		i, found := params[pass.TypesInfo.Uses[id]]
		return i, found
	}

	InspectImmediate(body, func(n ast.Node) {
		call, isCall := n.(*ast.CallExpr)
		if !isCall || ok {
			return
		}
		if s, isSite := c.Sites[call]; isSite {
			args, okArgs := indexOf(s.Args)
			reply, okReply := indexOf(s.Reply)
			if okArgs && okReply {
				indexes = [2]int{args, reply}
				ok = true
			}
		}
	})
	return indexes, ok
}

// InspectImmediate calls f for n and its descendants. It skips function literals and go statements, because their code
// may run later or in another goroutine. The arguments in a go statement are evaluated immediately, so they are
// visited.
func InspectImmediate(n ast.Node, f func(ast.Node)) {
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.GoStmt:
			for _, a := range n.Call.Args {
				InspectImmediate(a, f)
			}
			return false
		case nil:
			return false
		}
		f(n)
		return true
	})
}

// Struct returns the struct type of e if e is a struct or a pointer to a struct, and nil otherwise.
func Struct(info *types.Info, e ast.Expr) *types.Struct {
	t := info.TypeOf(e)
	if t == nil {
		return nil
	}
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	s, _ := t.Underlying().(*types.Struct)
	return s
}
