package safewrite

import (
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/raftlab/raftlab/internal/i18n"
)

// An Edit writes or removes one file. Writing a file also creates its missing folders.
type Edit struct {
	name  string
	write func(io.Writer) error // writes the new contents; nil removes the file
	perm  fs.FileMode           // the permissions of a new file, before the umask
	check func() error          // refuses the edit just before the rename; may be nil

	isDerived bool // the contents needn't reach the disk before the rename; see WriteDerived
}

// Put returns an edit that creates or replaces a file.
func Put(name string, b []byte) Edit {
	return Edit{name: name, perm: 0o666, write: func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}}
}

// Add returns an edit that creates a file. If the file exists, the edit fails with [fs.ErrExist].
func Add(name string, b []byte) Edit {
	e := Put(name, b)
	e.check = func() error {
		if _, err := os.Lstat(name); err == nil {
			return &fs.PathError{Op: "create", Path: name, Err: fs.ErrExist}
		}
		return nil
	}
	return e
}

// Update returns an edit that replaces the contents `old` with b, which was derived from them. A missing file counts as
// empty. The edit fails if the file has other contents by then, because an editor has just saved the user's work.
func Update(name string, old, b []byte) Edit {
	e := Put(name, b)
	e.check = func() error {
		_, err := os.Stat(name)
		isStillMissing := len(old) == 0 && errors.Is(err, fs.ErrNotExist)
		if isStillMissing || hasContents(name, old) {
			return nil
		}
		return i18n.Errorf("another program has just changed %s. Try again", "另一个程序刚刚修改了 %s，请重试", name)
	}
	return e
}

// Delete returns an edit that removes an existing file.
func Delete(name string) Edit { return Edit{name: name} }
