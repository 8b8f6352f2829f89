//go:build unix

package batch

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// forgeInPlace replaces text in a file, and keeps its inode, its size and its modification time. It repeats the edit until
// the file system's clock has ticked, because a command never trusts a file that is younger than that.
func forgeInPlace(t *testing.T, name, old, new string) {
	t.Helper()
	info, errInfo := os.Stat(name)
	data, errData := os.ReadFile(name)
	_, before, errStatus := fileStatus(name)
	err := errors.Join(errInfo, errData, errStatus)
	for after := before; err == nil && after.Equal(before); {
		errWrite := os.WriteFile(name, []byte(strings.Replace(string(data), old, new, 1)), 0o666)
		errTimes := os.Chtimes(name, info.ModTime(), info.ModTime())
		_, after, errStatus = fileStatus(name)
		err = errors.Join(errWrite, errTimes, errStatus)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestInspectReadsOnlyFilesThatMayHaveChanged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	name := filepath.Join(dir, "grading")
	writeFile(t, name, []byte("24 points"))
	atOnce, later := time.Millisecond, time.Minute

	for _, command := range []struct {
		name     string
		before   func()
		start    time.Duration // after the file's last change
		want     string
		wantRead bool
	}{
		{"a young file", func() {}, atOnce, "24 points", true},
		{"a file that was young in the last command", func() {}, later, "24 points", true},
		{"an unchanged file", func() {}, later, "24 points", false},
		{"an edit that keeps the time", func() { forgeInPlace(t, name, "24", "25") }, later, "25 points", true},
	} {
		command.before()
		_, changed, err := fileStatus(name)
		if err != nil {
			t.Fatal(err)
		}
		c := newCache(dir)
		c.started = changed.Add(command.start)

		read := false
		got, err := c.inspect("text", []string{name}, func() (string, error) {
			read = true
			data, err := os.ReadFile(name)
			return string(data), err
		})
		if err := errors.Join(err, c.files.save()); err != nil {
			t.Fatal(err)
		}
		if got != command.want || read != command.wantRead {
			t.Errorf("%s: got %q, read: %t; expected %q, read: %t", command.name, got, read, command.want, command.wantRead)
		}
	}
}

func TestCourseNoticesAForgeryThatKeepsTheTime(t *testing.T) {
	c := newTestCourse(t)
	for range 3 { // the later runs remember the files of the first one
		c.grade()
	}

	file := c.storedGradings("lab1", "records")[0]
	copied := filepath.Join(c.out, "lab1", "records", filepath.Base(file))
	want := c.read(filepath.Dir(copied), filepath.Base(copied))
	forgeInPlace(t, copied, `"points":25`, `"points":24`)
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")
	if got := c.read(filepath.Dir(copied), filepath.Base(copied)); got != want {
		t.Errorf("the copy in the results is\n%s\nexpected it to be restored to\n%s", got, want)
	}

	forgeInPlace(t, filepath.Join(c.dir, file), `"points":25`, `"points":24`)
	c.expectError(file + " is damaged or was edited")
}
