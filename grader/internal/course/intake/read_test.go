package intake

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// deniedFS is a file system in which every Open fails with a permission error.
type deniedFS struct{}

func (deniedFS) Open(name string) (fs.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
}

// A Rejection blames the student for an unusable submission. A permission error is not the student's fault, so it must
// not become a Rejection.
func TestPermissionIsNoRejection(t *testing.T) {
	err := newImporter().addFile(deniedFS{}, lms.File{Name: "raft.go", Path: "ada/raft.go"})
	if rejection := (*verdict.Rejection)(nil); !errors.Is(err, fs.ErrPermission) || errors.As(err, &rejection) {
		t.Error(err)
	}
}
