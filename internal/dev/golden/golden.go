// Package golden compares whole outputs with golden files, which `make golden` rewrites. A test of wording uses it
// instead of patterns that quote a sentence, so that rewording the sentence needs no edit of the test.
package golden

import (
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Update is the flag -update of the tests that import this package.
var Update = flag.Bool("update", false, "rewrite the expected outputs")

// Go is the beginning of the Go version with which all expected results of runs were generated. With another Go
// version, the same seed gives a different run.
const Go = "go1.27."

// SameGo reports whether the tests are built by that Go version.
func SameGo() bool { return strings.HasPrefix(runtime.Version(), Go) }

// Check compares got with a file. With -update, it rewrites the file instead.
func Check(t testing.TB, file, got string) {
	t.Helper()
	if *Update {
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
		return
	}

	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("%v; make golden writes it", err)
	}
	if d := Diff(string(want), got); d != "" {
		t.Errorf("%s differs (-want +got); make golden rewrites it:\n%s", file, d)
	}
}

// Diff returns the lines in which two texts differ, or "".
func Diff(want, got string) string {
	return cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n"))
}

// A Transcript collects the outputs of one test.
type Transcript struct{ text strings.Builder }

// NewTranscript returns a Transcript that is compared with testdata/golden/NAME.txt when the test t has passed. NAME is
// the last element of the test's name. Subtests must not add to it, because -run may leave them out.
func NewTranscript(t testing.TB) *Transcript {
	tr := new(Transcript)
	t.Cleanup(func() {
		if tr.text.Len() > 0 && !t.Failed() && !t.Skipped() {
			Check(t, "testdata/golden/"+path.Base(t.Name())+".txt", tr.text.String())
		}
	})
	return tr
}

// Add appends an output under a heading. The heading should say what the reader of a diff must look for.
func (tr *Transcript) Add(heading, output string) {
	fmt.Fprintf(&tr.text, "-- %s --\n%s\n", heading, strings.TrimRight(output, "\n"))
}
