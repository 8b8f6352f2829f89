package batch

import (
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
)

// An earlier release mistook these file names for names from Canvas, and read a student (oldID) and a user number from
// each. When the files are passed again, they would get the student newID. Ana's file keeps its old student. Eve's
// does not, because a roster assigns it. Neither do Ben's and Cyd's, because they share the supposed user number.
func TestFileOfAnEarlierReleaseStaysWithItsStudent(t *testing.T) {
	files := []struct{ name, oldID, number, newID, want string }{
		{"Ana_801_9001_lab.zip", "Ana", "801", "Ana_801_9001_lab", "Ana"},
		{"Eve_802_9002_lab.zip", "Eve", "802", "from-a-list", "from-a-list"},
		{"ben_2026_10_01.zip", "ben", "2026", "ben_2026_10_01", "ben_2026_10_01"},
		{"cyd_2026_10_01.zip", "cyd", "2026", "cyd_2026_10_01", "cyd_2026_10_01"},
	}
	var old, again ledger.Input
	for _, f := range files {
		author := ledger.Person{ID: f.oldID, System: lms.Canvas, Number: f.number}
		old.Attempts = append(old.Attempts, ledger.Attempt{Person: author, Path: f.name})
		again.Attempts = append(again.Attempts, ledger.Attempt{Person: ledger.Person{ID: f.newID}, Path: f.name})
	}

	keepCanvasAuthors(ledger.Log{{Input: &old}}, &again)
	for i, f := range files {
		if got := again.Attempts[i].ID; got != f.want {
			t.Errorf("%s belongs to %s, want %s", f.name, got, f.want)
		}
	}
}
