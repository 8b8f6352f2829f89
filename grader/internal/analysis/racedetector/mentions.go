package racedetector

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// A mention is an expression that reads or writes a variable.
type mention struct {
	expr     ast.Expr
	self     use // of the variable
	elements use // of its elements, if it is a slice or a map

	line                       int
	statement, block, function span // that it is in
}

type use uint8

const (
	reads use = 1 << iota
	writes
)

// mentionOf returns the mention that n is. outer has the nodes around it.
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
	m.expr, m.line = n.(ast.Expr), s.line(n.Pos())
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
			block, statement = o, o
		case ast.Stmt:
			statement = o
		}
	}
	if function == nil {
		return m, false
	}
	m.statement, m.block, m.function = s.span(statement), s.span(block), s.span(function)
	return m, m.self|m.elements != 0
}

// useOf returns what parent does with an expression, and with its elements.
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
			return 0, 0 // only that field is used
		}
	case *ast.CallExpr:
		return reads, s.useByBuiltin(e, p)
	}
	return reads, 0
}

// useByBuiltin returns what a call does with the elements of an argument.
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

// A target is the memory of a race, in the terms of the source.
type target struct {
	fields     []field        // that contain it
	element    bool           // it is in an element of a slice, an array or a map
	pathNames  []string       // the names of the variables that lead to it
	pathShapes []string       // the shapes of the structs that have them
	variables  []types.Object // the variables that may contain it
}

// A fit says how surely a mention means a target.
type fit int

const (
	fitsNot   fit = iota
	fitsMaybe     // through another slice or pointer
	fitsSurely
)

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
		// The fields of a package's variable are unknown.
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
		if through == fitsSurely { // a slice of one element looks like a single value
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

// leadsTo says whether a slice, a map or a pointer with this name leads to the target. name may be nil.
func (s *source) leadsTo(name *ast.Ident, t *target) fit {
	if name == nil {
		return fitsMaybe
	}
	if slices.Contains(t.pathNames, name.Name) {
		return fitsSurely
	}
	if shape, isField := s.shapes[s.info.Uses[name]]; isField && slices.Contains(t.pathShapes, shape) {
		return fitsNot // another field of the same server
	}
	if list, ok := s.typeOf(name).(*types.Slice); ok && t.fields != nil {
		if number, ok := list.Elem().Underlying().(*types.Basic); ok && number.Kind() != types.Invalid {
			return fitsNot
		}
	}
	return fitsMaybe
}

func (t *target) isIn(shape string) bool {
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.shape == shape })
}

// isField reports whether a name is one of the target's fields. If its struct is unknown, the name is enough.
func (s *source) isField(name *ast.Ident, t *target) bool {
	shape, known := s.shapes[s.info.Uses[name]]
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.name == name.Name && (!known || f.shape == shape) })
}

// isCopy reports whether an expression is a struct in a variable or in a result, and so not in a slice.
func (s *source) isCopy(e ast.Expr) bool {
	_, isStruct := s.typeOf(e).(*types.Struct)
	switch e.(type) {
	case *ast.Ident, *ast.CallExpr:
		return isStruct
	}
	return false
}

// pointsTo reports whether a variable only leads to the target, and doesn't contain it.
func (s *source) pointsTo(name *ast.Ident, t *target) bool {
	switch s.typeOf(name).(type) {
	case *types.Pointer, *types.Slice, *types.Map:
		return t.element || t.fields != nil
	}
	return false
}
