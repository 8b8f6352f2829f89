package submission_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
)

// The grader reads at most 200 Go files, so it may never reach the file that declares Make. The error must then say
// that there are too many files, and not that the Raft package is missing.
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
