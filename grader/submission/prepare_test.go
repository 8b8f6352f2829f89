package submission_test

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/submission"
)

// labFiles returns the minimal submission in testdata/lab.txt. The parameter more holds the contents of files to add
// or replace, by path.
func labFiles(t testing.TB, more map[string]string) fstest.MapFS {
	archive, err := txtar.ParseFile("testdata/lab.txt")
	if err != nil {
		t.Fatal(err)
	}

	files := make(fstest.MapFS)
	for _, f := range archive.Files {
		files[f.Name] = &fstest.MapFile{Data: f.Data, Mode: 0o444}
	}
	for name, data := range more {
		files[name] = &fstest.MapFile{Data: []byte(data), Mode: 0o444}
	}
	return files
}

// kindOf returns the kind and the text of err, which must be a *submission.Error.
func kindOf(t *testing.T, err error) (submission.Kind, string) {
	t.Helper()
	var e *submission.Error
	if !errors.As(err, &e) {
		t.Fatalf("expected an *submission.Error, found %v", err)
	}
	return e.Kind, e.Error()
}

// With Source.Confine, a go.mod above the student's folder is ignored, even if the code imports packages of that
// module.
func TestConfine(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, labFiles(t, nil)); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "solution", "solution.go"), []byte("package solution\n"))
	write(t, filepath.Join(root, "raft", "mine.go"), []byte("package raft\n\nimport _ \"example.com/lab/solution\"\n"))

	o := submission.Source{Lab: labNamed(t, ""), Dir: filepath.Join(root, "raft")}
	tree, err := submission.Prepare(o)
	if err != nil {
		t.Fatal(err)
	}
	if tree.Edition.GoMod != "../go.mod" || tree.Files["solution/solution.go"] == nil {
		t.Errorf("without Confine: %+v", tree.Edition)
	}

	o.Confine = true
	_, err = submission.Prepare(o)
	kind, text := kindOf(t, err)
	if kind != submission.Compile || !strings.Contains(text, "example.com/lab/solution not found") {
		t.Errorf("with Confine: %s: %s", kind, text)
	}
}

// A go.mod above the student's folder is ignored if the code imports no package of that module.
func TestUnrelatedGoModIsIgnored(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(filepath.Join(root, "hand-in"), labFiles(t, nil)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(root, "hand-in", "go.mod")); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "go.mod"), []byte("module example.com/course\n\ngo 1.99\n"))

	tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Dir: filepath.Join(root, "hand-in")})
	if err != nil {
		t.Fatal(err)
	}
	if tree.Module != "example.com/lab" || tree.Edition.GoMod != "" {
		t.Errorf("%+v", tree.Edition)
	}
}

// FuzzPrepare checks that for any contents of raft.go, Prepare either preserves the file's line count or returns an
// *Error that is not of kind Internal.
func FuzzPrepare(f *testing.F) {
	base := labFiles(f, nil)
	f.Add(string(base["raft/raft.go"].Data))
	f.Add("package raft\n//go:linkname a b\nimport \"C\"\n")
	f.Add("package raft\nimport . `sync`; type Raft struct{ Raft }; func (r Raft) Start() {}; func Make[T any](T) {}")

	f.Fuzz(func(t *testing.T, src string) {
		files := fstest.MapFS{}
		maps.Copy(files, base)
		files["raft/raft.go"] = &fstest.MapFile{Data: []byte(src), Mode: 0o444}

		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: fs.FS(files)})
		var e *submission.Error
		switch {
		case err == nil:
			if a, b := strings.Count(src, "\n"), bytes.Count(tree.Files["raft/raft.go"], []byte("\n")); a != b {
				t.Errorf("%d lines became %d", a, b)
			}
		case !errors.As(err, &e) || len(e.Problems) == 0 || e.Kind == submission.Internal:
			t.Errorf("%v", err)
		}
	})
}

func TestNewStandardPackageNeedsItsGoRelease(t *testing.T) {
	prepare := func(release string, files fstest.MapFS) error {
		_, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: files, GoVersion: release})
		return err
	}
	files := labFiles(t, map[string]string{"raft/x.go": `package raft; import _ "uuid"`})
	if err := prepare("go1.27.0", files); err != nil {
		t.Errorf("with Go 1.27: %v", err)
	}
	if _, text := kindOf(t, prepare("go1.26.0", files)); !strings.Contains(text, "needs Go 1.27") {
		t.Errorf("with Go 1.26: got %q, want an error that names Go 1.27", text)
	}

	// A checkout from before Go modules may have its own package of that name.
	delete(files, "go.mod")
	files["uuid/uuid.go"] = &fstest.MapFile{Data: []byte("package uuid")}
	if err := prepare("go1.26.0", files); err != nil {
		t.Errorf("with the student's own package: %v", err)
	}
}
