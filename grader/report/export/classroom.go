package export

import (
	"bytes"
	"encoding/base64"
	"io"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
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

// WriteClassroom writes one student's results as JSON for GitHub Classroom's autograding reporter. Each test is worth
// one point, because some versions of the reporter count passed tests and others add up scores. Hidden tests count but
// show no details.
func WriteClassroom(w io.Writer, s *Sheet) error {
	c := classroom{Version: 1, Status: "pass", MaxScore: len(s.Tests), Tests: []classroomTest{}}
	if s.State != Graded {
		c.Status = "error"
	} else if s.hasUnlistedBuildError() {
		c.Status = "fail"
	}

	hidden := 0
	for i := range s.Tests {
		t := &s.Tests[i]
		x := classroomTest{
			Name:     safeLine(t.ID()),
			Status:   "fail",
			Message:  safeBlock(t.Story),
			Filename: safeLine(t.File),
			LineNo:   t.Line,
			Duration: t.Virtual.Milliseconds(),
			TestCode: safeLine("grade --run " + t.ID()),
		}
		switch {
		case t.Status == grader.Passed:
			x.Status = "pass"
			x.Score = 1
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
			hidden++
			x.Name = s.tr("hidden test %d", "隐藏的测试 %d", hidden)
			x.Message = ""
			x.TestCode = ""
			x.Filename = ""
			x.LineNo = 0
			x.Duration = 0
		}
		c.Tests = append(c.Tests, x)
	}

	return writeJSON(w, &c)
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
