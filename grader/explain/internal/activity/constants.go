package activity

// This file finds the names of integer constants, so that a report can show rf.role=leader instead of rf.role=2.

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// Constants maps a field name to the integer constants that the code assigns to the field or compares it with. The
// field's type would not identify them, because students often declare a role as a plain int.
type Constants map[string][]constant

type constant struct {
	name  string
	value int64
}

// NameOf returns the name of the constant that a field's value stands for. For example, NameOf("role", "2") may be
// "leader". Unless exactly one constant matches, it returns the value unchanged.
func (c Constants) NameOf(field, value string) string {
	fitting := slices.DeleteFunc(slices.Clone(c[field]), func(k constant) bool {
		return strconv.FormatInt(k.value, 10) != value
	})
	if len(fitting) == 1 {
		return fitting[0].name
	}
	return value
}

// ValueOf is the inverse of NameOf, and ignores case. It returns `name` unchanged if the field has no such constant.
func (c Constants) ValueOf(field, name string) string {
	if i := slices.IndexFunc(c[field], func(k constant) bool { return strings.EqualFold(k.name, name) }); i >= 0 {
		return strconv.FormatInt(c[field][i].value, 10)
	}
	return name
}

// FindConstants finds the constants that each field is used with in assignments, comparisons and switch statements.
// One constant brings in its whole enumeration: rf.role = leader also links follower and candidate to the field role.
func FindConstants(code *exectrace.Code) Constants {
	enums := findEnums(code)
	found := Constants{}
	link := func(field string, value ast.Expr) {
		for _, k := range enums[exectrace.LastName(value)] {
			if len(found[field]) < maxEnumSize && !slices.Contains(found[field], k) {
				found[field] = append(found[field], k)
			}
		}
	}

	for _, s := range code.Statements {
		for _, field := range s.Fields() {
			link(field[1:], s.Assigns(field)) // without the dot of ".role"
		}
		s.Inspect(func(n ast.Node) {
			if e, ok := n.(*ast.BinaryExpr); ok && (e.Op == token.EQL || e.Op == token.NEQ) {
				link(exectrace.LastName(e.X), e.Y)
				link(exectrace.LastName(e.Y), e.X)
			}
		})
		if n, ok := s.Node.(*ast.SwitchStmt); ok {
			for _, clause := range n.Body.List {
				for _, value := range clause.(*ast.CaseClause).List {
					link(exectrace.LastName(n.Tag), value)
				}
			}
		}
	}
	return found
}

// maxEnumSize limits the number of constants per enumeration and per field, because the code is untrusted.
const maxEnumSize = 64

// findEnums maps the name of each integer constant to all members of its enumeration. An enumeration is a series of
// constants that implicitly repeat one expression, as with iota.
func findEnums(code *exectrace.Code) map[string][]constant {
	enums := map[string][]constant{}
	for _, declaration := range code.Constants {
		var expression ast.Expr
		var enum []constant
		for i, spec := range declaration.Specs {
			spec := spec.(*ast.ValueSpec)
			if len(spec.Values) > 0 {
				expression = spec.Values[0]
				enum = nil
			}
			value, ok := evaluate(expression, int64(i))
			if !ok || spec.Names[0].Name == "_" || len(enum) == maxEnumSize {
				continue
			}

			enum = append(enum, constant{shorten(spec.Names[0].Name), value})
			for _, k := range enum {
				enums[k.name] = enum
			}
		}
	}
	return enums
}

// evaluate computes a simple constant expression, such as -1 or Role(iota + 1). index is the value of iota.
func evaluate(e ast.Expr, index int64) (value int64, ok bool) {
	switch e := e.(type) {
	case *ast.Ident:
		return index, e.Name == "iota"
	case *ast.BasicLit:
		value, err := strconv.ParseInt(e.Value, 0, 64)
		return value, err == nil
	case *ast.ParenExpr:
		return evaluate(e.X, index)
	case *ast.CallExpr:
		if _, converts := e.Fun.(*ast.Ident); converts && len(e.Args) == 1 {
			return evaluate(e.Args[0], index)
		}
	case *ast.UnaryExpr:
		value, ok = evaluate(e.X, index)
		return -value, ok && e.Op == token.SUB
	case *ast.BinaryExpr:
		x, okX := evaluate(e.X, index)
		y, okY := evaluate(e.Y, index)
		value, ok = map[token.Token]int64{token.ADD: x + y, token.SUB: x - y, token.SHL: x << uint64(y)}[e.Op]
		return value, ok && okX && okY
	}
	return 0, false
}
