//go:build js && wasm

package web

// This file exposes the code editor's language features to JavaScript: completion, hover, go to definition, rename and
// quick fixes. Package editor implements them.

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"syscall/js"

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

// loadDocs implements the JavaScript function docs(json). It loads the doc comments of the standard library.
func (a *app) loadDocs(args []js.Value) (any, error) {
	return "{}", json.Unmarshal([]byte(args[0].String()), &a.editor.Docs)
}

// queryEditor implements the JavaScript function ask(question). It runs one editor operation, such as completion, at a
// cursor position in the learner's files.
func (a *app) queryEditor(args []js.Value) (any, error) {
	var q struct {
		Op    string       `json:"op"`
		Files editor.Files `json:"files"`
		File  string       `json:"file"`
		At    int          `json:"at"`   // the byte offset in File
		Name  string       `json:"name"` // the new name, for "rename"
	}
	if err := json.Unmarshal([]byte(args[0].String()), &q); err != nil {
		return nil, fmt.Errorf("the question: %w", err)
	}

	switch q.Op {
	case "complete":
		from, items := a.editor.Complete(q.Files, q.File, q.At)
		return toJSON(struct {
			From  int           `json:"from"`
			Items []editor.Item `json:"items"`
		}{from, items}), nil
	case "hover":
		return toJSON(a.editor.Hover(q.Files, q.File, q.At)), nil
	case "define":
		return toJSON(a.editor.Definition(q.Files, q.File, q.At)), nil
	case "rename":
		edits, problem := a.editor.Rename(q.Files, q.File, q.At, q.Name)
		return toJSON(struct {
			Edits   []editor.Edit `json:"edits"`
			Problem i18n.Text     `json:"problem"`
		}{edits, problem}), nil
	case "fix":
		return toJSON(a.editor.Fixes(q.Files)), nil
	}
	return nil, fmt.Errorf("unknown editor operation %q", q.Op)
}
