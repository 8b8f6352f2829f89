package student

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

// caseBlindFS finds a lower-case file by any spelling, as macOS and Windows do.
type caseBlindFS struct{ files fs.FS }

func (f caseBlindFS) Open(name string) (fs.File, error) { return f.files.Open(strings.ToLower(name)) }

func TestInitKeepsAFileWithAnotherSpelling(t *testing.T) {
	dir := caseBlindFS{fstest.MapFS{"readme.md": {Data: []byte("My notes")}, "main.go": {}}}
	existing, err := readLabFolder(dir)
	if err != nil {
		t.Fatal(err)
	}

	for name, isRefused := range map[string]bool{"README.md": true, "main.go": false, "store.go": false} {
		err := checkSpellings(dir, existing, map[string]string{name: ""})
		if (err != nil) != isRefused {
			t.Errorf("adding %s: got the error %v, want a refusal: %v", name, err, isRefused)
		}
	}
}
