package export

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

// sheetWithMistakes returns a sheet with three passing tests that each break the rules "vote" and "log", and a last
// test that fails after it breaks the rule "vote".
func sheetWithMistakes(lang string) *Sheet {
	vote := grader.WrongStep{Rule: "vote", What: i18n.Verbatim("Unsaved vote.")}
	log := grader.WrongStep{Rule: "log", What: i18n.Verbatim("Unsaved log.")}
	var tests []grader.TestResult
	for _, name := range []string{"a", "b", "c"} {
		tests = append(tests, grader.TestResult{Part: "p", Name: name, Status: grader.Passed,
			Runs: []grader.RunResult{{Status: grader.Passed, WrongSteps: []grader.WrongStep{vote, log}}}})
	}
	tests = append(tests, grader.TestResult{Part: "p", Name: "crash", Status: grader.Failed,
		Failure: &grader.Failure{Violation: grader.Violation{Message: i18n.Verbatim("two leaders")}},
		Runs:    []grader.RunResult{{Status: grader.Failed, WrongSteps: []grader.WrongStep{vote}}}})
	res := &grader.Result{Status: grader.Failed, Parts: []grader.PartResult{{Name: "p", Tests: tests}}}
	return Of(res, report.Options{Lang: lang})
}

func markdownAndGradescope(t *testing.T, s *Sheet) (markdown, gradescope string) {
	t.Helper()
	var m, g strings.Builder
	if err := WriteMarkdown(&m, s); err != nil {
		t.Fatal(err)
	}
	if err := WriteGradescope(&g, s); err != nil {
		t.Fatal(err)
	}
	return m.String(), g.String()
}

func TestAdviceFollowsFailuresAndAppearsOnce(t *testing.T) {
	markdown, gradescope := markdownAndGradescope(t, sheetWithMistakes("en"))
	for _, out := range []string{markdown, gradescope} {
		if strings.Count(out, "Unsaved log.") != 1 || strings.Contains(out, "Unsaved vote. That") {
			t.Errorf("want one remark on the log, and none on the vote, which caused the failure:\n%s", out)
		}
	}
	if _, rest, _ := strings.Cut(markdown, "two leaders"); !strings.Contains(rest, "- p/a: Unsaved log.") {
		t.Errorf("want the advice after the failure:\n%s", markdown)
	}
}

// If a hidden test could suppress a remark, the missing remark would reveal that test's mistake.
func TestHiddenTestsDoNotAffectAdvice(t *testing.T) {
	s := sheetWithMistakes("en")
	s.Secret = true
	s.Tests[0].Hidden = true
	s.Tests[3].Hidden = true
	out, _ := markdownAndGradescope(t, s)
	if !strings.Contains(out, "p/b: Unsaved vote.") || !strings.Contains(out, "p/b: Unsaved log.") || strings.Contains(out, "p/a") {
		t.Errorf("want both remarks for the first visible test:\n%s", out)
	}
}

func TestMarkdownExplainsHiddenTests(t *testing.T) {
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		lang   string
		hidden int
	}{{"en", 1}, {"en", 2}, {"zh", 1}} {
		s := sheetWithMistakes(c.lang)
		s.Secret = true
		for i := range c.hidden {
			s.Tests[i].Hidden = true
			s.Parts[0].Passed--
			s.Parts[0].Tests--
		}
		out, _ := markdownAndGradescope(t, s)
		g.Add(fmt.Sprint("hidden tests: ", c.hidden), out)
	}
}
