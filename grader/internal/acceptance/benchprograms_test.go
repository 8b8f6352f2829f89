package acceptance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestWriteBenchPrograms writes the test programs to the folder $BENCH_PROGRAMS. "make bench" compares two revisions
// of the grader, and this folder lets both grade the same code.
func TestWriteBenchPrograms(t *testing.T) {
	dir := os.Getenv("BENCH_PROGRAMS")
	if dir == "" {
		t.Skip("only for make bench")
	}

	for _, f := range fixtures(t) {
		// Skip the alternative correct designs, because some of them need to download Go modules.
		if !strings.HasPrefix(f.name, "designs/") {
			if err := os.CopyFS(filepath.Join(dir, f.name), f.files(t)); err != nil {
				t.Fatal(err)
			}
		}
	}
}
