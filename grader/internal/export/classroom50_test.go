package export

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
)

var classroom50Env = map[string]string{
	"CLASSROOM": "cs101", "ASSIGNMENT": "raft", "USERNAME": "ada", "SUBMISSION_TAG": "submit/20261001T194000Z-4f2a91c",
	"COMMIT_URL": "https://github.com/o/r/commit/4f2a91c", "RELEASE_URL": "https://github.com/o/r/releases/tag/x",
}

func getClassroom50Env(name string) string { return classroom50Env[name] }

// checkClassroom50 checks the output for s against the format classroom50/result/v1, including the requirements that
// its JSON schema can't express.
func checkClassroom50(s *Sheet) error {
	var b bytes.Buffer
	err := WriteClassroom50(&b, s, getClassroom50Env, time.Date(2026, 10, 1, 21, 40, 0, 0, time.FixedZone("", 7200)))
	if s.State == Ungraded {
		if !errors.Is(err, ErrUngraded) || b.Len() > 0 {
			return fmt.Errorf("classroom50: %v, %s", err, b.String())
		}
		return nil
	}
	if err != nil {
		return err
	}

	var r struct {
		Schema, Datetime string
		Type             string `json:"assignment_type"`
		Review           string
		Score            uint
		MaxScore         uint `json:"max-score"`
		Tests            []struct {
			Name     string `json:"test-name"`
			Passed   *bool
			Score    uint
			MaxScore uint `json:"max-score"`
		}
	}
	if err := json.Unmarshal(b.Bytes(), &r); err != nil { // also fails if a score is not an integer
		return fmt.Errorf("classroom50: %w\n%.500s", err, b.String())
	}

	if r.Schema != "classroom50/result/v1" || r.Datetime != "2026-10-01T19:40:00Z" || r.Type != "individual" || r.Review != classroom50Env["COMMIT_URL"] {
		return fmt.Errorf("classroom50: %.500s", b.String())
	}
	if float64(r.Score) != math.Round(s.Final) || float64(r.MaxScore) != s.Max || len(r.Tests) != len(s.Tests) {
		return fmt.Errorf("classroom50: %d of %d points, %d tests", r.Score, r.MaxScore, len(r.Tests))
	}
	for _, t := range r.Tests {
		if t.Name == "" || t.Passed == nil || t.Score > t.MaxScore {
			return fmt.Errorf("classroom50: %+v", t)
		}
	}
	return nil
}

func TestClassroom50Scores(t *testing.T) {
	s := &Sheet{Lang: "en", Points: 2.5, Final: 2.5, Max: 5}
	for i := range 10 { // ten tests worth half a point each
		x := Test{Part: "p", Name: fmt.Sprint(i), Status: grader.Passed, Points: 0.5, Max: 0.5}
		if i >= 5 {
			x.Status = grader.Failed
			x.Points = 0
		}
		s.Tests = append(s.Tests, x)
	}

	var b bytes.Buffer
	if err := WriteClassroom50(&b, s, getClassroom50Env, time.Time{}); err != nil {
		t.Fatal(err)
	}
	// The format allows only integer scores, so 2.5 points become 3.
	if !regexp.MustCompile(`"score": 3,\s+"max-score": 5,\s+"tests"`).Match(b.Bytes()) {
		t.Error(b.String())
	}

	err := WriteClassroom50(&b, s, func(string) string { return "" }, time.Time{})
	if err == nil || !strings.Contains(err.Error(), "CLASSROOM is not set") {
		t.Error(err)
	}
}
