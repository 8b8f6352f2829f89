package build

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

var goFlag = flag.String("go", "", "also check the Go releases in these `FOLDERS`, separated by commas")

// For debugging, the grader patches Go's runtime. The patches must apply cleanly to the installed Go version. If a
// version can't be patched, the error message must include its number.
func TestPatchesFitTheRelease(t *testing.T) {
	root, release, err := FindGo(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}

	all := goruntime.Debug()
	for _, dir := range append(strings.FieldsFunc(*goFlag, func(r rune) bool { return r == ',' }), root) {
		tc := &toolchain{cmd: filepath.Join(dir, "bin", "go"), version: release}
		if _, err := tc.writeOverlay(t.TempDir(), all); err != nil {
			t.Errorf("%s: %v", dir, err)
		}
	}

	// Create a fake Go installation whose runtime2.go lacks the code that the patches expect.
	unknown := t.TempDir()
	if err := os.CopyFS(filepath.Join(unknown, "src", "os"), os.DirFS(filepath.Join(root, "src", "os"))); err != nil {
		t.Fatal(err)
	}
	if err := writeFile(filepath.Join(unknown, "src", "runtime", "runtime2.go"), []byte("package runtime\n")); err != nil {
		t.Fatal(err)
	}

	tc := &toolchain{cmd: filepath.Join(unknown, "bin", "go"), version: "go1.99"}
	_, err = tc.writeOverlay(t.TempDir(), all)
	var e *submission.Error
	if !errors.As(err, &e) || !strings.Contains(e.Error(), "runtime/runtime2.go of go1.99 has an unexpected form") {
		t.Errorf("want the release in the message, got %v", err)
	}
}
