// Package disk writes files atomically, so that a killed process never leaves a partial file. It writes to a temporary
// file in the same folder, and then renames that file.
package disk

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Write writes b to the named file atomically. It does nothing if the file already contains b.
func Write(name string, b []byte) error {
	if hasContents(name, b) {
		return nil
	}
	return Create(name, func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	})
}

// Create atomically replaces the named file with the data that the callback writes, and creates missing folders. Use
// it instead of Write if the contents may not fit into memory.
func Create(name string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(name), ".writing-*")
	if err != nil {
		return err
	}

	tmp := f.Name()
	err = write(f)
	if err == nil {
		err = f.Chmod(0o644)
	}
	if err == nil {
		err = f.Sync() // the contents must reach the disk before the rename does
	}
	err = errors.Join(err, f.Close())

	if err == nil {
		err = os.Rename(tmp, name)
	}
	if err != nil {
		os.Remove(tmp)
	}
	return err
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
	if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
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

	const size = 64 << 10
	buf := make([]byte, min(size, len(b)))
	for want := range slices.Chunk(b, size) {
		if n, _ := io.ReadFull(f, buf); !bytes.Equal(buf[:n], want) {
			return false
		}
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
