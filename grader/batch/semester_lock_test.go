package batch

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestASecondRunWaitsWhateverItsResultsFolderIs(t *testing.T) {
	c := newTestCourse(t)
	var second *semester.Outcome
	var secondErr error
	waits, ended := make(chan struct{}), make(chan struct{})
	runSecond := func() {
		defer close(ended)
		second, secondErr = gradeCourse(c.dir, t.TempDir(), func(o *Options, _ *semester.Request) {
			signal := sync.OnceFunc(func() { close(waits) })
			o.Tell = func(i18n.Text) { signal() }
		})
	}

	// The second run begins while the first one grades. While it waits, Bob gets an extension. A run that doesn't
	// wait has other messages, but has read the course by then, and misses the extension.
	interfere := sync.OnceFunc(func() {
		go runSecond()
		select {
		case <-waits:
			c.edit(map[string]string{"lab2/extensions.csv": "student,extended until\nbob,2026-11-05 10:00\n"})
		case <-ended:
			t.Error("the second run didn't wait")
		}
	})
	c.grade(func(o *Options, _ *semester.Request) { o.Progress = func(Progress) { interfere() } })

	<-ended
	if secondErr != nil {
		t.Fatal(secondErr)
	}
	c.expectTable(second, "ada,100,100,200,2", "bob,100,100,200,0")
	c.expectTable(c.grade(gradeNothing), "ada,100,100,200,2", "bob,100,100,200,0")
}

func TestAWaitingRunCanBeInterrupted(t *testing.T) {
	c := newTestCourse(t)
	unlock, err := lockCourse(t.Context(), c.dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Store: ReadStore(c.out), Executor: markExecutor{}, Tell: func(i18n.Text) { cancel() }}
	if _, err := RunSemester(ctx, o, &semester.Request{Dir: c.dir}, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v, want an interruption", err)
	}
}

func TestGitIgnoresTheLockOfACourse(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	var listed []byte
	for _, args := range [][]string{{"init", "-q"}, {"ls-files", "--others", "--exclude-standard"}} {
		var err error
		listed, err = exec.Command("git", append([]string{"-C", c.dir}, args...)...).Output()
		if err != nil {
			t.Fatal(err)
		}
	}
	if !strings.Contains(string(listed), semester.HistoryFile) || strings.Contains(string(listed), semester.LockDir+"/") {
		t.Errorf("want the histories but not the lock among the files to commit, got:\n%s", listed)
	}
}

// Root may write everywhere, and Windows ignores the mode of a folder. For them, this is an ordinary preview.
func TestAReadOnlyCourseCanBePreviewed(t *testing.T) {
	for name, hasLock := range map[string]bool{"after a run": true, "in a new clone": false} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.grade()
			readOnly := filepath.Join(c.dir, semester.LockFile)
			if !hasLock {
				c.edit(map[string]string{semester.LockDir: "DELETE"})
				readOnly = c.dir
			}
			if err := os.Chmod(readOnly, 0o555); err != nil {
				t.Fatal(err)
			}
			defer os.Chmod(readOnly, 0o755)

			o := c.grade(func(o *Options, _ *semester.Request) { o.Regrade = PreviewRegrade })
			c.expectTable(o, "ada,100,100,200,2", "bob,100,90,190,0")
		})
	}
}
