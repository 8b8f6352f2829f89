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

	"golang.org/x/mod/modfile"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
)

// watchedFiles are the files that the build of a source may read. They can be outside the student's folder: a service in
// src/kvraft1 is built with the Raft in src/raft1.
type watchedFiles struct {
	source submission.Source

	mu      sync.Mutex
	code    uint64   // the fingerprint of the Go files from which the fields below come
	folders []string // the folders to search, with their subfolders
	usage   *datafile.Usage
}

func watchFiles(lab *grader.Lab, src submission.Source) *watchedFiles {
	src.Lab = lab.Submission()
	return &watchedFiles{source: src}
}

// fingerprint returns a number that changes when a Go file, a module's definition or a data file changes. The watcher
// polls this number instead of using file notifications. Polling works on every file system, even when an editor
// replaces a whole folder.
func (w *watchedFiles) fingerprint() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	sources, others := w.list()
	if w.usage == nil || hashStats(sources) != w.code {
		// Keep the earlier folders too. An edit that breaks the code can hide a folder, and its repair must be noticed.
		for _, dir := range foldersOfBuild(w.source) {
			w.addFolder(dir)
		}
		sources, others = w.list()
		w.code = hashStats(sources)
		w.usage = datafile.Scan(func(yield func(string, []byte) bool) {
			for _, name := range sources {
				if src, err := os.ReadFile(name); err == nil && !yield(name, src) {
					return
				}
			}
		})
	}

	data := slices.DeleteFunc(others, func(name string) bool { return !w.usage.Names(filepath.ToSlash(name)) })
	return w.code + hashStats(data)
}

func (w *watchedFiles) addFolder(dir string) {
	if !slices.Contains(w.folders, dir) {
		w.folders = append(w.folders, dir)
	}
}

// list returns the sorted paths of the watched Go files and module definitions, and those of all other files.
func (w *watchedFiles) list() (sources, others []string) {
	// These two files can be above all watched folders, and an error in go.mod hides the module.
	sources = []string{findAbove(w.source.Dir, "go.mod"), findAbove(w.source.Dir, "go.work")}
	for _, dir := range w.folders {
		s, o := listFiles(dir)
		sources = append(sources, s...)
		others = append(others, o...)
	}

	// One folder can contain another.
	slices.Sort(sources)
	slices.Sort(others)
	return slices.Compact(sources), slices.Compact(others)
}

// foldersOfBuild returns the student's folder, the root of its module, and the local modules that it may import.
func foldersOfBuild(src submission.Source) []string {
	dir, _ := filepath.Abs(src.Dir) // this fails only if the current folder was deleted, which the build reports
	edition, err := submission.Recognize(src)
	if err != nil {
		return []string{dir}
	}

	// Code from before Go modules has no go.mod, so derive the root from the import path. If the package "lab/raft" of the
	// module "lab" is in src/raft, the root is src.
	depth := strings.Count(strings.TrimPrefix(edition.Import, edition.Module), "/")
	root := filepath.Join(dir, edition.Dir, strings.Repeat("../", depth))
	return slices.Concat([]string{dir, root}, replacedModules(root), workspaceModules(root))
}

// findAbove returns the path of the nearest file with this name in dir or above it, or "". Like the build, it doesn't
// leave a Git repository.
func findAbove(dir, base string) string {
	for at, _ := filepath.Abs(dir); at != filepath.Dir(at); at = filepath.Dir(at) {
		name := filepath.Join(at, base)
		if _, err := os.Stat(name); err == nil {
			return name
		}
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			break
		}
	}
	return ""
}

// replacedModules returns the folders with which the go.mod in root replaces other modules.
func replacedModules(root string) []string {
	text, _ := os.ReadFile(filepath.Join(root, "go.mod")) // the file is optional
	mod, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return nil
	}
	return replacements(root, mod.Replace)
}

// workspaceModules returns the folders that the nearest go.work names, if it uses the module in root. Any other go.work
// belongs to an unrelated project.
func workspaceModules(root string) []string {
	name := findAbove(root, "go.work")
	text, _ := os.ReadFile(name) // the file is optional
	work, err := modfile.ParseWork(name, text, nil)
	if err != nil {
		return nil
	}

	var used []string
	for _, u := range work.Use {
		used = append(used, filepath.Join(filepath.Dir(name), u.Path))
	}
	if !slices.Contains(used, root) {
		return nil
	}
	return append(used, replacements(filepath.Dir(name), work.Replace)...)
}

// replacements returns the targets of the directives that name a folder relative to dir.
func replacements(dir string, directives []*modfile.Replace) (folders []string) {
	for _, r := range directives {
		if modfile.IsDirectoryPath(r.New.Path) && !filepath.IsAbs(r.New.Path) {
			folders = append(folders, filepath.Join(dir, r.New.Path))
		}
	}
	return folders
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
