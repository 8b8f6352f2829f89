//go:build js && wasm

package web

// This file turns the files that a page sends into a file system. JSON can only carry text, so
// site/src/workbench/fileContents.ts has a notation for other files. With it, package submission sees the same folder
// as in the grade command, and alone decides whether such a file is an error.

import (
	"io/fs"
	"path"
	"strings"

	"golang.org/x/tools/txtar"
)

const (
	bytesSuffix  = "\x00bytes" // ends a string that has one character per byte of the file
	linkContents = "\x00link"  // stands for a symbolic link
)

// toFS returns a file system with the given contents by path. It avoids fstest.MapFS, which would add to the download.
func toFS(files map[string]string) (fs.FS, error) {
	var archive txtar.Archive
	links := make(map[string]bool)
	for name, contents := range files {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: toBytes(contents)})
		links[name] = contents == linkContents
	}

	fsys, err := txtar.FS(&archive)
	if err != nil {
		return nil, err
	}
	return &linkFS{fsys, links}, nil
}

func toBytes(contents string) []byte {
	characters, isBytes := strings.CutSuffix(contents, bytesSuffix)
	if !isBytes {
		return []byte(contents)
	}
	var data []byte
	for _, c := range characters {
		data = append(data, byte(c))
	}
	return data
}

// A linkFS presents some of its files as symbolic links without a target. The build must see a link to refuse it, but
// nothing may follow it. linkFS implements [fs.ReadDirFS] and [fs.ReadLinkFS].
type linkFS struct {
	files  fs.FS
	isLink map[string]bool
}

func (l *linkFS) Open(name string) (fs.File, error) {
	if l.isLink[name] {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return l.files.Open(name)
}

func (l *linkFS) ReadLink(name string) (string, error) {
	return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
}

func (l *linkFS) Lstat(name string) (fs.FileInfo, error) {
	info, err := fs.Stat(l.files, name)
	if err == nil && l.isLink[name] {
		info = &linkInfo{info}
	}
	return info, err
}

func (l *linkFS) ReadDir(dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(l.files, dir)
	for i, e := range entries {
		if name := path.Join(dir, e.Name()); l.isLink[name] {
			info, _ := l.Lstat(name) // can't fail, because the entry exists
			entries[i] = fs.FileInfoToDirEntry(info)
		}
	}
	return entries, err
}

type linkInfo struct{ fs.FileInfo }

func (*linkInfo) Mode() fs.FileMode { return fs.ModeSymlink }
