package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// writeCorrectServices returns a temporary folder with a correct Raft, key/value service and lock service.
func writeCorrectServices(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, from := range []string{"correct", "correct-kv"} {
		if err := os.CopyFS(dir, os.DirFS("../testdata/"+from)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// For each lab, "grade build" must write the same WebAssembly module that is run during grading.
func TestBuildWritesTheModuleThatIsGraded(t *testing.T) {
	tier.Long(t)
	dir := writeCorrectServices(t)

	// module runs the command, and returns the hash of the module that it compiled.
	module := func(args ...string) string {
		t.Helper()
		var out, errs bytes.Buffer
		if exit := run(append(args, "--json", dir), &out, &errs); exit != session.ExitPassed {
			t.Fatalf("%v: exit code %d\n%s%s", args, exit, out.String(), errs.String())
		}
		var told struct{ Module string }
		if err := json.Unmarshal(out.Bytes(), &told); err != nil || told.Module == "" {
			t.Fatalf("%v names no module: %v\n%s", args, err, out.String())
		}
		return told.Module
	}

	file := filepath.Join(t.TempDir(), "server.wasm")
	for _, c := range []struct {
		lab  []string
		test string
	}{{[]string{"--lab", "raft"}, "election/initial"}, {[]string{"--lab", "kv"}, "service/basic"}, {nil, "lock/one"}} {
		built := module(append([]string{"build", "-o", file}, c.lab...)...)
		if graded := module(append([]string{"--run", c.test, "--seeds", "1"}, c.lab...)...); graded != built {
			t.Errorf("%v: the module built is %s, the one graded %s", c.lab, built, graded)
		}
	}
}
