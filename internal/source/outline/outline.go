// Package outline reduces a package's syntax trees to the parts that its importers depend on. A type checker that
// ignores function bodies then has far fewer dependencies to load. Most importantly, it rarely needs package runtime.
//
// [DropHidden] removes private declarations, and [DropImports] removes imports. Both compare identifiers by name,
// without type information, so they may keep more than necessary.
package outline

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"
)

// visitNames passes each identifier in n to the callback. If n is a function declaration, its body is skipped.
func visitNames(n ast.Node, visit func(string)) {
	if f, ok := n.(*ast.FuncDecl); ok {
		n = &ast.FuncDecl{Recv: f.Recv, Name: f.Name, Type: f.Type}
	}
	for n := range ast.Preorder(n) {
		if name, ok := n.(*ast.Ident); ok {
			visit(name.Name)
		}
	}
}

// declaredNames returns the names that d declares. For a method, it returns the names in the receiver type instead,
// because a method must be kept whenever its type is kept.
func declaredNames(d ast.Decl) (list []string) {
	add := func(name string) { list = append(list, name) }
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv.NumFields() == 0 {
			return []string{d.Name.Name}
		}
		visitNames(d.Recv.List[0].Type, add)
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				add(spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					add(name.Name)
				}
			}
		}
	}
	return slices.DeleteFunc(list, func(name string) bool { return name == "_" })
}

// DropHidden removes the declarations that no exported name depends on.
func DropHidden(files []*ast.File) {
	byName := map[string][]ast.Decl{}
	needed := map[ast.Decl]bool{}
	for _, f := range files {
		for _, d := range f.Decls {
			for _, name := range declaredNames(d) {
				byName[name] = append(byName[name], d)
			}
		}
	}

	// Mark the declarations that are reachable from the exported names.
	var need func(name string)
	need = func(name string) {
		list := byName[name]
		delete(byName, name)
		for _, d := range list {
			if !needed[d] {
				needed[d] = true
				visitNames(d, need)
			}
		}
	}
	for name := range byName {
		if ast.IsExported(name) {
			need(name)
		}
	}

	for _, f := range files {
		f.Decls = slices.DeleteFunc(f.Decls, func(d ast.Decl) bool { return !needed[d] && !isImport(d) })
	}
}

func isImport(d ast.Decl) bool {
	g, ok := d.(*ast.GenDecl)
	return ok && g.Tok == token.IMPORT
}

// DropImports removes each import of a standard package unless f uses the package outside of function bodies.
func DropImports(f *ast.File, isStandard func(path string) bool) {
	// A dot import is always kept, because its uses can't be recognized by name.
	used := map[string]bool{".": true}
	for _, d := range f.Decls {
		if !isImport(d) {
			visitNames(d, func(name string) { used[name] = true })
		}
	}

	unused := func(s ast.Spec) bool {
		spec := s.(*ast.ImportSpec)
		imported := strings.Trim(spec.Path.Value, "\"`")
		name := path.Base(strings.TrimSuffix(imported, "/v2"))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		return isStandard(imported) && !used[name]
	}

	f.Decls = slices.DeleteFunc(f.Decls, func(d ast.Decl) bool {
		if !isImport(d) {
			return false
		}
		g := d.(*ast.GenDecl)
		g.Specs = slices.DeleteFunc(g.Specs, unused)
		return len(g.Specs) == 0
	})
}
