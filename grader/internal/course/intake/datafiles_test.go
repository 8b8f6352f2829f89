package intake

import (
	"archive/tar"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
)

func checkoutWithData() fstest.MapFS {
	const code = `package raft; import "os"; var names = []string{"a.json", "big", "a.log", "logs"}; var _ = os.Open`
	return fstest.MapFS{
		"raft/a.json":     {Data: []byte("{}")},
		"raft/a.log":      {Data: []byte("log")},
		"raft/big":        {Data: make([]byte, 2*datafile.MaxSize)},
		"raft/logs/.keep": {},
		"raft/notes.txt":  {Data: []byte("private")},
		"raft/raft.go":    {Data: []byte(code)},
	}
}

func mustRead(t *testing.T) func(*Files, error) *Files {
	return func(f *Files, err error) *Files {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
}

func readFromDisk(t *testing.T, files fstest.MapFS) *Files {
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return mustRead(t)(ReadSubmission(dir))
}

func TestOnlyNamedDataFilesAreStored(t *testing.T) {
	files := readFromDisk(t, checkoutWithData())
	sizes := make(map[string]int)
	for _, name := range Names(files) {
		sizes[name] = len(Contents(files, name))
	}
	delete(sizes, "raft/raft.go")

	want := map[string]int{
		"raft/a.json": 2, "raft/a.log": 0, "raft/big": datafile.MaxSize + 1, "raft/logs/" + placeholder: 0, "raft/notes.txt": 0,
	}
	if diff := cmp.Diff(want, sizes); diff != "" {
		t.Errorf("stored bytes (-want +got):\n%s", diff)
	}
}

func TestDataFilesHaveOneHashInEveryFormat(t *testing.T) {
	files := readFromDisk(t, checkoutWithData())
	var tarred bytes.Buffer
	w := tar.NewWriter(&tarred)
	if err := w.AddFS(checkoutWithData()); err != nil {
		t.Fatal(err)
	}
	w.Close()

	for kind, b := range map[string][]byte{archive.Zip: files.Zip(), archive.Tar: tarred.Bytes()} {
		if got := mustRead(t)(Unpack(kind, b)).Hash(); got != files.Hash() {
			t.Errorf("the %s has the hash %s, want %s", kind, got, files.Hash())
		}
	}
}

// Release 0.11 stored other files empty, and no folder without a visible file.
func TestSubmissionsOfEarlierReleasesKeepTheirHashes(t *testing.T) {
	stored := checkoutWithData()
	delete(stored, "raft/logs/.keep")
	for name, f := range stored {
		if !IsSource(name) {
			f.Data = nil
		}
	}

	const want = "34ebd71090301b39e990b8dfedb744991b5208229cffcbd82dc35ed55b5fedd4"
	if got := readFromDisk(t, stored).Hash(); got != want {
		t.Errorf("the stored copy has the hash %s, want %s", got, want)
	}
	if got := HashWithoutData(readFromDisk(t, checkoutWithData())); got != want {
		t.Errorf("HashWithoutData = %s, want %s", got, want)
	}
}

func TestACommitOfADataFileChangesTheCode(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("there is no git")
	}
	repo := t.TempDir()
	if err := os.CopyFS(repo, checkoutWithData()); err != nil {
		t.Fatal(err)
	}
	git := func(date string, args ...string) {
		c := exec.Command("git", append([]string{"-C", repo, "-c", "user.name=a", "-c", "user.email=a@example.com"}, args...)...)
		c.Env = append(os.Environ(), "GIT_COMMITTER_DATE="+date+"T00:00:00Z", "GIT_CONFIG_GLOBAL="+os.DevNull)
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	git("2026-01-01", "init")
	git("2026-01-01", "add", ".")
	git("2026-01-01", "commit", "-m", "code")
	for _, edit := range [][2]string{{"2026-01-02", "raft/a.json"}, {"2026-01-03", "raft/notes.txt"}} {
		if err := os.WriteFile(filepath.Join(repo, edit[1]), []byte("new"), 0o666); err != nil {
			t.Fatal(err)
		}
		git(edit[0], "commit", "-am", "edit")
	}

	files := mustRead(t)(ReadCommit(t.Context(), repo, "HEAD", ""))
	if got, want := files.Hash(), mustRead(t)(ReadSubmission(repo)).Hash(); got != want {
		t.Errorf("the commit has the hash %s, want the folder's, %s", got, want)
	}
	if got := LastChange(t.Context(), repo, "HEAD", "", DataFiles(files)).Format(time.DateOnly); got != "2026-01-02" {
		t.Errorf("LastChange = %s, want 2026-01-02", got)
	}
}
