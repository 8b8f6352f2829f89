package acceptance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestWriteBenchPrograms lays out fixtures for make bench, so that both revisions grade the same code.
func TestWriteBenchPrograms(t *testing.T) {
	dir := os.Getenv("BENCH_PROGRAMS")
	if dir == "" {
		t.Skip("only for make bench")
	}
	for _, f := range fixtures(t) {
		if !strings.HasPrefix(f.name, "designs/") { // some download modules
			if err := os.CopyFS(filepath.Join(dir, f.name), f.files(t)); err != nil {
				t.Fatal(err)
			}
		}
	}
}
