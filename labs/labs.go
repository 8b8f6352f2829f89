// Package labs contains the labs that come with the grader. Each is a folder with tests
// (*.star), hints, and perhaps a handout, a skeleton and adapters. This package only knows
// files; grader/script reads and runs them.
package labs

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"
)

//go:embed */*.star */*.json */*.txtar */adapter */handout
var files embed.FS

// Raft returns the files of the Raft lab.
func Raft() fs.FS { return labFS("raft") }

// Names are the names of the labs. Labs with a skeleton come first, each after the lab that it
// builds on. The others are for checkouts of the MIT course.
var Names = sortedNames()

func sortedNames() []string {
	declarations, _ := fs.Glob(files, "*/lab.star") // the pattern is valid
	var names []string
	sortKeys := make(map[string][]string) // the labs that each one builds on, the first one first, and itself
	for _, f := range declarations {
		name := path.Dir(f)
		names = append(names, name)
		for lab := name; lab != ""; {
			a, err := fs.ReadFile(files, lab+"/skeleton.txtar")
			if err != nil {
				sortKeys[name] = []string{"~", name} // after all letters
				break
			}
			sortKeys[name] = append([]string{lab}, sortKeys[name]...)
			lab = baseLabName(txtar.Parse(a))
		}
	}
	slices.SortFunc(names, func(a, b string) int { return slices.Compare(sortKeys[a], sortKeys[b]) })
	return names
}

// baseLabName returns the lab whose skeleton this one adds to, or "".
func baseLabName(skeleton *txtar.Archive) string {
	for line := range strings.Lines(string(skeleton.Comment)) {
		if name, ok := strings.CutPrefix(strings.TrimSpace(line), "On top of: "); ok {
			return name
		}
	}
	return ""
}

// Named returns the files of a lab, and whether there is one with this name. "" is the Raft lab.
func Named(name string) (fs.FS, bool) {
	name = cmp.Or(name, "raft")
	if !slices.Contains(Names, name) {
		return nil, false
	}
	return labFS(name), true
}

func labFS(name string) fs.FS {
	sub, err := fs.Sub(files, name)
	if err != nil {
		panic(err) // the name is a constant
	}
	return sub
}

// Skeleton returns the folder that students start with, from the lab's skeleton.txtar. If that
// has a line "On top of: LAB" before its first file, its files are added to those of that lab's
// skeleton, or replace them.
func Skeleton(lab fs.FS) (fs.FS, error) {
	files, err := skeleton(lab)
	if err != nil {
		return nil, fmt.Errorf("the lab has no skeleton: %w", err)
	}
	return txtar.FS(&txtar.Archive{Files: files})
}

// FirstFile returns the file of a lab's skeleton in which students begin; "" if the
// lab has no skeleton.
func FirstFile(lab fs.FS) string {
	data, err := fs.ReadFile(lab, "skeleton.txtar")
	if err != nil {
		return ""
	}
	for _, f := range txtar.Parse(data).Files {
		if path.Ext(f.Name) == ".go" {
			return f.Name
		}
	}
	return ""
}

func skeleton(lab fs.FS) ([]txtar.File, error) {
	data, err := fs.ReadFile(lab, "skeleton.txtar")
	if err != nil {
		return nil, err
	}
	a := txtar.Parse(data)
	below := baseLabName(a)
	if below == "" {
		return a.Files, nil
	}
	base, ok := Named(below)
	if !ok {
		return nil, fmt.Errorf("skeleton.txtar: no lab is named %q; they are %s", below, strings.Join(Names, ", "))
	}
	files, err := skeleton(base)
	if err != nil {
		return nil, err
	}
	for _, f := range a.Files {
		i := slices.IndexFunc(files, func(g txtar.File) bool { return g.Name == f.Name })
		if i < 0 {
			files = append(files, f)
		} else {
			files[i] = f
		}
	}
	return files, nil
}
