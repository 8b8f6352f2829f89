package submission_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
)

// If a package exceeds the limit on files, the file that declares Make may never be read. The error must still name
// the limit, instead of claiming that the Raft package was not found.
func TestTooManyFilesAreNoUnknownLayout(t *testing.T) {
	more := make(map[string]string)
	for i := range 300 {
		more[fmt.Sprintf("raft/a%d.go", i)] = "package raft\n"
	}

	for _, dir := range []string{"", "deep/lab/"} {
		files := make(fstest.MapFS)
		for name, file := range labFiles(t, more) {
			files[dir+name] = file
		}

		_, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: files})
		var e *submission.Error
		if !errors.As(err, &e) || e.Unrecognized || !strings.Contains(err.Error(), "limit of 200 Go files") {
			t.Errorf("in %q: %v", dir, err)
		}
	}
}
