package view

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestNoFieldOfAnExplanationKeepsItsLine(t *testing.T) {
	const file = "raft/secret.go"
	hint, note := i18n.Verbatim("See "+file+":1"), i18n.Verbatim("It waits at "+file+":2")
	place := &grader.Place{File: file}
	cause := grader.Cause{
		What: i18n.Verbatim("It errs."), Place: place, Omission: &grader.Omission{File: file}, Lost: file,
		Encoding: new(grader.Encoding), Lines: []grader.CauseLine{{File: file}}, Stack: file,
		Paths: []grader.Path{{Lines: []grader.SourceLine{{File: file}}}},
	}
	test := &grader.TestResult{
		Runs: []grader.RunResult{{Causes: []grader.Cause{cause}, Harmless: []grader.HarmlessViolation{{Cause: &cause}}}},
		Failure: &grader.Failure{
			Facts: grader.Facts{KeyHistory: &grader.KeyHistory{Place: place}},
			Explanation: grader.Explanation{
				Cause: &cause, Also: []grader.Cause{cause}, Steps: []grader.TimelineEvent{{Code: file}},
				Hints: []i18n.Text{hint}, Evidence: []i18n.Text{note}, EvidenceWithLines: []i18n.Text{hint, note},
			},
		},
	}

	b, err := json.Marshal(WithoutLines(test))
	got := string(b)
	if err != nil || strings.Contains(got, file) || strings.Contains(got, "encoding") {
		t.Errorf("got %s, %v; want neither the file nor the table", got, err)
	}
	if strings.Count(got, "It errs.") != 4 || test.Failure.Cause.Place == nil || test.Failure.Also[0].Place == nil {
		t.Errorf("got %s; want both sentences in both languages, and an unchanged original", got)
	}
}
