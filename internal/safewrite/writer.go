package safewrite

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// A Writer changes files. The zero value is ready to use.
type Writer struct {
	// Fault injects faults for tests. If it is set, it is called before each operation that changes the disk. If it
	// returns an error, that operation fails. The cleanup after a failure needs no space, and doesn't call Fault.
	Fault func() error

	skipsSweep bool
}

// do runs an operation that changes the disk.
func (w Writer) do(operation func() error) error {
	if w.Fault != nil {
		if err := w.Fault(); err != nil {
			return err
		}
	}
	return operation()
}

// Apply makes all edits, in their order. If it returns an error, the files and folders are as they were before. It
// also removes the abandoned temporary files next to its own.
func (w Writer) Apply(edits ...Edit) error {
	var steps []*step
	defer func() {
		for _, s := range steps {
			s.removeTempFiles()
		}
	}()

	isSwept := make(map[string]bool)
	for i, e := range edits {
		s := &step{Edit: e, w: w}
		steps = append(steps, s)
		// Nothing can fail after the last edit, so it is never undone, and needs no backup.
		if err := s.prepare(i < len(edits)-1); err != nil {
			return err
		}
		if dir := s.tempDir(); !w.skipsSweep && !isSwept[dir] {
			isSwept[dir] = true
			removeTempFiles(dir, isAbandoned)
		}
	}

	for i, s := range steps {
		if err := s.commit(); err != nil {
			for _, begun := range slices.Backward(steps[:i+1]) {
				err = errors.Join(err, begun.undo())
			}
			return err
		}
	}
	return nil
}

// WriteFile is an atomic [os.WriteFile], for a file that the user has named. Like that function, it fails if the folder
// is missing or the file is read-only, and it can write to a pipe or a device such as /dev/stdout.
func (w Writer) WriteFile(name string, b []byte, perm fs.FileMode) error {
	target, err := resolve(name)
	if err != nil {
		return pathError(name, err)
	}

	info, err := os.Stat(name)
	switch {
	case err != nil:
		_, err = os.Stat(filepath.Dir(target))
	case !info.Mode().IsRegular() || isDescriptor(target):
		// A stream has no contents to protect, and a rename would put a regular file where the stream was.
		return os.WriteFile(name, b, perm)
	default:
		err = checkWritable(name) // a rename would ignore the file's permissions
	}
	if err != nil {
		return pathError(name, err)
	}

	e := Put(name, b)
	e.perm = perm
	return w.Apply(e)
}

func checkWritable(name string) error {
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return f.Close()
}

// Append adds all of b to the end of a file, or nothing. It is for a file that belongs to another program, such as a CI
// runner. That program may have the file open, so the file can't be replaced.
func (w Writer) Append(name string, b []byte) error {
	old, statErr := os.Stat(name)
	if errors.Is(statErr, fs.ErrNotExist) {
		return w.WriteFile(name, b, 0o666)
	}
	f, err := os.OpenFile(name, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	_, err = output{w, name, f}.Write(b)
	if err = cmp.Or(err, f.Close()); err != nil && statErr == nil {
		os.Truncate(name, old.Size()) // fails for a stream, which can't take anything back
	}
	return err
}

// An output is an open file whose errors have another name, because the file itself may be a temporary one.
type output struct {
	w    Writer
	name string
	file io.Writer
}

func (o output) Write(b []byte) (n int, err error) {
	err = o.w.do(func() error {
		n, err = o.file.Write(b)
		return err
	})
	return n, pathError(o.name, err)
}

// pathError returns the cause of err as an error about the named file. It returns nil if err is nil.
func pathError(name string, err error) error {
	switch e := err.(type) {
	case nil:
		return nil
	case *fs.PathError:
		err = e.Err
	case *os.LinkError:
		err = e.Err
	}
	return &fs.PathError{Op: "write", Path: name, Err: err}
}
