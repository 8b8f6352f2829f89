package acceptance

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// An example in the README grades the folder testdata/example-bug. The folder must contain the correct server with the
// planted bug "vote-not-saved". The flag -update regenerates the folder.
func TestExampleBugIsFresh(t *testing.T) {
	bugs := bugsIn(t, "bugs")
	i := slices.IndexFunc(bugs, func(b corpus.Bug) bool { return b.Name == "vote-not-saved" })
	if i < 0 {
		t.Fatal("the corpus has no bug vote-not-saved")
	}
	want, err := bugs[i].Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}

	const dir = "../../testdata/example-bug"
	if *update {
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(dir, want); err != nil {
			t.Fatal(err)
		}
	}

	err = fs.WalkDir(want, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == ".DS_Store" {
			return err
		}
		a, err := fs.ReadFile(want, name)
		if err != nil {
			return err
		}
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !bytes.Equal(a, b) {
			t.Errorf("%s/%s is not the correct server with the bug %s: run `make golden`", dir, name, bugs[i].Name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
