package student

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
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
			search: func(context.Context) {}, retryFind: func(context.Context) {},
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
	var code session.ExitWith
	if !errors.As(err, &code) || code != session.ExitInterrupted {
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
			retryFind: func(context.Context) {},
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

// A save ends the search before the next grading begins, and that grading begins as soon as it would without a search.
// The last find comes before the tests, unless tests have failed since.
func TestSaveEndsASearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, quit := context.WithCancel(t.Context())
		defer quit()
		begin := time.Now()
		var events []string
		note := func(what string) { events = append(events, time.Since(begin).String()+" "+what) }

		var files atomic.Uint64
		results := []*grader.Result{result(), result("a"), result(), result()}
		w := &watcher{
			fingerprint: files.Load, pollInterval: time.Second, notify: func(watchEvent, int) {},
			retryFind: func(context.Context) { note("find") },
			grade: func(context.Context, *regexp.Regexp) (*grader.Result, error) {
				note("tests")
				r := results[0]
				results = results[1:]
				return r, nil
			},
			search: func(ctx context.Context) {
				if len(results) == 0 {
					quit()
				}
				files.Add(1)
				<-ctx.Done()
				note("search ends")
			},
		}
		w.run(ctx)

		want := []string{
			"0s find", "0s tests", "1s search ends",
			"2s find", "2s tests", "3s search ends",
			"4s tests", "4s tests", "4s search ends",
		}
		if d := cmp.Diff(want, events); d != "" {
			t.Error(d)
		}
	})
}
