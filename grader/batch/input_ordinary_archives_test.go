package batch

import (
	"bytes"
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
)

func TestContentsDecideTheFormat(t *testing.T) {
	members := []member{{"\x9abung3/raft.go", "package raft", 0}, {"\xb1\xa8\xb8\xe6.docx", "x", 0}, {"Icon\r", "", 0}}
	z, err := gzip.NewReader(bytes.NewReader(tarred(t, members...)))
	if err != nil {
		t.Fatal(err)
	}
	plain, _ := io.ReadAll(z)

	for format, data := range map[string][]byte{"zip": zipped(t, members...), "tar.gz": tarred(t, members...), "tar": plain} {
		for _, name := range []string{"a.zip", "a.tar", "a.tar.gz", "a.TGZ", "a.gz", "a.rar"} {
			dir := t.TempDir()
			writeFile(t, filepath.Join(dir, name), data)
			writeFile(t, filepath.Join(dir, "log.gz"), []byte("no archive"))
			for _, path := range []string{filepath.Join(dir, name), dir} {
				f, err := intake.ReadSubmission(path)
				if err != nil {
					t.Errorf("%s as %s: got the error %v, want none", format, name, err)
					continue
				}
				if want := "Übung3/raft.go"; intake.Contents(f, want) == nil {
					t.Errorf("%s as %s: want the contents of %s, among %q", format, name, want, intake.Names(f))
				}
				if want := "报告.docx"; !slices.Contains(intake.Names(f), want) {
					t.Errorf("%s as %s: want %s among the names %q", format, name, want, intake.Names(f))
				}
			}
		}
	}

	if _, err := intake.Unpack("zip", []byte("Rar!\x1a\x07\x00")); err == nil || !strings.Contains(err.Error(), "format is rar") {
		t.Errorf("a renamed rar: %v", err)
	}
}

func TestBzip2(t *testing.T) {
	const file = "testdata/lab.tar.bz2" // contains raft.go
	if got := describeSubmissions(t, file); got != "lab: raft.go" {
		t.Error(got)
	}

	data := readFile(t, file)
	for want, uploads := range map[string][]member{
		"raft.go":              {{"lab.zip", data, 0}},
		"a/raft.go report.pdf": {{"a/lab.tbz2", data, 0}, {"report.zip", string(zipped(t, member{"report.pdf", "", 0})), 0}},
		"lab/go.mod lab/raft/raft.go old.tar.bz2": {{"old.tar.bz2", data, 0}, {"lab.zip", string(submissionZip(t, ada)), 0}},
	} {
		if f, err := intake.Unpack("zip", zipped(t, uploads...)); err != nil || strings.Join(intake.Names(f), " ") != want {
			t.Errorf("got %v, %v, want %s", f, err, want)
		}
	}
	if _, err := intake.Unpack("tar.bz2", []byte(data[:len(data)/2])); err == nil {
		t.Error("half an archive was accepted")
	}
}

func TestCodePagesInDownloadsAndFolders(t *testing.T) {
	code := string(submissionZip(t, "++++"))
	download := filepath.Join(t.TempDir(), "class.zip")
	writeFile(t, download, zipped(t, member{"\xd5\xc5\xc8\xfd.zip", code, 0}, member{"M\x81ller.zip", code, 0}))
	if b, err := runCommand(t.TempDir(), download); err != nil || b.finalPoints()["张三"]+b.finalPoints()["Müller"] != 200 {
		t.Errorf("%+v, %v", b, err)
	}

	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "\x9abung3"), 0o777); err != nil {
		t.Skip("names must be UTF-8 here: ", err)
	}
	writeFile(t, filepath.Join(dir, "\x9abung3", "raft.go"), []byte("package raft"))
	if f, err := intake.ReadSubmission(dir); err != nil || intake.Contents(f, "Übung3/raft.go") == nil {
		t.Errorf("%v, %v", f, err)
	}
}

func TestExtractSubmission(t *testing.T) {
	kept := []member{{"raft.go", "a", 0}, {"vendor/x/x.go", "b", 0}, {"vendor/modules.txt", "c", 0}, {"step.txt", "3", 0}}
	archive := filepath.Join(t.TempDir(), "lab.zip")
	writeFile(t, archive, zipped(t, append(kept, member{"link.go", archive, fs.ModeSymlink})...))

	dir := t.TempDir()
	if err := intake.Extract(archive, dir, "step.txt"); err != nil {
		t.Fatal(err)
	}
	for _, m := range kept {
		if got := readFile(t, filepath.Join(dir, m.name)); got != m.body {
			t.Errorf("%s contains %q", m.name, got)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "link.go")); err == nil {
		t.Error("a link leads out of the folder")
	}

	mine := filepath.Join(t.TempDir(), "raft.go")
	writeFile(t, mine, []byte("mine"))
	if err := intake.Extract(archive, filepath.Dir(mine)); err == nil || readFile(t, mine) != "mine" {
		t.Errorf("an existing file: %v", err)
	}
}
