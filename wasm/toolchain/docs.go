//go:build !js

package main

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/internal/source/editor"
)

// writeDocs writes docs.json for the website's editor. The file maps exported names, such as "sync.Mutex.Lock", to
// their doc comments. It covers all standard packages that submitted code may import.
func (c *collector) writeDocs() error {
	out, err := c.runGo("", append([]string{"list", "-f",
		`{{$d := .}}{{range .GoFiles}}{{$d.ImportPath}}{{"\t"}}{{$d.Dir}}{{"\t"}}{{.}}{{"\n"}}{{end}}`},
		slices.DeleteFunc(slices.Sorted(maps.Keys(c.manifest.Export)), limits.IsExtraPackage)...)...)
	if err != nil {
		return err
	}

	docs := make(map[string]string)
	for line := range strings.Lines(string(out)) {
		// Each line describes one source file: import path, directory and file name.
		file := strings.Split(strings.TrimSpace(line), "\t")
		if len(file) != 3 {
			continue // packages are separated by empty lines
		}
		tree, err := parser.ParseFile(token.NewFileSet(), filepath.Join(file[1], file[2]), nil,
			parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}

		all := make(map[string]string)
		editor.AddDocs(all, "", tree)
		for name, text := range all {
			topLevel, member, _ := strings.Cut(name, ".")
			if token.IsExported(topLevel) && (member == "" || token.IsExported(member)) {
				docs[file[0]+"."+name] = text
			}
		}
	}

	b, err := json.Marshal(docs)
	if err != nil {
		return err
	}
	return c.write("docs", ".json", b)
}
