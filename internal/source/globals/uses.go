package globals

// This file walks the student's code, and records how each variable and field is used: whether it is incremented,
// assigned, read and so on. Find uses the result to recognize the package variables that generate IDs.

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// A use is a bit set of the ways in which the code uses a variable or a field.
type use int

const (
	// incremented means that the code adds to the variable, as in x++, x = x + n or x.Add(n). Passing its address, as
	// in next(&x), counts too.
	incremented use = 1 << iota
	// assigned means that the variable changes in any other way, or that one of its elements changes.
	assigned
	// compared means that the variable is tested for equality with a literal, as in "if calls == 1". Such code detects
	// an event like the first call in a process, so the simulated nodes must not share the variable.
	compared
	// read means that the value is used, other than for logging or for a comparison with a literal.
	read
	// changedInside means that the variable's fields may change: the code assigns a field, calls a method, or takes
	// the variable's address.
	changedInside
	// generator means that the variable may produce a sequence of values from hidden state. It is initialized with a
	// closure that has a result, or with a random number generator that has a fixed seed.
	generator
)

// A usage describes how the code uses its variables and fields.
type usage struct {
	uses map[*types.Var]use
	// initialTypes maps each package variable with an interface type to the concrete type of its initial value.
	initialTypes map[*types.Var]types.Type
}

// A collector walks syntax trees, and records the uses of variables in the embedded usage struct.
type collector struct {
	usage
	info *types.Info
	// nonReads marks the expressions that don't count as reading a variable, such as the target of an assignment. The
	// walk marks an expression when it visits the expression's parent.
	nonReads map[ast.Expr]bool
}

func (p *program) collectUses() usage {
	c := &collector{info: p.info, nonReads: map[ast.Expr]bool{}}
	c.usage = usage{uses: map[*types.Var]use{}, initialTypes: map[*types.Var]types.Type{}}
	for _, files := range p.files {
		for _, file := range files {
			for _, decl := range file.Decls {
				c.visitDeclaration(decl)
			}
		}
	}
	return c.usage
}

func (c *collector) visitDeclaration(decl ast.Decl) {
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		// Skip init functions. Each node runs them once at its start, so their assignments only set initial values.
		if decl.Name.Name != "init" || decl.Recv != nil {
			ast.Inspect(decl, c.visit)
		}
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			if spec, ok := spec.(*ast.ValueSpec); ok && len(spec.Values) == len(spec.Names) {
				c.visitInitializers(spec)
			}
		}
	}
}

func (c *collector) visitInitializers(spec *ast.ValueSpec) {
	for i, value := range spec.Values {
		ast.Inspect(value, c.visit)
		v, isVariable := c.info.Defs[spec.Names[i]].(*types.Var)
		if !isVariable {
			continue
		}
		if types.IsInterface(v.Type()) {
			c.initialTypes[v] = c.info.TypeOf(value)
		}
		if call, ok := value.(*ast.CallExpr); ok && (returnsValue(v.Type()) || hasFixedSeed(call)) {
			c.uses[v] |= generator
		}
	}
}

// returnsValue reports whether t is a function type with a result. A function without a result, such as a logger,
// can't generate IDs.
func returnsValue(t types.Type) bool {
	function, ok := t.Underlying().(*types.Signature)
	return ok && function.Results().Len() > 0
}

// hasFixedSeed reports whether a call has the form rand.New(rand.NewSource(42)).
func hasFixedSeed(call *ast.CallExpr) bool {
	if callgraph.Name(call.Fun) != "New" || len(call.Args) != 1 {
		return false
	}
	source, ok := call.Args[0].(*ast.CallExpr)
	return ok && callgraph.Name(source.Fun) == "NewSource" && len(source.Args) == 1 && isLiteral(source.Args[0])
}

// logFunction matches the names of functions that write a log, such as DPrintf.
var logFunction = regexp.MustCompile(`(?i)print|debug|^d?logf?$`)

func (c *collector) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IncDecStmt:
		c.markChange(n.X, n.Tok == token.INC)
	case *ast.AssignStmt:
		c.visitAssignment(n)
	case *ast.CallExpr:
		c.visitCall(n)
	case *ast.UnaryExpr:
		c.visitUnary(n)
	case *ast.BinaryExpr:
		c.visitComparison(n)
	case *ast.SelectorExpr:
		c.nonReads[n.Sel] = c.nonReads[n]
	case *ast.IndexExpr:
		c.nonReads[n.X] = c.nonReads[n]
	case *ast.Ident:
		if !c.nonReads[n] {
			c.mark(n, read)
		}
	}
	return true
}

func (c *collector) visitAssignment(s *ast.AssignStmt) {
	if s.Tok == token.DEFINE {
		return
	}
	for i, target := range s.Lhs {
		adds := s.Tok == token.ADD_ASSIGN
		if s.Tok == token.ASSIGN && len(s.Rhs) == len(s.Lhs) {
			sum, ok := s.Rhs[i].(*ast.BinaryExpr)
			adds = ok && sum.Op == token.ADD && types.ExprString(sum.X) == types.ExprString(target)
		}
		c.markChange(target, adds)
	}
}

func (c *collector) visitCall(call *ast.CallExpr) {
	name := callgraph.Name(call.Fun)
	if target := atomicTarget(call); target != nil {
		c.visitAtomicCall(call, target)
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		c.markChangedInside(method.X)
		// A method with a pointer receiver may increment its receiver, as in ids.Next() for an integer type.
		if c.takesPointer(method) {
			c.mark(method.X, incremented)
		}
	}
	if name == "delete" && len(call.Args) > 0 {
		c.markChange(call.Args[0], false)
	}
	if logFunction.MatchString(name) && !strings.HasPrefix(name, "Sprint") {
		for _, arg := range call.Args {
			c.nonReads[arg] = true
		}
	}
}

// visitAtomicCall records an atomic operation on target, such as atomic.AddInt64(&x, 1) or x.Load().
func (c *collector) visitAtomicCall(call *ast.CallExpr, target ast.Expr) {
	if name := callgraph.Name(call.Fun); !strings.HasPrefix(name, "Load") || strings.HasPrefix(name, "LoadOr") {
		last := call.Args[len(call.Args)-1]
		adds := strings.HasPrefix(name, "Add") && !isNegative(last)
		swapsForSum := strings.HasPrefix(name, "CompareAndSwap") && isSum(last)
		c.markChange(target, adds || swapsForSum)
	}

	if !c.nonReads[call] {
		c.mark(target, read)
	}
	if len(call.Args) > 0 {
		// Keep visitUnary from recording the argument &x as a second change.
		c.nonReads[call.Args[0]] = true
	}
}

// takesPointer reports whether a selector names a method with a pointer receiver.
func (c *collector) takesPointer(selector *ast.SelectorExpr) bool {
	method, ok := c.info.Uses[selector.Sel].(*types.Func)
	if !ok || method.Signature().Recv() == nil {
		return false
	}
	_, isPointer := method.Signature().Recv().Type().(*types.Pointer)
	return isPointer
}

var (
	atomicFunction = regexp.MustCompile(`^(Add|Load|Store|Swap|CompareAndSwap)(Int|Uint)(32|64)$`)
	atomicMethod   = regexp.MustCompile(`^(Add|Store|LoadOrStore|Swap|CompareAndSwap)$`)
)

// atomicTarget returns x for a call such as atomic.AddInt64(&x, 1) or x.Add(1), and nil for any other call.
func atomicTarget(call *ast.CallExpr) ast.Expr {
	function, ok := call.Fun.(*ast.SelectorExpr)
	switch {
	case !ok:
		return nil
	case len(call.Args) == 0:
		if function.Sel.Name == "Load" {
			return function.X
		}
	case atomicMethod.MatchString(function.Sel.Name):
		return function.X
	case atomicFunction.MatchString(function.Sel.Name):
		if address, ok := call.Args[0].(*ast.UnaryExpr); ok {
			return address.X
		}
		return call.Args[0]
	}
	return nil
}

func (c *collector) visitUnary(e *ast.UnaryExpr) {
	switch {
	case e.Op == token.ARROW:
		// A receive changes the contents of the channel.
		c.mark(e.X, assigned)
	case e.Op == token.AND && !c.nonReads[e]:
		// Code that receives the address may do anything with the variable. If the variable is an integer, assume that
		// it is incremented. If it is a struct, assume that its fields may change.
		c.mark(e.X, incremented)
		c.markChangedInside(e.X)
	}
}

// visitComparison handles a comparison with a literal, such as "level >= 1", which doesn't count as a read.
func (c *collector) visitComparison(e *ast.BinaryExpr) {
	isComparison := e.Op.Precedence() == token.EQL.Precedence()
	if !isComparison || !isLiteral(e.Y) {
		return
	}
	c.nonReads[e.X] = true

	if e.Op != token.EQL && e.Op != token.NEQ {
		return
	}
	operand := e.X
	if call, ok := operand.(*ast.CallExpr); ok {
		operand = atomicTarget(call)
	}
	c.mark(operand, compared)
}

// markChange records a change to the expression target, such as ids.next or used[id]. The parameter adds is true if
// the change is an addition.
func (c *collector) markChange(target ast.Expr, adds bool) {
	c.nonReads[target] = true

	// Any change to an element, even counts[i]++, is recorded as an assignment to the map, slice or array.
	for {
		element, ok := target.(*ast.IndexExpr)
		if !ok {
			break
		}
		target = element.X
		adds = false
	}
	if pointer, ok := target.(*ast.StarExpr); ok {
		target = pointer.X
	}

	if adds {
		c.mark(target, incremented)
	} else {
		c.mark(target, assigned)
	}
	if field, ok := target.(*ast.SelectorExpr); ok {
		c.markChangedInside(field.X)
	}
}

// markChangedInside sets the bit changedInside for each variable and field in a chain such as a.b.c.
func (c *collector) markChangedInside(e ast.Expr) {
	c.mark(e, changedInside)
	if field, ok := e.(*ast.SelectorExpr); ok {
		c.markChangedInside(field.X)
	}
}

func (c *collector) mark(e ast.Expr, u use) {
	if v := c.variable(e); v != nil {
		c.uses[v] |= u
	}
}

// variable returns the variable or the field that an expression names, or nil.
func (c *collector) variable(e ast.Expr) *types.Var {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		v, _ := c.info.Uses[e].(*types.Var)
		return v
	case *ast.SelectorExpr:
		return c.variable(e.Sel)
	}
	return nil
}

func isLiteral(e ast.Expr) bool {
	_, ok := e.(*ast.BasicLit)
	return ok
}

func isSum(e ast.Expr) bool {
	sum, ok := e.(*ast.BinaryExpr)
	return ok && sum.Op == token.ADD
}

func isNegative(e ast.Expr) bool {
	sign, ok := e.(*ast.UnaryExpr)
	return ok && sign.Op == token.SUB
}
