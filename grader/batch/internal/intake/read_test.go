package intake

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/verdict"
	"github.com/raftlab/raftlab/grader/batch/lms"
)

// deniedFS is a folder whose files may not be read.
type deniedFS struct{}

func (deniedFS) Open(name string) (fs.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
}

// Files that the instructor's account may not read cost the student nothing.
func TestPermissionIsNoRejection(t *testing.T) {
	err := newImporter().addFile(deniedFS{}, lms.File{Name: "raft.go", Path: "ada/raft.go"})
	if rejection := (*verdict.Rejection)(nil); !errors.Is(err, fs.ErrPermission) || errors.As(err, &rejection) {
		t.Error(err)
	}
}
