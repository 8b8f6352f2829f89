package editor

// This file finds the doc comments that the editor shows in completions and on hover.

import (
	"go/ast"
	"go/types"
	"strings"
)

// AddDocs adds an entry to the map docs for each commented declaration in f. The value is the first paragraph of the
// comment. The key is the given prefix followed by the declared name, such as "Raft" for a type, or "Raft.Start" for a
// method or field.
func AddDocs(docs map[string]string, prefix string, f *ast.File) {
	add := func(name string, comments ...*ast.CommentGroup) {
		for _, c := range comments {
			if first, _, _ := strings.Cut(c.Text(), "\n\n"); first != "" { // Text returns "" if c is nil
				docs[prefix+name] = strings.TrimSpace(first)
				return
			}
		}
	}

	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			name := d.Name.Name
			if d.Recv != nil && len(d.Recv.List) > 0 {
				name = receiverTypeName(d.Recv.List[0].Type) + "." + name
			}
			add(name, d.Doc)
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				groupDoc := d.Doc
				if len(d.Specs) > 1 {
					groupDoc = nil // the comment describes the whole group, not this declaration
				}
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					add(spec.Name.Name, spec.Doc, groupDoc, spec.Comment)
					for _, m := range members(spec.Type) {
						for _, id := range m.Names {
							add(spec.Name.Name+"."+id.Name, m.Doc, m.Comment)
						}
					}
				case *ast.ValueSpec:
					for _, id := range spec.Names {
						add(id.Name, spec.Doc, groupDoc, spec.Comment)
					}
				}
			}
		}
	}
}

// members returns the fields of a struct type or the methods of an interface type, and nil for other types.
func members(t ast.Expr) []*ast.Field {
	var list *ast.FieldList
	switch t := t.(type) {
	case *ast.StructType:
		list = t.Fields
	case *ast.InterfaceType:
		list = t.Methods
	}
	if list == nil {
		return nil
	}
	return list.List
}

// receiverTypeName returns the name of a receiver's type.
func receiverTypeName(t ast.Expr) string {
	switch t := t.(type) {
	case *ast.Ident:
		return t.Name
	case *ast.StarExpr:
		return receiverTypeName(t.X)
	case *ast.ParenExpr:
		return receiverTypeName(t.X)
	case *ast.IndexExpr:
		return receiverTypeName(t.X)
	case *ast.IndexListExpr:
		return receiverTypeName(t.X)
	}
	return ""
}

// doc returns the comment on an object's declaration, or "".
func (f *folder) doc(o types.Object) string {
	if o == nil || o.Pkg() == nil {
		return ""
	}

	name := o.Name()
	switch o := o.(type) {
	case *types.Func:
		if recv := o.Signature().Recv(); recv != nil {
			name = baseTypeName(recv.Type()) + "." + name
		}
	case *types.Var:
		if o.IsField() {
			name = findOwnerName(o) + "." + name
		} else if o.Parent() != o.Pkg().Scope() {
			return ""
		}
	case *types.PkgName:
		return ""
	}

	if p := f.findPackage(o.Pkg()); p != nil {
		return p.docs[name]
	}
	return f.Docs[o.Pkg().Path()+"."+name]
}

// baseTypeName returns "T" for a named type T or for *T, and "" for any other type.
func baseTypeName(t types.Type) string {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	if n, ok := types.Unalias(t).(*types.Named); ok {
		return n.Obj().Name()
	}
	return ""
}

// findOwnerName returns the name of the type that declares a field.
func findOwnerName(field *types.Var) string {
	scope := field.Pkg().Scope()
	for _, name := range scope.Names() {
		if s, ok := scope.Lookup(name).Type().Underlying().(*types.Struct); ok {
			for f := range s.Fields() {
				if f.Origin() == field.Origin() {
					return name
				}
			}
		}
	}
	return ""
}
