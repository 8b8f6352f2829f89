// Package globals finds the package variables of a student's service that change while it runs.
//
// The course's tests run all clerks in one process, and until 2025 also all servers. So a package variable can hand
// out IDs. In the sandbox, each node has its own copy of the variable, and all would hand out the same IDs.
//
// [Find] divides the changing variables into two groups. A counter is an integer that the code adds to, and never sets. The
// kit shares counters between the nodes, as if they were in one process. Any other variable stays private to each
// node, because sharing it would let servers talk and remember without RPCs or a disk, which the labs forbid. If such
// a variable may be the reason for a wrong answer, the report names it.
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
	Path    string // in the student's folder
	Data    []byte
}

// A Variable is a package variable, or a field inside of one.
type Variable struct {
	Name   string
	Fields []string // lead from the package variable to the field; empty for the variable itself
	Path   string   // of the file that declares the package variable
	Line   int
}

// String returns the variable as it is written in the code, such as "ids.next".
func (v Variable) String() string { return strings.Join(append([]string{v.Name}, v.Fields...), ".") }

// Find returns the counters, and the other changing variables that could hand out IDs. It leaves out package raft,
// which needs no IDs, and files with syntax errors. The order depends only on the files.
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

// A finder sorts variables by the way in which the code uses them.
type finder struct {
	usage
	counters, unshared []Variable
}

// maxDepth limits how far classify follows fields, because a struct can point to itself.
const maxDepth = 3

// classify adds v, or the fields inside of it, to the right list. found is the name under which it is listed.
func (f *finder) classify(v *types.Var, found Variable) {
	u := f.uses[v]
	t := cmp.Or(f.initialTypes[v], v.Type())
	switch {
	case structOf(t) != nil:
		f.classifyFields(u, t, found)
	case u&incremented != 0 && u&(assigned|compared) == 0 && mayBeInteger(t):
		f.counters = append(f.counters, found)
	case u&read != 0 && (u&generator != 0 || (u&(incremented|assigned) != 0 && mayHoldIDs(t))):
		f.unshared = append(f.unshared, found)
	}
}

// classifyFields classifies the fields of a variable whose type t is a struct or points to one.
func (f *finder) classifyFields(u use, t types.Type, found Variable) {
	// What the code does to a field is known only for all values of the struct's type together. If the code can only
	// copy this value, it is a constant, such as an empty configuration, and the changes are made to other values.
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

	// A struct that is replaced, or made on first use, starts counting anew in each process.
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

// mayBeInteger reports whether t is an integer or points to one. That includes the types that come from the standard
// library, which we don't load, as in "var n = rand.Int63()". The kit sees the real type, and shares only integers.
func mayBeInteger(t types.Type) bool {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	basic, ok := t.Underlying().(*types.Basic)
	return ok && (basic.Info()&types.IsInteger != 0 || basic.Kind() == types.Invalid)
}

// mayHoldIDs excludes the changing variables that are common in code for debugging: flags, texts, times and files.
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

// A program is the student's packages with their types.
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

// stubPackages describe the types of the standard library that can hold IDs, as simpler types that hold the same.
var stubPackages = map[string]string{
	"sync/atomic": "package atomic; type (Int32 int32; Int64 int64; Uint32 uint32; Uint64 uint64)",
	"sync":        "package sync; type Map map[any]any",
}

// Import implements types.Importer. It checks one of the student's packages, and ignores all errors. Any other
// package is empty except for its stubPackages, so most of what the code takes from it has an invalid type.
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
	p.packages[path] = pkg // before the check, so that an import cycle ends

	config := &types.Config{Importer: p, Error: func(error) {}}
	types.NewChecker(config, p.fset, pkg, p.info).Files(files)
	return pkg, nil
}
