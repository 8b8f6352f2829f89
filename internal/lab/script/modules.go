package script

// This file finds and executes the Starlark files of a lab.

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"
)

// BaseLabsDir is the subfolder of a lab with its own copies of built-in labs, which take the place of the installed
// ones. A stored lab has a copy of each lab that it depends on.
const BaseLabsDir = "extends"

// A module is the cached result of executing a Starlark file.
type module struct {
	globals starlark.StringDict
	err     error
}

// load returns the global variables of a file. It executes each file only once.
func (ld *loader) load(file string) (starlark.StringDict, error) {
	if m, ok := ld.loaded[file]; ok {
		if m == nil {
			return nil, &Error{file, "the file is part of a cycle of load statements"}
		}
		return m.globals, m.err
	}

	ld.loaded[file] = nil
	g, err := ld.exec(file)
	ld.loaded[file] = &module{g, err}
	return g, err
}

// exec reads and executes a file.
func (ld *loader) exec(file string) (starlark.StringDict, error) {
	if !fs.ValidPath(file) || path.Ext(file) != ".star" {
		return nil, &Error{file, "expected the name of a .star file inside the lab's folder"}
	}

	src, lab, err := ld.read(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &Error{file, "no such file in the lab's folder"}
	}
	if err != nil {
		return nil, &Error{file, err.Error()}
	}

	if lab != "" {
		ld.labOfFile[file] = lab
		ld.lab.Needs = append(ld.lab.Needs, lab)
	}
	return ld.run(file, src)
}

// read returns the source of a file. If the lab's folder lacks a path such as "raft/election.star", the first element is
// taken as the name of a built-in lab. That name is the second result, even if the built-in lab lacks the file too.
func (ld *loader) read(file string) (src []byte, lab string, err error) {
	src, err = fs.ReadFile(ld.fsys, file)
	lab, name, ok := strings.Cut(file, "/")
	if !ok || !errors.Is(err, fs.ErrNotExist) {
		return src, "", err
	}
	files, known := ld.findLab(lab)
	if !known {
		return nil, "", err
	}
	src, err = fs.ReadFile(files, name)
	return src, lab, err
}

// run executes the source of a file.
func (ld *loader) run(file string, src []byte) (starlark.StringDict, error) {
	src = repairSource(file, src)
	ld.lab.sources[file] = strings.Split(strings.ReplaceAll(string(src), "\r\n", "\n"), "\n")

	predeclared := ld.predeclaredIn(file)
	tree, program, err := starlark.SourceProgramOptions(dialect, file, src, predeclared.Has)
	if err != nil {
		return nil, labError(file, err)
	}

	th := &starlark.Thread{
		Name:  file,
		Print: func(th *starlark.Thread, text string) { ld.lab.printed.add(th, "", text) },
		Load: func(_ *starlark.Thread, m string) (starlark.StringDict, error) {
			// In a file of the built-in lab raft, load("x.star") means "raft/x.star". But load("kv/x.star") already
			// names a lab, because built-in labs keep no Starlark files in subfolders.
			target := path.Clean(m)
			if !strings.Contains(m, "/") {
				target = path.Join(ld.labOfFile[file], m)
			}
			switch {
			case ld.scenario:
				return nil, &Error{target, "a scenario file stands alone: it cannot load another"}
			case ld.stored != nil:
				return ld.loadFromCopies(tree, m, target)
			}
			return ld.load(target)
		},
	}

	th.SetMaxExecutionSteps(maxLoadSteps)
	g, err := program.Init(th, predeclared)
	if err != nil {
		return nil, labError(file, err)
	}
	g.Freeze()
	return g, nil
}

// labError converts a Starlark error into an *Error with a position.
func labError(file string, err error) error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}

	if ee, ok := errors.AsType[*starlark.EvalError](err); ok {
		pos := file
		for _, frame := range slices.Backward(ee.CallStack) {
			if p := frame.Pos; p.Line > 0 && strings.HasSuffix(p.Filename(), ".star") {
				pos = fmt.Sprintf("%s:%d:%d", p.Filename(), p.Line, p.Col)
				break
			}
		}
		return &Error{pos, ee.Msg}
	}

	if se, ok := errors.AsType[syntax.Error](err); ok {
		return &Error{fmt.Sprintf("%s:%d:%d", se.Pos.Filename(), se.Pos.Line, se.Pos.Col), se.Msg}
	}

	// Other errors have their position only in the text, as in "file:line:column: message".
	msg := err.Error()
	if rest, ok := strings.CutPrefix(msg, file+":"); ok {
		if i := strings.Index(rest, ": "); i > 0 {
			return &Error{file + ":" + rest[:i], rest[i+2:]}
		}
	}
	return &Error{file, msg}
}
