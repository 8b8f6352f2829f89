package acceptance

// This file measures what the reports of single bugs leave on the last screen of a terminal.

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

const screenRows, screenColumns = 24, 80

var (
	// quoteHeading matches the row above quoted code, such as "raft/raft.go:42, in Start".
	quoteHeading = regexp.MustCompile(`^\s*(\S+\.go):\d+`)
	// quotedRow matches the gutter of a quoted line, such as "▶  42 │".
	quotedRow = regexp.MustCompile(`^[\s▶✗]*(\d+) │`)
)

// lastScreen returns the rows of the short report that stay above the shell's prompt, and the lines of the program that
// they quote.
func (f fixture) lastScreen(t *testing.T, failed *grader.TestResult) (text string, quoted []grader.SourceLine) {
	// The report of a single test would be a detailed one.
	tests := []grader.TestResult{{Part: failed.Part, Name: "other", Status: grader.Passed}, *failed}
	res := &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{{Name: failed.Part, Tests: tests}}}
	files := f.files(t)
	var out strings.Builder
	report.New(&out, report.Options{
		Width: screenColumns, Hints: 1, Code: files, Ending: &report.Ending{Out: &out, Rows: screenRows},
	}).Result(res)

	rows := slices.Collect(strings.Lines(out.String()))
	first := max(0, len(rows)-(screenRows-1))
	file := ""
	for i, row := range rows {
		if m := quoteHeading.FindStringSubmatch(row); m != nil {
			file = m[1]
		}
		if m := quotedRow.FindStringSubmatch(row); m != nil && i >= first {
			line, _ := strconv.Atoi(m[1])
			if _, err := fs.Stat(files, file); err == nil {
				quoted = append(quoted, grader.SourceLine{File: file, Line: line})
			}
		}
	}
	return strings.Join(rows[first:], ""), quoted
}

// screenStats counts the reports of single bugs that fail a test.
type screenStats struct {
	reports atomic.Int64
	shown   atomic.Int64 // the faulty function is on the last screen
	lists   atomic.Int64 // the report has a further row
	strays  atomic.Int64 // a further row marks code away from the planted bug
}

// newScreenStats returns statistics that are printed when the test ends. At most 1 report in 20 may have a further row
// that marks correct code. That limit doesn't apply to the fixed sample, or to a few chosen bugs.
func newScreenStats(t *testing.T, isSample bool) *screenStats {
	const fewestToJudge = 100
	s := new(screenStats)
	t.Cleanup(func() {
		all, strays := s.reports.Load(), s.strays.Load()
		if all == 0 {
			return
		}
		fmt.Printf("the faulty function is on the last screen for %d of %d single bugs\n", s.shown.Load(), all)
		fmt.Printf("%d of them get a further row, and for %d it marks code away from the bug\n", s.lists.Load(), strays)
		if !isSample && all >= fewestToJudge && 20*strays > all {
			t.Errorf("%d of %d reports have a further row that marks correct code, expected at most 1 in 20", strays, all)
		}
	})
	return s
}

// add counts the explained failure of a program, if it has a single bug whose lines are known.
func (s *screenStats) add(t *testing.T, f fixture, found *grader.TestResult) {
	if f.base == nil || f.pair != nil || found == nil || found.Failure == nil {
		return
	}
	s.reports.Add(1)
	if _, quoted := f.lastScreen(t, found); f.quotesFaultyFunction(t, quoted) {
		s.shown.Add(1)
	}

	also := found.Failure.Also
	if also != nil {
		s.lists.Add(1)
	}
	isStray := func(c grader.Cause) bool { return c.Place != nil && !f.isNearBug(t, c.Place.File, c.Place.Line) }
	if i := slices.IndexFunc(also, isStray); i >= 0 {
		s.strays.Add(1)
		fmt.Printf("%s: a further row marks %v: %s\n", f.name, also[i].Place, also[i].What.En)
	}
}
