package livecluster

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// source describes the variables of the student's Raft server, which are the fields of its struct. It is derived from
// the source code alone.
type source struct {
	info      *types.Info
	variables []variable                    // in the order of their declaration
	fields    map[string]*types.Var         // the variables by name
	times     map[*types.Var]bool           // whether a field has the type time.Time
	assigned  map[types.Object][]namedValue // the constants that the code assigns to each field
}

// A variable is a field of the server's struct. The name of a nested field contains dots, as in "state.term".
type variable struct {
	name  string
	field *types.Var
}

// A namedValue is a constant, with its spelling in the code (such as Candidate) and its printed value (such as 1).
type namedValue struct{ name, value string }

// readSource parses the student's files, and type-checks each package without its imports. Imported types stay
// unknown, but the live cluster needs none of them.
func readSource(files []submission.SourceFile) *source {
	s := &source{
		fields: map[string]*types.Var{}, times: map[*types.Var]bool{}, assigned: map[types.Object][]namedValue{},
		info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{},
			Uses:  map[*ast.Ident]types.Object{},
		},
	}

	fset := token.NewFileSet()
	packages := map[string][]*ast.File{}
	for _, f := range files {
		if strings.HasPrefix(f.Path, "vendor/") {
			continue
		}
		if file, err := parser.ParseFile(fset, f.Path, f.Data, parser.SkipObjectResolution); err == nil {
			packages[path.Dir(f.Path)] = append(packages[path.Dir(f.Path)], file)
		}
	}

	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		pkg, _ := (&types.Config{Error: func(error) {}}).Check(dir, fset, packages[dir], s.info)
		s.findServerFields(pkg)
		for _, file := range packages[dir] {
			ast.Inspect(file, s.visit)
		}
	}

	for _, v := range s.variables {
		s.fields[v.name] = v.field
	}
	return s
}

// findServerFields sets s.variables if pkg declares the server's struct, which is recognized by its GetState method.
// Among several such structs, the one named Raft wins.
func (s *source) findServerFields(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		t, ok := pkg.Scope().Lookup(name).(*types.TypeName)
		if !ok || structOf(t.Type()) == nil {
			continue
		}
		method, _, _ := types.LookupFieldOrMethod(t.Type(), true, pkg, "GetState")
		if method != nil && (s.variables == nil || name == "Raft") {
			s.variables = flatten(structOf(t.Type()), "", 0)
		}
	}
}

// flatten lists the fields of a struct, and expands nested structs up to two levels deep. The names must match those
// that the kit (our code inside the student's program) uses when it prints the server's state.
func flatten(t *types.Struct, prefix string, depth int) (all []variable) {
	for f := range t.Fields() {
		switch inner := structOf(f.Type()); {
		case inner == nil || depth == 2:
			all = append(all, variable{prefix + f.Name(), f})
		case f.Embedded():
			all = append(all, flatten(inner, prefix, depth+1)...)
		default:
			all = append(all, flatten(inner, prefix+f.Name()+".", depth+1)...)
		}
	}
	return all
}

// visit is a callback for ast.Inspect that fills in s.times and s.assigned.
func (s *source) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Field:
		for _, name := range n.Names {
			if v, ok := s.info.Defs[name].(*types.Var); ok {
				s.times[v] = types.ExprString(n.Type) == "time.Time"
			}
		}
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if field, ok := target.(*ast.SelectorExpr); ok && n.Tok == token.ASSIGN && len(n.Lhs) == len(n.Rhs) {
				s.recordAssignment(field.Sel, n.Rhs[i])
			}
		}
	case *ast.KeyValueExpr:
		if field, ok := n.Key.(*ast.Ident); ok {
			s.recordAssignment(field, n.Value)
		}
	}
	return true
}

// recordAssignment notes in s.assigned that the code assigns a value to a field. It ignores all values except constant
// strings and named integer constants.
func (s *source) recordAssignment(field *ast.Ident, value ast.Expr) {
	c := s.info.Types[value].Value
	v := s.info.Uses[field]
	if c == nil {
		return
	}

	_, named := value.(*ast.Ident)
	if (named && c.Kind() == constant.Int) || c.Kind() == constant.String {
		s.assigned[v] = append(s.assigned[v], namedValue{types.ExprString(value), c.ExactString()})
	}
}

// constants returns the constants that a variable can hold, one for each value. These are the constants that the code
// assigns to the variable, and the constants that are declared with its type.
func (s *source) constants(variable string) (list []namedValue) {
	field := s.fields[variable]
	if field == nil {
		return nil
	}

	all := slices.Clone(s.assigned[field])
	if _, named := field.Type().(*types.Named); named {
		scope := field.Pkg().Scope()
		for _, name := range scope.Names() {
			if c, ok := scope.Lookup(name).(*types.Const); ok && c.Type() == field.Type() {
				all = append(all, namedValue{name, c.Val().ExactString()})
			}
		}
	}

	for _, c := range all {
		if !slices.ContainsFunc(list, func(o namedValue) bool { return o.value == c.value }) {
			list = append(list, c)
		}
	}
	return list
}
