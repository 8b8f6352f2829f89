package submission_test

import (
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/submission"
)

// The labs lock and kvlock both have a package lock. Each must find its own in a folder that contains two.
func TestPackagesOfTheSameName(t *testing.T) {
	files := make(fstest.MapFS)
	locks := make(map[string]*fstest.MapFile)
	for _, lab := range []string{"raft", "kv", "lock", "kvlock"} {
		archive, err := txtar.ParseFile("../../labs/" + lab + "/skeleton.txtar")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.Files {
			files[f.Name] = &fstest.MapFile{Data: f.Data, Mode: 0o444}
		}
		locks[lab] = files["lock/lock.go"]
	}
	files["kvsrv/lock/lock.go"] = locks["kvlock"]

	for _, c := range []struct{ lab, outerLock, want string }{
		{"lock", "lock", "lock/lock.go"},
		{"kvlock", "lock", "kvsrv/lock/lock.go"},
		{"kvlock", "kvlock", "lock/lock.go"}, // the inner one is a stray copy
	} {
		files["lock/lock.go"] = locks[c.outerLock]
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, c.lab), Files: files, Dir: "."})
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		if tree.Files[c.want] == nil {
			t.Errorf("%+v: the file is not compiled", c)
		}
	}
}
