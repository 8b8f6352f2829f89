package debug

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// The clerks in this test take their IDs from a package-level counter, so the native run must let them share that
// variable. Otherwise, they would get equal IDs, and the service would drop one client's operations as duplicates of
// another's.
func TestNativeClientsShareTheirCounters(t *testing.T) {
	dir := t.TempDir()
	for _, layer := range []string{"../testdata/correct", "../testdata/correct-kv"} {
		if err := os.CopyFS(dir, os.DirFS(layer)); err != nil {
			t.Fatal(err)
		}
	}

	file := filepath.Join(dir, "kv", "client.go")
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	const serial = "\tck.serial++\n"
	if !bytes.Contains(src, []byte(serial)) {
		t.Fatal("the clerk has another form")
	}
	src = bytes.Replace(src, []byte(serial), []byte("\tif ck.serial == 0 {\n\t\tclerks++\n\t\tck.client = clerks\n\t}\n"+serial), 1)
	if err := os.WriteFile(file, append(src, "\nvar clerks int64\n"...), 0o666); err != nil {
		t.Fatal(err)
	}

	s := prepareIn(t, "kv", dir, grader.Run{Part: "service", Test: "concurrent", Seed: 1}, "")
	if _, exactly := s.Same(); !exactly || s.Sandbox.Failure != nil {
		t.Errorf("natively %s, and in the sandbox %s. Want the same run, which passes", formatOutcome(s.Native), formatOutcome(s.Sandbox))
	}
}
