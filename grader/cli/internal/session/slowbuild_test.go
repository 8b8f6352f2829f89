package session

import (
	"io"
	"runtime/debug"
	"strings"
	"testing"
)

func TestASlowBuildSaysSoOnce(t *testing.T) {
	dir := t.TempDir()
	for _, step := range []struct {
		name, version, dir string
		patch              *debug.Module
		json, want         bool
	}{
		{name: "the fast build", version: "v1.0.0", dir: dir, patch: &debug.Module{Path: "./"}},
		{name: "no cache folder", version: "v1.0.0"},
		{name: "JSON output", version: "v1.0.0", dir: dir, json: true},
		{name: "the first time", version: "v1.0.0", dir: dir, want: true},
		{name: "the second time", version: "v1.0.0", dir: dir},
		{name: "after an upgrade", version: "v1.1.0", dir: dir, want: true},
	} {
		var stderr strings.Builder
		c := New(nil, io.Discard, &stderr)
		c.JSON = step.json
		c.noteSlowBuild(&debug.BuildInfo{
			Main: debug.Module{Version: step.version},
			Deps: []*debug.Module{{Path: "github.com/tetratelabs/wazero", Replace: step.patch}},
		}, step.dir)
		if got := strings.Contains(stderr.String(), "go run ./cmd/install"); got != step.want {
			t.Errorf("%s: printed %q, want a note: %v", step.name, &stderr, step.want)
		}
	}
}
