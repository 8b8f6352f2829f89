package student

// This file lets "grade init" go on after it was killed. Nothing is recorded for that: a file that equals ours isn't the
// learner's work, so the missing files may be written next to it.

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

// lastFiles are written after all others, in this order, because they tell that a folder has the whole program for
// "go run .", and the whole skeleton.
var lastFiles = []string{realcluster.MarkerFile, "go.mod"}

// inWritingOrder returns the sorted names of the files, with lastFiles at the end.
func inWritingOrder[T any](files map[string]T) []string {
	names := slices.Sorted(maps.Keys(files))
	slices.SortStableFunc(names, func(a, b string) int { return slices.Index(lastFiles, a) - slices.Index(lastFiles, b) })
	return names
}

// addFiles creates the files that dir doesn't have with the same contents: all of them, or none. It overwrites nothing.
func (c *Commands) addFiles(dir string, skeleton fs.FS) error {
	files, err := readSkeleton(skeleton)
	if err != nil {
		return err
	}

	var edits []safewrite.Edit
	for _, name := range inWritingOrder(files) {
		local, err := filepath.Localize(name)
		if err != nil {
			return &fs.PathError{Op: "create", Path: name, Err: err}
		}
		if file := filepath.Join(dir, local); !hasContents(file, files[name]) {
			edits = append(edits, safewrite.Add(file, files[name]))
		}
	}
	return c.disk.Apply(edits...)
}

func hasContents(file string, want []byte) bool {
	got, err := os.ReadFile(file)
	return err == nil && bytes.Equal(got, want)
}

// isHalfCreated reports whether dir has nothing but a part of the files that "grade init" writes for a built-in lab.
func isHalfCreated(dir, lab string) bool {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); dir == "" || err == nil {
		return false
	}
	ours, err := newFolderFiles(lab)
	if err != nil {
		return false
	}

	isOurs := true
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		isHidden := name != "." && strings.HasPrefix(path.Base(name), ".")
		switch {
		case err != nil:
			return err
		case isHidden && e.IsDir():
			return fs.SkipDir
		case isHidden:
		case e.IsDir():
			_, err = fs.Stat(ours, name)
			return err
		default:
			want, err := fs.ReadFile(ours, name)
			isOurs = isOurs && err == nil && hasContents(filepath.Join(dir, name), want)
		}
		return nil
	})
	return err == nil && isOurs
}

// newFolderFiles returns the files of a new folder for a built-in lab.
func newFolderFiles(name string) (fs.FS, error) {
	lab, ok := labs.Named(name)
	if !ok {
		return nil, fs.ErrNotExist
	}
	files, err := labs.Skeleton(lab)
	if err != nil {
		return nil, err
	}
	files, err = withHandouts(name, files)
	if err != nil {
		return nil, err
	}
	return withCluster(files)
}

// isUntouched reports whether all files that the folder has in the package dir equal those of the skeleton.
func isUntouched(dir string, folder, skeleton map[string]string) bool {
	for name, text := range folder {
		if ours, ok := skeleton[name]; path.Dir(name) == dir && (!ok || text != ours) {
			return false
		}
	}
	return true
}
