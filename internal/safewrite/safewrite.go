// Package safewrite changes files completely or not at all, so that a full disk or a killed process never leaves a
// partial file.
//
// [Writer.Apply] makes a list of edits in two stages. First it writes all new contents to hidden temporary files, which
// is the stage that takes time and needs space. Then it renames them. If a rename fails, it undoes the earlier ones.
// Only a process that is killed between two renames leaves some of the edits unmade, and each file is whole even then.
//
// The result looks as if the files had been written in place. A replaced file keeps its permissions, a symbolic link
// still points to its file, and a new file respects the umask. Errors name the caller's file, never a temporary one.
//
// [Write], [Create] and [Copy] are shorthands for a single edit. They are meant for folders with thousands of files,
// so unlike Apply, they don't look for the temporary files of killed processes. Call [Sweep] once for such a folder.
package safewrite

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
)

func apply(e Edit) error { return Writer{skipsSweep: true}.Apply(e) }

// Write writes b to the named file atomically. It does nothing if the file already contains b.
func Write(name string, b []byte) error {
	if hasContents(name, b) {
		return nil
	}
	return apply(Put(name, b))
}

// Create atomically replaces the named file with the data that the callback writes, and creates missing folders. Use
// it instead of Write if the contents may not fit into memory.
func Create(name string, write func(io.Writer) error) error {
	return apply(Edit{name: name, write: write, perm: 0o666})
}

// WriteDerived is like Write, but doesn't wait for the disk, so a power failure can leave the file damaged. It is for a
// file that the next command checks and writes again, such as a report. On macOS, each wait flushes the whole drive,
// which takes 5 to 20 ms, and a class has thousands of such files.
func WriteDerived(name string, b []byte) error {
	if hasContents(name, b) {
		return nil
	}
	e := Put(name, b)
	e.isDerived = true
	return apply(e)
}

// CreateDerived is like Create, for the same files as WriteDerived.
func CreateDerived(name string, write func(io.Writer) error) error {
	return apply(Edit{name: name, write: write, perm: 0o666, isDerived: true})
}

// WriteOnce is like Write, but leaves an existing file alone. It is meant for files that are named after the hash of
// their contents.
func WriteOnce(name string, b []byte) error {
	if _, err := os.Stat(name); err == nil {
		return nil
	}
	return Write(name, b)
}

// Remove removes a file if it exists.
func Remove(name string) error {
	if err := remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// hasContents reports whether a file has the contents b.
func hasContents(name string, b []byte) bool {
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || info.Size() != int64(len(b)) {
		return false
	}

	var buf [32 << 10]byte // on the stack, because a batch compares thousands of files
	for len(b) > 0 {
		n, err := f.Read(buf[:])
		if err != nil || !bytes.HasPrefix(b, buf[:n]) {
			return false
		}
		b = b[n:]
	}
	return true
}

// Copy copies a file atomically.
func Copy(to, from string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	return Create(to, func(w io.Writer) error {
		_, err := io.Copy(w, f)
		return err
	})
}
