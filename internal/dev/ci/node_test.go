package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// mockNode returns a stand-in for Node that runs shell scripts, and passes its version to them in RUNS_ON. libraries is
// the folder that it searches besides NODE_PATH.
func mockNode(version, libraries string) string {
	return "#!/bin/sh\nexport RUNS_ON=" + version + " SEARCHES=$NODE_PATH" + libraries + `
[ "$1" = --version ] && exec echo "$RUNS_ON"
[ "$1" = -p ] && exec echo "$SEARCHES"
exec sh "$@"`
}

// debianNpm works only with Debian's libraries. It prints the version of the Node that runs it.
const debianNpm = `#!/usr/bin/env node
[ "$SEARCHES" = /debian ] && echo "$RUNS_ON"`

const mockMicromamba = `#!/bin/sh
mkdir -p bin/node/conda/bin && cp new-node bin/node/conda/bin/node`

func TestDebiansNpmWorksBesideANewerNode(t *testing.T) {
	script, err := os.ReadFile(filepath.Join(root, ".ci/node"))
	if err != nil {
		t.Fatal(err)
	}
	executable := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text), Mode: 0o755} }

	for name, setup := range map[string]string{
		"a new clone":               "true",
		"a second run":              "sh .ci/node",
		"a clone with a broken npm": "mkdir -p bin/node/bin && cp new-node bin/node/bin/node",
	} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			".ci/node":       {Data: script},
			"new-node":       executable(mockNode("v99.0.0", "")),
			"usr/node":       executable(mockNode("v18.0.0", "/debian")),
			"usr/npm":        executable(debianNpm),
			"usr/npx":        executable(debianNpm),
			"usr/micromamba": executable(mockMicromamba),
		})
		if err != nil {
			t.Fatal(err)
		}

		cmd := exec.Command("sh", "-ec", `PATH="$PWD/bin/node/bin:$PWD/usr:$PATH"; `+setup+"; sh .ci/node; npm; npx")
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "NODE_PATH=")
		out, err := cmd.Output()
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if diff := cmp.Diff("v99.0.0\nv99.0.0\n", string(out)); diff != "" {
			t.Errorf("%s: the Node that runs npm and npx (-want +got):\n%s", name, diff)
		}
	}
}
