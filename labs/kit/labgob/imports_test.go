package labgob

import (
	"go/build"
	"testing"
)

// Every package that labgob imports becomes part of each student's WebAssembly module. encoding/gob would add 2 MB.
func TestImportsStaySmall(t *testing.T) {
	pkg, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}

	allowed := map[string]bool{"bytes": true, "encoding": true, "errors": true, "io": true, "math": true,
		"math/bits": true, "os": true, "reflect": true,
		"sort": true, "strconv": true, "sync": true, "sync/atomic": true, "unicode": true, "unicode/utf8": true,
		"unsafe": true}
	for _, path := range pkg.Imports {
		if !allowed[path] {
			t.Errorf("imports %s", path)
		}
	}
}
