package sharedlog

import (
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/analysis"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports a field of an RPC message that is set to one of the server's slices instead of a copy.
var Analyzer = &analysis.Analyzer{
	Name: "sharedlog",
	Doc: "message that shares memory with the log\n\n" +
		"The message is encoded after you unlock, when the log may change.",
	Requires: []*analysis.Analyzer{rpc.Analyzer},
	Run:      run,
}

// A checker checks one function.
type checker struct {
	pass         *analysis.Pass
	messageTypes map[*types.Struct]bool // structs that are arguments or replies of RPCs
	// aliases holds the local variables that share memory with one of the server's slices. For example, after the
	// statement "entries := rf.log[next:]", the variable entries maps to the expression rf.log[next:].
	aliases map[types.Object]ast.Expr
}

func run(pass *analysis.Pass) (any, error) {
	calls := pass.ResultOf[rpc.Analyzer].(*rpc.Calls)
	messageTypes := make(map[*types.Struct]bool)
	for _, s := range calls.Sites {
		for _, message := range []types.Type{s.ArgsType, s.ReplyType} {
			if t := rpc.Struct(message); t != nil {
				messageTypes[t] = true
			}
		}
	}

	for _, fd := range nodes.Funcs(pass.Files...) {
		if fd.Body != nil {
			c := &checker{pass: pass, messageTypes: messageTypes, aliases: make(map[types.Object]ast.Expr)}
			c.findAliases(fd.Body)
			c.checkMessages(fd.Body)
		}
	}
	return nil, nil
}

// findAliases fills c.aliases. It leaves out variables that are assigned more than once, because their value at the
// time of the RPC is unknown.
func (c *checker) findAliases(body *ast.BlockStmt) {
	assignments := make(map[types.Object]int)
	for as := range nodes.Of[*ast.AssignStmt](body) {
		if len(as.Lhs) != len(as.Rhs) {
			continue
		}
		for i, l := range as.Lhs {
			if id, ok := l.(*ast.Ident); ok {
				o := c.pass.TypesInfo.ObjectOf(id)
				assignments[o]++
				if part := c.findSharedSlice(as.Rhs[i]); part != nil {
					c.aliases[o] = part
				}
			}
		}
	}

	for o, n := range assignments {
		if n > 1 {
			delete(c.aliases, o)
		}
	}
}

// findSharedSlice returns an expression such as rf.log[next:] if e shares memory with a slice field of the server, and
// nil otherwise. The result is e itself, or the expression that was assigned to the variable e.
func (c *checker) findSharedSlice(e ast.Expr) ast.Expr {
	e = ast.Unparen(e)
	if id, ok := e.(*ast.Ident); ok {
		return c.aliases[c.pass.TypesInfo.ObjectOf(id)]
	}

	x := e
	if s, ok := x.(*ast.SliceExpr); ok {
		if s.Low != nil && s.High != nil && types.ExprString(s.Low) == types.ExprString(s.High) {
			return nil // an empty slice such as rf.log[n:n] has no entries to share
		}
		x = ast.Unparen(s.X)
	}

	sel, ok := x.(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	v, ok := c.pass.TypesInfo.ObjectOf(sel.Sel).(*types.Var)
	if !ok || !v.IsField() {
		return nil
	}
	slice, ok := v.Type().Underlying().(*types.Slice)
	if !ok {
		return nil
	}
	if b, ok := slice.Elem().Underlying().(*types.Basic); ok && b.Kind() == types.Byte {
		// A []byte is usually a snapshot. Servers replace a snapshot as a whole instead of modifying it, so sharing it
		// is safe.
		return nil
	}

	// The field must belong to the server, which is recognized as a struct with a mutex. Other structs are assumed not
	// to be shared between goroutines.
	owner := rpc.Struct(c.pass.TypesInfo.TypeOf(sel.X))
	if owner == nil || c.messageTypes[owner] || !lock.HasMutex(owner) {
		return nil
	}
	return e
}

// checkMessages checks the values that are assigned to the fields of messages.
func (c *checker) checkMessages(body *ast.BlockStmt) {
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if len(n.Lhs) != len(n.Rhs) {
				return true
			}
			for i, l := range n.Lhs {
				if sel, ok := ast.Unparen(l).(*ast.SelectorExpr); ok {
					if t := rpc.Struct(c.pass.TypesInfo.TypeOf(sel.X)); t != nil && c.messageTypes[t] {
						c.checkField(n.Rhs[i], sel.Sel.Name)
					}
				}
			}
		case *ast.CompositeLit:
			t := rpc.Struct(c.pass.TypesInfo.TypeOf(n))
			if t == nil || !c.messageTypes[t] {
				return true
			}
			for i, e := range n.Elts {
				if kv, ok := e.(*ast.KeyValueExpr); ok {
					if id, ok := kv.Key.(*ast.Ident); ok {
						c.checkField(kv.Value, id.Name)
					}
				} else if i < t.NumFields() {
					c.checkField(e, t.Field(i).Name())
				}
			}
		}
		return true
	})
}

func (c *checker) checkField(value ast.Expr, field string) {
	if part := c.findSharedSlice(value); part != nil {
		shared := types.ExprString(part)
		finding.ReportExpr(c.pass, value.Pos(), shared, i18n.Sprintf(
			"%s shares memory with %s, which may change while the message is encoded: copy it",
			"%s 与 %s 共用内存，编码消息时后者可能变化：请复制一份", field, shared))
	}
}
