// Package testcache lets the tests of all packages share their compiled servers.
package testcache

import (
	"os"
	"path/filepath"
	"testing"
)

// Modules returns the folder in which the grade command caches modules and their machine code. Even a new server loads
// several times faster with this folder, because most of its code is Go's runtime.
func Modules(t testing.TB) string {
	t.Helper()
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "raftlab", "modules")
}
