package batch

import (
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// When a student's data is erased, their name must disappear from stored file paths. Here that student is smithbob,
// with the Canvas user ID 813 and the login "bob".
//
// Canvas names a file NAME_USERID_FILEID_ORIGINALNAME, and inserts LATE after the name if the file is late. Everything
// from the name to the user ID is erased as one piece.
//
// In each case, `own` identifies the student whose submission has this path. That student's name must be kept, even if
// it resembles the erased name, unless the user ID 813 follows it.
func TestRedactedPaths(t *testing.T) {
	home := filepath.Join(t.TempDir(), "bob")
	r := newRedactor("smithbob", []ledger.Person{{ID: "smithbob", Number: "813", Names: []string{"bob"}}}, filepath.Join(home, "results"))
	for _, c := range []struct{ path, own, want string }{
		// The erased name is removed even from the paths of another student's submission.
		{"smithbob_813_9077_lab.zip", "lichen", "(erased)_9077_lab.zip"},
		{"smithbob_LATE_813_9077_lab.zip", "smithbob", "(erased)_9077_lab.zip"},
		// User 814 is a different student with the same name.
		{"smithbob_814_9078_lab.zip", "smithbob", "smithbob_814_9078_lab.zip"},
		{"Bob Lee_5_assignsubmission_file/bob.zip", "Bob Lee", "Bob Lee_5_assignsubmission_file/(erased).zip"},
		{"bob-Bob-bobby.csv", "", "(erased)-(erased)-bobby.csv"},
		// The folder "bob" is kept, because it is also a parent of the results folder.
		{filepath.Join(home, "bob.csv"), "", filepath.Join(home, "(erased).csv")},
	} {
		if got := r.redactPath(c.path, c.own); got != c.want {
			t.Errorf("%s of %q: %s, expected %s", c.path, c.own, got, c.want)
		}
	}
}
