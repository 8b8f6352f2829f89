package student

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/command/cli"
)

// result returns a result with the tests p/a, p/b and p/c, of which the named ones fail.
func result(failing ...string) *grader.Result {
	r := &grader.Result{Status: grader.Passed, Parts: []grader.PartResult{{Name: "p"}}}
	for _, name := range []string{"a", "b", "c"} {
		t := grader.TestResult{Name: name, Status: grader.Passed}
		if slices.Contains(failing, name) {
			t.Status = grader.Failed
			r.Status = grader.Failed
		}
		r.Parts[0].Tests = append(r.Parts[0].Tests, t)
	}
	return r
}

// runWatcher runs a watcher with a fake grader that returns the given results in order. A nil result stands for a
// compile error. Whenever the watcher waits, runWatcher simulates a change to a file. It returns the pattern of tests
// that each grading asked for, or "all".
func runWatcher(t *testing.T, until bool, rounds ...*grader.Result) (asked []string, err error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var files atomic.Uint64
		w := &watcher{
			fingerprint: files.Load, pollInterval: time.Second, untilPass: until,
			grade: func(_ context.Context, only *regexp.Regexp) (*grader.Result, error) {
				what := "all"
				if only != nil {
					what = only.String()
				}
				asked = append(asked, what)
				r := rounds[0]
				rounds = rounds[1:]
				return r, nil
			},
			notify: func(what watchEvent, _ int) {
				if what == eventWaiting {
					if len(rounds) == 0 {
						cancel()
					}
					files.Add(1)
				}
			},
		}
		err = w.run(ctx)
	})
	return asked, err
}

func TestFailingTestsRunFirst(t *testing.T) {
	asked, err := runWatcher(t, false,
		result("b", "c"), // all tests run, and two fail
		result("c"),      // b and c are retried, and c still fails
		result(),         // c is retried and passes
		result(),         // all tests run right after the successful retry
		result("a"),      // all tests run after the next save
	)

	want := []string{"all", "^(?:p/b|p/c)$", "^(?:p/c)$", "all", "all"}
	if !slices.Equal(asked, want) {
		t.Errorf("graded %q, want %q", asked, want)
	}
	var code cli.ExitWith
	if !errors.As(err, &code) || code != cli.ExitInterrupted {
		t.Errorf("ended with %v", err)
	}
}

func TestWatchEndsWhenEverythingPasses(t *testing.T) {
	asked, err := runWatcher(t, true, result("a"), nil, result(), result())
	if want := []string{"all", "^(?:p/a)$", "^(?:p/a)$", "all"}; err != nil || !slices.Equal(asked, want) {
		t.Errorf("graded %q, %v, want %q", asked, err, want)
	}
}

// Saving a file cancels the grading in progress.
func TestSaveEndsAGradingUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var files atomic.Uint64
		n := 0
		w := &watcher{
			fingerprint: files.Load, pollInterval: time.Second, untilPass: true, notify: func(watchEvent, int) {},
			grade: func(ctx context.Context, _ *regexp.Regexp) (*grader.Result, error) {
				n++
				if n > 1 {
					return result(), nil
				}
				files.Add(1)
				<-ctx.Done()
				return nil, ctx.Err()
			},
		}
		if err := w.run(t.Context()); err != nil || n != 2 {
			t.Errorf("%v after %d gradings", err, n)
		}
	})
}

func TestFingerprintFollowsTheCode(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		p := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	write("raft/raft.go", "package raft")
	files := new(watchedFiles)
	last := files.fingerprint(dir)
	for _, c := range []struct {
		name, text string
		news       bool // the fingerprint should change
	}{
		{"raft/raft.go", "package raft ", true},
		{"raft/notes.txt", "x", false},
		{".git/x.go", "package x", false},
		{"raft/new.go", "package raft", true},
		{"go.mod", "module x", true},
		{"raft/config.json", "{}", false},
		{"raft/new.go", `package raft; import "os"; var config, _ = os.ReadFile("config.json")`, true},
		{"raft/config.json", "{ }", true},
		{"raft/notes.txt", "xx", false},
	} {
		write(c.name, c.text)
		now := files.fingerprint(dir)
		if (now != last) != c.news {
			t.Errorf("%s: news %v, want %v", c.name, now != last, c.news)
		}
		last = now
	}
}
