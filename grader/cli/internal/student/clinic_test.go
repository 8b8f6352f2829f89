package student

import (
	"io"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestClinicProgressDoesNotAnswerTheFirstQuestion(t *testing.T) {
	var terminal strings.Builder
	run := report.New(io.Discard, report.Options{Width: 100}).Start(&terminal, true)
	failed := &grader.TestResult{Failure: &grader.Failure{
		Violation: grader.Violation{Message: i18n.Verbatim("term 2 has two leaders")},
	}}
	clinicOptions(run).Progress(grader.Progress{Stage: grader.StageTest, Done: 1, Total: 1, Failed: failed})
	run.Stop()

	if got := terminal.String(); !strings.Contains(got, "1/1") || strings.Contains(got, "two leaders") {
		t.Errorf("the terminal shows %q, expected the progress without the failure", got)
	}
}
