package main

// This file finds the lab tests that a changed Starlark file can affect. Each lab is a folder in labs/ with a
// lab.star, one file of tests for each part, and helper files that any lab can load.

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/grader/script"
)

// testsOf returns regular expressions for the tests that a file such as labs/kv/walk.star can affect, in any lab. The
// expressions match names of the form "lab/part/test".
func testsOf(tree fs.FS, file string) (patterns []string, err error) {
	labs, err := fs.Sub(tree, "labs")
	if err != nil {
		return nil, err
	}
	file = strings.TrimPrefix(file, "labs/")
	affected, err := findDependents(labs, file)
	if err != nil {
		return nil, err
	}

	named := func(name string) (fs.FS, bool) {
		name = cmp.Or(name, "raft")
		files, _ := fs.Sub(labs, name)
		_, err := fs.Stat(labs, name+"/lab.star")
		return files, err == nil
	}
	declarations, _ := fs.Glob(labs, "*/lab.star")
	for _, declaration := range declarations {
		name := path.Dir(declaration)
		files, _ := named(name)
		lab, err := script.Load(files, named)
		if err != nil {
			return nil, fmt.Errorf("labs/%s: %w", name, err)
		}
		patterns = append(patterns, affectedTests(name, lab, affected)...)
	}

	// No test loads the file, so it was probably deleted or renamed. It may have contained any test of its lab, so
	// select the whole lab.
	if _, exists := named(path.Dir(file)); exists && len(patterns) == 0 {
		patterns = []string{"^" + path.Dir(file) + "/"}
	}
	return patterns, nil
}

// findDependents returns the given file and all files that load it, directly or indirectly. All names have the form
// "lab/file.star".
func findDependents(labs fs.FS, file string) ([]string, error) {
	loaders := make(map[string][]string)
	all, _ := fs.Glob(labs, "*/*.star")
	for _, name := range all {
		text, err := fs.ReadFile(labs, name)
		if err != nil {
			return nil, err
		}
		parsed, err := new(syntax.FileOptions).Parse("labs/"+name, text, 0)
		if err != nil {
			return nil, err
		}
		for _, statement := range parsed.Stmts {
			if load, ok := statement.(*syntax.LoadStmt); ok {
				loaded := qualifyFile(path.Dir(name), load.ModuleName())
				loaders[loaded] = append(loaders[loaded], name)
			}
		}
	}

	found := []string{file}
	for i := 0; i < len(found); i++ {
		found = union(found, loaders[found[i]]...)
	}
	return found, nil
}

// qualifyFile converts a file name, as written in the given lab's code, to the form "lab/file.star". A name with a
// slash already has that form.
func qualifyFile(lab, file string) string {
	if strings.Contains(file, "/") {
		return file
	}
	return lab + "/" + file
}

// affectedTests returns patterns for the tests of one lab that depend on the affected files.
func affectedTests(name string, lab *script.Lab, affected []string) (patterns []string) {
	isAffected := func(file string) bool { return slices.Contains(affected, qualifyFile(name, file)) }
	changedBase := slices.ContainsFunc(lab.Extends, func(base string) bool { return isAffected(base + "/lab.star") })
	if isAffected("lab.star") || isAffected(lab.StrikeFile) || changedBase {
		return []string{"^" + name + "/"}
	}

	for _, part := range lab.Parts {
		prefix := "^" + name + "/" + part.Name + "/"
		if isAffected(part.File) {
			patterns = append(patterns, prefix)
			continue
		}
		// A test with the option counts_in belongs to this part, but is declared in another part's file.
		for _, test := range part.Tests {
			if test.MovedFrom != nil && isAffected(test.MovedFrom.File) {
				patterns = append(patterns, prefix+test.Name+`\b`)
			}
		}
	}
	return patterns
}
