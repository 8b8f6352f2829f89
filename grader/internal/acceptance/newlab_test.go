package acceptance

import (
	"io/fs"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
)

// A lab for a new kind of server can be defined entirely by a folder of files, without changing the grader.
func TestNewLabIsOnlyAFolder(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/newlab.txtar")
	if err != nil {
		t.Fatal(err)
	}
	all, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	sub := func(dir string) fs.FS {
		files, err := fs.Sub(all, dir)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}

	r := grade(t, setup{Dir: ".", Files: sub("student"), Lab: sub("lab")})
	if r.Lab != "register" || r.Status != grader.Passed || r.Points != 10 {
		t.Errorf("%s: %s with %g points", r.Lab, r.Status, r.Points)
	}
}
