package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/report"
)

// withCauses returns a result with a part for each number. Its only test fails with a cause in that line, or
// without a cause for 0.
func withCauses(lines ...int) *grader.Result {
	res := sample()
	part := res.Parts[1]
	test := part.Tests[1]
	res.Parts = nil
	for i, n := range lines {
		test.Part, test.Failure = fmt.Sprint("part", i), new(*test.Failure)
		if test.Failure.Cause = nil; n > 0 {
			line := diagnosis.Line{File: "raft/a.go", Line: n, Text: "rf.commit = n \x1b[2J"}
			test.Failure.Cause = &grader.Cause{
				Title: i18n.Verbatim("First wrong step"), What: i18n.Verbatim(strings.Repeat("It commits. ", 10)),
				Lines: slices.Repeat([]diagnosis.Line{line}, 3), Prints: []string{"a", "b", "c"},
			}
		}
		part.Name, part.Tests = test.Part, []grader.TestResult{test}
		res.Parts = append(res.Parts, part)
	}
	return res
}

func TestDefaultReportFitsOnAScreen(t *testing.T) {
	for _, res := range []*grader.Result{sample(), withCauses(0, 0), withCauses(1, 2, 3, 4, 5)} {
		for _, lang := range []string{"en", "zh"} {
			out := string(show(report.Options{Lang: lang, Hints: 2}, res))
			if n := strings.Count(out, "\n"); n > 35 || strings.Contains(out, "\x1b") {
				t.Errorf("want at most 35 lines of plain text, got %d:\n%s", n, out)
			}
		}
	}
}

func TestFailuresAreGroupedByCause(t *testing.T) {
	out := string(show(report.Options{}, withCauses(7, 8, 7, 0, 8)))
	first, others, _ := strings.Cut(out, "Other failures\n")
	others, _, _ = strings.Cut(others, "\n\n")
	if !strings.Contains(first, "raft/a.go:7  rf.commit = n") || !strings.HasPrefix(others, "    raft/a.go:8  It commits.") || strings.Contains(others, "\n") {
		t.Errorf("want line 7 in full, and one line about line 8:\n%s", out)
	}
}
