package staleterm

// The check staleterm reports code that changes the server's state after an RPC without first comparing terms. This
// file recognizes the patterns involved: comparisons of terms, fields of the server's state, and changes that are safe
// in any term. Any name that contains "term" is taken to be a Raft term, and so is a copy of a term.
//
// In all functions here, the parameter reply is the student's variable that holds the RPC's reply, or nil if that
// variable is unknown.

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// comparesTerms reports whether the code in body compares two Raft terms, directly or in a function that it calls. It
// doesn't look into functions that get the RPC's reply as an argument. `depth` counts the nested calls followed so
// far, up to maxDepth.
func (c *checker) comparesTerms(body ast.Node, reply types.Object, depth int) bool {
	found := false
	rpc.InspectImmediate(body, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			found = found || c.isTermComparison(n, reply)
		case *ast.CallExpr:
			fn, _ := typeutil.Callee(c.pass.TypesInfo, n).(*types.Func)
			if d := c.functions[fn]; d != nil && depth < maxDepth && !c.passesReply(n, reply) {
				found = found || c.comparesTerms(d.Body, nil, depth+1)
			}
		}
	})
	return found
}

func (c *checker) passesReply(call *ast.CallExpr, reply types.Object) bool {
	return reply != nil && slices.ContainsFunc(call.Args, func(a ast.Expr) bool { return c.rootVariable(a) == reply })
}

// isTermComparison reports whether b compares two terms, as in rf.currentTerm != args.Term. A comparison with the
// reply's term does not count, because it can't show whether the server's own term changed during the RPC.
func (c *checker) isTermComparison(b *ast.BinaryExpr, reply types.Object) bool {
	switch b.Op {
	case token.EQL, token.NEQ, token.LSS, token.GTR, token.LEQ, token.GEQ:
		return c.isTerm(b.X, reply) && c.isTerm(b.Y, reply)
	}
	return false
}

// isTerm reports whether e has "term" in its name or is a copy of a term, and is not a part of the RPC's reply.
func (c *checker) isTerm(e ast.Expr, reply types.Object) bool {
	if reply != nil && c.rootVariable(e) == reply {
		return false
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return isTermName(e.Name) || c.termCopies[c.pass.TypesInfo.ObjectOf(e)]
	case *ast.SelectorExpr:
		return isTermName(e.Sel.Name) || c.termCopies[c.pass.TypesInfo.ObjectOf(e.Sel)]
	case *ast.CallExpr: // such as rf.getTerm() or rf.term.Load()
		return isTermName(types.ExprString(e))
	case *ast.BinaryExpr: // PreVote asks for rf.currentTerm+1
		isOffset := (e.Op == token.ADD || e.Op == token.SUB) && c.pass.TypesInfo.Types[e.Y].Value != nil
		return isOffset && c.isTerm(e.X, reply)
	}
	return false
}

func isTermName(name string) bool { return strings.Contains(strings.ToLower(name), "term") }

// hasNoTermName reports whether no field in the messages of an RPC has "term" in its name. The student then has
// another word for terms, so a check of the term can't be recognized.
func hasNoTermName(site rpc.Site) bool {
	args, reply := rpc.Struct(site.ArgsType), rpc.Struct(site.ReplyType)
	return reply != nil && !hasTermField(reply) && (args == nil || !hasTermField(args))
}

// hasTermField reports whether a message or a header in it has a field with "term" in its name. It follows no pointers,
// so a recursive type ends the search.
func hasTermField(message *types.Struct) bool {
	for f := range message.Fields() {
		header, _ := f.Type().Underlying().(*types.Struct)
		if isTermName(f.Name()) || (header != nil && hasTermField(header)) {
			return true
		}
	}
	return false
}

// needsNoTermCheck reports whether n appears to run only if the RPC failed or the reply has a newer term. In these
// cases, the server need not check that its term is unchanged. For example, it must step down for a newer term no
// matter when it sent the request.
func (s *search) needsNoTermCheck(n ast.Node) bool {
	for i, p := range s.parents {
		switch p := p.(type) {
		case *ast.IfStmt:
			inBody := i+1 < len(s.parents) && s.parents[i+1] == p.Body
			if inBody && (s.testsForNoReply(p.Cond) || s.usesReplyTerm(p.Cond, s.reply)) {
				return true
			}
		case *ast.CaseClause:
			if slices.ContainsFunc(p.List, func(e ast.Expr) bool { return s.usesReplyTerm(e, s.reply) }) {
				return true
			}
		case *ast.BlockStmt:
			// Look for an earlier statement such as "if reply.Term <= rf.currentTerm { return }".
			for _, before := range p.List {
				before, ok := before.(*ast.IfStmt)
				if ok && before.End() <= n.Pos() && before.Else == nil &&
					endsWithJump(before.Body) && s.holdsUnlessNewerTerm(before.Cond, s.reply) {
					return true
				}
			}
		}
	}
	return false
}

// usesReplyTerm reports whether a condition compares the reply's term with something.
func (c *checker) usesReplyTerm(cond ast.Expr, reply types.Object) bool {
	return nodes.Any(cond, func(b *ast.BinaryExpr) bool {
		if b.Op == token.NEQ && c.pass.TypesInfo.Types[b.Y].IsNil() {
			return false // reply != nil only tests that a reply has arrived
		}
		return c.isReplyTerm(b.X, reply) || c.isReplyTerm(b.Y, reply)
	})
}

// holdsUnlessNewerTerm reports whether cond has a form such as reply.Term <= rf.currentTerm, alone or as an operand of
// ||. Such a condition can be false only if the reply has a newer term.
func (c *checker) holdsUnlessNewerTerm(cond ast.Expr, reply types.Object) bool {
	b, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	if !ok {
		return false
	}
	switch b.Op {
	case token.LEQ:
		return c.isReplyTerm(b.X, reply)
	case token.GEQ:
		return c.isReplyTerm(b.Y, reply)
	case token.LOR:
		return c.holdsUnlessNewerTerm(b.X, reply) || c.holdsUnlessNewerTerm(b.Y, reply)
	}
	return false
}

// isReplyTerm reports whether e is an expression such as reply.Term, or the reply variable itself. The variable itself
// can be a term: when the search follows a call such as rf.stepDown(reply.Term), it treats the parameter of stepDown
// as the reply variable.
func (c *checker) isReplyTerm(e ast.Expr, reply types.Object) bool {
	if reply == nil || c.rootVariable(e) != reply {
		return false
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return isTermName(e.Sel.Name)
	case *ast.Ident:
		return true
	}
	return false
}

// endsWithJump reports whether the last statement of b is a return, continue, break or goto.
func endsWithJump(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch s := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return s.Tok == token.CONTINUE || s.Tok == token.BREAK || s.Tok == token.GOTO
	}
	return false
}

// isReachabilityFlag reports whether e is a boolean field that the given function body also assigns when an RPC fails:
//
//	if !ok { rf.alive[peer] = false }
//
// That field records whether a peer is reachable, so changing it is safe in any term.
func (c *checker) isReachabilityFlag(body ast.Node, e ast.Expr) bool {
	name := c.stateField(e)
	if name == "" {
		return false
	}
	if t, ok := c.pass.TypesInfo.TypeOf(e).Underlying().(*types.Basic); !ok || t.Info()&types.IsBoolean == 0 {
		return false
	}

	assignsField := func(as *ast.AssignStmt) bool {
		return slices.ContainsFunc(as.Lhs, func(l ast.Expr) bool { return c.stateField(l) == name })
	}
	return nodes.Any(body, func(s *ast.IfStmt) bool {
		return c.testsForNoReply(s.Cond) && nodes.Any(s.Body, assignsField)
	})
}

// testsForNoReply reports whether cond contains a test that an RPC has failed, such as !ok or !peer.Call(...). After a
// wrapper that returns the reply, it can also be reply == nil or err != nil.
func (c *checker) testsForNoReply(cond ast.Expr) bool {
	info := c.pass.TypesInfo
	return nodes.Any(cond, func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.UnaryExpr:
			return e.Op == token.NOT && c.isResult(e.X)
		case *ast.BinaryExpr:
			if !c.isResult(e.X) || !info.Types[e.Y].IsNil() {
				return false
			}
			if isError := types.IsInterface(info.TypeOf(e.X)); isError {
				return e.Op == token.NEQ
			}
			return e.Op == token.EQL
		}
		return false
	})
}

// isResult reports whether e is an RPC, or a variable that is assigned a result of an RPC.
func (c *checker) isResult(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.CallExpr:
		_, isRPC := c.calls.Sites[e]
		return isRPC
	case *ast.Ident:
		return c.results[c.pass.TypesInfo.ObjectOf(e)]
	}
	return false
}

// stateField returns the source text of the server's field that e refers to, such as "rf.matchIndex" for
// rf.matchIndex[i]. It returns "" if e is not a field of the server, or if changing the field is safe in any term.
func (c *checker) stateField(e ast.Expr) string {
	e = ast.Unparen(e)
	if ix, ok := e.(*ast.IndexExpr); ok {
		e = ast.Unparen(ix.X)
	}
	sel, ok := e.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	v, ok := c.pass.TypesInfo.ObjectOf(sel.Sel).(*types.Var)
	if !ok || !v.IsField() {
		return ""
	}

	// Changing a time or a timer is safe in any term.
	t := v.Type().String()
	if t == "time.Time" || t == "time.Duration" || strings.HasPrefix(t, "*time.") || strings.HasPrefix(t, "[]time.") {
		return ""
	}

	// The field must belong to the server, which is recognized as a struct with a mutex. The Persister has a mutex
	// too, but is excluded, because saving the current state is correct in every term.
	owner := rpc.Struct(c.pass.TypesInfo.TypeOf(sel.X))
	if owner == nil || !lock.HasMutex(owner) ||
		strings.HasSuffix(c.pass.TypesInfo.TypeOf(sel.X).String(), ".Persister") {
		return ""
	}
	return types.ExprString(e)
}
