package acceptance

import (
	"os"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// grader.GradeFolder builds and grades a folder in one call. This test tries it on the correct solution of kvsrv, the
// lab with a single key/value server.
func TestGradeFolder(t *testing.T) {
	tier.Long(t)
	archive, err := txtar.ParseFile("../../testdata/kvsrv/2025.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}

	r, err := grader.GradeFolder(t.Context(), "kvsrv", dir)
	if err != nil {
		t.Fatal(err)
	}
	if r.Status != grader.Passed || r.Points != 100 {
		t.Errorf("%s with %g points, expected passed with 100", r.Status, r.Points)
	}
}
