package testkit

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// Path converts a slash-separated path within raftlab's repository to an absolute path.
func Path(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, filepath.FromSlash(name))
		}
		if filepath.Dir(dir) == dir {
			t.Fatal("the working directory is outside the repository")
		}
		dir = filepath.Dir(dir)
	}
}

// DependOn makes Go's test cache repeat the test after any change of the named files and folders of the repository.
// Call it for the files that a child process reads, such as "go list" or make. Go records only the files that the test
// process itself opens.
func DependOn(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		// For a folder that was opened, Go records the name, size and time of each entry. So the walk is enough.
		err := filepath.WalkDir(Path(t, name), func(_ string, _ fs.DirEntry, err error) error { return err })
		if err != nil {
			t.Fatal(err)
		}
	}
}
