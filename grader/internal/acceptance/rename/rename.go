package rename

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// Server returns a copy of a submission with new names for Raft's RPCs and messages. The Raft package must be in a
// folder named "raft" or "raft1".
//
// Server returns an error if the package doesn't compile or has no RPCs, or if renaming might change its behavior. It
// needs the go command, and a working directory inside this repository.
func Server(files fs.FS, style Style) (fstest.MapFS, error) {
	out := fstest.MapFS{}
	sources := map[string][]byte{}
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		out[name] = &fstest.MapFile{Data: data, Mode: 0o444}
		if isRaftSource(name) {
			sources[name] = data
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	before, err := load(sources)
	if err != nil {
		return nil, err
	}
	symbols := findSymbols(before.pkg)
	if len(symbols) == 0 {
		return nil, errors.New("the server has no RPC handlers in a folder raft or raft1")
	}

	renamed, err := before.rewrite(style.assign(symbols))
	if err != nil {
		return nil, err
	}

	after, err := load(renamed)
	if err != nil {
		return nil, fmt.Errorf("with the new names: %w", err)
	}
	if err := checkSameBindings(before, after); err != nil {
		return nil, err
	}

	for name, data := range renamed {
		out[name].Data = data
	}
	return out, nil
}

func isRaftSource(name string) bool {
	if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
		return false
	}
	folder := path.Base(path.Dir(name))
	return courseyear.Package(folder) == "raft"
}

// rewrite returns the program's files with the new names.
func (p *program) rewrite(names map[types.Object]string) (map[string][]byte, error) {
	fields := map[string]bool{}  // the old names of the renamed fields
	calls := map[string]string{} // maps string literals that name an RPC to their replacements
	for object, name := range names {
		switch object.(type) {
		case *types.Var:
			fields[object.Name()] = true
		case *types.Func:
			// A server may build the string at run time, as in "Raft." + name, so also replace the bare method name.
			calls[strconv.Quote(object.Name())] = strconv.Quote(name)
			calls[strconv.Quote("Raft."+object.Name())] = strconv.Quote("Raft." + name)
		}
	}

	out := maps.Clone(p.sources)
	// Replace the identifiers and literals from last to first, so that the offsets of the earlier ones stay valid.
	for _, word := range slices.Backward(p.words) {
		text := ""
		at := p.fset.Position(word.Pos())
		switch word := word.(type) {
		case *ast.BasicLit:
			text = calls[word.Value]
		case *ast.Ident:
			object := p.declaration(word)
			if object == nil && fields[word.Name] {
				// The type checker couldn't resolve this identifier, and a renamed field had the same name. Leaving
				// the identifier unchanged is unsafe, because that name may now belong to a different field.
				return nil, fmt.Errorf("%v: can't tell what %s refers to", at, word.Name)
			}
			text = names[object]
		}

		if text != "" {
			data := out[at.Filename]
			end := p.fset.Position(word.End()).Offset
			out[at.Filename] = fmt.Appendf(nil, "%s%s%s", data[:at.Offset], text, data[end:])
		}
	}
	return out, nil
}

// checkSameBindings returns an error if renaming made an identifier refer to a different declaration. That happens if
// a new name shadows an existing name, or is shadowed by one.
func checkSameBindings(before, after *program) error {
	was := before.bindings()
	is := after.bindings()
	for i, word := range before.words {
		if was[i] != is[i] {
			return fmt.Errorf("%v: with the new names, %s refers to something else", before.fset.Position(word.Pos()), word)
		}
	}
	return nil
}

// bindings maps each use of a name to its declaration. If p.words[i] refers to the declaration p.words[k], element i
// of the result is k+1. The element is 0 for literals, declarations, and names from other packages.
func (p *program) bindings() []int {
	numbers := map[token.Pos]int{}
	for i, word := range p.words {
		numbers[word.Pos()] = i + 1
	}

	list := make([]int, len(p.words))
	for i, word := range p.words {
		id, _ := word.(*ast.Ident)
		if object := p.info.Uses[id]; object != nil && object.Pkg() == p.pkg {
			list[i] = numbers[object.Pos()]
		}
	}
	return list
}
