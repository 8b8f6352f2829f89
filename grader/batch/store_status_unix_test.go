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

// Hard links have the same status, as two files can after exFAT has numbered its inodes anew.
func TestInspectTellsFilesWithOneStatusApart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ada, bob := filepath.Join(dir, "ada", "feedback.txt"), filepath.Join(dir, "bob", "feedback.txt")
	writeFile(t, ada, nil)
	if err := errors.Join(os.Mkdir(filepath.Dir(bob), 0o777), os.Link(ada, bob)); err != nil {
		t.Fatal(err)
	}

	c := newCache(dir)
	c.started = time.Now().Add(time.Minute)
	for _, name := range []string{ada, bob} {
		if got, _ := c.inspect("name", []string{name}, func() (string, error) { return name, nil }); got != name {
			t.Errorf("%s got the memo of %s", name, got)
		}
	}
}

// waitUntilSettled returns once a new command would trust the status of a file.
func waitUntilSettled(t *testing.T, name string) {
	t.Helper()
	_, changed, err := fileStatus(name)
	if err != nil {
		t.Fatal(err)
	}
	for !newCache("").isSettled(changed) {
		time.Sleep(time.Millisecond)
	}
}

func TestCourseNoticesAForgeryThatKeepsTheTime(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	file := c.storedGradings("lab1", "records")[0]
	stored, copied := filepath.Join(c.dir, file), filepath.Join(c.out, "lab1", "records", filepath.Base(file))
	forge := func(name string) {
		waitUntilSettled(t, stored)
		waitUntilSettled(t, copied)
		c.gradeIntoOldResults() // remembers both files
		forgeInPlace(t, name, `"points":25`, `"points":24`)
		waitUntilSettled(t, name)
	}

	want := c.read(copied)
	forge(copied)
	c.expectTable(c.gradeIntoOldResults(), "ada,100,100,200,2", "bob,100,90,190,0")
	if got := c.read(copied); got != want {
		t.Errorf("the copy in the results is\n%s\nexpected it to be restored to\n%s", got, want)
	}

	forge(stored)
	c.expectError(file + " is damaged or was edited")
}
