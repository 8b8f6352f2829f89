package batch

import (
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// An older version of raftlab mistook these files for downloads from Canvas, which are named NAME_USERNUMBER_..., and
// assigned each to the student oldID. The current version would assign it to newID. When the files are passed again:
//   - Ana's file stays with her old ID.
//   - Eve's file gets the new ID, because that ID comes from a roster.
//   - Ben's and Cyd's files get the new IDs, because both had the same "user number", 2026.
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
