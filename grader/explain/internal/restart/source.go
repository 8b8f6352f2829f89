package restart

// This file reads from the source which of the server's fields an Encode call takes its value from, and which fields
// receive the value of a Decode call. It has no type information, so it gives up on every form that it doesn't know.

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A field is the path from the server to one of its fields, such as {"state", "term"} for rf.state.term.
type field []string

// fieldOf returns the field that holds a variable. For log[].Term, that is the list.
func fieldOf(v variable) field { return strings.Split(string(v.List()), ".") }

// overlaps reports whether one field may be the other, or a part of it. It compares single names, because code can omit
// the name of an embedded struct.
func (f field) overlaps(other field) bool {
	if f == nil || other == nil {
		return false
	}
	return slices.Contains(f, other[len(other)-1]) || slices.Contains(other, f[len(f)-1])
}

// A function is a function of the student's code.
type function struct {
	code       *exectrace.Code
	decl       *ast.FuncDecl
	statements []*statement
	server     string // the function's name for the server, such as rf, or "" if it has none
}

// newFunction returns the function with a declaration. serverType is the name of the server's struct type.
func newFunction(code *exectrace.Code, decl *ast.FuncDecl, serverType string) *function {
	f := &function{code: code, decl: decl}
	for _, s := range code.Statements {
		if s.Function != decl {
			continue
		}
		f.statements = append(f.statements, s)
		if n, ok := s.Node.(*ast.ReturnStmt); ok && f.name() == "Make" && len(n.Results) == 1 {
			f.server = exectrace.Name(n.Results[0])
		}
	}
	if name, typeName := receiverOf(decl); typeName == "Raft" || typeName == serverType {
		f.server = cmp.Or(name, f.server)
	}
	return f
}

func receiverOf(decl *ast.FuncDecl) (name, typeName string) {
	if decl.Recv.NumFields() == 0 || len(decl.Recv.List[0].Names) == 0 {
		return "", ""
	}
	return decl.Recv.List[0].Names[0].Name, exectrace.Name(decl.Recv.List[0].Type)
}

func (f *function) name() string { return f.decl.Name.Name }

// spell returns a field as f would write it, such as rf.log.
func (f *function) spell(path field) string { return f.server + "." + strings.Join(path, ".") }

// methodIn returns the server's method that c calls, or nil. It also returns nil if several functions have that name.
func (f *function) methodIn(c *ast.CallExpr) *function {
	selector, ok := c.Fun.(*ast.SelectorExpr)
	if !ok || !isName(selector.X, f.server) {
		return nil
	}

	var decl *ast.FuncDecl
	for _, s := range f.code.Statements {
		if s.Function.Name.Name != selector.Sel.Name {
			continue
		}
		if decl != nil && decl != s.Function {
			return nil
		}
		decl = s.Function
	}
	if decl == nil {
		return nil
	}
	_, typeName := receiverOf(decl) // the server's type, or one that it embeds
	return newFunction(f.code, decl, typeName)
}

func isName(e ast.Expr, name string) bool {
	ident, ok := e.(*ast.Ident)
	return ok && ident.Name == name
}

// keepsValue matches the functions whose result is the value of their only argument.
var keepsValue = regexp.MustCompile(`^(u?int\d*|Load(Int|Uint)\d+|Clone)$`)

// unwrap removes the syntax around an expression that keeps its value, as in &x or int64(x).
func unwrap(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return unwrap(e.X)
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			return unwrap(e.X)
		}
	case *ast.CallExpr:
		if len(e.Args) == 1 && keepsValue.MatchString(exectrace.Callee(e)) {
			return unwrap(e.Args[0])
		}
	}
	return e
}

// selected returns the server's field if e has a form such as rf.state.term, and otherwise nil.
func (f *function) selected(e ast.Expr) field {
	selector, ok := unwrap(e).(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	if isName(selector.X, f.server) {
		return field{selector.Sel.Name}
	}
	if outer := f.selected(selector.X); outer != nil {
		return append(outer, selector.Sel.Name)
	}
	return nil
}

// fieldIn is like selected, but also accepts the call of a getter, such as rf.getTerm().
func (f *function) fieldIn(e ast.Expr) field {
	c, ok := unwrap(e).(*ast.CallExpr)
	if !ok {
		return f.selected(e)
	}
	getter := f.methodIn(c)
	if getter == nil {
		return nil
	}

	var results []ast.Expr
	for _, s := range getter.statements {
		if n, ok := s.Node.(*ast.ReturnStmt); ok {
			results = append(results, n.Results...)
		}
	}
	if len(results) != 1 {
		return nil
	}
	return getter.selected(results[0])
}

// A flow lists the fields that receive a decoded value.
type flow struct {
	stores []store
	// escapes is set if the code also uses the value in a way that isn't understood, so that any field may receive it.
	escapes bool
}

// A store is a field that receives a decoded value.
type store struct {
	field     field
	statement *statement // the assignment or the call of a setter; nil if Decode writes to the field itself
}

// followDecoded returns the flow of the value that c decodes. `later` lists the calls after c.
func (f *function) followDecoded(c *call, later []*call) flow {
	if path := f.selected(c.argument); path != nil {
		return flow{stores: []store{{field: path}}}
	}
	local, ok := unwrap(c.argument).(*ast.Ident)
	if !ok || !f.declares(local.Name) {
		return flow{escapes: true}
	}

	// One variable may be used for several values.
	until := f.decl.End()
	if i := slices.IndexFunc(later, func(c *call) bool { return isName(unwrap(c.argument), local.Name) }); i >= 0 {
		until = later[i].statement.Node.Pos()
	}

	var all flow
	for _, s := range f.statements {
		if pos := s.Node.Pos(); local.Pos() < pos && pos < until {
			f.followInto(&all, s, local.Name, true)
		}
	}
	return all
}

// followInto adds the uses that s makes of a local variable to a flow. It looks into setters only if asked to.
func (f *function) followInto(all *flow, s *statement, local string, intoSetters bool) {
	uses := 0
	for _, name := range s.Names {
		if name == local {
			uses++
		}
	}
	_, onlyCalls := s.Node.(*ast.ExprStmt)
	if uses == 0 || (onlyCalls && s.Prints()) {
		return
	}

	for target, value := range assignmentsIn(s) {
		if !isName(unwrap(value), local) {
			continue
		}
		if path := f.selected(target); path != nil {
			all.stores = append(all.stores, store{path, s})
			uses--
		} else if isName(target, "_") {
			uses--
		}
	}

	if setter, parameter := f.setterIn(s, local); setter != nil && intoSetters {
		var inner flow
		for _, inSetter := range setter.statements {
			setter.followInto(&inner, inSetter, parameter, false)
		}
		for _, st := range inner.stores {
			all.stores = append(all.stores, store{st.field, s})
		}
		if !inner.escapes {
			uses--
		}
	}
	all.escapes = all.escapes || uses > 0
}

// assignmentsIn yields each target and value of a plain assignment, or of a call such as atomic.StoreInt32.
func assignmentsIn(s *statement) iter.Seq2[ast.Expr, ast.Expr] {
	return func(yield func(target, value ast.Expr) bool) {
		if c := s.Call("StoreInt32", "StoreInt64"); c != nil && len(c.Args) == 2 {
			yield(c.Args[0], c.Args[1])
			return
		}
		n, ok := s.Node.(*ast.AssignStmt)
		if !ok || n.Tok != token.ASSIGN || len(n.Lhs) != len(n.Rhs) {
			return
		}
		for i := range n.Lhs {
			if !yield(n.Lhs[i], n.Rhs[i]) {
				return
			}
		}
	}
}

// setterIn returns the method and its parameter if s has the form rf.setTerm(local), and otherwise nil.
func (f *function) setterIn(s *statement, local string) (setter *function, parameter string) {
	n, ok := s.Node.(*ast.ExprStmt)
	if !ok {
		return nil, ""
	}
	c, ok := n.X.(*ast.CallExpr)
	if !ok || len(c.Args) != 1 || !isName(unwrap(c.Args[0]), local) {
		return nil, ""
	}
	setter = f.methodIn(c)
	if setter == nil {
		return nil, ""
	}
	parameters := setter.decl.Type.Params.List
	if len(parameters) != 1 || len(parameters[0].Names) != 1 {
		return nil, ""
	}
	return setter, parameters[0].Names[0].Name
}

// declares reports whether the body of f declares a local variable with the given name, using :=.
func (f *function) declares(name string) bool {
	return slices.ContainsFunc(f.statements, func(s *statement) bool {
		n, ok := s.Node.(*ast.AssignStmt)
		return ok && n.Tok == token.DEFINE && s.Assigns(name) != nil
	}) || f.specOf(name) != nil
}

// specOf returns the var declaration of a local variable, or nil.
func (f *function) specOf(name string) (found *ast.ValueSpec) {
	ast.Inspect(f.decl.Body, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if ok && slices.ContainsFunc(spec.Names, func(ident *ast.Ident) bool { return ident.Name == name }) {
			found = spec
		}
		return true
	})
	return found
}

// typeOf returns the type of an argument such as x or &x, if a var declaration in f states it, and otherwise "".
func (f *function) typeOf(e ast.Expr) string {
	pointer := ""
	if u, ok := e.(*ast.UnaryExpr); ok {
		pointer, e = "*", u.X
	}
	local, ok := e.(*ast.Ident)
	if !ok {
		return ""
	}
	spec := f.specOf(local.Name)
	if spec == nil || spec.Type == nil {
		return ""
	}
	return pointer + packageName.ReplaceAllString(types.ExprString(spec.Type), "")
}

// decodesState reports whether f decodes the result of ReadRaftState, and not a snapshot, for example. Either f reads
// the state itself, or an executed call passes it to f.
func (f *function) decodesState(executed []*statement) bool {
	if slices.ContainsFunc(f.statements, readsState) {
		return true
	}
	for _, s := range executed {
		c := s.Call(f.name())
		if c == nil {
			continue
		}
		for _, name := range exectrace.Names(c) {
			holdsState := func(other *statement) bool {
				return other.Function == s.Function && readsState(other) && other.Assigns(name) != nil
			}
			if name == ".ReadRaftState" || slices.ContainsFunc(executed, holdsState) {
				return true
			}
		}
	}
	return false
}

// mayAssign reports whether f, or a function that it calls, has a statement that can change a field with one of the
// given names.
func (f *function) mayAssign(names []string) bool {
	isField := func(e ast.Expr) bool {
		name, isSelected := strings.CutPrefix(exectrace.Name(e), ".") // rf.log is a field, but log is a package
		return isSelected && slices.Contains(names, name)
	}
	return f.code.FunctionsReaching(func(s *statement) bool {
		assigns := slices.ContainsFunc(names, func(name string) bool { return s.Assigns("."+name) != nil })
		takesAddress := exectrace.Has(s, func(u *ast.UnaryExpr) bool { return u.Op == token.AND && isField(u.X) })
		callsMethod := exectrace.Has(s, func(c *ast.CallExpr) bool {
			method, ok := c.Fun.(*ast.SelectorExpr)
			return ok && isField(method.X)
		})
		buildsStruct := exectrace.Has(s, func(pair *ast.KeyValueExpr) bool {
			return slices.Contains(names, exectrace.Name(pair.Key))
		})
		return assigns || takesAddress || callsMethod || buildsStruct
	})[f.name()]
}
