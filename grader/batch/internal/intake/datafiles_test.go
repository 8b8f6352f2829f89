package intake

import (
	"archive/tar"
	"bytes"
	"os"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/datafile"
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
