package editor

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// An Item is one completion candidate.
type Item struct {
	Name string `json:"name"`
	// Kind is field, method, function, variable, constant, type, package or keyword.
	Kind string `json:"kind"`
	// Type is the detail that is shown next to the name: a variable's type, a function's signature, a constant's value
	// or a package's import path.
	Type string `json:"type,omitempty"`
	Doc  string `json:"doc,omitempty"`
	// Rank orders the candidates, highest first. For example, local variables rank above package-level names.
	Rank int `json:"rank,omitempty"`
	// Import is the edit that imports the candidate's package, or nil if no import is missing.
	Import *Edit `json:"import,omitempty"`
}

// Values of Item.Rank.
const (
	rankNear     = 2 // local names and struct fields
	rankPackage  = 1 // package-level names, imported packages and methods
	rankUniverse = 0 // predeclared names, such as len
	rankKeyword  = -1
	rankImport   = -2 // packages that are not imported yet
)

// cursorMarker is an identifier that Complete inserts at the cursor, so that unfinished code such as "rf." parses.
const cursorMarker = "_hole_"

// Complete returns the completion candidates for a cursor in the named file. The parameter `at` is the cursor's byte
// offset. The chosen candidate replaces the bytes [from, at).
func (w *Workspace) Complete(texts Files, name string, at int) (from int, items []Item) {
	text := texts[name]
	at = min(max(at, 0), len(text))
	texts = maps.Clone(texts)
	texts[name] = text[:at] + cursorMarker + text[at:]

	f := w.open(texts)
	x, p, ok := f.file(name)
	if !ok {
		return at, nil
	}
	c := completion{folder: f, file: x, pkg: p}

	// Inside a literal, only import paths are completed. They start after the opening quote.
	if lit, parents := findLeaf[*ast.BasicLit](x, at); lit != nil {
		if _, isImport := parents[0].(*ast.ImportSpec); isImport {
			c.addImportPaths()
		}
		return x.offset(lit.Pos()) + 1, c.items
	}

	id, parents := findLeaf[*ast.Ident](x, at)
	if id == nil {
		// The marker didn't parse as an identifier, for example in a comment or between declarations.
		start := strings.LastIndexByte(text[:at], '\n') + 1
		if keywordPrefix.MatchString(text[start:at]) {
			c.addKeywords("const", "func", "import", "type", "var")
		}
		return start, c.items
	}
	if _, isNew := p.info.Defs[id]; isNew {
		return at, nil // the user is declaring a new name, so there is nothing to suggest
	}

	from = x.offset(id.Pos())
	if sel, ok := parents[0].(*ast.SelectorExpr); ok && sel.Sel == id {
		c.addMembers(sel.X)
	} else {
		c.addNamesInScope(id, parents)
	}

	// The import edits refer to the text into which cursorMarker was inserted. The caller's text lacks the marker, so
	// subtract its length from the offsets after the cursor.
	for i := range c.items {
		if e := c.items[i].Import; e != nil && e.From > at {
			e.From = e.From - len(cursorMarker)
			e.To = e.To - len(cursorMarker)
		}
	}
	return from, c.items
}

// keywordPrefix matches an unindented line that may be the start of a declaration's keyword, such as "fu".
var keywordPrefix = regexp.MustCompile(`^[a-z]*$`)

// A completion collects the candidates for one cursor position. Its fields file and pkg are the file and the package
// in which the cursor is.
type completion struct {
	folder *folder
	file   *file
	pkg    *pkg
	items  []Item
}

func (c *completion) addKeywords(names ...string) {
	for _, k := range names {
		c.items = append(c.items, Item{Name: k, Kind: "keyword", Rank: rankKeyword})
	}
}

func (c *completion) add(o types.Object, rank int) {
	item := Item{Name: o.Name(), Rank: rank, Doc: c.folder.doc(o)}
	switch o := o.(type) {
	case *types.Var:
		item.Kind = "variable"
		item.Type = types.TypeString(o.Type(), c.pkg.qualify)
		if o.IsField() {
			item.Kind = "field"
		}
	case *types.Const:
		item.Kind = "constant"
		item.Type = formatConstant(o)
	case *types.Func:
		item.Kind = "function"
		item.Type = strings.TrimPrefix(types.TypeString(o.Type(), c.pkg.qualify), "func")
		if o.Signature().Recv() != nil {
			item.Kind = "method"
		}
	case *types.Builtin:
		item.Kind = "function"
	case *types.PkgName:
		item.Kind = "package"
		item.Type = o.Imported().Path()
	case *types.TypeName:
		item.Kind = "type"
	case *types.Nil:
		item.Kind = "constant"
	default:
		return // labels are not suggested
	}
	c.items = append(c.items, item)
}

// addMembers adds the names that can follow the given operand and a dot: the exported names of a package, or the
// fields and methods of a value.
func (c *completion) addMembers(operand ast.Expr) {
	if id, ok := operand.(*ast.Ident); ok {
		switch o := c.pkg.info.Uses[id].(type) {
		case *types.PkgName:
			c.addExported(o.Imported(), nil)
			return
		case nil:
			// The name is undefined, so it may be a package that the file doesn't import yet.
			for _, imp := range c.folder.packagesNamed(id.Name) {
				if p := c.folder.importPackage(imp, path.Dir(c.file.name)); p != nil {
					c.addExported(p, c.file.addImport(imp))
				}
			}
			return
		}
	}

	t := c.pkg.info.Types[operand].Type
	if t == nil {
		return
	}

	// The function visible accepts each name only once, so that an outer field hides a field of the same name in an
	// embedded struct.
	seen := make(map[string]bool)
	visible := func(o types.Object) bool {
		ok := !seen[o.Name()] && o.Name() != "_" && (o.Exported() || o.Pkg() == c.pkg.types)
		seen[o.Name()] = seen[o.Name()] || ok
		return ok
	}
	for _, field := range collectFields(t) {
		if visible(field) {
			c.add(field, rankNear)
		}
	}
	for _, m := range typeutil.IntuitiveMethodSet(t, nil) {
		if visible(m.Obj()) {
			c.add(m.Obj(), rankPackage)
		}
	}
}

// addExported adds the exported names of p. importEdit is the edit that imports p, or nil if p is already imported.
func (c *completion) addExported(p *types.Package, importEdit *Edit) {
	for _, name := range p.Scope().Names() {
		if o := p.Scope().Lookup(name); o.Exported() {
			c.add(o, rankPackage)
			c.items[len(c.items)-1].Import = importEdit
		}
	}
}

// collectFields returns the fields of t, which is a struct or a pointer to a struct. The fields of embedded structs
// follow in breadth-first order.
func collectFields(t types.Type) []*types.Var {
	var all []*types.Var
	seen := make(map[types.Type]bool)
	for queue := []types.Type{t}; len(queue) > 0; queue = queue[1:] {
		t := queue[0]
		if p, ok := t.Underlying().(*types.Pointer); ok {
			t = p.Elem()
		}
		s, ok := t.Underlying().(*types.Struct)
		if !ok || seen[t] {
			continue
		}
		seen[t] = true
		for f := range s.Fields() {
			all = append(all, f)
			if f.Embedded() {
				queue = append(queue, f.Type())
			}
		}
	}
	return all
}

// addNamesInScope adds the candidates for an identifier that doesn't follow a dot: the names in scope, keywords, and
// packages that could be imported. parents are the nodes that enclose id, innermost first.
func (c *completion) addNamesInScope(id *ast.Ident, parents []ast.Node) {
	c.addLiteralFields(id, parents)

	scope := c.pkg.info.Scopes[c.file.ast]
	if scope == nil {
		return
	}
	if inner := scope.Innermost(id.Pos()); inner != nil {
		scope = inner
	}

	onlyTypes := expectsType(id, parents[0])
	inScope := make(map[string]bool)
	for s := scope; s != nil; s = s.Parent() {
		rank := rankNear
		switch s {
		case c.pkg.types.Scope(), c.pkg.info.Scopes[c.file.ast]:
			rank = rankPackage
		case types.Universe:
			rank = rankUniverse
		}
		for _, name := range s.Names() {
			// Skip local names that are declared after the cursor, and names that an inner scope shadows.
			if _, o := scope.LookupParent(name, id.Pos()); o != nil && o == s.Lookup(name) && !inScope[name] {
				inScope[name] = true
				_, isTypeName := o.(*types.TypeName)
				_, isPackage := o.(*types.PkgName)
				if !onlyTypes || isTypeName || isPackage {
					c.add(o, rank)
				}
			}
		}
	}

	if onlyTypes {
		c.addKeywords("chan", "func", "interface", "map", "struct")
	} else {
		c.addKeywords("break", "case", "chan", "const", "continue", "default", "defer", "else", "for", "func", "go",
			"if", "interface", "map", "range", "return", "select", "struct", "switch", "type", "var")
	}

	for _, imp := range c.folder.Importable {
		if name := packageName(imp); !inScope[name] {
			c.items = append(c.items, Item{
				Name: name, Kind: "package", Type: imp, Rank: rankImport, Import: c.file.addImport(imp),
			})
		}
	}
}

// addLiteralFields handles an identifier that could be a key in a struct literal, as in Args{Term: 1, id}. It adds the
// fields that the literal doesn't set yet.
func (c *completion) addLiteralFields(id *ast.Ident, parents []ast.Node) {
	if kv, ok := parents[0].(*ast.KeyValueExpr); ok && kv.Key == id {
		parents = parents[1:]
	}
	lit, ok := parents[0].(*ast.CompositeLit)
	if !ok || lit.Type == id {
		return
	}

	t := c.pkg.info.Types[lit].Type
	if t == nil {
		return
	}
	// In []*T{{...}}, the type of the inner literal is *T.
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		return
	}

	present := make(map[string]bool)
	for _, e := range lit.Elts {
		if kv, ok := e.(*ast.KeyValueExpr); ok {
			if key, ok := kv.Key.(*ast.Ident); ok {
				present[key.Name] = true
			}
		}
	}
	for f := range s.Fields() {
		if !present[f.Name()] && (f.Exported() || f.Pkg() == c.pkg.types) {
			c.add(f, rankNear+1)
		}
	}
}

// expectsType reports whether the syntax requires id to be a type.
func expectsType(id *ast.Ident, parent ast.Node) bool {
	switch n := parent.(type) {
	case *ast.Field:
		return n.Type == id
	case *ast.ValueSpec:
		return n.Type == id
	case *ast.TypeSpec:
		return n.Type == id
	case *ast.ArrayType:
		return n.Elt == id
	case *ast.MapType, *ast.ChanType:
		return true
	case *ast.TypeAssertExpr:
		return n.Type == id
	}
	return false
}

// addImportPaths adds the paths that the file can import: the allowed standard packages, and the other packages of the
// student's module.
func (c *completion) addImportPaths() {
	paths := slices.Clone(c.folder.Importable)
	if _, module := c.folder.findModule(path.Dir(c.file.name)); module != "" {
		for _, dir := range slices.Sorted(maps.Keys(c.folder.dirs)) {
			if dir[0] != '/' && dir != path.Dir(c.file.name) { // "/" marks Workspace.Stubs, which aren't student code
				paths = append(paths, c.folder.importPath(dir))
			}
		}
	}
	for _, p := range paths {
		c.items = append(c.items, Item{Name: p, Kind: "package"})
	}
}

// packageName guesses a package's name from its import path. For example, it returns rand for math/rand/v2, and raft
// for 6.5840/raft1.
func packageName(imp string) string {
	name := path.Base(imp)
	if v, ok := strings.CutPrefix(name, "v"); ok && path.Dir(imp) != "." {
		if _, err := strconv.Atoi(v); err == nil {
			name = path.Base(path.Dir(imp))
		}
	}
	return strings.TrimRight(name, "0123456789")
}

// packagesNamed returns the import paths of the packages with the given name. It searches the allowed standard
// packages and the student's packages.
func (f *folder) packagesNamed(name string) []string {
	var found []string
	for _, imp := range f.Importable {
		if packageName(imp) == name {
			found = append(found, imp)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(f.dirs)) {
		if dir[0] != '/' && dir != "." && path.Base(dir) == name {
			found = append(found, f.importPath(dir))
		}
	}
	return found
}

// addImport returns the edit that adds an import of imp to the file. It returns nil if the file's first group of
// imports already contains imp.
func (x *file) addImport(imp string) *Edit {
	quoted := strconv.Quote(imp)
	insert := func(at token.Pos, text string) *Edit { e := x.edit(at, at, text); return &e }
	for _, d := range x.ast.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.IMPORT || len(g.Specs) == 0 {
			continue
		}
		if !g.Lparen.IsValid() {
			return insert(g.Pos(), "import "+quoted+"\n")
		}

		// Insert the path in sorted order into the first group, which by convention lists the standard library.
		last := g.Specs[0].(*ast.ImportSpec)
		for _, s := range g.Specs {
			spec := s.(*ast.ImportSpec)
			if spec.Path.Value == quoted {
				return nil
			}
			if spec.Path.Value > quoted {
				return insert(spec.Pos(), quoted+"\n\t")
			}
			if x.line(spec.Pos()) > x.line(last.End())+1 {
				break // a blank line ends the first group
			}
			last = spec
		}
		return insert(last.End(), "\n\t"+quoted)
	}
	return insert(x.ast.Name.End(), "\n\nimport "+quoted)
}
