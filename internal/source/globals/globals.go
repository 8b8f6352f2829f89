// Package globals finds the package variables that change at run time in a student's service, such as a key/value
// store.
//
// MIT's tests run all clerks (the service's clients) in one process, and until 2025 also all servers. So some
// solutions take unique IDs from a package variable. In the sandbox, each node has its own copy of that variable, so
// all nodes would get the same IDs.
//
// [Find] divides the changing variables into two groups:
//
//   - A counter is an integer that the code only adds to, and never sets. It may be a field of a package variable. The
//     kit, which is the support code that is compiled into each node, shares counters between the nodes as if they
//     were in one process.
//   - Any other variable is unshared: it stays private to each node. Sharing it would let servers communicate without
//     RPCs and survive a crash without a disk, which the labs forbid. If such a variable may be the reason for a wrong
//     answer, the report names it.
package globals

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// A File is one of the student's files.
type File struct {
	Package string // import path
	Path    string // relative to the student's folder
	Data    []byte
}

// A Variable is a package variable, or a field inside of one.
type Variable struct {
	Name   string   // the name of the package variable
	Fields []string // the field path, such as ["next"] for ids.next; empty for the variable itself
	Path   string   // Path and Line locate the declaration of the package variable
	Line   int
}

// String returns the variable as it is written in the code, such as "ids.next".
func (v Variable) String() string { return strings.Join(append([]string{v.Name}, v.Fields...), ".") }

// Find returns the package variables that could be a source of IDs. `counters` are integers that the code only adds
// to; the nodes should share them. `unshared` are other variables that change; they must stay private to each node.
// Find skips files with syntax errors, and also package raft, which needs no IDs. The order of the results is
// deterministic.
func Find(files []File) (counters, unshared []Variable) {
	p := parse(files)
	if !p.hasVariables() {
		return nil, nil
	}

	paths := slices.Sorted(maps.Keys(p.files))
	for _, path := range paths {
		p.Import(path)
	}

	f := finder{usage: p.collectUses()}
	for _, path := range paths {
		scope := p.packages[path].Scope()
		for _, name := range scope.Names() {
			if v, ok := scope.Lookup(name).(*types.Var); ok {
				at := p.fset.PositionFor(v.Pos(), false)
				f.classify(v, Variable{Name: name, Path: at.Filename, Line: at.Line})
			}
		}
	}
	return f.counters, f.unshared
}

// A finder classifies variables as counters or as unshared, depending on how the code uses them.
type finder struct {
	usage
	counters, unshared []Variable
}

// maxDepth limits how deep finder.classify descends into nested fields, because a struct can point to itself.
const maxDepth = 3

// classify decides whether v is a counter, an unshared variable or neither. In the first two cases, it appends
// `found`, the description of v, to f.counters or f.unshared. If v is a struct, its fields are classified instead.
func (f *finder) classify(v *types.Var, found Variable) {
	u := f.uses[v]
	t := cmp.Or(f.initialTypes[v], v.Type())

	onlyIncremented := u&incremented != 0 && u&(assigned|compared) == 0
	changed := u&(incremented|assigned) != 0
	switch {
	case structOf(t) != nil:
		f.classifyFields(u, t, found)
	case onlyIncremented && mayBeInteger(t):
		f.counters = append(f.counters, found)
	case u&read != 0 && (u&generator != 0 || (changed && mayHoldIDs(t))):
		f.unshared = append(f.unshared, found)
	}
}

// classifyFields classifies the fields of a variable whose type t is a struct or points to one.
func (f *finder) classifyFields(u use, t types.Type, found Variable) {
	// Uses of a field are recorded per struct type, not per variable. So a recorded change may have affected only a
	// copy, as in "c := emptyConfig; c.Num++". Skip this variable if the code does nothing but copy it.
	_, isPointer := t.Underlying().(*types.Pointer)
	mayChange := u&changedInside != 0 || (isPointer && u&read != 0)
	if !mayChange || len(found.Fields) == maxDepth {
		return
	}

	inside := finder{usage: f.usage}
	for field := range structOf(t).Fields() {
		inner := found
		inner.Fields = append(slices.Clip(found.Fields), field.Name())
		inside.classify(field, inner)
	}

	// If the code replaces the whole struct or creates it on first use, each node restarts the count. So its fields
	// can't be shared as counters.
	if u&assigned != 0 && len(inside.counters)+len(inside.unshared) > 0 {
		f.unshared = append(f.unshared, found)
		return
	}
	f.counters = append(f.counters, inside.counters...)
	f.unshared = append(f.unshared, inside.unshared...)
}

// structOf returns the struct that t is or points to, or nil.
func structOf(t types.Type) *types.Struct {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, _ := t.Underlying().(*types.Struct)
	return s
}

// mayBeInteger reports whether t could be an integer or a pointer to an integer. An unknown type qualifies too: the
// standard library is not loaded, so the type in "var n = rand.Int63()" is unknown. A wrong guess is harmless, because
// the code that shares counters checks the real type at run time.
func mayBeInteger(t types.Type) bool {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	basic, ok := t.Underlying().(*types.Basic)
	return ok && (basic.Info()&types.IsInteger != 0 || basic.Kind() == types.Invalid)
}

// mayHoldIDs reports whether t is an integer, a pointer to an integer, a collection or a channel. This excludes the
// variables that debugging code commonly changes: booleans, strings, times and files.
func mayHoldIDs(t types.Type) bool {
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		_, toBasic := t.Elem().Underlying().(*types.Basic)
		return toBasic && mayHoldIDs(t.Elem())
	case *types.Basic:
		return t.Info()&types.IsInteger != 0
	case *types.Map, *types.Slice, *types.Array, *types.Chan:
		return true
	}
	return false
}

// A program holds the syntax trees and the type information of the student's packages.
type program struct {
	fset     *token.FileSet
	files    map[string][]*ast.File // by import path
	packages map[string]*types.Package
	info     *types.Info
}

func parse(files []File) *program {
	p := &program{
		fset: token.NewFileSet(), files: map[string][]*ast.File{}, packages: map[string]*types.Package{},
		info: &types.Info{
			Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
			Types: map[ast.Expr]types.TypeAndValue{},
		},
	}
	for _, f := range files {
		file, err := parser.ParseFile(p.fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err == nil && file.Name.Name != "raft" {
			p.files[f.Package] = append(p.files[f.Package], file)
		}
	}
	return p
}

// hasVariables reports whether any package declares a variable. If none does, the type check is not needed.
func (p *program) hasVariables() bool {
	declaresVariable := func(d ast.Decl) bool {
		decl, ok := d.(*ast.GenDecl)
		return ok && decl.Tok == token.VAR
	}
	for _, files := range p.files {
		for _, file := range files {
			if slices.ContainsFunc(file.Decls, declaresVariable) {
				return true
			}
		}
	}
	return false
}

// stubPackages maps the import paths of two standard packages to source code that replaces them during the type check.
// The code declares only the types that can hold IDs, in a simplified form: atomic.Int64 becomes a plain integer.
var stubPackages = map[string]string{
	"sync/atomic": "package atomic; type (Int32 int32; Int64 int64; Uint32 uint32; Uint64 uint64)",
	"sync":        "package sync; type Map map[any]any",
}

// Import implements types.Importer. It type-checks one of the student's packages or one of the stubPackages, and
// ignores all errors. Any other package is empty, so expressions that use it have an invalid type.
func (p *program) Import(path string) (*types.Package, error) {
	if pkg := p.packages[path]; pkg != nil {
		return pkg, nil
	}

	name := path[strings.LastIndexByte(path, '/')+1:]
	files := p.files[path]
	if stub, err := parser.ParseFile(p.fset, path, stubPackages[path], 0); err == nil {
		files = []*ast.File{stub}
	}
	if len(files) > 0 {
		name = files[0].Name.Name
	}

	pkg := types.NewPackage(path, name)
	// Register the package before checking it, so that an import cycle doesn't recurse forever.
	p.packages[path] = pkg

	config := &types.Config{Importer: p, Error: func(error) {}}
	types.NewChecker(config, p.fset, pkg, p.info).Files(files)
	return pkg, nil
}
