package batch

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/wording"
)

// writeLists writes attempts.csv, inputs.csv and unresolved.txt. The instructor uses these files to find mistakes in
// the input, and to look up the IDs of attempts and files that need a correction.
func (s *Store) writeLists(b *GradeBook) error {
	if err := s.writeOrRemove(b, "attempts.csv", "", true, b.writeAttempts); err != nil {
		return err
	}
	if err := s.cache.worths.save(); err != nil {
		return err
	}
	if err := s.writeOrRemove(b, "inputs.csv", "", true, b.writeInputs); err != nil {
		return err
	}
	return s.writeOrRemove(b, "unresolved.txt", "", b.Unresolved != nil, func(w *bytes.Buffer) error {
		for _, note := range b.Unresolved {
			fmt.Fprintln(w, wording.Sanitize(note.In(b.folder.course.Feedback.Lang)))
		}
		if b.Waiting.Students != nil {
			fmt.Fprintln(w, wording.Sanitize(b.Waiting.Text().In(b.folder.course.Feedback.Lang)))
		}
		return nil
	})
}

// writeAttempts writes attempts.csv, which has a row for each attempt of each student.
func (b *GradeBook) writeAttempts(buf *bytes.Buffer) error {
	grades := make(map[*roster.Student]*Grade)
	for _, g := range b.Students {
		grades[g.student] = g
	}

	w := csv.NewWriter(buf)
	w.Write([]string{"student", "number", "attempt", "counts_for", "points", "submitted", "time_from", "team", "source"})
	for _, s := range enrolledStudents(b.folder.Roster) {
		g := grades[s]
		if g == nil {
			g = &Grade{Verdict: verdict.Ungraded}
		}
		for i, a := range s.Attempts {
			worth := g.worth()
			if len(s.Attempts) > 1 {
				worth = b.worthOf(s, a)
			}
			team := ""
			if len(a.Team) > 1 {
				team = joinIDs(a.Team)
			}

			w.Write([]string{safeCell(s.ID), strconv.Itoa(i + 1), a.Label, safeCell(strings.Join(g.partsOf(a), " ")), worth,
				b.formatAttemptTime(g, a), safeCell(a.TimeSource()), safeCell(team), safeCell(describeOrigin(s, a).En)})
		}
	}

	w.Flush()
	return w.Error()
}

// worth returns g's cell in the column "points" of attempts.csv: the test points, or the verdict if no tests ran.
func (g *Grade) worth() string {
	if g.Verdict != verdict.Graded {
		return string(g.Verdict)
	}
	return formatNumber(g.Points)
}

// worthOf returns the worth of a single attempt. Most attempts don't count, and are scored only for this list.
func (b *GradeBook) worthOf(s *roster.Student, a *roster.Attempt) string {
	_, r := b.folder.entry(s, a)
	if r == nil {
		return string(verdict.Ungraded)
	}
	worth, _ := remember(&b.folder.store.cache.worths, b.stamps.settings+r.fileHash, func() (string, error) {
		return b.score(s, a).worth(), nil // never an error
	})
	return worth
}

// writeInputs writes inputs.csv, which has a row for each version of each input file.
func (b *GradeBook) writeInputs(buf *bytes.Buffer) error {
	w := csv.NewWriter(buf)
	w.Write([]string{"id", "file", "status", "passed", "submissions", "rows", "merged_from"})
	for _, file := range b.folder.log.Given() {
		rows := 0
		passed := ""
		for _, t := range file.Tables {
			rows = max(rows, len(t.Rows))
		}
		if hasReceivedTime(file) {
			passed = file.Received.Format(time.RFC3339)
		}
		w.Write([]string{file.ID(), safeCell(file.Source), string(file.Status), passed,
			strconv.Itoa(len(file.Attempts)), strconv.Itoa(rows), safeCell(file.From)})
	}
	w.Flush()
	return w.Error()
}
