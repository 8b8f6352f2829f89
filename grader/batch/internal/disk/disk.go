// Package disk writes files so that killing the writer never leaves half a file.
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

// Write writes a file completely or not at all, unless it already has these contents.
func Write(name string, b []byte) error {
	if hasContents(name, b) {
		return nil
	}
	return Create(name, func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	})
}

// Create is Write for contents that needn't fit into memory.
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
		err = f.Sync() // a rename must not outlive the contents
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(tmp, name)
	}
	if err != nil {
		os.Remove(tmp)
	}
	return err
}

// WriteOnce writes a file whose name is the hash of its contents, unless it exists.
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

// Copy copies a file completely or not at all.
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
