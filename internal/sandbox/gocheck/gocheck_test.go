package gocheck

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// Before it first uses a Go release, package build runs a self-test with that release. It must reject a release that
// fails, and must not test a release again once it passed.
func TestSelfTest(t *testing.T) {
	tier.Long(t)
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}

	// Use an empty cache folder, so that the release counts as unchecked. Link Go's build cache into it to save time.
	dir := t.TempDir()
	if err := os.Symlink(strings.TrimSpace(string(cache)), filepath.Join(dir, "go-build")); err != nil {
		t.Skip("no symbolic links here:", err)
	}

	var did []string
	ask := func(test func(context.Context, []byte) error) error {
		return build.Warm(context.Background(), build.Options{
			CacheDir: dir,
			Progress: func(s build.Stage) { did = append(did, string(s)) },
			SelfTest: test,
		})
	}

	err = ask(func(context.Context, []byte) error { return errors.New("the clock runs backwards") })
	if e, ok := errors.AsType[*submission.Error](err); !ok {
		t.Errorf("a failing release: got the error %v, want a *submission.Error", err)
	} else {
		if e.Kind != submission.Toolchain {
			t.Errorf("a failing release: Kind = %q, want %q", e.Kind, submission.Toolchain)
		}
		if want := "the clock runs backwards"; !strings.Contains(e.Error(), want) {
			t.Errorf("a failing release: want %q in the error: %v", want, e)
		}
	}

	for range 2 {
		if err := ask(Using("")); err != nil {
			t.Fatal(err)
		}
	}

	// The self-test ran once when it failed, and once when it passed. The third call skipped it.
	if got := fmt.Sprint(did); got != "[standard library self-test standard library self-test]" {
		t.Errorf("stages %s", got)
	}
}
