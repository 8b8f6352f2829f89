package rpcfields

import (
	"go/ast"
	"go/types"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports unexported fields of types that are sent in an RPC or encoded with gob.
var Analyzer = &analysis.Analyzer{
	Name: "rpcfields",
	Doc: "field that isn't sent or saved\n\n" +
		"Its name starts with a lower-case letter, so it arrives as zero, without an error.",
	Requires: []*analysis.Analyzer{rpc.Analyzer},
	Run:      run,
}

type checker struct {
	pass     *analysis.Pass
	reported map[types.Object]bool // the fields that already have a finding
	checked  map[types.Type]bool   // the types already visited, so that a recursive type doesn't loop forever
}

func run(pass *analysis.Pass) (any, error) {
	calls := pass.ResultOf[rpc.Analyzer].(*rpc.Calls)
	c := &checker{pass: pass, reported: make(map[types.Object]bool), checked: make(map[types.Type]bool)}
	for call := range nodes.Of[*ast.CallExpr](pass.Files...) {
		if s, ok := calls.Sites[call]; ok {
			c.checkType(call, s.ArgsType, i18n.New("is sent", "会被发送"))
			c.checkType(call, s.ReplyType, i18n.New("is sent", "会被发送"))
		} else {
			c.checkEncoding(call)
		}
	}
	return nil, nil
}

// checkEncoding checks the argument of a call to Encode, Decode or Register. The called function must belong to
// encoding/gob, or to labgob, which is MIT's version of that package.
func (c *checker) checkEncoding(call *ast.CallExpr) {
	fn, _ := typeutil.Callee(c.pass.TypesInfo, call).(*types.Func)
	if fn == nil || fn.Pkg() == nil || len(call.Args) != 1 {
		return
	}
	if p := fn.Pkg().Path(); p != "encoding/gob" && p != "labgob" && !strings.HasSuffix(p, "/labgob") {
		return
	}

	t := c.pass.TypesInfo.TypeOf(call.Args[0])
	switch fn.Name() {
	case "Encode", "Decode":
		c.checkType(call, t, i18n.New("is saved", "会被保存"))
	case "Register":
		c.checkType(call, t, i18n.New("is registered for sending", "已注册为可发送的类型"))
	}
}

// checkType reports the unexported fields of t and of the types that t contains. The parameter `use` says what happens
// to the value, such as "is sent", and becomes part of the message.
func (c *checker) checkType(call *ast.CallExpr, t types.Type, use i18n.Text) {
	if t == nil || c.checked[t] {
		return
	}
	c.checked[t] = true
	if encodesItself(t) {
		return
	}

	switch u := t.Underlying().(type) {
	case *types.Pointer:
		c.checkType(call, u.Elem(), use)
	case *types.Slice:
		c.checkType(call, u.Elem(), use)
	case *types.Array:
		c.checkType(call, u.Elem(), use)
	case *types.Map:
		c.checkType(call, u.Key(), use)
		c.checkType(call, u.Elem(), use)
	case *types.Struct:
		for f := range u.Fields() {
			if f.Exported() {
				c.checkType(call, f.Type(), use)
			} else {
				c.report(call, t, f, use)
			}
		}
	}
}

func (c *checker) report(call *ast.CallExpr, owner types.Type, field *types.Var, use i18n.Text) {
	if c.reported[field] || field.Name() == "_" {
		return
	}
	c.reported[field] = true

	// Point at the field's declaration, or at the call if another package declares the field.
	pos := field.Pos()
	if field.Pkg() != c.pass.Pkg {
		pos = call.Pos()
	}
	finding.Report(c.pass, pos, i18n.Sprintf(
		"field %s starts with a lower-case letter, but %s %v: "+
			"the other side gets a zero value, so capitalize the name",
		"字段 %s 以小写字母开头，而 %s %v：另一方只会收到零值，请改为大写开头",
		field.Name(), typeName(owner), use))
}

func typeName(t types.Type) string {
	if n, ok := types.Unalias(t).(*types.Named); ok {
		return n.Obj().Name()
	}
	return "its struct"
}

// encodesItself reports whether t has its own method for encoding.
func encodesItself(t types.Type) bool {
	for _, name := range []string{"GobEncode", "MarshalBinary"} {
		obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
		if _, ok := obj.(*types.Func); ok {
			return true
		}
	}
	return false
}
