package submission

// This file copies the kit (labs/kit) into the student's module. The kit contains the grader's replacements for the
// lab's support packages, such as labrpc, and the runtime that connects a server to the simulator.

import (
	"bytes"
	_ "embed" // for the generated file
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/labs/kit"
)

// addKit copies the kit's packages to the paths that the student's code imports, and
// generates package main.
func (t *Tree) addKit() error {
	own := t.code.testerPersister
	err := fs.WalkDir(kit.FS, ".", func(p string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		name, rest, _ := strings.Cut(p, "/")

		src, err := fs.ReadFile(kit.FS, p)
		if err != nil {
			return err
		}
		src, err = t.rewriteKitImports(p, src)
		if err != nil {
			return err
		}
		if folder := path.Base(t.code.kitPath("tester")); name == "guest" && folder != "tester" {
			// Package guest recognizes the tester's functions in a stack by the name of their folder.
			src = bytes.ReplaceAll(src, []byte(`"tester1."`), []byte(strconv.Quote(folder+".")))
		}
		if name == "raftapi" && t.code.layout.year.NoKill {
			src = withoutKill(src)
		}

		to := strings.TrimPrefix(t.code.kitPath(name), t.Module+"/") + "/" + rest
		// Skip the kit's Persister or the kit's raftapi if the student's own version is compiled instead.
		if own != nil && to == own.file.path {
			t.Files[to] = own.file.rewritten()
			t.Files[path.Dir(to)+"/raftlab_generated.go"] = own.source()
			return nil
		}
		if name == "raftapi" && t.code.usesStudentAPI(t.code.kitPath(name)) {
			return nil
		}
		if t.parsedFiles[to] != nil {
			return fmt.Errorf("%s conflicts with a file of the kit", to)
		}
		t.Files[to] = src
		return nil
	})
	if err != nil {
		return err
	}

	if err := t.addMain(); err != nil {
		return err
	}
	t.addKVTest()
	if t.code.wrapsGob {
		t.addGobWrapper()
	}

	l := t.code.layout
	switch {
	case l.onReference:
		return t.addReferenceRaft()
	case l.year.Classic && l.usesStudentRaft():
		t.Files[t.gluePath()] = t.code.classicGlue(l.year)
	case l.isEarly2025:
		t.Files[t.gluePath()] = t.code.early2025Glue()
	}
	return nil
}

// rewriteKitImports rewrites the imports in one of the grader's files, so that the file compiles inside the student's
// module. It changes two kinds of imports:
//   - Support packages from labs/kit, such as labrpc, get the paths of their copies in that module.
//   - Short names such as "kvraft", by which a lab's package main imports the student's code, become full paths.
func (t *Tree) rewriteKitImports(name string, src []byte) ([]byte, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, src, parser.ImportsOnly)
	if err != nil {
		return nil, err
	}

	var edits []edit
	for _, spec := range file.Imports {
		imp := importPathOf(spec)
		rel, ok := strings.CutPrefix(imp, kit.Import+"/")
		if imp == graderModule+"/raft" {
			rel, ok = "raft", true
		}
		name, rest, sub := strings.Cut(rel, "/")
		to := t.code.kitPath(name)
		switch {
		case !ok:
			to = t.code.studentImport(imp)
			if to == "" {
				continue
			}
		case sub:
			to += "/" + rest
		}

		at := fset.PositionFor(spec.Path.Pos(), false).Offset
		edits = append(edits, edit{from: at, to: at + len(spec.Path.Value), text: strconv.Quote(to)})
	}
	return splice(src, edits), nil
}

// kitPath returns the import path that one of the grader's support packages, such as "labrpc", has in the student's
// module.
func (c *checker) kitPath(name string) string {
	if p := c.kitPaths[name]; p != "" {
		return p
	}
	if kitName(name) != "" {
		return c.layout.edition.Module + "/" + name
	}
	return c.layout.edition.Module + "/" + KitFolder + "/" + name
}

// kitDir returns the files of one of the grader's support packages, such as "raftapi".
func kitDir(name string) *dir {
	d := new(dir)
	files, _ := fs.Glob(kit.FS, name+"/*.go") // the pattern is well-formed
	for _, file := range files {
		if src, err := fs.ReadFile(kit.FS, file); err == nil {
			d.sources = append(d.sources, source{name: file, src: src})
		}
	}
	return d
}

// withoutKill removes the method Kill from the interface Raft in a file of the grader's package raftapi. That is
// needed for the years of the MIT course whose Raft has no such method.
func withoutKill(src []byte) []byte {
	file := parseQuietly(source{src: src})
	it := findTypeExpr[*ast.InterfaceType](file, "Raft")
	if it == nil {
		return src
	}
	kill := findField(it.Methods, "Kill")
	return slices.Concat(src[:kill.Pos()-file.FileStart], src[kill.End()-file.FileStart:])
}
