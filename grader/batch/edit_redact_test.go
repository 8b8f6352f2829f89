package batch

import (
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// The erased student is smithbob, with the user number 813 and the login "bob". In each case, `own` is the ID of the
// student who submitted the file, who may have the same name or a similar one.
func TestRedactedPaths(t *testing.T) {
	home := filepath.Join(t.TempDir(), "bob")
	r := newRedactor("smithbob", []ledger.Person{{ID: "smithbob", Number: "813", Names: []string{"bob"}}}, filepath.Join(home, "results"))
	for _, c := range []struct{ path, own, want string }{
		{"smithbob_813_9077_lab.zip", "lichen", "(erased)_9077_lab.zip"},
		{"smithbob_LATE_813_9077_lab.zip", "smithbob", "(erased)_9077_lab.zip"},
		{"smithbob_814_9078_lab.zip", "smithbob", "smithbob_814_9078_lab.zip"},
		{"Bob Lee_5_assignsubmission_file/bob.zip", "Bob Lee", "Bob Lee_5_assignsubmission_file/(erased).zip"},
		{"bob-Bob-bobby.csv", "", "(erased)-(erased)-bobby.csv"},
		{filepath.Join(home, "bob.csv"), "", filepath.Join(home, "(erased).csv")},
	} {
		if got := r.redactPath(c.path, c.own); got != c.want {
			t.Errorf("%s of %q: %s, expected %s", c.path, c.own, got, c.want)
		}
	}
}
