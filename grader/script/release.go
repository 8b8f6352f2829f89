package script

// This file implements lab(release = ...). The names that a lab loads from a built-in lab come from that release's
// frozen copy of the file. Parts, tests and targeted faults always come from the current file.

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"

	"go.starlark.net/resolve"
	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/lab/frozen"
)

// readRelease sets ld.release. It reads the syntax of lab.star, because the file's load statements run before its call
// of lab(...).
func (ld *loader) readRelease() error {
	ld.release = frozen.Default
	src, _ := fs.ReadFile(ld.fsys, "lab.star")
	file, err := dialect.Parse("lab.star", repairSource("lab.star", src), 0)
	if err != nil {
		return nil // executing the file reports the mistake
	}
	arg := releaseArgument(file)
	if arg == nil {
		return nil
	}

	literal, ok := arg.(*syntax.Literal)
	if !ok || literal.Token != syntax.STRING {
		return &Error{lineOf(arg), releaseSyntax()}
	}
	ld.release = literal.Value.(string)
	if known := frozen.Releases(); !slices.Contains(known, ld.release) {
		return &Error{lineOf(arg), fmt.Sprintf("release: expected %q to %q, found %q. If that is a newer release, "+
			"upgrade grade", known[0], frozen.Current(), ld.release)}
	}
	return nil
}

func releaseSyntax() string {
	return fmt.Sprintf("release: write it in quotes, directly in the call in lab.star, as in lab(release = %q, ...)",
		frozen.Current())
}

// releaseArgument returns the expression in lab(release = ...), or nil.
func releaseArgument(file *syntax.File) (value syntax.Expr) {
	isIdent := func(e syntax.Expr, name string) bool {
		id, ok := e.(*syntax.Ident)
		return ok && id.Name == name
	}
	walk(file, func(n syntax.Node) {
		call, ok := n.(*syntax.CallExpr)
		if !ok || !isIdent(call.Fn, "lab") {
			return
		}
		for _, arg := range call.Args {
			if named, ok := arg.(*syntax.BinaryExpr); ok && named.Op == syntax.EQ && isIdent(named.X, "release") {
				value = named.Y
			}
		}
	})
	return value
}

// releaseOf returns the release that a file was written for.
func (ld *loader) releaseOf(file string) string {
	if ld.labOfFile[file] == "" {
		return ld.release
	}
	if _, release, isFrozen := frozen.SplitName(file); isFrozen {
		return release
	}
	return frozen.Current()
}

// loadNames implements load(file, names...) in code of the given release. The result lacks unknown names.
func (ld *loader) loadNames(file string, names []string, release string) (starlark.StringDict, error) {
	if ld.scenario {
		return nil, &Error{file, "a scenario file stands alone: it cannot load another"}
	}

	copies := ld.frozenCopies(file, names, release)
	values := make(starlark.StringDict)
	for _, name := range names {
		globals, err := ld.load(cmp.Or(copies[name], file))
		if err != nil {
			return nil, err
		}
		if value, ok := globals[name]; ok {
			values[name] = value
		}
	}
	return values, nil
}

// frozenCopies maps each name to the frozen copy of a file that it comes from. A name without an entry comes from the
// file itself. The search executes nothing, so that a lab's hash covers only the copies that it uses.
func (ld *loader) frozenCopies(file string, names []string, release string) map[string]string {
	if release == frozen.Current() {
		return nil
	}
	if _, lab, _ := ld.read(file); lab == "" {
		return nil // the file is the lab's own, even if a built-in file has the same path
	}

	copies := make(map[string]string)
	isMissing := func(name string) bool { return copies[name] == "" }
	for _, r := range frozen.SearchOrder(release) {
		candidate := frozen.Name(file, r)
		for _, name := range ld.globalNames(candidate) {
			if isMissing(name) {
				copies[name] = candidate
			}
		}
		if !slices.ContainsFunc(names, isMissing) {
			break
		}
	}
	return copies
}

// globalNames returns the names that a frozen copy defines, or nil if the copy doesn't exist.
func (ld *loader) globalNames(file string) (names []string) {
	if m := ld.loaded[file]; m != nil {
		return m.globals.Keys()
	}

	src, _, err := ld.read(file)
	if err != nil {
		return nil
	}
	tree, err := dialect.Parse(file, src, 0)
	if err != nil || resolve.File(tree, ld.predeclared().Has, starlark.Universe.Has) != nil {
		return nil // only a damaged results folder has such a copy, and the lab's hash reveals that
	}
	for _, global := range tree.Module.(*resolve.Module).Globals {
		names = append(names, global.First.Name)
	}
	return names
}

// predeclaredInFrozenCopy is like predeclared, but functions such as test(...) declare nothing. They execute the
// current version of the file instead, unless that has already happened.
//
// A lab may list "kv/faults.star" among its parts, and also load a function from it. It then gets each test only once.
// A lab may also rely on a load statement for declarations, such as the targeted faults in "raft/strike.star".
func (ld *loader) predeclaredInFrozenCopy(current string) starlark.StringDict {
	loadCurrent := func(*starlark.Thread, *starlark.Builtin, starlark.Tuple, []starlark.Tuple) (starlark.Value, error) {
		_, err := ld.load(current)
		return starlark.None, err
	}

	d := constants()
	for name := range ld.predeclared() {
		if !d.Has(name) {
			d[name] = starlark.NewBuiltin(name, loadCurrent)
		}
	}
	return d
}
