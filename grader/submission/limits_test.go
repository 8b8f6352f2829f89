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
		e, ok := errors.AsType[*submission.Error](err)
		if !ok {
			t.Errorf("in %q: got the error %v, want a *submission.Error", dir, err)
			continue
		}
		if e.Unrecognized {
			t.Errorf("in %q: Unrecognized = true, want false", dir)
		}
		if want := "limit of 200 Go files"; !strings.Contains(err.Error(), want) {
			t.Errorf("in %q: want %q in the error: %v", dir, want, err)
		}
	}
}
