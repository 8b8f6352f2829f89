//go:build js && wasm

package web

// This file exposes the code editor's language features to JavaScript: completion, hover, go to definition, rename and
// quick fixes. Package editor does the work. The methods complete, hover, define, rename and fixes implement the
// JavaScript functions of the same names.

import (
	"encoding/json"
	"io/fs"
	"maps"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/internal/source/editor"
	"github.com/raftlab/raftlab/labs"
)

// newWorkspace returns an editor workspace that knows the standard library and the starter code (skeleton) of every
// lab. If a learner's folder lacks a framework package such as labrpc, the editor takes it from the starter code.
func newWorkspace(m *manifest, lib *importer) (*editor.Workspace, error) {
	importable := slices.DeleteFunc(slices.Sorted(maps.Keys(m.Export)), limits.IsExtraPackage)
	w := &editor.Workspace{Library: lib, Importable: importable, Stubs: make(editor.Files)}
	for _, name := range labs.Names {
		lab, _ := labs.Named(name)
		skeleton, err := labs.Skeleton(lab)
		if err != nil {
			continue // this lab has no skeleton
		}

		err = fs.WalkDir(skeleton, ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			text, err := fs.ReadFile(skeleton, name)
			w.Stubs[name] = string(text)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return w, nil
}

// loadDocs implements the JavaScript function docs(file). It loads the doc comments of the standard library, from the
// text of the file that wasm/toolchain writes.
func (a *app) loadDocs(file string) error { return json.Unmarshal([]byte(file), &a.editor.Docs) }

// An editorQuery is a question about the cursor's position in the learner's files.
type editorQuery struct {
	Files editor.Files `json:"files"`
	File  string       `json:"file"`
	At    int          `json:"at"`             // the byte offset in File
	Name  string       `json:"name,omitempty"` // the new name, for rename()
}

type completions struct {
	From  int           `json:"from"` // the byte offset at which the completed word starts
	Items []editor.Item `json:"items,omitempty"`
}

func (a *app) complete(q editorQuery) completions {
	from, items := a.editor.Complete(q.Files, q.File, q.At)
	return completions{From: from, Items: items}
}

func (a *app) hover(q editorQuery) *editor.Hover { return a.editor.Hover(q.Files, q.File, q.At) }

func (a *app) define(q editorQuery) *editor.Place { return a.editor.Definition(q.Files, q.File, q.At) }

// A renaming is the result of renaming an identifier: either the edits to apply, or the reason why it was refused.
type renaming struct {
	Edits   []editor.Edit `json:"edits,omitempty"`
	Problem i18n.Text     `json:"problem"`
}

func (a *app) rename(q editorQuery) renaming {
	edits, problem := a.editor.Rename(q.Files, q.File, q.At, q.Name)
	return renaming{Edits: edits, Problem: problem}
}

func (a *app) fixes(files editor.Files) []editor.Fix {
	return append([]editor.Fix{}, a.editor.Fixes(files)...)
}
