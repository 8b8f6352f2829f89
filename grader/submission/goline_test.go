package submission_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/submission"
)

func TestGoLineOfTheGeneratedModule(t *testing.T) {
	const sharedDefaults = "\ngodebug default=go1.24\n"
	for _, c := range []struct{ line, release, want string }{
		{"1.22", "go1.27.5", "go 1.22\n"},
		{"1.24", "go1.27.5", "go 1.24\n"},
		{"1.25.3", "go1.27.5", "go 1.25\n" + sharedDefaults},
		{"1.27", "go1.27.5", "go 1.27\n" + sharedDefaults},
		{"1.27.20", "go1.27.5", "go 1.27\n" + sharedDefaults},
		{"1.28", "go1.28.0", "go 1.28\n"},
	} {
		const module = "module example.com/lab\n\n"
		files := labFiles(t, map[string]string{"go.mod": module + "go " + c.line + "\n"})
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: files, GoVersion: c.release})
		if err != nil {
			t.Errorf("go %s with %s: %v", c.line, c.release, err)
			continue
		}
		if diff := cmp.Diff(c.want, strings.TrimPrefix(string(tree.Files["go.mod"]), module)); diff != "" {
			t.Errorf("go %s with %s (-want +got):\n%s", c.line, c.release, diff)
		}
	}
}
