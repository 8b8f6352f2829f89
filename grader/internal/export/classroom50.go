package export

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/raftlab/raftlab/grader"
)

// The structure of result.json in Classroom 50, an autograding service.
type (
	classroom50 struct {
		Schema     string            `json:"schema"`
		Classroom  string            `json:"classroom"`
		Assignment string            `json:"assignment"`
		Type       string            `json:"assignment_type"`
		Owner      string            `json:"owner"`
		Submission string            `json:"submission"`
		Commit     string            `json:"commit"`
		Release    string            `json:"release"`
		Review     string            `json:"review"`
		Datetime   string            `json:"datetime"`
		Score      int               `json:"score"`
		MaxScore   int               `json:"max-score"`
		Tests      []classroom50Test `json:"tests"`
	}
	classroom50Test struct {
		Name     string `json:"test-name"`
		Passed   bool   `json:"passed"`
		Score    int    `json:"score"`
		MaxScore int    `json:"max-score"`
		Output   string `json:"output,omitempty"`
	}
)

// WriteClassroom50 writes one student's results as the result.json of Classroom 50. Classroom 50's runner passes the
// student and the assignment in environment variables, which the function getenv looks up. The parameter `committed`
// is the time of the graded commit. If the submission was not graded, WriteClassroom50 writes nothing and returns
// [ErrUngraded], so that the runner reports an error.
//
// Classroom 50 accepts only whole numbers. The score is s.Final, rounded. The tests' scores are only for display, and
// needn't add up to it. Each test's maximum is rounded up or down to preserve the sum, so three tests worth 3.33 points
// become 3, 4 and 3. A passing test gets its maximum, and the points of other tests are rounded down.
func WriteClassroom50(w io.Writer, s *Sheet, getenv func(string) string, committed time.Time) error {
	if s.State == Ungraded {
		return ErrUngraded
	}

	s = s.Redacted()
	c := classroom50{Schema: "classroom50/result/v1", Score: int(math.Round(s.Final)), MaxScore: int(math.Round(s.Max)),
		Datetime: committed.UTC().Format("2006-01-02T15:04:05Z"), Tests: []classroom50Test{}}
	for _, v := range []struct {
		name  string
		field *string
	}{
		{"CLASSROOM", &c.Classroom}, {"ASSIGNMENT", &c.Assignment}, {"USERNAME", &c.Owner},
		{"SUBMISSION_TAG", &c.Submission}, {"COMMIT_URL", &c.Commit}, {"RELEASE_URL", &c.Release},
	} {
		*v.field = getenv(v.name)
		if *v.field == "" {
			return fmt.Errorf("%s is not set. Run this in an autograder of Classroom 50", v.name)
		}
	}

	c.Review = cmp.Or(getenv("REVIEW_URL"), c.Commit)
	c.Type = cmp.Or(getenv("MODE"), "individual")

	sum, roundedSum := 0.0, 0 // of the tests' maximums so far
	owed := 0.0               // points of failed tests that no score includes yet, because scores are whole numbers
	for i := range s.Tests {
		t := &s.Tests[i]
		sum += t.Max
		x := classroom50Test{Name: safeLine(t.ID()), Passed: t.Status == grader.Passed,
			MaxScore: int(math.Round(sum)) - roundedSum, Output: safeBlock(t.Story)}
		if x.Passed {
			x.Score = x.MaxScore
			x.Output = ""
		} else {
			owed += t.Points
			x.Score = min(int(owed), x.MaxScore)
			owed -= float64(x.Score)
		}
		if i == 0 && s.Why != "" {
			x.Output = safeBlock(s.Why)
		}

		roundedSum += x.MaxScore
		c.Tests = append(c.Tests, x)
	}

	return writeJSON(w, &c)
}
