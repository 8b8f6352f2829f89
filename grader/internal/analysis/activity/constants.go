package activity

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// constants has the integer constants that the code assigns to a field or compares it with, by the field's name.
// Students often declare a role as a plain int, so its type wouldn't tell.
type constants map[string][]constant

type constant struct {
	name  string
	value int64
}

// nameOf returns the constant that a field's value stands for. If none or several fit, it returns the value.
func (c constants) nameOf(field, value string) string {
	fitting := slices.DeleteFunc(slices.Clone(c[field]), func(k constant) bool { return strconv.FormatInt(k.value, 10) != value })
	if len(fitting) == 1 {
		return fitting[0].name
	}
	return value
}

func findConstants(code *exectrace.Code) constants {
	enums := findEnums(code)
	found := constants{}
	link := func(field string, value ast.Expr) {
		for _, k := range enums[lastName(value)] {
			if len(found[field]) < maxEnumSize && !slices.Contains(found[field], k) {
				found[field] = append(found[field], k)
			}
		}
	}

	for _, s := range code.Statements {
		for _, name := range s.Names {
			if name[0] == '.' {
				link(name[1:], s.Assigns(name))
			}
		}
		s.Inspect(func(n ast.Node) {
			if e, ok := n.(*ast.BinaryExpr); ok && (e.Op == token.EQL || e.Op == token.NEQ) {
				link(lastName(e.X), e.Y)
				link(lastName(e.Y), e.X)
			}
		})
		if n, ok := s.Node.(*ast.SwitchStmt); ok {
			for _, clause := range n.Body.List {
				for _, value := range clause.(*ast.CaseClause).List {
					link(lastName(n.Tag), value)
				}
			}
		}
	}
	return found
}

// maxEnumSize limits an enumeration and the constants of a field, because the code is untrusted.
const maxEnumSize = 64

// findEnums returns each constant together with those that share its expression, as with iota.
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

// evaluate computes the expressions that are usual in an enumeration, such as -1 or Role(iota + 1).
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
