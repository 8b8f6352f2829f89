package batch

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A member is a file in an archive. The body of a symbolic link is its target.
type member struct {
	name, body string
	mode       fs.FileMode
}

func zipped(t testing.TB, members ...member) []byte {
	var buf bytes.Buffer
	z := zip.NewWriter(&buf)
	for _, m := range members {
		h := &zip.FileHeader{Name: m.name, Method: zip.Deflate}
		h.SetMode(m.mode | 0o644)
		w, err := z.CreateHeader(h)
		if err != nil {
			t.Fatal(err)
		}
		w.Write([]byte(m.body))
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return buf.Bytes()
}

func tarred(t testing.TB, members ...member) []byte {
	var buf bytes.Buffer
	z, err := gzip.NewWriterLevel(&buf, gzip.BestSpeed)
	if err != nil {
		t.Fatal(err)
	}
	w := tar.NewWriter(z)
	for _, m := range members {
		h := &tar.Header{Name: m.name, Mode: 0o644, Typeflag: tar.TypeReg, Size: int64(len(m.body))}
		switch {
		case m.mode&fs.ModeSymlink != 0:
			h.Typeflag = tar.TypeSymlink
			h.Linkname = m.body
			h.Size = 0
		case m.mode&fs.ModeNamedPipe != 0:
			h.Typeflag = tar.TypeFifo
			h.Size = 0
		}
		if err := w.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		if h.Size > 0 {
			w.Write([]byte(m.body))
		}
	}
	if err := errors.Join(w.Close(), z.Close()); err != nil {
		t.Fatal(err)
	}
	return buf.Bytes()
}

// The same files have the same hash in a folder, a zip, a tar.gz or a commit, and after being packed again.
func TestHashIsOfTheFilesAlone(t *testing.T) {
	members := []member{
		{"go.mod", "module x\n", 0}, {"raft/raft.go", "package raft\n", 0}, {"notes.txt", "not kept", 0},
		{"raft/link.go", "raft.go", fs.ModeSymlink},
	}
	dir := t.TempDir()
	for _, m := range members {
		name := filepath.Join(dir, m.name)
		os.MkdirAll(filepath.Dir(name), 0o777)
		var err error
		if m.mode != 0 {
			err = os.Symlink(m.body, name)
		} else {
			err = os.WriteFile(name, []byte(m.body), 0o666)
		}
		if err != nil {
			t.Skip("no symbolic links here: ", err)
		}
	}
	want, err := intake.ReadSubmission(dir)
	if err != nil {
		t.Fatal(err)
	}

	check := func(how string, f *intake.Files, err error) {
		t.Helper()
		if err != nil {
			t.Errorf("%s: %v", how, err)
		} else if f.Hash() != want.Hash() {
			t.Errorf("%s: hash %s, the folder's is %s", how, f.Hash(), want.Hash())
		}
	}
	f, err := intake.Unpack("zip", zipped(t, members...))
	check("zip", f, err)
	f, err = intake.Unpack("tar.gz", tarred(t, members...))
	check("tar.gz", f, err)
	f, err = intake.Unpack("zip", want.Zip())
	check("packed again", f, err)
	if !bytes.Equal(f.Zip(), want.Zip()) {
		t.Error("packed twice, the bytes differ")
	}

	git := func(args ...string) {
		cmd := exec.Command("git", append([]string{"-C", dir, "-c", "user.name=a", "-c", "user.email=a@b"}, args...)...)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Skipf("git %v: %v\n%s", args, err, out)
		}
	}
	git("init", "-q")
	git("add", ".")
	git("commit", "-qm", "handed in")
	os.WriteFile(filepath.Join(dir, "raft", "raft.go"), []byte("package later\n"), 0o666)
	f, err = intake.ReadCommit(context.Background(), dir, "HEAD", "")
	check("commit", f, err)
	if _, err = intake.ReadCommit(context.Background(), dir, "nowhere", ""); err == nil {
		t.Error("a commit that is not there was taken")
	}
	if _, err = intake.ReadCommit(context.Background(), dir, "--output=/tmp/x", ""); err == nil {
		t.Error("an option instead of a commit was taken")
	}
}

// A repository's configuration can name programs for git to run. Reading a commit must run none of them. A repository
// that points into another repository is rejected.
func TestCommitOfAHostileRepository(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	// fresh creates a repository with one commit. It returns the folder, and a function that runs git there.
	fresh := func(t *testing.T) (dir string, git func(args ...string) string) {
		dir = t.TempDir()
		git = func(args ...string) string {
			t.Helper()
			cmd := exec.Command("git", append([]string{"-C", dir, "-c", "user.name=a", "-c", "user.email=a@b"}, args...)...)
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("git %v: %v\n%s", args, err, out)
			}
			return strings.TrimSpace(string(out))
		}
		writeFile(t, filepath.Join(dir, "raft", "raft.go"), []byte("package raft\n"))
		writeFile(t, filepath.Join(dir, ".gitattributes"), []byte("*.go filter=evil diff=evil export-subst\n"))
		git("init", "-q")
		git("add", ".")
		git("commit", "-qm", "handed in")
		return dir, git
	}

	t.Run("Settings", func(t *testing.T) {
		dir, git := fresh(t)
		owned := filepath.Join(t.TempDir(), "owned")
		run := "touch '" + owned + "'; cat"
		writeFile(t, filepath.Join(dir, ".git", "hooks", "post-checkout"), []byte("#!/bin/sh\n"+run+"\n"))
		os.Chmod(filepath.Join(dir, ".git", "hooks", "post-checkout"), 0o777)
		for _, key := range []string{
			"filter.evil.smudge", "filter.evil.clean", "filter.evil.process", "diff.evil.textconv", "diff.evil.command", "diff.external",
			"core.fsmonitor", "core.pager", "pager.ls-tree", "core.sshCommand", "core.editor", "tar.tar.command", "alias.ls-tree", "alias.cat-file", "credential.helper",
		} {
			git("config", key, run)
		}

		f, err := intake.ReadCommit(t.Context(), dir, "HEAD", "")
		if err != nil {
			t.Fatal(err)
		}
		if b, err := fs.ReadFile(f.FS(), "raft/raft.go"); err != nil || string(b) != "package raft\n" {
			t.Errorf("%q, %v", b, err)
		}
		f, err = intake.ReadCommit(t.Context(), dir, "HEAD", "raft")
		if err != nil || !slices.Equal(intake.Names(f), []string{"raft.go"}) {
			t.Errorf("the folder raft: %v %v", f, err)
		}

		// A missing object must not be fetched, because the configured remote can run a program.
		blob := git("rev-parse", "HEAD:raft/raft.go")
		if err := os.Remove(filepath.Join(dir, ".git", "objects", blob[:2], blob[2:])); err != nil {
			t.Fatal(err)
		}
		for key, value := range map[string]string{
			"extensions.partialClone": "origin", "core.repositoryFormatVersion": "1", "remote.origin.promisor": "true",
			"remote.origin.url": "ext::sh -c touch% " + owned, "protocol.allow": "always", "protocol.ext.allow": "always",
		} {
			git("config", key, value)
		}
		var rejection *verdict.Rejection
		if _, err := intake.ReadCommit(t.Context(), dir, "HEAD", ""); !errors.As(err, &rejection) || !strings.Contains(rejection.Reason.En, "is not in its git repository") {
			t.Errorf("a file that is missing: %v", err)
		}
		if _, err := os.Stat(owned); err == nil {
			t.Error("git ran what the repository's settings name")
		}
	})

	// Each case makes the repository in dir refer to another student's repository, in the folder `victim`.
	for name, lead := range map[string]func(t *testing.T, dir, victim string){
		".git": func(t *testing.T, dir, victim string) {
			os.RemoveAll(filepath.Join(dir, ".git"))
			writeFile(t, filepath.Join(dir, ".git"), []byte("gitdir: "+filepath.Join(victim, ".git")+"\n"))
		},
		"refs": func(t *testing.T, dir, victim string) {
			os.RemoveAll(filepath.Join(dir, ".git", "refs"))
			os.Symlink(filepath.Join(victim, ".git", "refs"), filepath.Join(dir, ".git", "refs"))
		},
		"commondir": func(t *testing.T, dir, victim string) {
			writeFile(t, filepath.Join(dir, ".git", "commondir"), []byte(filepath.Join(victim, ".git")+"\n"))
		},
		"objects/info/alternates": func(t *testing.T, dir, victim string) {
			writeFile(t, filepath.Join(dir, ".git", "objects", "info", "alternates"), []byte(filepath.Join(victim, ".git", "objects")+"\n"))
		},
	} {
		t.Run(strings.ReplaceAll(name, "/", "_"), func(t *testing.T) {
			dir, _ := fresh(t)
			victim, _ := fresh(t)
			lead(t, dir, victim)
			var rejection *verdict.Rejection
			if _, err := intake.ReadCommit(t.Context(), dir, "HEAD", ""); !errors.As(err, &rejection) || !strings.Contains(rejection.Reason.En, "depends on another one: "+name) {
				t.Errorf("%v", err)
			}
		})
	}

	// A folder without .git must not be read from an enclosing repository.
	dir, _ := fresh(t)
	if _, err := intake.ReadCommit(t.Context(), filepath.Join(dir, "raft"), "HEAD", ""); err == nil || !strings.Contains(err.Error(), "expected a git repository") {
		t.Errorf("a folder within a repository: %v", err)
	}

	// Six levels of trees, each with ten references to the level below, expand a few objects to a million files.
	dir, git := fresh(t)
	tree := git("rev-parse", "HEAD:raft")
	for range 6 {
		var lines strings.Builder
		for i := range 10 {
			fmt.Fprintf(&lines, "040000 tree %s\td%d\n", tree, i)
		}
		cmd := exec.Command("git", "-C", dir, "mktree")
		cmd.Stdin = strings.NewReader(lines.String())
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		tree = strings.TrimSpace(string(out))
	}
	bomb := git("commit-tree", "-m", "bomb", tree)
	var rejection *verdict.Rejection
	if _, err := intake.ReadCommit(t.Context(), dir, bomb, ""); !errors.As(err, &rejection) || rejection.Verdict != verdict.TooBig {
		t.Errorf("a bomb of trees: %v", err)
	}
}

// A refusedArchive is a case in testdata/refused_archives.json. The website's tests pack the same cases, and expect the
// same reasons from the page.
type refusedArchive struct {
	Name    string
	Only    string // "zip" or "tar.gz", if the case doesn't apply to both
	Members []struct {
		Name, Body string
		Repeat     int // the number of repetitions of Body; 0 means 1
		Count      int // the number of such files, whose names have a counter instead of %d; 0 means 1
	}
	Damage  string // a key of damages, or ""
	Verdict verdict.Verdict
	Reason  i18n.Text // a part of the reason
}

// damages changes an archive's bytes in place, and returns them.
var damages = map[string]func(b []byte) []byte{
	"":    func(b []byte) []byte { return b },
	"cut": func(b []byte) []byte { return b[:len(b)/2] },
	// The offsets are those of fields in the record that ends a zip, and in an entry of its directory.
	"count":    func(b []byte) []byte { b[len(b)-12]++; b[len(b)-14]++; return b },
	"password": func(b []byte) []byte { b[bytes.Index(b, []byte("PK\x01\x02"))+8] |= 1; return b },
	"checksum": func(b []byte) []byte { b[bytes.Index(b, []byte("PK\x01\x02"))+16] ^= 1; return b },
}

func (c refusedArchive) members() (all []member) {
	for _, m := range c.Members {
		body := strings.Repeat(m.Body, max(m.Repeat, 1))
		for i := range max(m.Count, 1) {
			all = append(all, member{name: strings.Replace(m.Name, "%d", strconv.Itoa(i), 1), body: body})
		}
	}
	return all
}

// Malicious archives, and archives that different programs would unpack differently, are rejected with a reason.
func TestUnsafeArchivesAreRejected(t *testing.T) {
	tier.Long(t) // it packs and unpacks very large archives
	var cases []refusedArchive
	if err := json.Unmarshal([]byte(readFile(t, "testdata/refused_archives.json")), &cases); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		for kind, pack := range map[string]func(testing.TB, ...member) []byte{"zip": zipped, "tar.gz": tarred} {
			if c.Only != "" && c.Only != kind {
				continue
			}
			_, err := intake.Unpack(kind, damages[c.Damage](pack(t, c.members()...)))
			r, ok := errors.AsType[*verdict.Rejection](err)
			if !ok {
				t.Errorf("%s as %s: got the error %v, want a *Rejection", c.Name, kind, err)
			} else if r.Verdict != c.Verdict ||
				!strings.Contains(r.Reason.En, c.Reason.En) || !strings.Contains(r.Reason.Zh, c.Reason.Zh) {
				t.Errorf("%s as %s: got %s: %q, want %s: %q", c.Name, kind, r.Verdict,
					[]string{r.Reason.En, r.Reason.Zh}, c.Verdict, []string{c.Reason.En, c.Reason.Zh})
			}
		}
	}

	zeros := strings.Repeat("\x00", 1<<20)
	var bomb []member
	for i := range intake.MaxUnpacked>>20 + 1 {
		bomb = append(bomb, member{name: fmt.Sprintf("b%d.bin", i), body: zeros})
	}
	ok := member{"raft/raft.go", "package raft\n", 0}

	var rejection *verdict.Rejection
	var bombs []member // each archive unpacks to less than MaxUnpacked, but together they exceed it
	for i := range 3 {
		bombs = append(bombs, member{fmt.Sprintf("%d.tar.gz", i), string(tarred(t, bomb[:len(bomb)/2]...)), 0})
	}
	if _, err := intake.Unpack("zip", zipped(t, bombs...)); !errors.As(err, &rejection) || rejection.Verdict != verdict.TooBig {
		t.Errorf("bombs in a zip: %v", err)
	}

	// Files in a zip that the build doesn't need are never unpacked, so their size doesn't matter.
	if _, err := intake.Unpack("zip", zipped(t, append(bomb, ok)...)); err != nil {
		t.Errorf("a zip with large files that no build reads: %v", err)
	}

	for _, b := range []string{"", "hello", "PK\x03\x04", "\x1f\x8b\x08"} {
		for _, kind := range []string{"zip", "tar", "tar.gz"} {
			if f, err := intake.Unpack(kind, []byte(b)); err == nil && len(intake.Names(f)) > 0 {
				t.Errorf("%q as %s was taken", b, kind)
			}
		}
	}
}

// For any input, Unpack returns files or a *Rejection, and the files keep their hash when they are packed again.
func FuzzUnpack(f *testing.F) {
	f.Add("zip", zipped(f, member{"raft/raft.go", "package raft\n", 0}, member{"a", "b", fs.ModeSymlink}))
	f.Add("tar.gz", tarred(f, member{"raft/raft.go", "package raft\n", 0}, member{"p", "", fs.ModeNamedPipe}))
	f.Add("tar", []byte("x"))
	f.Add("zip", zipped(f, member{"a.zip", string(zipped(f, member{"b/c.zip", string(zipped(f, member{"d.zip", "x", 0})), 0})), 0}))
	f.Fuzz(func(t *testing.T, kind string, b []byte) {
		files, err := intake.Unpack(kind, b)
		if err != nil {
			var rejection *verdict.Rejection
			if !errors.As(err, &rejection) || rejection.Reason.IsZero() {
				t.Fatalf("%v is no *Rejection with a reason", err)
			}
			return
		}
		again, err := intake.Unpack("zip", files.Zip())
		if err != nil || again.Hash() != files.Hash() {
			t.Fatalf("packed again: %v", err)
		}
	})
}

// An archive larger than MaxArchive gets the verdict TooBig, both alone and among the submissions of a whole class.
// Reading stops at that size, and the truncated data must not be mistaken for a damaged archive.
func TestLargeArchiveInADownload(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "smithbob_813_9035_lab.zip")
	if err := os.WriteFile(name, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(name, intake.MaxArchive+17); err != nil {
		t.Fatal(err)
	}

	_, alone := intake.ReadSubmission(name)
	var downloads intake.DownloadReader
	defer downloads.Close()
	_, inClass := downloads.ReadFiles(dir, []lms.File{{Path: "smithbob_813_9035_lab.zip", Name: "lab.zip"}})
	type rejection struct {
		Verdict verdict.Verdict
		Reason  string
	}
	want := rejection{verdict.TooBig, "the archive has 64.1 MiB, but the limit is 64 MiB"}
	for name, err := range map[string]error{"alone": alone, "in a class": inClass} {
		if r, ok := errors.AsType[*verdict.Rejection](err); !ok {
			t.Errorf("%s: got the error %v, want a *Rejection", name, err)
		} else if d := cmp.Diff(want, rejection{r.Verdict, r.Reason.En}); d != "" {
			t.Errorf("%s: the rejection (-want +got):\n%s", name, d)
		}
	}
}

func TestBackslashesSeparateFolders(t *testing.T) {
	want, err := intake.Unpack("zip", submissionZip(t, "++++"))
	if err != nil {
		t.Fatal(err)
	}
	members := []member{{`lab\`, "", 0}, {`.\lab\go.mod`, "module x\n", 0}, {`lab\raft\raft.go`, "++++", 0}, {`lab\.git\HEAD`, "x", 0}}
	for kind, data := range map[string][]byte{"zip": zipped(t, members...), "tar.gz": tarred(t, members...)} {
		if got, err := intake.Unpack(kind, data); err != nil || got.Hash() != want.Hash() {
			t.Errorf("%s has other files than with slashes: %v", kind, err)
		}
	}

	const folder = `all\Ana_1_assignsubmission_file\`
	download := filepath.Join(t.TempDir(), "download.zip")
	writeFile(t, download, zipped(t, member{`all\`, "", 0}, member{folder, "", 0}, member{folder + "lab.zip", string(zipped(t, members...)), 0}))
	if b, err := runCommand(t.TempDir(), download); err != nil || b.finalPoints()["Ana"] != 100 {
		t.Errorf("a download with backslashes: %+v, %v", b, err)
	}
}

// The instructor grades a damaged copy of a student's file, and later an intact copy. The attempt must keep its ID,
// because the course file uses that ID to set the submission time. That time is one day late, which costs 10 of the
// 100 points. (The code "++++" passes all tests of the fake grader.)
func TestRereadAttemptKeepsItsID(t *testing.T) {
	const upload = "ana_LATE_801_9001_lab.zip"
	work := workspace{T: t, dir: t.TempDir()}
	writeFile(t, filepath.Join(work.dir, upload), []byte("damaged"))
	id := work.run(upload).Students[0].attempt.Label
	// LATE expands to a deadline on October 10, " | " to a newline, and @@ to "2026-10-".
	work.write("c.toml", abbreviations.Replace("LATE | students.ana = {reason = 'x', submitted."+id+" = @@11T10:00:00Z}"))
	work.run("c.toml")

	writeFile(t, filepath.Join(work.dir, upload), submissionZip(t, "++++"))
	if got := work.run(upload).finalPoints()["ana"]; got != 90 {
		t.Errorf("ana has %v points, want 90", got)
	}
}
