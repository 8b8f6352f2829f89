package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/testkit"
)

func TestUncheckedVersionIsRefused(t *testing.T) {
	if err := checkVersion("v1.99.0"); err == nil || !strings.Contains(err.Error(), "v1.99.0") {
		t.Errorf("want an error with the version, got %v", err)
	}
}

func TestOnlyOwnOutputIsDeleted(t *testing.T) {
	own := t.TempDir()
	other := t.TempDir()
	if err := write(own); err != nil {
		t.Fatal(err)
	}

	stale := filepath.Join(own, "stale.go")
	precious := filepath.Join(other, "LICENSE")
	for _, file := range []string{stale, precious} {
		if err := os.WriteFile(file, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}

	if err := write(own); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(stale); err == nil {
		t.Error("the earlier output was not deleted")
	}

	for _, target := range []string{other, precious} {
		if err := write(target); err == nil {
			t.Errorf("%s was not refused", target)
		}
	}
	if _, err := os.Stat(precious); err != nil {
		t.Error(err)
	}
}

func TestFailedDownloadNamesGOPROXY(t *testing.T) {
	testkit.DependOn(t, "go.mod", "go.sum")
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	want := downloadError("module lookup disabled by GOPROXY=off")
	if err := write(t.TempDir()); err == nil || err.Error() != want.Error() {
		t.Errorf("got %v, want %v", err, want)
	}
}
