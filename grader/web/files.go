//go:build js && wasm

package web

// This file turns the files that a page sends into a file system. JSON can only carry text, so
// site/src/workbench/fileContents.ts has a notation for other files. With it, package submission sees the same folder
// as in the grade command, and alone decides whether such a file is an error.

import (
	"fmt"
	"io/fs"
	"strings"
	"testing/fstest"
)

const (
	bytesSuffix  = "\x00bytes" // ends a string that has one character per byte of the file
	linkContents = "\x00link"  // stands for a symbolic link
)

// toFS returns a file system with the given contents by path.
func toFS(files map[string]string) (fs.FS, error) {
	fsys := make(fstest.MapFS, len(files))
	for name, contents := range files {
		if !fs.ValidPath(name) {
			return nil, fmt.Errorf("the path %q is invalid", name)
		}
		fsys[name] = toFile(contents)
	}
	return fsys, nil
}

func toFile(contents string) *fstest.MapFile {
	if contents == linkContents {
		// The build must see the link to refuse it, but nothing may follow it.
		return &fstest.MapFile{Mode: fs.ModeSymlink, Data: []byte(".missing")}
	}

	characters, isBytes := strings.CutSuffix(contents, bytesSuffix)
	if !isBytes {
		return &fstest.MapFile{Data: []byte(contents)}
	}
	var data []byte
	for _, c := range characters {
		data = append(data, byte(c))
	}
	return &fstest.MapFile{Data: data}
}
