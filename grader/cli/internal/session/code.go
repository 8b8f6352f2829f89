package session

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// Code is the student's folder, from which reports quote source lines.
//
// Unlike other file systems, it accepts names that start with "..", as long as they stay inside the student's Go
// module. For example, a student who runs grade in src/kvsrv1/lock gets compiler errors in "../client.go".
type Code struct {
	module *os.Root
	folder string // the student's folder, relative to the module
}

// OpenCode opens the folder dir. It returns nil if that fails, and reports then don't quote any code.
func OpenCode(dir string) *Code {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	dir, err = filepath.EvalSymlinks(dir)
	if err != nil {
		return nil
	}

	root, folder := findModule(dir)
	module, err := os.OpenRoot(root)
	if err != nil {
		return nil
	}
	return &Code{module: module, folder: folder}
}

// findModule returns the nearest folder at or above dir that has a go.mod, and the path from there to dir. If there is
// no such folder, it returns dir itself.
func findModule(dir string) (root, folder string) {
	for root = dir; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			return root, folder
		}
		folder = path.Join(filepath.Base(root), folder)
	}
	return dir, ""
}

// Open opens a file whose name is relative to the student's folder.
func (c *Code) Open(name string) (fs.File, error) {
	return c.module.FS().Open(path.Join(c.folder, name))
}

// Close releases the folder.
func (c *Code) Close() error { return c.module.Close() }

// localCode is Code that the user can open too. A report finds the method LocalPath, and prints its paths.
type localCode struct {
	*Code
	dir string // the student's folder, as the user named it
}

// LocalPath returns the path that opens a file of the student's folder from the current folder, or "" if there is no
// such file.
func (c localCode) LocalPath(name string) string {
	file := filepath.Join(c.dir, filepath.FromSlash(name))
	if _, err := os.Stat(file); err != nil || path.IsAbs(name) {
		return ""
	}

	// Shorten a path such as ../raft/raft.go, or an absolute one, if it leads into the current folder.
	here, _ := os.Getwd()
	absolute, _ := filepath.Abs(file)
	if short, err := filepath.Rel(here, absolute); err == nil && filepath.IsLocal(short) {
		file = short
	}
	return filepath.ToSlash(file)
}
