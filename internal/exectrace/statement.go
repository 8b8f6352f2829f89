package exectrace

// This file analyzes single statements of the student's code: their conditions, calls and assignments. It has no type
// information, so it identifies variables and functions by name.

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// A Statement is a simple statement, or the header of a compound statement such as if or for. The statements in the
// body are separate Statements.
type Statement struct {
	Node     ast.Stmt
	Function *ast.FuncDecl
	Parent   *Statement // the enclosing statement; nil at the top level of Function
	Tests    bool       // whether the statement contains a condition or a comparison
	IsGiven  bool       // as in the File
	Calls    []*ast.CallExpr
	Names    []string // the identifiers that it mentions; fields and methods begin with a dot

	number      int32      // index in Code.Statements
	parts       []ast.Node // the syntax of the statement without its body
	assignments []assignment
	prev, next  *Statement // the neighbors within the same braces or case
	hasBody     bool
	isNoise     bool // the statement only prints or does nothing, so traces omit it
	isListed    bool // the compiler's line table has the statement; set by Code.SetBlocks
}

type assignment struct {
	name      string
	to, value ast.Expr
}

var (
	printFuncName  = regexp.MustCompile(`(?i)print|debug|^(info|trace|warn|log)f?$`)
	effectFuncName = regexp.MustCompile(`^((?i:(fatal|panic)(f|ln)?)|Put|TestAndSet|Append)$`)
	storeFuncName  = regexp.MustCompile(`^(Store|Add|Swap|CompareAndSwap)(U?[iI]nt\d+)?$|^(Decode|copy|delete|clear)$`)
)

// newStatement returns the Statement for n, and the syntax of the statements in n's body.
func newStatement(n ast.Stmt) (s *Statement, inner []ast.Stmt) {
	s = &Statement{Node: n, hasBody: true}
	switch n := n.(type) {
	case *ast.IfStmt:
		s.parts = []ast.Node{n.Init, n.Cond}
		s.Tests = true
		inner = n.Body.List
	case *ast.ForStmt:
		s.parts = []ast.Node{n.Init, n.Cond, n.Post}
		s.Tests = n.Cond != nil
		inner = n.Body.List
	case *ast.RangeStmt:
		s.parts = []ast.Node{n.X}
		inner = n.Body.List
		s.assignments = []assignment{{Name(n.Key), n.Key, n.X}, {Name(n.Value), n.Value, n.X}}
	case *ast.SwitchStmt:
		s.parts = []ast.Node{n.Init, n.Tag}
		inner = n.Body.List
	case *ast.TypeSwitchStmt:
		s.parts = []ast.Node{n.Init, n.Assign}
		inner = n.Body.List
	case *ast.CaseClause:
		for _, e := range n.List {
			s.parts = append(s.parts, e)
		}
		s.Tests = n.List != nil
		inner = n.Body
	case *ast.SelectStmt:
		for _, c := range n.Body.List {
			s.parts = append(s.parts, c.(*ast.CommClause).Comm)
		}
		inner = n.Body.List
	case *ast.CommClause:
		inner = n.Body
		s.isNoise = true
	case *ast.BlockStmt:
		inner = n.List
		s.isNoise = true
	case *ast.EmptyStmt:
		s.hasBody = false
		s.isNoise = true
	default:
		s.parts = []ast.Node{n}
		s.hasBody = false
	}

	s.Names = Names(s.parts...)
	s.Inspect(s.analyzeNode)

	// A call such as log.Fatalf looks like a print, but it also ends the program. And a lock may format the value that
	// it writes, as in ck.Put(key, fmt.Sprint(token), version).
	if s.Calls != nil && effectFuncName.MatchString(Callee(s.Calls[0])) {
		s.isNoise = false
	}
	return s, inner
}

// analyzeNode records the assignment, comparison or call in one syntax node of the statement.
func (s *Statement) analyzeNode(n ast.Node) {
	assign := func(to, value ast.Expr) { s.assignments = append(s.assignments, assignment{Name(to), to, value}) }
	_, onlyCalls := s.Node.(*ast.ExprStmt)

	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			assign(to, n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			assign(n.Names[min(i, len(n.Names)-1)], value)
		}
	case *ast.IncDecStmt:
		assign(n.X, n.X)
	case *ast.BinaryExpr:
		// This matches the comparison operators, && and ||.
		s.Tests = s.Tests || n.Op.Precedence() <= token.EQL.Precedence()
	case *ast.BasicLit:
		// A call with a format string is assumed to be debugging output.
		s.isNoise = s.isNoise || (onlyCalls && n.Kind == token.STRING && strings.Contains(n.Value, "%"))
	case *ast.CallExpr:
		s.Calls = append(s.Calls, n)
		s.isNoise = s.isNoise || (onlyCalls && printFuncName.MatchString(Callee(n)))
		if len(n.Args) == 0 || !storeFuncName.MatchString(Callee(n)) {
			break
		}

		// Treat the call as an assignment. The target is the first argument, as in atomic.StoreInt32(&x, 1), or the
		// receiver, as in x.Store(1).
		to := n.Args[0]
		method, ok := n.Fun.(*ast.SelectorExpr)
		setsReceiver := ok && Name(method.X) != "atomic" && Callee(n) != "Decode"
		if onlyCalls && setsReceiver {
			to = method.X
		} else if Callee(n) == "Add" {
			break // probably time.Time.Add, which assigns nothing
		}
		assign(to, n.Args[len(n.Args)-1])
	}
}

// Next returns the following statement within the same braces or case, or nil.
func (s *Statement) Next() *Statement { return s.next }

// First returns the first statement within the same braces or case as s.
func (s *Statement) First() *Statement {
	for s.prev != nil {
		s = s.prev
	}
	return s
}

// IsLoop reports whether n is a for statement, with or without a range clause.
func IsLoop(n ast.Stmt) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}

// InLoop reports whether s is inside a loop, even if there is a function literal in between.
func (s *Statement) InLoop() bool {
	return s.Parent != nil && (IsLoop(s.Parent.Node) || s.Parent.InLoop())
}

// InPrinter reports whether the statement is in a function for debugging output, such as DPrintf.
func (s *Statement) InPrinter() bool { return printFuncName.MatchString(s.Function.Name.Name) }

// Prints reports whether the statement writes or formats debugging output, or does nothing.
func (s *Statement) Prints() bool {
	prints := func(c *ast.CallExpr) bool { return printFuncName.MatchString(Callee(c)) }
	return s.isNoise || s.InPrinter() || s.Function.Name.Name == "String" || slices.ContainsFunc(s.Calls, prints)
}

// Inspect calls f for each syntax node of the statement. It doesn't descend into the statement's body or into function
// literals.
func (s *Statement) Inspect(f func(ast.Node)) { inspect(s.parts, f) }

// Has reports whether s has a syntax node of type T for which ok returns true. If ok is nil, any such node counts.
func Has[T ast.Node](s *Statement, ok func(T) bool) (found bool) {
	s.Inspect(func(n ast.Node) {
		if node, isT := n.(T); isT && (ok == nil || ok(node)) {
			found = true
		}
	})
	return found
}

func inspect(parts []ast.Node, f func(ast.Node)) {
	for _, p := range parts {
		if p == nil {
			continue
		}
		ast.Inspect(p, func(n ast.Node) bool {
			if n != nil {
				f(n)
			}
			_, literal := n.(*ast.FuncLit)
			return !literal
		})
	}
}

// Names returns the identifiers in the given syntax. Fields and methods begin with a dot, so rf.term yields ".term"
// and "rf".
func Names(code ...ast.Node) (names []string) {
	selected := map[*ast.Ident]bool{}
	inspect(code, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			selected[n.Sel] = true
			names = append(names, Name(n))
		case *ast.Ident:
			if !selected[n] {
				names = append(names, n.Name)
			}
		}
	})
	return names
}

// Name returns the variable that an expression stands for: "x" for x, ".next" for rf.next[i], or "".
func Name(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return "." + e.Sel.Name
	case *ast.IndexExpr:
		return Name(e.X)
	case *ast.SliceExpr:
		return Name(e.X)
	case *ast.StarExpr:
		return Name(e.X)
	case *ast.ParenExpr:
		return Name(e.X)
	case *ast.UnaryExpr:
		return Name(e.X)
	}
	return ""
}

// LastName is like Name, but without the dot: it returns "role" for role, rf.role and rf.role[i].
func LastName(e ast.Expr) string { return strings.TrimPrefix(Name(e), ".") }

// Callee returns the name of the function or method that is called.
func Callee(c *ast.CallExpr) string { return LastName(c.Fun) }

// Call returns the statement's first call of a function with one of these names, or nil.
func (s *Statement) Call(names ...string) *ast.CallExpr {
	for _, c := range s.Calls {
		if slices.Contains(names, Callee(c)) {
			return c
		}
	}
	return nil
}

// ReceivesApplyMsg reports whether s receives from a channel of ApplyMsg.
func (c *Code) ReceivesApplyMsg(s *Statement) bool {
	matches := func(e ast.Expr) bool { return c.Channels[LastName(e)] == "ApplyMsg" }
	if loop, ok := s.Node.(*ast.RangeStmt); ok {
		return matches(loop.X)
	}
	return Has(s, func(u *ast.UnaryExpr) bool { return u.Op == token.ARROW && matches(u.X) })
}

// ServesGetState reports whether s is in GetState, or in an event loop's case for a channel on which only GetState
// sends. The grader calls GetState after each event, so such a statement is often the last one that ran.
func (c *Code) ServesGetState(s *Statement) bool {
	for outer := s; outer != nil; outer = outer.Parent {
		clause, ok := outer.Node.(*ast.CommClause)
		if !ok || clause.Comm == nil {
			continue
		}

		fields := slices.DeleteFunc(Names(clause.Comm), func(name string) bool { return name[0] != '.' })
		senders := map[string]bool{}
		for _, other := range c.Statements {
			if send, ok := other.Node.(*ast.SendStmt); ok && slices.Contains(fields, Name(send.Chan)) {
				senders[other.Function.Name.Name] = true
			}
		}
		if len(senders) == 1 && senders["GetState"] {
			return true
		}
	}
	return s.Function.Name.Name == "GetState"
}

// Sends reports whether s sends on a channel, possibly in a case of a select statement.
func (s *Statement) Sends() bool { return Has[*ast.SendStmt](s, nil) }

// Receives reports whether s has the operator that receives from a channel.
func (s *Statement) Receives() bool {
	return Has(s, func(u *ast.UnaryExpr) bool { return u.Op == token.ARROW })
}

// Fields returns the fields and methods that the statement mentions. As in s.Names, each begins with a dot.
func (s *Statement) Fields() []string {
	return slices.DeleteFunc(slices.Clone(s.Names), func(name string) bool { return name[0] != '.' })
}

// Uses reports whether the statement mentions one of these fields.
func (s *Statement) Uses(fields ...string) bool {
	return slices.ContainsFunc(s.Names, func(n string) bool { return n[0] == '.' && slices.Contains(fields, n[1:]) })
}

// WritesField reports whether the statement assigns to a field.
func (s *Statement) WritesField() bool {
	return slices.ContainsFunc(s.Names, func(name string) bool { return name[0] == '.' && s.Assigns(name) != nil })
}

// Assigns returns the expression that the statement assigns to the named variable, or nil. name has the form that Name
// returns, such as "x" or ".term".
func (s *Statement) Assigns(name string) ast.Expr {
	for _, a := range s.assignments {
		if a.name == name && name != "" {
			return a.value
		}
	}
	return nil
}

// Sets returns the expression that the statement assigns to v, or nil. Any field in v's name counts: if v is
// "log[].Term", an assignment to rf.log sets v.
func (s *Statement) Sets(v Variable) ast.Expr {
	for field := range strings.SplitSeq(string(v), ".") {
		if value := s.Assigns("." + strings.TrimSuffix(field, "[]")); value != nil {
			return value
		}
	}
	return nil
}

// SetsOwn reports whether the statement assigns to the server's own variable v. It is stricter than Sets in two ways.
// If v is "state.Term", only an assignment to the last field, Term, counts. And in a method, the left side must
// mention the receiver, so reply.Term = 1 doesn't count.
func (s *Statement) SetsOwn(v Variable) bool {
	return slices.ContainsFunc(s.assignments, func(a assignment) bool {
		if a.name != "."+v.Field() {
			return false
		}
		receiver := s.Function.Recv
		if receiver.NumFields() == 0 || len(receiver.List[0].Names) == 0 {
			return true
		}
		return slices.Contains(Names(a.to), receiver.List[0].Names[0].Name)
	})
}
