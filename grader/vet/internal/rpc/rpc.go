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
}

// Site describes the call site of an RPC.
type Site struct {
	// Args is the expression for the RPC's arguments. It is nil if a wrapper builds them itself.
	Args ast.Expr
	// Reply is the expression that receives the reply. It is nil if a wrapper returns the reply, and the call is not
	// the right side of an assignment.
	Reply ast.Expr
	// ArgsType and ReplyType are the messages' types at this call, so they are concrete even if the wrapper is generic.
	// ArgsType is nil if Args is.
	ArgsType, ReplyType types.Type
	// Results are the expressions to which the call's results are assigned, such as ok in ok := peer.Call(...).
	Results []ast.Expr

	Direct       bool // true for a call of labrpc's Call, false for a call of a wrapper
	ReturnsReply bool // true if the reply is a result of the call, and not one of its arguments
}

// A sender tells where a function that makes an RPC has the RPC's messages.
type sender struct {
	args         int // the index of a parameter, or -1
	reply        int // the index of a parameter, or of a result if returnsReply is set
	returnsReply bool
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

// A finder collects the RPCs of one package.
type finder struct {
	*analysis.Pass
	sites    map[*ast.CallExpr]Site
	wrappers map[*types.Func]sender
	results  map[ast.Expr][]ast.Expr // the left side of each assignment, by the only expression on its right side
}

func run(pass *analysis.Pass) (any, error) {
	f := &finder{
		Pass:     pass,
		sites:    make(map[*ast.CallExpr]Site),
		wrappers: make(map[*types.Func]sender),
		results:  findResults(pass.Files),
	}

	// A wrapper may call another wrapper, so the search repeats until it finds no new one.
	for known := -1; known < len(f.wrappers); {
		known = len(f.wrappers)
		f.findSites()
		f.findWrappers()
	}
	return &Calls{Sites: f.sites}, nil
}

// findResults returns the value of finder.results.
func findResults(files []*ast.File) map[ast.Expr][]ast.Expr {
	results := make(map[ast.Expr][]ast.Expr)
	for as := range nodes.Of[*ast.AssignStmt](files...) {
		if len(as.Rhs) == 1 {
			results[ast.Unparen(as.Rhs[0])] = as.Lhs
		}
	}
	for spec := range nodes.Of[*ast.ValueSpec](files...) {
		if len(spec.Values) == 1 {
			value := ast.Unparen(spec.Values[0])
			for _, name := range spec.Names {
				results[value] = append(results[value], name)
			}
		}
	}
	return results
}

// findSites adds the calls of labrpc's Call and of the known wrappers to f.sites.
func (f *finder) findSites() {
	for call := range nodes.Of[*ast.CallExpr](f.Files...) {
		fn, ok := typeutil.Callee(f.TypesInfo, call).(*types.Func)
		if !ok {
			continue
		}
		if IsCall(fn) {
			f.addSite(call, sender{args: 1, reply: 2}, true)
		} else if s, ok := f.wrappers[fn.Origin()]; ok {
			f.addSite(call, s, false)
		}
	}
}

func (f *finder) addSite(call *ast.CallExpr, s sender, isDirect bool) {
	// In send(request()), one expression supplies all arguments.
	if s.args >= len(call.Args) || (!s.returnsReply && s.reply >= len(call.Args)) {
		return
	}

	site := Site{Results: f.results[call], Direct: isDirect, ReturnsReply: s.returnsReply}
	if s.args >= 0 {
		site.Args = call.Args[s.args]
		site.ArgsType = f.TypesInfo.TypeOf(site.Args)
	}
	if s.returnsReply {
		site.ReplyType = f.TypesInfo.TypeOf(call)
		if several, ok := site.ReplyType.(*types.Tuple); ok {
			site.ReplyType = several.At(s.reply).Type()
		}
		if s.reply < len(site.Results) {
			site.Reply = site.Results[s.reply]
		}
	} else {
		site.Reply = call.Args[s.reply]
		site.ReplyType = f.TypesInfo.TypeOf(site.Reply)
	}
	f.sites[call] = site
}

// findWrappers adds the functions that wrap one of the known sites to f.wrappers.
func (f *finder) findWrappers() {
	for _, fd := range nodes.Funcs(f.Files...) {
		fn, ok := f.TypesInfo.Defs[fd.Name].(*types.Func)
		if _, isKnown := f.wrappers[fn]; !ok || isKnown || fd.Body == nil {
			continue
		}
		if s, ok := f.findForwardedParams(fn, fd.Body); ok {
			f.wrappers[fn] = s
		} else if s, ok := f.findReturnedReply(fn, fd.Body); ok {
			f.wrappers[fn] = s
		}
	}
}

// findForwardedParams checks whether the function fn passes two of its own parameters to an RPC, as the args and the
// reply.
func (f *finder) findForwardedParams(fn *types.Func, body ast.Node) (s sender, found bool) {
	InspectImmediate(body, func(n ast.Node) {
		call, _ := n.(*ast.CallExpr)
		if site, ok := f.sites[call]; ok && !found && !site.ReturnsReply {
			s = sender{args: f.paramIndex(fn, site.Args), reply: f.paramIndex(fn, site.Reply)}
			found = s.args >= 0 && s.reply >= 0
		}
	})
	return s, found
}

// findReturnedReply checks whether the function fn makes an RPC, and has a result of the reply's type. Comparing types
// also recognizes a helper with a timeout, which makes the RPC in a goroutine and gets the reply through a channel.
func (f *finder) findReturnedReply(fn *types.Func, body ast.Node) (sender, bool) {
	for call := range nodes.Of[*ast.CallExpr](body) {
		site, ok := f.sites[call]
		if !ok {
			continue
		}
		// A plain type such as bool or any says nothing about where a result comes from.
		reply := withoutPointer(site.ReplyType)
		if _, isGeneric := reply.(*types.TypeParam); !isGeneric && Struct(reply) == nil {
			continue
		}
		results := fn.Signature().Results()
		for i := range results.Len() {
			if types.Identical(withoutPointer(results.At(i).Type()), reply) {
				return sender{args: f.paramIndex(fn, site.Args), reply: i, returnsReply: true}, true
			}
		}
	}
	return sender{}, false
}

// paramIndex returns the index of fn's parameter x if e is x or &x, and otherwise -1.
func (f *finder) paramIndex(fn *types.Func, e ast.Expr) int {
	if u, ok := e.(*ast.UnaryExpr); ok {
		e = u.X
	}
	if id, ok := e.(*ast.Ident); ok {
		params := fn.Signature().Params()
		for i := range params.Len() {
			if params.At(i) == f.TypesInfo.Uses[id] {
				return i
			}
		}
	}
	return -1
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

// Struct returns the struct type of t if t is a struct or a pointer to a struct, and nil otherwise. t may be nil.
func Struct(t types.Type) *types.Struct {
	if t == nil {
		return nil
	}
	s, _ := withoutPointer(t).Underlying().(*types.Struct)
	return s
}

// withoutPointer returns T if t is *T, and otherwise t.
func withoutPointer(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	if p, ok := t.Underlying().(*types.Pointer); ok {
		return p.Elem()
	}
	return t
}
