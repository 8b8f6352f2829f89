package acceptance

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/labs/kit"
)

// correctLock2026 is like solutions.Lock, but has the function signatures of the course year 2026.
func correctLock2026(t *testing.T) fs.FS {
	return source(solutions.Lock).with(
		`func StartKVServer\(`, "${0}tc *tester.TesterClnt, ",
		`\[\]tester\.IService`, "[]any")(t)
}

// A student may have extended package raftapi for the Raft lab. A lab without Raft doesn't need those changes, and
// must still build.
func TestLabWithoutRaftIgnoresRaftAPI(t *testing.T) {
	t.Parallel()
	src, err := fs.ReadFile(kit.FS, "raftapi/raftapi.go")
	if err != nil {
		t.Fatal(err)
	}
	files := solutions.Overlay(t, solutions.Lock(t), fstest.MapFS{
		"raftapi/raftapi.go": {Data: append(src, "\n// Extra is the student's.\ntype Extra int\n"...), Mode: 0o444},
	})
	setup{Dir: ".", Files: files, Lab: labNamed(t, "kvlock").Files()}.mustBuild(t)
}
