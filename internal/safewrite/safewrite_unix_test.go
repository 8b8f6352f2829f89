//go:build unix

package safewrite

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
	"testing"
)

func stat(t *testing.T, name string) fs.FileInfo {
	t.Helper()
	info, err := os.Lstat(name)
	must(t, err)
	return info
}

func TestPermissions(t *testing.T) {
	enter(t, map[string]string{"script": "old", "undone": "old"})
	must(t, errors.Join(os.Chmod("script", 0o775), os.Chmod("undone", 0o604)))
	defer syscall.Umask(syscall.Umask(0o027))

	must(t, Write("script", []byte("new")))
	must(t, Write("results/grades.csv", []byte("new")))
	must(t, Writer{}.WriteFile("secret.zip", nil, 0o600))
	if err := (Writer{}).Apply(Put("undone", nil), Add("script", nil)); !errors.Is(err, fs.ErrExist) {
		t.Fatalf("got the error %v, want an existing file", err)
	}

	for name, want := range map[string]fs.FileMode{
		"script": 0o775, "undone": 0o604, "results": 0o750, "results/grades.csv": 0o640, "secret.zip": 0o600,
	} {
		if got := stat(t, name).Mode().Perm(); got != want {
			t.Errorf("%s has the mode %v, want %v", name, got, want)
		}
	}
}

// Only root may write a read-only file, or change the owner of a file.
func TestTheFileOfItsOwner(t *testing.T) {
	enter(t, map[string]string{"file": "old"})
	if os.Getuid() != 0 {
		must(t, os.Chmod("file", 0o444))
		if err := (Writer{}).WriteFile("file", nil, 0o666); !errors.Is(err, fs.ErrPermission) {
			t.Errorf("got the error %v for a read-only file", err)
		}
		return
	}

	must(t, os.Chown("file", 1234, 5678))
	must(t, Write("file", []byte("new")))
	if got := stat(t, "file").Sys().(*syscall.Stat_t); got.Uid != 1234 || got.Gid != 5678 {
		t.Errorf("the file belongs to %d:%d, want 1234:5678", got.Uid, got.Gid)
	}
}

func TestALinkStaysALink(t *testing.T) {
	enter(t, map[string]string{"file": "old"})
	must(t, os.MkdirAll("a/b", 0o777))
	// The link a/b/up is reached through the link b, so its ".." must not cancel that name.
	links := map[string]string{"b": "a/b", "a/b/up": "../../file", "chain": "b/up", "dangling": "a/new", "loop": "loop"}
	for link, to := range links {
		must(t, os.Symlink(to, link))
	}

	for link, file := range map[string]string{"chain": "file", "dangling": "a/new"} {
		must(t, Writer{}.WriteFile(link, []byte("new"), 0o666))
		if got, err := os.ReadFile(file); string(got) != "new" {
			t.Errorf("after a write to %s, %s has %q (%v)", link, file, got, err)
		}
	}
	if err := Write("loop", nil); !errors.Is(err, syscall.ELOOP) {
		t.Errorf("got the error %v for a loop of links", err)
	}
	for link := range links {
		if stat(t, link).Mode()&fs.ModeSymlink == 0 {
			t.Errorf("%s is no longer a link", link)
		}
	}
}

func TestWriteFileWritesToAStream(t *testing.T) {
	enter(t, map[string]string{"redirected": ""})
	must(t, syscall.Mkfifo("pipe", 0o666))
	pipe, err := os.OpenFile("pipe", os.O_RDWR, 0)
	must(t, err)
	defer pipe.Close()
	file, err := os.OpenFile("redirected", os.O_RDWR, 0)
	must(t, err)
	defer file.Close()
	must(t, os.Symlink(fmt.Sprint("/dev/fd/", file.Fd()), "stdout")) // as /dev/stdout is, after "> redirected"

	for name, open := range map[string]*os.File{"pipe": pipe, "stdout": file} {
		must(t, Writer{}.WriteFile(name, []byte("new"), 0o666))
		if !os.SameFile(stat(t, open.Name()), statOpen(t, open)) {
			t.Fatalf("%s was replaced", open.Name())
		}
	}
	got := make([]byte, 3)
	if _, err := io.ReadFull(pipe, got); string(got) != "new" {
		t.Errorf("the pipe has %q (%v)", got, err)
	}
	if got, err := os.ReadFile("redirected"); string(got) != "new" {
		t.Errorf("the file has %q (%v)", got, err)
	}
}

func statOpen(t *testing.T, f *os.File) fs.FileInfo {
	info, err := f.Stat()
	must(t, err)
	return info
}
