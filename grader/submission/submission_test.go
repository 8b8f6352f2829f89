package submission

import (
	"strings"
	"testing"
)

// After an import is rewritten, columns in the edited line map back to the columns in the student's file.
func TestColumns(t *testing.T) {
	const line = `import "fmt"; import "sync"; var wx, wz int`
	f := &file{src: []byte("package p\n\n" + line + "\n")}
	at := strings.Index(string(f.src), `"sync"`)

	// Replace the path "sync" in line 3. An edit consists of two offsets, a line, a column and the new text.
	f.edits = []edit{{at, at + len(`"sync"`), 3, 1 + strings.Index(line, `"sync"`), `sync "m/raftlabkit/sync"`}}
	copied := strings.Split(string(f.rewritten()), "\n")[2]

	for _, word := range []string{"import", `"fmt"`, "var", "wx", "wz", "int"} {
		got := f.originalColumn(3, 1+strings.Index(copied, word))
		want := 1 + strings.Index(line, word)
		if got != want {
			t.Errorf("%s: expected column %d, found %d", word, want, got)
		}
	}

	if got, want := f.originalColumn(3, 5+strings.Index(copied, "sync \"")), 1+strings.Index(line, `"sync"`); got != want {
		t.Errorf("inside the path: expected column %d, found %d", want, got)
	}
	if got := f.originalColumn(4, 17); got != 17 {
		t.Errorf("another line: %d", got)
	}
}

// needsNewerGo compares the go line of a go.mod with the installed release, which may have an unusual name.
func TestGoVersions(t *testing.T) {
	for _, test := range []struct {
		line, release string
		newer         bool
	}{
		{"1.15", "go1.26.1", false},
		{"1.26", "go1.26.1", false},
		{"1.26.1", "go1.26.1", false},
		{"1.26.2", "go1.26.1", false},
		{"1.27", "go1.26.1", true},
		{"1.27rc1", "go1.26.1", true},
		{"1.26", "go1.26.1 X:nocoverageredesign", false},
		{"1.27", "devel go1.27-abcdef Mon Jan 1", false},
		{"1.28", "devel go1.27-abcdef Mon Jan 1", true},
		{"1.26.1", "go1.26.1-custom", false},
	} {
		if got := needsNewerGo(test.line, test.release); got != test.newer {
			t.Errorf("newer(%s, %s) = %v", test.line, test.release, got)
		}
	}
}

// FuzzGoMod checks that the module path and the Go version from any accepted go.mod are safe to copy into the
// generated go.mod without quoting.
func FuzzGoMod(f *testing.F) {
	f.Add("module 6.5840\n\ngo 1.22\n")
	f.Add("module (\n\t\"a/b\" // c\n)\ngo 1.21rc1\r\n")
	f.Add("\ufeffmodule m\nrequire (\n x v1\n)\ntoolchain go1.99\n")
	f.Fuzz(func(t *testing.T, src string) {
		m, bad := parseGoMod([]byte(src))
		if bad != nil {
			return
		}
		if strings.ContainsAny(m.module+m.goLine, " \t\r\n\"'`()\\") || !validImport(m.module) {
			t.Errorf("module %q, go %q", m.module, m.goLine)
		}
	})
}
