package student

// This file notices changes to a student's code and data files.

import (
	"fmt"
	"hash/fnv"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/internal/checkout/datafile"
)

// watchedFiles remembers which data files the code names, so that the code is parsed only after a change.
type watchedFiles struct {
	mu    sync.Mutex
	code  uint64 // the fingerprint of the Go files from which `usage` comes
	usage *datafile.Usage
}

// fingerprint returns a number that changes when a Go file, a go.mod or a data file below dir changes. The watcher
// polls this number instead of using file notifications. Polling works on every file system, even when an editor
// replaces a whole folder.
func (w *watchedFiles) fingerprint(dir string) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	sources, others := listFiles(dir)
	code := hashStats(sources)
	if w.usage == nil || code != w.code {
		w.code = code
		w.usage = datafile.Scan(func(yield func(string, []byte) bool) {
			for _, name := range sources {
				if src, err := os.ReadFile(name); err == nil && !yield(name, src) {
					return
				}
			}
		})
	}

	data := slices.DeleteFunc(others, func(name string) bool { return !w.usage.Names(filepath.ToSlash(name)) })
	return code + hashStats(data)
}

// listFiles returns the paths of the Go files and go.mod files below dir, and those of all other files. It skips hidden
// folders.
func listFiles(dir string) (sources, others []string) {
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		dir = target // WalkDir doesn't follow symbolic links
	}

	filepath.WalkDir(dir, func(p string, e fs.DirEntry, err error) error {
		switch {
		case err != nil: // the file may have been deleted during the walk
		case e.IsDir() && p != dir && strings.HasPrefix(e.Name(), "."):
			return fs.SkipDir
		case e.IsDir():
		case filepath.Ext(p) == ".go" || e.Name() == "go.mod":
			sources = append(sources, p)
		default:
			others = append(others, p)
		}
		return nil
	})
	return sources, others
}

// hashStats hashes the names, sizes and modification times of files.
func hashStats(names []string) uint64 {
	h := fnv.New64a()
	for _, name := range names {
		if info, err := os.Stat(name); err == nil {
			fmt.Fprintf(h, "%s %d %d\n", name, info.Size(), info.ModTime().UnixNano())
		}
	}
	return h.Sum64()
}
