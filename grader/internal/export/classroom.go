package export

import (
	"bytes"
	"encoding/base64"
	"io"
	"math"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/shell"
)

// The JSON that GitHub Classroom's autograding reporter reads.
type (
	classroom struct {
		Version  int             `json:"version"`
		Status   string          `json:"status"` // "pass", "fail" or "error"
		MaxScore int             `json:"max_score"`
		Tests    []classroomTest `json:"tests"`
	}
	classroomTest struct {
		Name     string `json:"name"`
		Status   string `json:"status"`
		Score    int    `json:"score"`
		Message  string `json:"message"`
		TestCode string `json:"test_code"`
		Filename string `json:"filename"`
		LineNo   int    `json:"line_no"`
		Duration int64  `json:"duration"` // ms of virtual time
	}
)

// WriteClassroom writes one student's results as JSON for GitHub Classroom's autograding reporter. The reporter adds up
// the tests' scores, so they are whole numbers whose sum is s.Final, rounded. Hidden tests count but show no details.
func WriteClassroom(w io.Writer, s *Sheet) error {
	s = s.Redacted()
	c := classroom{Version: 1, Status: "pass", MaxScore: int(math.Round(s.Max)), Tests: []classroomTest{}}
	if s.State != Graded {
		c.Status = "error"
	} else if s.hasUnlistedBuildError() {
		c.Status = "fail"
	}

	scores := s.sharesOfTotal()
	for i := range s.Tests {
		t := &s.Tests[i]
		x := classroomTest{
			Name:     safeLine(t.ID()),
			Status:   "fail",
			Score:    scores[i],
			Message:  safeBlock(t.Story),
			Filename: safeLine(t.File),
			LineNo:   t.Line,
			Duration: t.Virtual.Milliseconds(),
			TestCode: safeLine("grade --run " + shell.Quote(t.ID())),
		}
		switch {
		case t.Status == grader.Passed:
			x.Status = "pass"
			x.Message = ""
		case s.State != Graded || t.Kind == check.Engine:
			x.Status = "error"
		}

		if x.Status == "fail" && c.Status == "pass" {
			c.Status = "fail"
		}
		if x.Status == "error" {
			c.Status = "error"
		}

		if i == 0 && s.Why != "" {
			x.Message = safeBlock(s.Why)
		}
		if t.Hidden && s.Secret {
			x.TestCode = ""
		}
		c.Tests = append(c.Tests, x)
	}

	return writeJSON(w, &c)
}

// sharesOfTotal divides s.Final, rounded to a whole number, among the tests in proportion to their points.
func (s *Sheet) sharesOfTotal() []int {
	sum := 0.0
	for _, t := range s.Tests {
		sum += t.Points
	}

	// Round the running total instead of each share, so that the rounding errors don't add up.
	shares := make([]int, len(s.Tests))
	earned, given := 0.0, 0
	for i, t := range s.Tests {
		earned += t.Points
		due := 0.0
		switch {
		case earned > 0:
			due = s.Final * (earned / sum)
		case i == len(s.Tests)-1: // the instructor may give points although no test earned any
			due = s.Final
		}
		shares[i] = int(math.Round(due)) - given
		given += shares[i]
	}
	return shares
}

// ClassroomOutput returns the line to append to the file $GITHUB_OUTPUT. It passes the result to the workflow step
// that runs GitHub Classroom's reporter.
func ClassroomOutput(s *Sheet) string {
	var b bytes.Buffer
	if err := WriteClassroom(&b, s); err != nil {
		panic(err) // unreachable: neither the encoding nor a write to a buffer can fail
	}
	return "result=" + base64.StdEncoding.EncodeToString(b.Bytes()) + "\n"
}
