package batch

// This file keeps the list of changed grades if a run is killed after it has replaced a history, but before the
// instructor has seen that list. The next run would otherwise compare with the new history, and find no change.
//
// Before a run replaces a history, it saves its baseline: the grades that it has compared with. It deletes that file
// once it has shown its outcome. The file is named after the new history, so it no longer applies after "git pull" has
// replaced that. It lies next to the course's lock, where Git ignores it, and where a run with another results folder
// finds it too.

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/safewrite"
)

func (s *semesterRun) baselineDir() string {
	return filepath.Join(s.request.Dir, semester.LockDir, "baselines")
}

// baselineFile returns the path of the grades that a history.json with the given content has replaced.
func (s *semesterRun) baselineFile(history []byte) string {
	return filepath.Join(s.baselineDir(), ledger.Hash(history)+".json")
}

// readBaseline returns the last grades that the instructor has seen. Those are the grades in l.history, unless the
// run that wrote it was killed.
func (l *labRun) readBaseline() *history {
	current, _ := os.ReadFile(l.path(semester.HistoryFile)) // readHistory has reported any error
	if earlier, err := readHistory(l.semester.baselineFile(current)); err == nil && earlier.exists() {
		return earlier
	}

	grades := &history{Format: l.history.Format, Students: make(map[string]studentHistory)}
	for id, entry := range l.history.Students {
		grades.Students[id] = studentHistory{Email: entry.Email, Grade: entry.Grade}
	}
	return grades
}

// saveBaselines must be called before the histories are replaced.
func (s *semesterRun) saveBaselines() (err error) {
	for _, l := range s.labs {
		if l.outcome.Compared && len(l.outcome.Changes) > 0 {
			err = cmp.Or(err, safewrite.Write(s.baselineFile(indentedJSON(l.history)), compactJSON(l.baseline)))
		}
	}
	return err
}

// show passes the outcome to the instructor. After that, the histories have the grades to compare with.
func (s *semesterRun) show(out *semester.Outcome) {
	if s.request.Show != nil {
		s.request.Show(out)
	}
	// If the files can't be removed, as in a read-only course, the next run only lists the same changes again.
	if !out.Preview {
		os.RemoveAll(s.baselineDir())
	}
}
