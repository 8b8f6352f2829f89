// Package callgraph answers questions such as "can Submit ever call Start?" about a student's source code. The grader
// uses the answers to distinguish missing code from code that exists, but didn't run because of a bug.
//
// [Parse] returns a [Graph] with a [Decl] for each function, constant and package variable. Queries filter and extend
// a [Set] of declarations:
//
//	g.Package("rsm").Named("Submit").Reach().Mentions("Start")
//
// The package has no type information, so an identifier refers to every declaration with that name. The graph
// therefore has too many edges rather than too few, and only the answer "no" is reliable.
package callgraph

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// A File is one of the student's files.
type File struct {
	Path string
	Data []byte
}

// A Decl is a function, a method, or a constant or variable of a package.
type Decl struct {
	Package, Name string
	Receiver      string        // the name of a method's receiver type; "" if this is not a method
	Func          *ast.FuncDecl // nil for a constant or variable

	graph      *Graph
	body       ast.Node // a function's body, or a value's initializer; without an initializer, the value's name
	isVariable bool
	names      []string // the identifiers in body, sorted
}

// A Graph contains the declarations of a program. An edge leads from declaration A to declaration B if A mentions B's
// name.
type Graph struct {
	all     Set
	byName  map[qualifiedName]Set
	structs map[qualifiedName]*ast.StructType
	fset    *token.FileSet
	lines   map[string][]string // the source lines of each file, by path
}

// A qualifiedName is a package name (the field `layer`) and a name that the package declares. In the keys of
// Graph.byName, the package name is "" unless it is one of the lab's own packages, such as "raft".
type qualifiedName struct{ layer, name string }

// Parse builds the graph of a program. It skips files with syntax errors.
//
// The parameter `layers` lists the packages that the lab prescribes, such as "raft" and "kv". Several of them declare
// the same names, such as Get and Put, which would create many false edges. So their declarations can be reached only
// from within the same package. Declarations in other packages can be reached from anywhere.
func Parse(files []File, layers []string) *Graph {
	g := &Graph{
		byName: map[qualifiedName]Set{}, structs: map[qualifiedName]*ast.StructType{},
		fset: token.NewFileSet(), lines: map[string][]string{},
	}
	for _, f := range files {
		file, err := parser.ParseFile(g.fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err == nil {
			g.lines[f.Path] = strings.Split(string(f.Data), "\n")
			g.addFile(file)
		}
	}

	for _, d := range g.all {
		key := qualifiedName{name: d.Name}
		if slices.Contains(layers, d.Package) {
			key.layer = d.Package
		}
		g.byName[key] = append(g.byName[key], d)
	}
	return g
}

func (g *Graph) addFile(file *ast.File) {
	pkg := file.Name.Name
	variable := false
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			variable = n.Tok == token.VAR
		case *ast.TypeSpec:
			g.structs[qualifiedName{pkg, n.Name.Name}], _ = n.Type.(*ast.StructType)
		case *ast.ValueSpec:
			for i, name := range n.Names {
				d := &Decl{Package: pkg, Name: name.Name, body: name, isVariable: variable}
				if i < len(n.Values) {
					d.body = n.Values[i]
				}
				g.add(d)
			}
			return false
		case *ast.FuncDecl:
			d := &Decl{Package: pkg, Name: n.Name.Name, Func: n, body: n.Body}
			if n.Recv.NumFields() > 0 {
				d.Receiver = Name(n.Recv.List[0].Type)
			}
			if n.Body != nil {
				g.add(d)
			}
			return false
		}
		return true
	})
}

func (g *Graph) add(d *Decl) {
	if d.Name == "_" {
		return
	}
	for _, id := range Nodes[*ast.Ident](Set{d}) {
		d.names = append(d.names, id.Name)
	}
	slices.Sort(d.names)
	d.names = slices.Compact(d.names)

	d.graph = g
	g.all = append(g.all, d)
}

// Package returns the declarations of a package. It tries the names in order, and returns nil if the program contains
// none of these packages.
func (g *Graph) Package(names ...string) Set {
	for _, name := range names {
		if found := g.all.Where(func(d *Decl) bool { return d.Package == name }); found != nil {
			return found
		}
	}
	return nil
}

// Struct returns the struct type with this name in a package, or nil.
func (g *Graph) Struct(pkg, name string) *ast.StructType { return g.structs[qualifiedName{pkg, name}] }

// Line returns the file, the number and the text of the line on which n begins. The text has its indentation removed.
func (g *Graph) Line(n ast.Node) (path string, line int, text string) {
	p := g.fset.PositionFor(n.Pos(), false)
	return p.Filename, p.Line, strings.TrimSpace(g.lines[p.Filename][p.Line-1])
}

// Name returns the last name in an expression, such as "PutArgs" for *rpc.PutArgs, or "".
func Name(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return Name(e.X)
	case *ast.UnaryExpr:
		return Name(e.X)
	}
	return ""
}

// IsHandler reports whether d has the signature of an RPC handler.
func (d *Decl) IsHandler() bool {
	if d.Receiver == "" || !ast.IsExported(d.Name) {
		return false
	}
	params := d.Func.Type.Params
	if params.NumFields() != 2 || d.Func.Type.Results.NumFields() != 0 {
		return false
	}
	_, hasReply := params.List[len(params.List)-1].Type.(*ast.StarExpr)
	return hasReply
}

// A Set is a list of distinct declarations, in a deterministic order. An empty Set is nil.
type Set []*Decl

// Where returns the declarations for which ok returns true.
func (s Set) Where(ok func(*Decl) bool) (found Set) {
	for _, d := range s {
		if ok(d) {
			found = append(found, d)
		}
	}
	return found
}

// Without returns the declarations of s that are not in the other set.
func (s Set) Without(other Set) Set {
	excluded := map[*Decl]bool{}
	for _, d := range other {
		excluded[d] = true
	}
	return s.Where(func(d *Decl) bool { return !excluded[d] })
}

// Named returns the functions and methods with one of these names.
func (s Set) Named(names ...string) Set {
	return s.Where(func(d *Decl) bool { return d.Func != nil && slices.Contains(names, d.Name) })
}

// Of returns the methods whose receiver type has the given name.
func (s Set) Of(receiver string) Set {
	return s.Where(func(d *Decl) bool { return d.Receiver == receiver })
}

// Reach returns the declarations in s and all declarations that they refer to, directly or indirectly.
func (s Set) Reach() Set {
	reached := slices.Clone(s)
	seen := map[*Decl]bool{}
	followed := map[qualifiedName]bool{}
	for _, d := range s {
		seen[d] = true
	}
	follow := func(g *Graph, name qualifiedName) {
		if followed[name] {
			return
		}
		followed[name] = true
		for _, d := range g.byName[name] {
			if !seen[d] {
				seen[d] = true
				reached = append(reached, d)
			}
		}
	}

	for i := 0; i < len(reached); i++ {
		d := reached[i]
		for _, name := range d.names {
			// The name may be declared in d's own package or in any helper package.
			follow(d.graph, qualifiedName{d.Package, name})
			follow(d.graph, qualifiedName{"", name})
		}
	}
	return reached
}

// Live returns the declarations that can ever run. s must hold the declarations of a whole package. The result
// contains everything that is reachable from the package's exported functions and methods, init functions and
// variables.
func (s Set) Live() Set {
	isRoot := func(d *Decl) bool {
		return d.isVariable || d.Name == "init" || (d.Func != nil && ast.IsExported(d.Name))
	}
	return s.Where(isRoot).Reach()
}

// Mentioning returns the declarations that use one of these identifiers.
func (s Set) Mentioning(names ...string) Set {
	return s.Where(func(d *Decl) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(d.names, name) })
	})
}

// Mentions reports whether s uses one of these identifiers.
func (s Set) Mentions(names ...string) bool { return s.Mentioning(names...) != nil }

// Matches reports whether s uses an identifier or a literal that matches a pattern.
func (s Set) Matches(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(s, func(d *Decl) bool { return slices.ContainsFunc(d.names, pattern.MatchString) }) ||
		Has(s, func(l *ast.BasicLit) bool { return pattern.MatchString(l.Value) })
}

// Nodes returns the syntax nodes of type T in the bodies of the declarations in s.
func Nodes[T ast.Node](s Set) (found []T) {
	for _, d := range s {
		for n := range ast.Preorder(d.body) {
			if n, ok := n.(T); ok {
				found = append(found, n)
			}
		}
	}
	return found
}

// Has reports whether any declaration in s contains a syntax node of type T for which ok returns true.
func Has[T ast.Node](s Set, ok func(T) bool) bool { return slices.ContainsFunc(Nodes[T](s), ok) }
