//go:build unix

package build

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
)

// checkDetectorStarts returns an error if the race detector can't start, and ignores other failures of the executable.
// Shell scripts stand in for the executable.
func TestADetectorThatCannotStartIsReported(t *testing.T) {
	for _, c := range []struct{ name, script, want string }{
		{"well", "exit 0", ""},
		{"memory", "echo 'FATAL: ThreadSanitizer: unexpected memory mapping 0x7f12-0x7f13' >&2; exit 66", "the race detector can't start:\nFATAL: ThreadSanitizer: unexpected memory mapping"},
		{"a panic in init", "echo 'panic: no' >&2; exit 2", ""},
		{"a race in init", "echo 'WARNING: DATA RACE' >&2; echo 'SUMMARY: ThreadSanitizer: data race' >&2; exit 66", ""},
	} {
		path := filepath.Join(t.TempDir(), "server")
		if err := os.WriteFile(path, []byte("#!/bin/sh\n"+c.script+"\n"), 0o777); err != nil {
			t.Fatal(err)
		}

		err := (&Native{Path: path, dir: filepath.Dir(path)}).checkDetectorStarts(t.Context())
		var e *submission.Error
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%s: %v", c.name, err)
		case c.want != "" && (!errors.As(err, &e) || e.Kind != submission.Detector || !strings.Contains(e.Problems[0].Reason.En, c.want) || !strings.Contains(e.Problems[0].Advice.En, "setarch -R")):
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}
