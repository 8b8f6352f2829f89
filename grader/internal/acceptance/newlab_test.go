package acceptance

import (
	"io/fs"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
)

// A lab for a new kind of server can be defined entirely by a folder of files, without changing the grader.
func TestNewLabIsOnlyAFolder(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("../../testdata/newlab.txtar")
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
	type result struct {
		Lab    string
		Status grader.Status
		Points float64
	}
	if d := cmp.Diff(result{"register", grader.Passed, 10}, result{r.Lab, r.Status, r.Points}); d != "" {
		t.Errorf("the result (-want +got):\n%s", d)
	}
}
