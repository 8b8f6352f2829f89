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
	"strconv"
	"strings"
	"testing/fstest"
)

// Server returns a copy of a submission in which the package in the folder raft or raft1 has new names.
// It fails if the package doesn't compile, has no RPCs, or might mean something else with the new names.
// It needs the go command, and a working directory in this repository.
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
	return folder == "raft" || folder == "raft1"
}

// rewrite returns the program's files with the new names.
func (p *program) rewrite(names map[types.Object]string) (map[string][]byte, error) {
	fields := map[string]bool{}
	calls := map[string]string{}
	for object, name := range names {
		switch object.(type) {
		case *types.Var:
			fields[object.Name()] = true
		case *types.Func:
			// A helper may add the prefix, so the bare name counts too.
			calls[strconv.Quote(object.Name())] = strconv.Quote(name)
			calls[strconv.Quote("Raft."+object.Name())] = strconv.Quote("Raft." + name)
		}
	}

	out := maps.Clone(p.sources)
	// Going backward keeps the offsets of the remaining words valid.
	for i := len(p.words) - 1; i >= 0; i-- {
		word, text := p.words[i], ""
		at := p.fset.Position(word.Pos())
		switch word := word.(type) {
		case *ast.BasicLit:
			text = calls[word.Value]
		case *ast.Ident:
			object := p.declaration(word)
			if object == nil && fields[word.Name] { // a missed field may still compile, as another one
				return nil, fmt.Errorf("%v: can't tell what %s refers to", at, word.Name)
			}
			text = names[object]
		}
		if text != "" {
			data, end := out[at.Filename], p.fset.Position(word.End()).Offset
			out[at.Filename] = fmt.Appendf(nil, "%s%s%s", data[:at.Offset], text, data[end:])
		}
	}
	return out, nil
}

// checkSameBindings returns an error if an identifier refers to another declaration than before, because
// a new name hides an old one or is hidden by it.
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

// bindings returns, for each word, the number of the word that declares it. Numbers start at 1, and 0 means
// that the program doesn't declare the word.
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
