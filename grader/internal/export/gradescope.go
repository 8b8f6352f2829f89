package export

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
)

// ErrUngraded means that a submission was not graded, so there is no score to report. If no results file is written,
// Gradescope reports a failed autograder and leaves the score open.
var ErrUngraded = errors.New("not graded: there is no score to write")

// The structure of Gradescope's results.json.
type (
	gradescope struct {
		Score            float64           `json:"score"`
		Output           string            `json:"output"`
		OutputFormat     string            `json:"output_format"`
		TestOutputFormat string            `json:"test_output_format"`
		TestNameFormat   string            `json:"test_name_format"`
		Visibility       string            `json:"visibility"`
		StdoutVisibility string            `json:"stdout_visibility"`
		ExtraData        map[string]string `json:"extra_data"`
		Tests            []gradescopeTest  `json:"tests"`
	}
	gradescopeTest struct {
		Score      float64  `json:"score"`
		MaxScore   float64  `json:"max_score"`
		Status     string   `json:"status"`
		Name       string   `json:"name"`
		Number     string   `json:"number"`
		Output     string   `json:"output"`
		Tags       []string `json:"tags"`
		Visibility string   `json:"visibility"`
	}
)

// WriteGradescope writes one submission's results as Gradescope's results.json. Tests are numbered by part, as in 2.1.
// The score includes the late penalty. Hidden tests are marked so that Gradescope reveals them when the instructor
// publishes the grades. If the submission was not graded, WriteGradescope writes nothing and returns [ErrUngraded].
func WriteGradescope(w io.Writer, s *Sheet) error {
	if s.State == Ungraded {
		return ErrUngraded
	}

	g := gradescope{
		Score:            s.Final,
		Output:           safeBlock(s.heading() + s.extraTestAdvice() + strings.TrimRight("\n"+s.formatRaces(), "\n")),
		OutputFormat:     "text",
		TestOutputFormat: "text",
		TestNameFormat:   "text",
		Visibility:       "visible",
		StdoutVisibility: "hidden",
		ExtraData:        map[string]string{},
		Tests:            []gradescopeTest{},
	}
	for _, f := range s.Facts {
		g.ExtraData[safeLine(f.Name)] = safeLine(f.Value)
	}

	selected := s.selectAdvice()
	part := ""
	partNumber, testNumber := 0, 0
	for n := range s.Tests {
		t := &s.Tests[n]
		if t.Part != part {
			part = t.Part
			partNumber++
			testNumber = 0
		}
		testNumber++

		x := gradescopeTest{
			Score:      t.Points,
			MaxScore:   t.Max,
			Status:     "failed",
			Name:       safeLine(t.ID() + ": " + t.Title),
			Number:     fmt.Sprintf("%d.%d", partNumber, testNumber),
			Output:     safeBlock(t.Story),
			Tags:       []string{safeLine(t.Part)},
			Visibility: "visible",
		}
		switch {
		case t.Status == grader.Passed:
			x.Status = "passed"
			remarks := strings.Join(s.gradescopeAdvice(t, selected[n]), "\n")
			x.Output = strings.TrimSpace(safeBlock(s.tr("ok", "通过") + "\n" + remarks))
		case t.Story == "":
			x.Output = safeLine(s.Verdict)
		}
		if t.Hidden && s.Secret {
			// After the due date would be too early, because a classmate may get an extension once this result is written.
			x.Visibility = "after_published"
		}
		g.Tests = append(g.Tests, x)
	}

	return writeJSON(w, &g)
}

// gradescopeAdvice returns the remarks in the output of the passing test t. The parameter `selected` is the
// advice that s.selectAdvice chose for t.
func (s *Sheet) gradescopeAdvice(t *Test, selected []string) []string {
	switch {
	case t.Hidden && s.Secret:
		return t.Advice // Gradescope withholds the whole test
	case t.sameMistakeAs != "":
		return append(slices.Clip(selected), view.SameMistake(t.sameMistakeAs).In(s.Lang))
	}
	return selected
}

// heading returns the text above the individual tests. Its first line is the score or the verdict, and the other lines
// explain it.
func (s *Sheet) heading() string {
	out := s.Verdict
	hidden := s.countHidden()

	switch {
	case s.State == Graded && hidden > 0:
		// Show no points, because the total would reveal the results of the hidden tests.
		passed := s.count(func(t *Test) bool { return !t.Hidden && t.Status == grader.Passed })
		out = s.tr("%d of %d visible tests passed. %s", "%[2]d 项可见的测试中通过了 %[1]d 项。%[3]s",
			passed, len(s.Tests)-hidden, s.describeHidden(hidden))
		out = strings.TrimSpace(out + "\n" + s.Tally)
		if s.hasUnlistedBuildError() {
			out += "\n\n" + s.Why
		}
		return out
	case s.LateDays > 0:
		out = s.formatScore() +
			" (" + LateDeduction(s.Points, s.LateDays).In(s.Lang) + ")"
	case s.State == Graded:
		if n := s.Passed(); n == len(s.Tests) && s.hasUnlistedBuildError() {
			out = s.formatScore()
		} else if n == len(s.Tests) {
			out = s.tr("All %d tests passed: %s of %s points",
				"%d 项测试全部通过：%s 分，满分 %s", n, formatPoints(s.Final), formatPoints(s.Max))
		} else {
			out = s.tr("%d of %d tests failed: %s of %s points", "%[2]d 项测试中 %[1]d 项失败：%[3]s 分，满分 %[4]s",
				len(s.Tests)-n, len(s.Tests), formatPoints(s.Final), formatPoints(s.Max))
		}
	}

	out = strings.Join(append([]string{out}, s.Steps...), "\n")
	if s.Tally != "" {
		out += "\n" + s.Tally
	}
	if s.Why != "" {
		out += "\n\n" + s.Why
	}
	return out
}

// extraTestAdvice returns a paragraph about failed tests that cost no points because MIT's lab doesn't have them. It
// returns "" if there are none.
func (s *Sheet) extraTestAdvice() string {
	if len(s.Further) == 0 {
		return ""
	}
	return "\n\n" + extraHeading.In(s.Lang) + "\n" + strings.Join(s.Further, "\n")
}

// countHidden returns how many tests students can't see yet.
func (s *Sheet) countHidden() int {
	return s.count(func(t *Test) bool { return t.Hidden && s.Secret })
}
