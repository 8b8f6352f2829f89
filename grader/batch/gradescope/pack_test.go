package gradescope

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/labs"
)

func TestZipHasBuiltInLab(t *testing.T) {
	if checkLinuxBinary("/bin/sh") != nil {
		t.Skip("needs a small program for linux/amd64")
	}

	for _, name := range labs.Names {
		var b bytes.Buffer
		if err := Pack(&b, &Contents{Command: "/bin/sh", Lab: name, Go: "go1.26.0"}); err != nil {
			t.Fatal(err)
		}

		z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
		if err != nil {
			t.Fatal(err)
		}
		files, _ := fs.Sub(z, "lab")
		packed, err := grader.ReadLab(files)
		if want, _ := grader.OpenLab(name); err != nil || packed.Hash != want.Hash {
			t.Errorf("the zip doesn't have the lab %s: %v", name, err)
		}
	}
}

// The course has two labs. Gradescope can't know when the second one closes, so it must never show a secret of both.
func TestAutograderNeverShowsASharedSecret(t *testing.T) {
	if checkLinuxBinary("/bin/sh") != nil {
		t.Skip("needs a small program for linux/amd64")
	}
	t.Setenv("FIRST", "987654321")
	t.Setenv("COPY", "987654321")
	t.Setenv("OTHER", "123456789")
	lab, err := grader.OpenLab("raft")
	must(t, err)

	const first = `lab = 'raft'
parts = ['election']
seeds.first_env = 'FIRST'
feedback.hidden = ['election/many']
`
	for _, c := range []struct {
		second             string
		wantSeed, wantTest bool
	}{
		{"lab = 'kv'\nseeds.first_env = 'FIRST'", false, true},
		{"lab = 'kv'\nseeds.first_env = 'COPY'", false, true},
		{"lab = 'kv'\nseeds.first_env = 'OTHER'", true, true},
		{"lab = 'kv'\nseeds.first_env = 'UNSET'", true, true},
		{"lab = 'raft'\nfeedback.hidden = ['election']", true, false},
		{"lab = 'raft'\nfeedback.hidden = ['agreement']", true, true},
	} {
		course := t.TempDir()
		must(t, os.CopyFS(course, fstest.MapFS{
			"semester.toml":   {},
			"lab1/grade.toml": {Data: []byte(first)},
			"lab2/grade.toml": {Data: []byte(c.second)},
		}))
		var b bytes.Buffer
		file := filepath.Join(course, "lab1", "grade.toml")
		must(t, Pack(&b, &Contents{Command: "/bin/sh", Course: file, Go: "go1.26.0", Getenv: os.Getenv}))
		z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
		must(t, err)

		g := newMock(t, lab, first)
		g.due = "2026-10-10T12:00:00Z"
		g.root = t.TempDir()
		must(t, os.CopyFS(filepath.Join(g.root, "source"), z))
		s := g.submit(october(1), "")
		seed, test := bytes.Contains(s.results, []byte("987654321")), bytes.Contains(s.results, []byte("election/many"))
		if seed != c.wantSeed || test != c.wantTest {
			t.Errorf("%q: the result has the seed: %v, and the hidden test: %v; expected %v and %v",
				c.second, seed, test, c.wantSeed, c.wantTest)
		}
	}
}

// Otherwise the instructor would learn it only when Gradescope fails to build the image.
func TestPackRefusesAGoThatCantCompile(t *testing.T) {
	var b bytes.Buffer
	if err := Pack(&b, &Contents{Command: "/bin/sh", Go: "go1.25.3"}); err == nil || !strings.Contains(err.Error(), "or newer") {
		t.Errorf("got %v, want an error about the release", err)
	}
}
