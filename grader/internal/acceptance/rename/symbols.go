package rename

// This file finds the names to replace: the RPC handlers of a Raft server, and all types and fields reachable from
// their parameters.

import (
	"go/types"
	"slices"
)

type kind int

const (
	method kind = iota
	messageType
	field
)

// A symbol is a name to replace, with all objects that have this name. Fields of different structs share a symbol if
// their names are equal, because gob matches fields by name, and a receiver may decode a message into a different
// type.
type symbol struct {
	kind    kind
	name    string
	objects []types.Object
	scopes  []scope // the scopes that declare the objects; the new name must be unused in each
}

// A scope is the set of names that are taken in a package or a type.
type scope map[string]bool

// A finder collects the symbols of a package.
type finder struct {
	pkg      *types.Package
	topLevel scope
	seen     map[types.Type]bool
	symbols  []*symbol
}

// findSymbols returns the RPC handlers of the type Raft, and the types and fields of their messages.
func findSymbols(pkg *types.Package) []*symbol {
	raft := pkg.Scope().Lookup("Raft")
	if raft == nil {
		return nil
	}

	f := finder{pkg: pkg, topLevel: scope{}, seen: map[types.Type]bool{}}
	for _, name := range pkg.Scope().Names() {
		f.topLevel[name] = true
	}

	members := membersOf(raft.Type())
	for m := range types.NewMethodSet(types.NewPointer(raft.Type())).Methods() {
		handler := m.Obj().(*types.Func)
		if handler.Pkg() != pkg || !isHandler(handler) {
			continue
		}
		if handler.Exported() {
			f.add(method, handler, members)
		}
		for param := range handler.Signature().Params().Variables() {
			f.visit(param.Type())
		}
	}
	return f.symbols
}

// isHandler reports whether a method has the signature of an RPC handler: a request, a pointer to a reply, and no
// results.
//
// An unexported method can't be called by RPC, but a server may send its arguments encoded inside another message. The
// method therefore counts too, if both parameters are structs with exported fields.
func isHandler(m *types.Func) bool {
	params := m.Signature().Params()
	if params.Len() != 2 || m.Signature().Results().Len() != 0 {
		return false
	}
	request := params.At(0).Type()
	reply := params.At(1).Type()
	if withoutPointer(reply) == reply {
		return false
	}
	return m.Exported() || (hasExportedField(request) && hasExportedField(reply))
}

func hasExportedField(t types.Type) bool {
	s, ok := withoutPointer(t).Underlying().(*types.Struct)
	return ok && slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Exported)
}

// visit adds the symbols of a type that is part of a message.
func (f *finder) visit(t types.Type) {
	if f.seen[t] {
		return
	}
	f.seen[t] = true

	switch t := types.Unalias(t).(type) {
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			f.visit(argument)
		}
		if t != t.Origin() {
			f.visit(t.Origin())
		} else if t.Obj().Pkg() == f.pkg {
			f.add(messageType, t.Obj(), f.topLevel)
			f.visitFields(t)
		}
	case *types.Struct:
		f.visitFields(t)
	case *types.Map:
		f.visit(t.Key())
		f.visit(t.Elem())
	case interface{ Elem() types.Type }: // a pointer, slice or array
		f.visit(t.Elem())
	}
}

func (f *finder) visitFields(t types.Type) {
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		f.visit(t.Underlying())
		return
	}
	members := membersOf(t)
	for v := range s.Fields() {
		if !v.Embedded() { // an embedded field is renamed together with its type
			f.add(field, v, members)
		}
		f.visit(v.Type())
	}
}

// add marks an object for renaming, and frees its old name in the scope that declares it.
func (f *finder) add(k kind, object types.Object, in scope) {
	delete(in, object.Name())
	i := slices.IndexFunc(f.symbols, func(s *symbol) bool { return s.kind == k && s.name == object.Name() })
	if i < 0 {
		i = len(f.symbols)
		f.symbols = append(f.symbols, &symbol{kind: k, name: object.Name()})
	}
	s := f.symbols[i]
	s.objects = append(s.objects, object)
	s.scopes = append(s.scopes, in)
}

// membersOf returns the names of a type's fields and methods.
func membersOf(t types.Type) scope {
	members := scope{}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		members[m.Obj().Name()] = true
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for v := range s.Fields() {
			members[v.Name()] = true
		}
	}
	return members
}

func withoutPointer(t types.Type) types.Type {
	if p, ok := t.(*types.Pointer); ok {
		return p.Elem()
	}
	return t
}
