package stage

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// A Span is a range of lines in the student's code.
type Span struct {
	File string `json:"file"`
	From int    `json:"from"`
	To   int    `json:"to"`
}

// spanAt returns the span of "file:line", or nothing for "".
func spanAt(place string) []Span {
	i := strings.LastIndexByte(place, ':')
	line, err := strconv.Atoi(place[i+1:])
	if i < 0 || err != nil {
		return nil
	}
	return []Span{{place[:i], line, line}}
}

// source is what the student's files say about variables, and about the functions that change them.
type source struct {
	fset      *token.FileSet
	info      *types.Info
	variables []variable            // of the Raft server, in the order of their declaration
	fields    map[string]*types.Var // also of services, by the names that the kit gives them
	times     map[*types.Var]bool   // fields of type time.Time
	functions []*function
	declared  map[types.Object]*function
	writes    map[*types.Var][]*site
	paths     map[string]*codePath
}

type variable struct {
	name  string
	field *types.Var
}

type function struct {
	name  string // "Raft.Start" or "Make"; "" for a literal
	node  ast.Node
	sites []*site // in the order of the source
}

// A site is an assignment to a field, the use of a function, or the name of an RPC.
type site struct {
	pos token.Pos

	value, name string // of the constant that is assigned, if it is one
	increments  bool

	callee *function
	async  bool // the function runs in another goroutine, or later

	rpc string
}

// readSource checks each package without its imports. That leaves the types of other packages
// unknown, but the stage needs none of them.
func readSource(files []submission.SourceFile) *source {
	s := &source{
		fset: token.NewFileSet(), fields: map[string]*types.Var{}, times: map[*types.Var]bool{},
		declared: map[types.Object]*function{}, writes: map[*types.Var][]*site{}, paths: map[string]*codePath{},
		info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		},
	}
	packages := map[string][]*ast.File{}
	for _, f := range files {
		if strings.HasPrefix(f.Path, "vendor/") {
			continue
		}
		if file, err := parser.ParseFile(s.fset, f.Path, f.Data, parser.SkipObjectResolution); err == nil {
			packages[path.Dir(f.Path)] = append(packages[path.Dir(f.Path)], file)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		pkg, _ := (&types.Config{Error: func(error) {}}).Check(dir, s.fset, packages[dir], s.info)
		s.readTypes(pkg)
		for _, file := range packages[dir] {
			ast.Inspect(file, s.declare)
		}
	}
	for _, f := range s.functions {
		s.readBody(f, f.node.(*ast.FuncDecl).Body)
	}
	return s
}

func (s *source) readTypes(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		t, ok := pkg.Scope().Lookup(name).(*types.TypeName)
		if !ok || structOf(t.Type()) == nil {
			continue
		}
		all := flatten(structOf(t.Type()), "", 0)
		method, _, _ := types.LookupFieldOrMethod(t.Type(), true, pkg, "GetState")
		isRaft := method != nil && (s.variables == nil || name == "Raft")
		if isRaft {
			s.variables = all
		}
		for _, v := range all {
			if s.fields[name+"."+v.name] = v.field; isRaft {
				s.fields[v.name] = v.field
			}
		}
	}
}

// flatten names the fields of a struct as the kit does.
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

func (s *source) declare(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Field:
		for _, name := range n.Names {
			if v, ok := s.info.Defs[name].(*types.Var); ok {
				s.times[v] = types.ExprString(n.Type) == "time.Time"
			}
		}
	case *ast.FuncDecl:
		f := &function{name: n.Name.Name, node: n}
		if n.Recv.NumFields() > 0 {
			f.name = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*") + "." + f.name
		}
		if n.Body != nil {
			s.functions, s.declared[s.info.Defs[n.Name]] = append(s.functions, f), f
		}
		return false
	}
	return true
}

func (s *source) readBody(f *function, body *ast.BlockStmt) {
	started, called := map[ast.Node]bool{}, map[ast.Node]bool{}
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			started[n.Call] = true
		case *ast.CallExpr:
			called[n.Fun] = !started[n]
		case *ast.SelectorExpr:
			called[n.Sel] = called[n]
		case *ast.Ident:
			if callee := s.declared[s.info.Uses[n]]; callee != nil {
				f.sites = append(f.sites, &site{pos: n.Pos(), callee: callee, async: !called[n]})
			}
		case *ast.FuncLit:
			inner := &function{node: n}
			s.functions = append(s.functions, inner)
			s.readBody(inner, n.Body)
			f.sites = append(f.sites, &site{pos: n.Pos(), callee: inner, async: !called[n]})
			return false
		case *ast.BasicLit:
			if name, _ := strconv.Unquote(n.Value); strings.Contains(name, ".") && s.function(name) != nil {
				f.sites = append(f.sites, &site{pos: n.Pos(), rpc: name})
			}
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				if n.Tok == token.ASSIGN && len(n.Lhs) == len(n.Rhs) {
					s.write(f, target, s.assigns(n.Rhs[i]))
				} else {
					s.write(f, target, &site{})
				}
			}
		case *ast.KeyValueExpr:
			s.write(f, n.Key, s.assigns(n.Value))
		case *ast.IncDecStmt:
			s.write(f, n.X, &site{increments: n.Tok == token.INC})
		case *ast.UnaryExpr:
			if _, ok := n.X.(*ast.SelectorExpr); ok && n.Op == token.AND { // as in Decode(&rf.log)
				s.write(f, n.X, &site{})
			}
		}
		return true
	})
}

// assigns returns a site that assigns a value.
func (s *source) assigns(value ast.Expr) *site {
	c := s.info.Types[value].Value
	if c == nil || c.Kind() == constant.Unknown || c.Kind() == constant.Float {
		return &site{}
	}
	at := &site{value: c.ExactString()}
	if _, named := value.(*ast.Ident); named && c.Kind() != constant.Bool || c.Kind() == constant.String {
		at.name = types.ExprString(value)
	}
	return at
}

// write notes that a site changes target, and with it the fields that contain target.
func (s *source) write(f *function, target ast.Expr, at *site) {
	switch x := ast.Unparen(target).(type) {
	case *ast.IndexExpr:
		s.write(f, x.X, &site{})
	case *ast.SelectorExpr:
		s.write(f, x.Sel, at)
		s.write(f, x.X, &site{})
	case *ast.Ident:
		if v, ok := s.info.Uses[x].(*types.Var); ok && v.IsField() {
			at.pos = x.Pos()
			f.sites, s.writes[v] = append(f.sites, at), append(s.writes[v], at)
		}
	}
}

func (s *source) function(name string) *function {
	if i := slices.IndexFunc(s.functions, func(f *function) bool { return f.name == name }); i >= 0 {
		return s.functions[i]
	}
	return nil
}

// constants returns the named values that a variable can have: the constants of its type, and those
// that are assigned to it.
func (s *source) constants(variable string) (list []*site) {
	field := s.fields[variable]
	if field == nil {
		return nil
	}
	all := slices.Clone(s.writes[field])
	if _, named := field.Type().(*types.Named); named {
		scope := field.Pkg().Scope()
		for _, name := range scope.Names() {
			if c, ok := scope.Lookup(name).(*types.Const); ok && c.Type() == field.Type() {
				all = append(all, &site{name: name, value: c.Val().ExactString()})
			}
		}
	}
	for _, c := range all {
		if c.name != "" && !slices.ContainsFunc(list, func(o *site) bool { return o.value == c.value }) {
			list = append(list, c)
		}
	}
	return list
}

func (s *source) span(from, to token.Pos) Span {
	p := s.fset.PositionFor(from, false)
	return Span{p.Filename, p.Line, s.fset.PositionFor(to, false).Line}
}
