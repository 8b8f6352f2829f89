package staleterm

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports a function that changes the server's state after an RPC, without first checking that the term is
// unchanged. It examines the code after each function's first RPC, in source order.
var Analyzer = &analysis.Analyzer{
	Name: "staleterm",
	Doc: "state that changes after an RPC without a check of the term\n\n" +
		"The reply may belong to an earlier term.",
	Requires: []*analysis.Analyzer{lock.Analyzer, rpc.Analyzer},
	Run:      run,
}

// maxDepth limits how deep a search follows calls of functions in the package.
const maxDepth = 2

type checker struct {
	pass      *analysis.Pass
	calls     *rpc.Calls
	functions map[*types.Func]*ast.FuncDecl
	// results contains the variables that are assigned a result of an RPC, such as ok in ok := peer.Call(...).
	results map[types.Object]bool
	// termCopies contains the variables, parameters and fields that receive only terms, as in t := rf.currentTerm.
	termCopies map[types.Object]bool
}

func run(pass *analysis.Pass) (any, error) {
	c := &checker{
		pass:       pass,
		calls:      pass.ResultOf[rpc.Analyzer].(*rpc.Calls),
		functions:  make(map[*types.Func]*ast.FuncDecl),
		results:    make(map[types.Object]bool),
		termCopies: make(map[types.Object]bool),
	}
	for _, site := range c.calls.Sites {
		for _, result := range site.Results {
			c.results[c.rootVariable(result)] = true
		}
	}

	funcs := pass.ResultOf[lock.Analyzer].(*lock.Result).Funcs
	for _, f := range funcs {
		if f.Obj != nil {
			c.functions[f.Obj] = f.Decl
		}
	}

	c.findTermCopies()

	for _, f := range funcs {
		call := c.firstRPC(f.Body)
		if call == nil || hasNoTermName(c.calls.Sites[call]) {
			continue
		}
		reply := c.rootVariable(c.calls.Sites[call].Reply)
		if change := c.findChange(f.Body, call.End(), reply, 0); change != nil {
			finding.Report(pass, change.pos, i18n.Sprintf(
				"%v after the RPC at line %d without checking that the term is still the same as before the call",
				"第 %[2]d 行的 RPC 之后，%[1]v，却没有检查任期是否仍与调用之前相同",
				change.description, pass.Fset.Position(call.Pos()).Line))
		}
	}
	return nil, nil
}

// firstRPC returns the first RPC in body after which the function itself must check the term, or nil.
func (c *checker) firstRPC(body ast.Node) *ast.CallExpr {
	var first *ast.CallExpr
	rpc.InspectImmediate(body, func(n ast.Node) {
		if call, ok := n.(*ast.CallExpr); ok && first == nil {
			if _, isRPC := c.calls.Sites[call]; isRPC && !c.mayBeCheckedElsewhere(call) {
				first = call
			}
		}
	})
	return first
}

// mayBeCheckedElsewhere reports whether call is a wrapper that returns the reply, and other code may check the term.
// A wrapper can drop a stale reply itself, and rf.handle(rf.ask(peer)) passes the reply straight on.
func (c *checker) mayBeCheckedElsewhere(call *ast.CallExpr) bool {
	site := c.calls.Sites[call]
	if !site.ReturnsReply {
		return false
	}
	wrapper := c.functions[typeutil.Callee(c.pass.TypesInfo, call).(*types.Func).Origin()]
	if site.Reply == nil || wrapper == nil {
		return true
	}

	var reply types.Object // the wrapper's own variable for the reply
	for inner := range nodes.Of[*ast.CallExpr](wrapper.Body) {
		reply = cmp.Or(reply, c.rootVariable(c.calls.Sites[inner].Reply))
	}
	return c.comparesTerms(wrapper.Body, reply, 0)
}

// A change is an assignment to a field of the server, or a call that leads to such an assignment.
type change struct {
	pos         token.Pos
	description i18n.Text // such as "rf.votes is changed"
}

// A search scans a function body in source order. It stops at the first comparison of terms or the first change of the
// server's state, whichever comes first.
type search struct {
	*checker
	body    ast.Node
	start   token.Pos    // nodes that begin at or before this position are ignored
	reply   types.Object // the variable that contains the reply, or nil
	depth   int          // the number of calls that were followed to reach body
	parents []ast.Node   // the nodes that enclose the current node, outermost first

	termChecked bool    // the search stopped at a comparison of terms
	found       *change // the change at which the search stopped, or nil
}

// findChange returns the first change of the server's state in a function body. It looks only at the code after
// `start`. The result is nil if there is no change, or if the code compares Raft terms before the change.
func (c *checker) findChange(body ast.Node, start token.Pos, reply types.Object, depth int) *change {
	s := &search{checker: c, body: body, start: start, reply: reply, depth: depth}
	ast.PreorderStack(body, nil, s.visit)
	return s.found
}

func (s *search) visit(n ast.Node, parents []ast.Node) bool {
	s.parents = parents
	if s.termChecked || s.found != nil {
		return false
	}
	if _, ok := n.(*ast.FuncLit); ok {
		return false
	}

	if n.Pos() > s.start {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			s.termChecked = s.isTermComparison(n, s.reply)
		case *ast.AssignStmt:
			s.visitAssign(n)
		case *ast.IncDecStmt:
			if name := s.stateField(n.X); name != "" && !s.needsNoTermCheck(n) {
				s.found = newChange(n, name)
			}
		case *ast.CallExpr:
			s.visitCall(n)
		}
	}
	return true
}

func newChange(n ast.Node, field string) *change {
	return &change{n.Pos(), i18n.Sprintf("%s is changed", "%s 被修改", field)}
}

func (s *search) visitAssign(n *ast.AssignStmt) {
	// The right side is evaluated first, so a comparison of terms there precedes the assignment. Passing maxDepth
	// keeps comparesTerms from following calls.
	for _, r := range n.Rhs {
		if s.comparesTerms(r, s.reply, maxDepth) {
			s.termChecked = true
			return
		}
	}

	for _, l := range n.Lhs {
		name := s.stateField(l)
		if name != "" && !s.needsNoTermCheck(n) && !s.isReachabilityFlag(s.body, l) {
			s.found = newChange(l, name)
			return
		}
	}
}

// visitCall continues the search in the called function, if that function is declared in the same package.
func (s *search) visitCall(call *ast.CallExpr) {
	fn, _ := typeutil.Callee(s.pass.TypesInfo, call).(*types.Func)
	decl := s.functions[fn]
	if decl == nil || s.depth == maxDepth || s.needsNoTermCheck(call) {
		return
	}
	if site, isRPC := s.calls.Sites[call]; isRPC && !site.ReturnsReply {
		return
	}

	var reply types.Object // the callee's parameter that receives the reply or one of its fields
	params := fn.Signature().Params()
	for i := range min(params.Len(), len(call.Args)) {
		if s.reply != nil && s.rootVariable(call.Args[i]) == s.reply {
			reply = params.At(i)
		}
	}

	if s.comparesTerms(decl.Body, reply, s.depth) {
		s.termChecked = true
	} else if inner := s.findChange(decl.Body, token.NoPos, reply, s.depth+1); inner != nil {
		description := i18n.Sprintf("%v in %s", "%[2]s 里 %[1]v", inner.description, fn.Name())
		s.found = &change{call.Pos(), description}
	}
}

// rootVariable returns the variable at the root of e, or nil. For example, it returns reply for &reply, *reply and
// reply.Term.
func (c *checker) rootVariable(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return c.pass.TypesInfo.ObjectOf(e)
	case *ast.UnaryExpr:
		return c.rootVariable(e.X)
	case *ast.SelectorExpr:
		return c.rootVariable(e.X)
	case *ast.StarExpr:
		return c.rootVariable(e.X)
	}
	return nil
}
