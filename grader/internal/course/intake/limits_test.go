package intake

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// labWith returns a zip of a small lab and further files.
func labWith(t *testing.T, files map[string]string) []byte {
	all := map[string]string{"go.mod": "module x\n", "raft/raft.go": "package raft\n"}
	maps.Copy(all, files)
	return zipOf(t, all)
}

func zipOf(t *testing.T, files map[string]string) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, files[name])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// numbered returns n files with the same text, whose names follow a pattern such as "logs/%d.txt".
func numbered(pattern string, n int, text string) map[string]string {
	files := make(map[string]string)
	for i := range n {
		files[fmt.Sprintf(pattern, i)] = text
	}
	return files
}

// nestedLab returns a zip whose code is inside the given number of further zips.
func nestedLab(t *testing.T, levels int) []byte {
	b := labWith(t, nil)
	for range levels {
		b = zipOf(t, map[string]string{"lab.zip": string(b)})
	}
	return b
}

func mustUnpack(t *testing.T, b []byte) *Files {
	t.Helper()
	files, err := Unpack("zip", b)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSkippedFilesDoNotCount(t *testing.T) {
	want := mustUnpack(t, labWith(t, nil)).Hash()
	for _, dir := range []string{".git/objects", "raft/.git", "vendor", "node_modules", "__MACOSX"} {
		if got := mustUnpack(t, labWith(t, numbered(dir+"/%d", MaxEntries+1, ""))).Hash(); got != want {
			t.Errorf("with %s: got the hash %s, want %s", dir, got, want)
		}
	}
}

func TestNestedArchives(t *testing.T) {
	if rejection := CheckUnpacked(mustUnpack(t, nestedLab(t, maxArchives))); rejection != nil {
		t.Errorf("at the limit: got %q, want no rejection", rejection)
	}
	if rejection := CheckUnpacked(mustUnpack(t, labWith(t, map[string]string{"old.zip": "x"}))); rejection != nil {
		t.Errorf("an archive next to the code: got %q, want no rejection", rejection)
	}

	// Stored classes have this hash.
	const want = "09927a11401b4936a5ca84da8094224bd488e024adfb44b7a3935391aa108277"
	if got := mustUnpack(t, nestedLab(t, maxArchives+1)).Hash(); got != want {
		t.Errorf("beyond the limit: got the hash %s, want %s", got, want)
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

func TestRejectionsNameTheLimitAndTheFiles(t *testing.T) {
	tier.Long(t) // it packs very large archives
	var out strings.Builder
	write := func(name string, err error) {
		r, ok := errors.AsType[*verdict.Rejection](err)
		if !ok || r == nil {
			t.Fatalf("%s: got the error %v, want a rejection", name, err)
		}
		fmt.Fprintf(&out, "-- %s --\n%s\n%s\n%s\n", name, r.Verdict, r.Reason.En, r.Reason.Zh)
	}
	unpack := func(name string, b []byte) {
		_, err := Unpack("zip", b)
		write(name, err)
	}

	unpack("many logs", labWith(t, numbered("raft/logs/%d.txt", MaxEntries, "")))
	unpack("many folders with a hidden file", labWith(t, numbered("runs/%d/.keep", MaxEntries, "")))
	unpack("a huge history", labWith(t, numbered(".git/%d", maxSkipped+2, "")))
	unpack("much code", labWith(t, numbered("gen/%d.go", 33, strings.Repeat("\n", 1<<20))))
	unpack("large inner archives", zipOf(t, map[string]string{"a.zip": "x", "b.zip": strings.Repeat("x", MaxArchive)}))
	write("nested too deeply", CheckUnpacked(mustUnpack(t, nestedLab(t, maxArchives+1))))

	var header bytes.Buffer
	if err := tar.NewWriter(&header).WriteHeader(&tar.Header{Name: "lab/.git/big.pack", Size: 1 << 30}); err != nil {
		t.Fatal(err)
	}
	write("a large file in a tar", newImporter().addTar(io.MultiReader(&header, zeros{})))

	// A tar and a zip list their files in different places.
	var largeTar, largeZip bytes.Buffer
	lab := fstest.MapFS{"lab/a.go": {}, "lab/main/server": {Data: make([]byte, MaxArchive)}, "lab/z.go": {}}
	z := zip.NewWriter(&largeZip)
	z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.NoCompression)
	})
	if err := errors.Join(tar.NewWriter(&largeTar).AddFS(lab), z.AddFS(lab), z.Close()); err != nil {
		t.Fatal(err)
	}
	write("a large tar", errArchiveTooBig(&largeTar, int64(largeTar.Len())))
	upload := fstest.MapFS{"lab.zip": {Data: largeZip.Bytes()}}
	_, err := collect(func(t *importer) error { return t.addFolder(upload, ".") })
	write("a large zip in a download", err)

	golden.Check(t, "testdata/rejections.txt", out.String())
}
