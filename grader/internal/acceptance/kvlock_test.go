package acceptance

import (
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/labs/kit"
)

// correctLock returns the correct solution of the labs kvsrv and kvlock: a single key/value server without Raft, and a
// lock built on that server.
func correctLock(t *testing.T) fs.FS {
	t.Helper()
	var a txtar.Archive
	for _, file := range []string{"2025", "lock"} {
		part, err := txtar.ParseFile("../../testdata/kvsrv/" + file + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		a.Files = slices.Concat(a.Files, part.Files)
	}
	files, err := txtar.FS(&a)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// correctLock2026 is like correctLock, but has the function signatures of the course year 2026.
func correctLock2026(t *testing.T) fs.FS {
	return source(correctLock).with(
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
	files := overlay(t, correctLock(t), fstest.MapFS{
		"raftapi/raftapi.go": {Data: append(src, "\n// Extra is the student's.\ntype Extra int\n"...), Mode: 0o444},
	})
	setup{Dir: ".", Files: files, Lab: labNamed(t, "kvlock").Files()}.mustBuild(t)
}
