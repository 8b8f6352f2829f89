package testkit

import (
	"os"
	"path/filepath"
	"testing"
)

// ModuleCache returns the folder in which the grade command caches modules and their machine code. The cache also speeds
// up a server's first build, because all servers share the machine code of Go's runtime.
func ModuleCache(t testing.TB) string {
	t.Helper()
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "raftlab", "modules")
}
