package goenv

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestFoldersFollowGosSettings(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	settings := ""
	for _, name := range []string{"GOMODCACHE", "GOCACHE", "GOBIN", "GOPATH"} {
		t.Setenv(name, "")
		settings += name + "=" + in(name) + "\n"
	}
	t.Setenv("GOENV", in("env"))
	if err := os.WriteFile(in("env"), []byte(settings), 0o666); err != nil {
		t.Fatal(err)
	}

	got := append(BinDirs(), ModCache(), BuildCache())
	if want := []string{in("GOBIN"), in("GOPATH/bin"), in("GOMODCACHE"), in("GOCACHE")}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	t.Setenv("PATH", dir)
	t.Setenv("GOPATH", in("other"))
	if got, want := ModCache(), in("other/pkg/mod"); got != want {
		t.Errorf("without a go command: got %q, want %q", got, want)
	}
}
