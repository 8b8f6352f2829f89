package safewrite

// This file carries out one edit of Writer.Apply.

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A step is an edit in progress.
type step struct {
	Edit
	w Writer

	target  string      // the path that is renamed over or removed; for a write through a link, the link's file
	old     fs.FileInfo // nil if the file is new
	missing []string    // the folders that target needs, the outermost first

	temp   string   // the temporary file with the new contents, or ""
	backup string   // the temporary file with the old contents, or ""
	made   []string // the folders that commit has created
	isDone bool     // commit has changed target
}

// prepare writes the temporary files. It changes nothing that is visible.
func (s *step) prepare(needsBackup bool) (err error) {
	s.target = s.name
	if s.write != nil {
		s.target, err = resolve(s.name)
		if err != nil {
			return pathError(s.name, err)
		}
	}
	s.missing = missingFolders(filepath.Dir(s.target))

	s.old, err = os.Stat(s.target)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return pathError(s.name, err)
	case !s.old.Mode().IsRegular():
		return i18n.Errorf("%s is not a regular file", "%s 不是普通文件", s.name)
	case needsBackup:
		// With a copy on the disk, undo needs no space. Renaming the file instead would make it vanish for a moment.
		s.backup, err = s.writeTemp(s.copyOld)
		if err != nil {
			return err
		}
	}

	if s.write != nil {
		s.temp, err = s.writeTemp(s.write)
	}
	return err
}

func (s *step) copyOld(w io.Writer) error {
	f, err := os.Open(s.target)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

// writeTemp writes a temporary file that is ready to become the target. It returns the file's path even after a failure,
// so that the file gets removed.
func (s *step) writeTemp(write func(io.Writer) error) (string, error) {
	perm := s.perm
	if s.old != nil {
		perm = s.old.Mode().Perm()
	}

	var f *os.File
	err := s.w.do(func() (err error) {
		// os.CreateTemp would ignore perm.
		f, err = os.OpenFile(filepath.Join(s.tempDir(), tempName(os.Getpid())), os.O_CREATE|os.O_EXCL|os.O_WRONLY, perm)
		return err
	})
	if err != nil {
		return "", pathError(s.name, err)
	}

	if err := write(output{s.w, s.name, f}); err != nil {
		f.Close()
		return f.Name(), err
	}
	if s.old != nil {
		err = s.w.do(func() error { return keepAccess(f, s.old) })
	}
	if err == nil && !s.isDerived {
		err = s.w.do(f.Sync) // the contents must reach the disk before the rename does
	}
	return f.Name(), pathError(s.name, cmp.Or(err, f.Close()))
}

// tempDir returns the folder for the temporary files, which is the closest one that exists. If the missing ones were
// created early, a killed "grade init" would leave a folder that isn't empty.
func (s *step) tempDir() string { return filepath.Dir(append(s.missing, s.target)[0]) }

// keepAccess gives f the owner and the permissions of the file that it replaces.
func keepAccess(f *os.File, old fs.FileInfo) error {
	keepOwner(f, old)

	// Some file systems have fixed permissions, and refuse every chmod.
	if info, err := f.Stat(); err == nil && info.Mode().Perm() == old.Mode().Perm() {
		return nil
	}
	return f.Chmod(old.Mode().Perm())
}

// commit makes the edit visible.
func (s *step) commit() error {
	for _, dir := range s.missing {
		// An earlier step, or another goroutine, may have created the folder since prepare.
		switch err := s.w.do(func() error { return os.Mkdir(dir, 0o777) }); {
		case err == nil:
			s.made = append(s.made, dir)
		case !errors.Is(err, fs.ErrExist):
			return pathError(s.name, err)
		}
	}
	if s.check != nil {
		if err := s.check(); err != nil {
			return err
		}
	}

	err := s.w.do(func() error {
		if s.write == nil {
			return remove(s.target)
		}
		return rename(s.temp, s.target)
	})
	if err != nil {
		return pathError(s.name, err)
	}
	s.temp, s.isDone = "", true
	return nil
}

// undo reverts all that commit has done, even if commit failed.
func (s *step) undo() (err error) {
	switch {
	case !s.isDone:
	case s.old == nil:
		err = remove(s.target)
	default:
		err = rename(s.backup, s.target)
	}
	for _, dir := range slices.Backward(s.made) {
		os.Remove(dir) // fails if another program has put a file there, which must stay
	}
	return pathError(s.name, err)
}

func (s *step) removeTempFiles() {
	for _, name := range []string{s.temp, s.backup} {
		if name != "" {
			remove(name) // a later process sweeps a leftover
		}
	}
}

// missingFolders returns dir and its parents as far as they don't exist, the outermost first.
func missingFolders(dir string) []string {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return nil
	}
	return append(missingFolders(filepath.Dir(dir)), dir)
}

// resolve returns the path of the file that opening `name` would create or write to. Unlike filepath.EvalSymlinks, it
// follows a link to a file that doesn't exist yet.
func resolve(name string) (string, error) {
	const maxLinks = 40 // as on Linux
	for range maxLinks {
		// Split and + leave a path as it is. Dir and Join would change the meaning of "link/..".
		dir, base := filepath.Split(name)
		if base == "" {
			return "", fs.ErrInvalid // the name is empty, or that of a folder
		}
		if real, err := filepath.EvalSymlinks(cmp.Or(dir, ".")); err == nil {
			name = filepath.Join(real, base)
			dir, _ = filepath.Split(name)
		}

		link, err := os.Readlink(name)
		if err != nil || isDescriptor(name) {
			return name, nil
		}
		name = link
		if !filepath.IsAbs(link) {
			name = dir + link
		}
	}
	return "", syscall.ELOOP
}

// isDescriptor reports whether a resolved path stands for an open file of a process, as /dev/stdout does.
func isDescriptor(name string) bool {
	inProc, _ := filepath.Match("/proc/*/fd/*", name) // the pattern is valid
	return inProc || filepath.Dir(name) == "/dev/fd"
}
