package conventions_test

import (
	"flag"
	"fmt"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

var addAPI = flag.Bool("add", false, "add new names to testdata/api.txt")

// publicPackages contains the patterns of the packages that other modules may import.
var publicPackages = []string{"raft", "labs/...", "grader", "grader/..."}

// Other modules may depend on any exported name that was ever released. testdata/api.txt lists these names with their
// types. Lines may be added, but never removed or changed. To rename something, keep the old name as an alias.
//
// Any commit on main can become a release, so the change that exports a name must also record it.
func TestReleasedAPI(t *testing.T) {
	const file = "testdata/api.txt"
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.Split(strings.TrimSpace(string(b)), "\n")

	current := listExported(t)
	for _, name := range released {
		if _, found := slices.BinarySearch(current, name); !found {
			t.Errorf("released, but missing or changed: %s", name)
		}
	}

	added := slices.DeleteFunc(slices.Clone(current), func(name string) bool { return slices.Contains(released, name) })
	switch {
	case *addAPI && !t.Failed():
		if err := os.WriteFile(file, []byte(strings.Join(current, "\n")+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}
	case len(added) > 0:
		t.Errorf("exported, but not in %s:\n%s\nExported names are permanent. Unexport these, or record them:\n"+
			"\tgo test -run TestReleasedAPI ./internal/dev/conventions -add", file, strings.Join(added, "\n"))
	}
}

// listExported returns a line for each exported name of the public packages, sorted.
func listExported(t *testing.T) []string {
	var patterns, lines []string
	for _, p := range publicPackages {
		patterns = append(patterns, module+p)
	}
	list, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports}, patterns...)
	if err != nil {
		t.Fatal(err)
	}

	// moved alternates between the name of a type in an internal package and the name of its public alias.
	var moved []string
	for _, p := range list {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		if strings.Contains(p.PkgPath, "/internal") || p.Name == "main" {
			continue
		}
		for _, name := range p.Types.Scope().Names() {
			if o := p.Types.Scope().Lookup(name); o.Exported() {
				lines = append(lines, describe(o)...)
				target := typeText(types.Unalias(o.Type()))
				isAlias := o.Type() != types.Unalias(o.Type())
				if isAlias && strings.Contains(target, "internal/") {
					moved = append(moved, target, typeText(o.Type()))
				}
			}
		}
	}

	// A released type may have moved into an internal package and left an alias behind. api.txt still has the public
	// name. So duplicate each line, and replace the internal names in the duplicate with their aliases.
	aliases := strings.NewReplacer(moved...)
	for _, line := range lines {
		lines = append(lines, aliases.Replace(line))
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// describe returns the lines of api.txt for an object. A type gets an additional line for each exported field and
// method.
func describe(o types.Object) []string {
	at := func(name string) string {
		return strings.TrimPrefix(o.Pkg().Path(), module) + "." + name
	}
	switch o := o.(type) {
	case *types.Const:
		return []string{fmt.Sprintf("const %s %s", at(o.Name()), typeText(o.Type()))}
	case *types.Var:
		return []string{fmt.Sprintf("var %s %s", at(o.Name()), typeText(o.Type()))}
	case *types.Func:
		return []string{fmt.Sprintf("func %s%s", at(o.Name()), typeText(o.Type())[len("func"):])}
	}

	lines := []string{"type " + at(o.Name())}
	for m := range types.NewMethodSet(types.NewPointer(o.Type())).Methods() {
		if m.Obj().Exported() {
			lines = append(lines, fmt.Sprintf("method %s.%s%s", at(o.Name()), m.Obj().Name(), typeText(m.Type())[len("func"):]))
		}
	}
	switch u := o.Type().Underlying().(type) {
	case *types.Struct:
		for f := range u.Fields() {
			if f.Exported() {
				lines = append(lines, fmt.Sprintf("field %s.%s %s", at(o.Name()), f.Name(), typeText(f.Type())))
			}
		}
	case *types.Interface:
		for m := range u.Methods() {
			lines = append(lines, fmt.Sprintf("method %s.%s%s", at(o.Name()), m.Name(), typeText(m.Type())[len("func"):]))
		}
	default:
		lines[0] += " " + typeText(u)
	}
	return lines
}

// typeText formats a type. It omits the parameter names of a function, because renaming them doesn't affect callers.
func typeText(t types.Type) string {
	if s, ok := t.(*types.Signature); ok {
		t = types.NewSignatureType(nil, nil, nil, withoutNames(s.Params()), withoutNames(s.Results()), s.Variadic())
	}
	return types.TypeString(t, func(p *types.Package) string { return strings.TrimPrefix(p.Path(), module) })
}

func withoutNames(tuple *types.Tuple) *types.Tuple {
	var vars []*types.Var
	for v := range tuple.Variables() {
		vars = append(vars, types.NewVar(0, nil, "", v.Type()))
	}
	return types.NewTuple(vars...)
}
