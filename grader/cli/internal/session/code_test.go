package session

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestCodeReachesTheWholeModuleAndNothingElse(t *testing.T) {
	dir := t.TempDir()
	files := fstest.MapFS{"outside.go": {}, "src/go.mod": {}, "src/kv/client.go": {}, "src/kv/lock/lock.go": {}}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}

	code := OpenCode(filepath.Join(dir, "src", "kv", "lock"))
	defer code.Close()
	for name, want := range map[string]bool{"lock.go": true, "../client.go": true, "../../../outside.go": false} {
		if _, err := fs.ReadFile(code, name); (err == nil) != want {
			t.Errorf("%s: got the error %v, want readable: %t", name, err, want)
		}
	}
}
