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
		{"1.27", "go1.26.3", "go 1.26\n" + sharedDefaults},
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

func TestANewerGoIsNotTheStudentsFault(t *testing.T) {
	for _, c := range []struct {
		imported, line, release string
		want                    submission.Kind
	}{
		{"uuid", "1.22", "go1.26.3", submission.Unsupported},
		{"container/deque", "1.28", "go1.27.5", submission.Unsupported},
		{"container/deque", "1.22", "go1.28.0", submission.Unsupported},
		{"strngs", "1.22", "go1.27.5", submission.Compile},
		{"strngs", "1.27.9", "go1.27.5", submission.Compile},
		{"image/png", "1.22", "go1.28.0", submission.Refused},
		{"os/exec", "1.22", "go1.28.0", submission.Refused},
		{"crypto/internal/new", "1.22", "go1.28.0", submission.Refused},
		{"util", "1.22", "go1.27.5", submission.Refused},
	} {
		_, err := submission.Prepare(submission.Source{
			Lab: labNamed(t, ""), GoVersion: c.release, Files: labFiles(t, map[string]string{
				"raft/x.go": `package raft; import _ "` + c.imported + `"`, "util/util.go": "package util",
				"go.mod": "module example.com/lab\n\ngo " + c.line + "\n",
			}),
		})
		if kind, text := kindOf(t, err); kind != c.want {
			t.Errorf("%s with %s: expected %s, found %s: %s", c.imported, c.release, c.want, kind, text)
		}
	}
}

func TestAnOlderCompilerCannotBlameTheStudent(t *testing.T) {
	for line, want := range map[string]submission.Kind{"1.26": submission.Compile, "1.27": submission.Unsupported} {
		files := labFiles(t, map[string]string{"go.mod": "module example.com/lab\n\ngo " + line + "\n"})
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: files, GoVersion: "go1.26.3"})
		if err != nil {
			t.Fatal(err)
		}
		e := tree.Explain("go1.26.3", "raft/raft.go:3:1: syntax error: method must have no type parameters\n", nil)
		if e.Kind != want {
			t.Errorf("go %s: expected %s, found %s: %v", line, want, e.Kind, e)
		}
	}
}

// MIT's go.mod says "go 1.22", so it doesn't show that the code was written for a later Go than the compiler.
func TestErrorsThatALaterGoMayNotHave(t *testing.T) {
	for _, c := range []struct {
		header, release, message string
		want                     submission.Kind
	}{
		{"//go:build go1.28", "go1.27.5", "undefined: helper", submission.Unsupported},
		{"//go:build windows", "go1.27.5", "undefined: helper", submission.Compile},
		{"", "go1.26.3", "undefined: strings.CutLast", submission.Unsupported},
		{"", "go1.26.3", "undefined: labrpc.Missing", submission.Compile},
		{"", "go1.27.5", "undefined: strings.Missing", submission.Compile},
	} {
		files := labFiles(t, map[string]string{
			"go.mod": "module example.com/lab\n\ngo 1.22\n", "raft/helper.go": c.header + "\n\npackage raft\n",
		})
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: files, GoVersion: c.release})
		if err != nil {
			t.Fatal(err)
		}
		if e := tree.Explain(c.release, "raft/raft.go:3:1: "+c.message+"\n", nil); e.Kind != c.want {
			t.Errorf("%q with %q and %s: expected %s, found %s: %v", c.message, c.header, c.release, c.want, e.Kind, e)
		}
	}
}
