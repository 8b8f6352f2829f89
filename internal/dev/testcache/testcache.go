// Package testcache lets the tests of all packages share their compiled servers.
package testcache

import (
	"os"
	"path/filepath"
	"testing"
)

// Modules returns the folder in which the grade command caches modules and their machine code. The cache also speeds
// up a server's first build, because all servers share the machine code of Go's runtime.
func Modules(t testing.TB) string {
	t.Helper()
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "raftlab", "modules")
}
