package build

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

func TestANewerGoMustConfirmASyntaxError(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the stand-in for gofmt is a shell script")
	}

	for _, c := range []struct {
		name, release, goLine, gofmt string
		want                         submission.Kind
	}{
		{"a new feature", "go1.99.0", "1.99", "exit 0", submission.Unsupported},
		{"a new feature before a typo", "go1.99.0", "1.99", "echo $2:4:1: typo; exit 2", submission.Unsupported},
		{"a typo", "go1.99.0", "1.99", "echo $2:3:1: typo; exit 2", submission.Compile},
		{"a feature that go.mod doesn't enable", "go1.99.0", "1.22", "exit 0", submission.Compile},
		{"the grader's own release", runtime.Version(), "1.22", "exit 0", submission.Compile},
	} {
		bin := t.TempDir()
		if err := os.WriteFile(filepath.Join(bin, "gofmt"), []byte("#!/bin/sh\n"+c.gofmt+"\n"), 0o777); err != nil {
			t.Fatal(err)
		}
		tc := &toolchain{cmd: filepath.Join(bin, "go"), version: c.release, limits: Limits{}.withDefaults()}

		_, err := tc.prepare(t.Context(), submission.Source{Lab: selfTestLab(), Files: fstest.MapFS{
			"go.mod":       {Data: []byte("module lab\n\ngo " + c.goLine + "\n")},
			"raft/raft.go": {Data: []byte("package raft\n\nfunc Make() {}\n")},
			"raft/role.go": {Data: []byte("package raft\n\nenum role { leader }\n")},
		}})
		if kind, text := kindOf(t, err); kind != c.want || !strings.HasPrefix(text, "raft/role.go:3:") {
			t.Errorf("%s: expected %s, found %s: %s", c.name, c.want, kind, text)
		}
	}
}

func TestAnUnusableReleaseNamesOneThatWorks(t *testing.T) {
	tier.Long(t)
	o := Options{SelfTest: func(context.Context, []byte) error { return errors.New("the runtime has changed") }}
	tc, err := findGo(t.Context(), &o)
	if err != nil {
		t.Fatal(err)
	}
	defer tc.close()
	tc.markerDir = t.TempDir()

	_, err = tc.warm(t.Context(), &o)
	kind, text := kindOf(t, err)
	if kind != submission.Toolchain || !strings.Contains(text, gorelease.Select(gorelease.Tested)) {
		t.Errorf("%s: %s", kind, text)
	}
}
