package acceptance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// TestWriteBenchPrograms writes the test programs to the folder $BENCH_PROGRAMS. "make bench" compares two revisions
// of the grader, and this folder lets both grade the same code.
func TestWriteBenchPrograms(t *testing.T) {
	dir := os.Getenv("BENCH_PROGRAMS")
	programs := fixtures(t)
	if dir == "" {
		dir = t.TempDir()
		programs = tier.Cases(1, programs)
	}

	for _, f := range programs {
		// Skip the alternative correct designs, because some of them need to download Go modules.
		if !strings.HasPrefix(f.name, "designs/") {
			if err := os.CopyFS(filepath.Join(dir, f.name), f.files(t)); err != nil {
				t.Fatal(err)
			}
		}
	}
}
