package submission

// This file decides which errors GoTestProblems can trust. It doesn't load other modules, so go/types gives their
// names an invalid type, and may then report errors in correct code. For example, a struct that embeds zap.Logger
// seems to have no method Info. An error therefore counts only in code whose types are all known.

import (
	"go/ast"
	"go/token"
	gotypes "go/types"
	"iter"
	"slices"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// uncertainCode returns the declarations in f whose errors may be due to a package that was not loaded.
func uncertainCode(f *ast.File, p Typed, imported loadedPackages) []ast.Node {
	lacksImport := slices.ContainsFunc(f.Imports, func(s *ast.ImportSpec) bool { return imported[importPathOf(s)] == nil })

	var uncertain []ast.Node
	for _, decl := range f.Decls {
		if usesUnknownType(decl, p) || (lacksImport && usesUndefinedName(decl, p.Info)) {
			uncertain = append(uncertain, decl)
		}
	}

	// go/types reports the import that it lacks. It may also skip an expression that involves an unknown type, and
	// overlook the only use of another import.
	if lacksImport || len(uncertain) > 0 {
		for _, spec := range f.Imports {
			uncertain = append(uncertain, spec)
		}
	}
	return uncertain
}

// usesUndefinedName reports whether decl has a name that go/types couldn't resolve. In a file that imports a package
// which was not loaded, every such name may belong to that package.
func usesUndefinedName(decl ast.Decl, info *gotypes.Info) bool {
	return nodes.Any(decl, func(id *ast.Ident) bool {
		_, declares := info.Defs[id]
		return id.Name != "_" && info.Uses[id] == nil && !declares
	})
}

// usesUnknownType reports whether decl uses a name whose type is not fully known. The names that decl itself declares
// don't count: if their type is invalid although all other types are known, decl has a real error.
func usesUnknownType(decl ast.Decl, p Typed) bool {
	seen := make(typeSet)
	for id := range nodes.Of[*ast.Ident](decl) {
		switch obj := p.Info.Uses[id].(type) {
		case *gotypes.Var, *gotypes.Const, *gotypes.Func, *gotypes.TypeName:
			declaredHere := obj.Pkg() == p.Pkg && encloses(decl, obj.Pos())
			if !declaredHere && seen.isUnknown(obj.Type()) {
				return true
			}
		}
	}
	return false
}

func encloses(n ast.Node, pos token.Pos) bool { return n.Pos() <= pos && pos <= n.End() }

// A typeSet holds the types that a search has visited, because types can refer to themselves.
type typeSet map[gotypes.Type]bool

// isUnknown reports whether t is invalid, or is composed of an invalid type. It ignores the named fields of a struct
// and the methods of a concrete type, because code that depends on their types has to mention their names.
func (seen typeSet) isUnknown(t gotypes.Type) bool {
	t = gotypes.Unalias(t)
	if seen[t] {
		return false
	}
	seen[t] = true

	var parts []gotypes.Type
	switch t := t.(type) {
	case *gotypes.Basic:
		return t.Kind() == gotypes.Invalid
	case *gotypes.Named:
		parts = append(slices.Collect(t.TypeArgs().Types()), t.Underlying())
	case *gotypes.TypeParam:
		parts = append(parts, t.Constraint())
	case *gotypes.Map:
		parts = append(parts, t.Key(), t.Elem())
	case interface{ Elem() gotypes.Type }: // an array, a slice, a pointer or a channel
		parts = append(parts, t.Elem())
	case *gotypes.Signature:
		parts = append(typesOf(t.Params().Variables()), typesOf(t.Results().Variables())...)
	case *gotypes.Interface:
		parts = slices.AppendSeq(typesOf(t.ExplicitMethods()), t.EmbeddedTypes())
	case *gotypes.Union:
		parts = typesOf(t.Terms())
	case *gotypes.Struct:
		for field := range t.Fields() {
			if field.Embedded() {
				parts = append(parts, field.Type())
			}
		}
	}
	return slices.ContainsFunc(parts, seen.isUnknown)
}

func typesOf[T interface{ Type() gotypes.Type }](list iter.Seq[T]) (types []gotypes.Type) {
	for x := range list {
		types = append(types, x.Type())
	}
	return types
}
