package student

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
)

func result(s grader.Status) *grader.Result { return &grader.Result{Status: s} }

// runWatcher runs a watcher with a fake grader that returns the given results in order. A nil result stands for a
// compile error. Whenever the watcher waits, runWatcher simulates a change to a file.
func runWatcher(t *testing.T, until bool, rounds ...*grader.Result) (gradings int, err error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var files atomic.Uint64
		w := &watcher{
			fingerprint: files.Load, pollInterval: time.Second, untilPass: until,
			grade: func(context.Context) (*grader.Result, error) {
				gradings++
				return rounds[gradings-1], nil
			},
			notify: func(what watchEvent) {
				if what == eventWaiting {
					if gradings == len(rounds) {
						cancel()
					}
					files.Add(1)
				}
			},
		}
		err = w.run(ctx)
	})
	return gradings, err
}

func TestWatchGradesOnceForEachSave(t *testing.T) {
	gradings, err := runWatcher(t, false, result(grader.Failed), result(grader.Passed), result(grader.Failed))
	if gradings != 3 {
		t.Errorf("graded %d times, want 3", gradings)
	}
	var code cli.ExitWith
	if !errors.As(err, &code) || code != cli.ExitInterrupted {
		t.Errorf("ended with %v", err)
	}
}

func TestWatchEndsWhenEverythingPasses(t *testing.T) {
	gradings, err := runWatcher(t, true, result(grader.Failed), nil, result(grader.Passed), result(grader.Passed))
	if err != nil || gradings != 3 {
		t.Errorf("graded %d times, %v, want 3 times", gradings, err)
	}
}

// Saving a file cancels the grading in progress.
func TestSaveEndsAGradingUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var files atomic.Uint64
		n := 0
		w := &watcher{
			fingerprint: files.Load, pollInterval: time.Second, untilPass: true, notify: func(watchEvent) {},
			grade: func(ctx context.Context) (*grader.Result, error) {
				n++
				if n > 1 {
					return result(grader.Passed), nil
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
	last := fingerprint(dir)
	for _, c := range []struct {
		name, text string
		news       bool // the fingerprint should change
	}{
		{"raft/raft.go", "package raft ", true},
		{"raft/notes.txt", "x", false},
		{".git/x.go", "package x", false},
		{"raft/new.go", "package raft", true},
		{"go.mod", "module x", true},
	} {
		write(c.name, c.text)
		now := fingerprint(dir)
		if (now != last) != c.news {
			t.Errorf("%s: news %v, want %v", c.name, now != last, c.news)
		}
		last = now
	}
}
