// Package cases has long tests of each shape. Each body appends its test's name to the file $BODIES, and fails if
// $BROKEN is that name.
package cases

import (
	"fmt"
	"os"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// body is like a helper that compiles a server.
func body(t *testing.T) {
	tier.Long(t)
	f, err := os.OpenFile(os.Getenv("BODIES"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	fmt.Fprintln(f, t.Name())

	if os.Getenv("BROKEN") == t.Name() {
		t.Error("broken")
	}
}

func rows(t *testing.T) {
	for i := range 8 {
		t.Run(fmt.Sprint("row/", i), func(t *testing.T) {
			t.Parallel()
			body(t)
		})
	}
}

func TestQuick(*testing.T)         {}
func TestAlone(t *testing.T)       { body(t) }
func TestOnlyRows(t *testing.T)    { rows(t) }
func TestTable(t *testing.T)       { tier.LongTable(t); rows(t) }
func TestWithItsRows(t *testing.T) { body(t); rows(t) }
