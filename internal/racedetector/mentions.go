package racedetector

// This file decides which expressions in the student's source may have made a given memory access. For example,
// "rf.log[i].Term = 3" can be a write to a log entry, but "len(rf.log)" cannot. The binary has no exact lines for
// loads and stores, so lines.go picks the closest expression that fits.

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// A mention is an expression that reads or writes a variable.
type mention struct {
	expr     ast.Expr
	self     use // how the variable itself is used
	elements use // how its elements are used, if the variable is a slice or a map

	line                       int
	statement, block, function span // the lines of the innermost enclosing statement, block and function
}

// A use tells whether an expression is read, written or both.
type use uint8

const (
	reads use = 1 << iota
	writes
)

// mentionOf describes how the syntax node n accesses a variable. ok is false if n neither reads nor writes a variable,
// or is outside of any function. `outer` lists the ancestors of n, the outermost first.
func (s *source) mentionOf(n ast.Node, outer []ast.Node) (m mention, ok bool) {
	switch n := n.(type) {
	case *ast.Ident:
		v, isVariable := s.info.ObjectOf(n).(*types.Var)
		if !isVariable || v.IsField() {
			return m, false
		}
	case *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr, *ast.SliceExpr, *ast.CompositeLit, *ast.KeyValueExpr:
	default:
		return m, false
	}

	m.expr = n.(ast.Expr)
	m.line = s.line(n.Pos())
	m.self, m.elements = s.useOf(m.expr, outer[len(outer)-1])

	var statement, block, function ast.Node
	for _, o := range outer {
		switch o.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			function = o
			block = o
			statement = o
		case *ast.BlockStmt:
			block = o
		case *ast.CaseClause, *ast.CommClause:
			block = o
			statement = o
		case ast.Stmt:
			statement = o
		}
	}
	if function == nil {
		return m, false
	}

	m.statement = s.span(statement)
	m.block = s.span(block)
	m.function = s.span(function)
	return m, m.self|m.elements != 0
}

// useOf returns whether the parent node reads or writes the expression e, and whether it reads or writes e's elements.
func (s *source) useOf(e ast.Expr, parent ast.Node) (self, elements use) {
	switch e.(type) {
	case *ast.CompositeLit, *ast.KeyValueExpr:
		return writes, 0
	}

	switch p := parent.(type) {
	case *ast.AssignStmt:
		if !slices.Contains(p.Lhs, e) {
			break
		}
		if p.Tok == token.ASSIGN || p.Tok == token.DEFINE {
			return writes, 0
		}
		return reads | writes, 0
	case *ast.IncDecStmt:
		return reads | writes, 0
	case *ast.Field, *ast.ValueSpec:
		if name, ok := e.(*ast.Ident); ok && s.info.Defs[name] != nil {
			return writes, 0
		}
	case *ast.RangeStmt:
		if e != p.X {
			return writes, 0
		}
		return reads, reads
	case *ast.UnaryExpr:
		if p.Op == token.AND {
			return 0, 0
		}
	case *ast.SelectorExpr:
		_, isStruct := s.typeOf(e).(*types.Struct)
		if _, isField := s.info.Uses[p.Sel].(*types.Var); isStruct && isField {
			return 0, 0 // e.f accesses only the field f, not the whole struct
		}
	case *ast.CallExpr:
		return reads, s.useByBuiltin(e, p)
	}
	return reads, 0
}

// useByBuiltin returns how a call of append, copy, clear or len uses the elements of an argument. It returns 0 for
// other calls.
func (s *source) useByBuiltin(argument ast.Expr, call *ast.CallExpr) use {
	_, isMap := s.typeOf(argument).(*types.Map)
	name, ok := call.Fun.(*ast.Ident)
	switch {
	case !ok || len(call.Args) == 0:
		return 0
	case name.Name == "len" && isMap:
		return reads
	case !slices.Contains([]string{"append", "copy", "clear"}, name.Name):
		return 0
	case argument == call.Args[0]:
		return writes
	}
	return reads
}

// A target describes the memory of a race in terms that can be compared with the source. The examples are for
// rf.log[3].Term. The shape of a struct is the list of its field names, which identifies its type.
type target struct {
	fields     []field        // the struct fields that contain the memory itself: Term
	element    bool           // the memory is inside an element of a slice, an array or a map
	pathNames  []string       // the names of all fields and variables on the path to the memory: log and Term
	pathShapes []string       // the shapes of the structs on that path
	variables  []types.Object // the local or package-level variables that may contain the memory
}

// A fit tells how likely it is that an expression in the source refers to the memory with the race.
type fit int

const (
	fitsNot   fit = iota
	fitsMaybe     // for example, the mention uses a slice or a pointer that may be an alias
	fitsSurely
)

// fit returns the confidence that the expression m uses the memory t in the way u (reading or writing).
func (s *source) fit(m *mention, t *target, u use) fit {
	through := s.leadsTo(nameIn(m.expr), t)
	if t.element && m.elements&u != 0 {
		return through
	}
	if m.self&u == 0 {
		return fitsNot
	}

	switch e := m.expr.(type) {
	case *ast.Ident:
		if slices.Contains(t.variables, s.info.ObjectOf(e)) && !s.pointsTo(e, t) {
			return fitsSurely
		}
	case *ast.SelectorExpr:
		if s.isField(e.Sel, t) && !(t.element && s.isCopy(e.X)) {
			return fitsSurely
		}
		// If the race is in a package-level variable, the affected field is unknown. So any field of that variable may
		// fit.
		if base := baseOf(e); t.fields == nil && !t.element && slices.Contains(t.variables, s.info.ObjectOf(base)) {
			return fitsMaybe
		}
	case *ast.KeyValueExpr:
		if key, ok := e.Key.(*ast.Ident); ok && s.isField(key, t) {
			return fitsMaybe
		}
	case *ast.IndexExpr:
		if t.element {
			return through
		}
		// The allocation of a slice with one element looks like a single value, so t.element may be wrongly false.
		if through == fitsSurely {
			return fitsMaybe
		}
	case *ast.StarExpr:
		if !s.info.Types[e].IsType() {
			return through
		}
	case *ast.CompositeLit:
		if st, ok := s.typeOf(e).(*types.Struct); ok && st.NumFields() > 0 && t.isIn(s.shapes[st.Field(0)]) {
			return fitsMaybe
		}
	}
	return fitsNot
}

// leadsTo returns the confidence that the named slice, map or pointer refers to the target's memory. name is nil for
// an expression without a name.
func (s *source) leadsTo(name *ast.Ident, t *target) fit {
	if name == nil {
		return fitsMaybe
	}
	if slices.Contains(t.pathNames, name.Name) {
		return fitsSurely
	}
	if shape, isField := s.shapes[s.info.Uses[name]]; isField && slices.Contains(t.pathShapes, shape) {
		return fitsNot // a different field of a struct on the path, such as rf.nextIndex for rf.log
	}

	// A slice of numbers or strings cannot contain a struct field.
	if list, ok := s.typeOf(name).(*types.Slice); ok && t.fields != nil {
		if number, ok := list.Elem().Underlying().(*types.Basic); ok && number.Kind() != types.Invalid {
			return fitsNot
		}
	}
	return fitsMaybe
}

// isIn reports whether the target is a field of the given struct type. `shape` identifies the type by the list of its
// field names.
func (t *target) isIn(shape string) bool {
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.shape == shape })
}

// isField reports whether name refers to one of t.fields. If the type of its struct is unknown, only the field names
// are compared.
func (s *source) isField(name *ast.Ident, t *target) bool {
	shape, known := s.shapes[s.info.Uses[name]]
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.name == name.Name && (!known || f.shape == shape) })
}

// isCopy reports whether e is a variable or a call result of a struct type. Such a struct cannot be the element of a
// slice, only a copy of one.
func (s *source) isCopy(e ast.Expr) bool {
	_, isStruct := s.typeOf(e).(*types.Struct)
	switch e.(type) {
	case *ast.Ident, *ast.CallExpr:
		return isStruct
	}
	return false
}

// pointsTo reports whether the named variable only points to the target, instead of containing it.
func (s *source) pointsTo(name *ast.Ident, t *target) bool {
	switch s.typeOf(name).(type) {
	case *types.Pointer, *types.Slice, *types.Map:
		return t.element || t.fields != nil
	}
	return false
}
