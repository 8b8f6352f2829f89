package acceptance

import (
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/labs/kit"
)

// correctLock returns the correct server without Raft, with a lock on it.
func correctLock(t *testing.T) fs.FS {
	t.Helper()
	var a txtar.Archive
	for _, file := range []string{"2025", "lock"} {
		part, err := txtar.ParseFile("testdata/kvsrv/" + file + ".txtar")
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

// correctLock2026 is correctLock with the signatures of 2026.
func correctLock2026(t *testing.T) fs.FS {
	return source(correctLock).with(
		`func StartKVServer\(`, "${0}tc *tester.TesterClnt, ",
		`\[\]tester\.IService`, "[]any")(t)
}

// Only a lab with a Raft needs the checkout's own raftapi.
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
