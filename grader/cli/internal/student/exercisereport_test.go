package student

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
)

// If a test of the whole Raft lab (an exam) fails without a known cause, the report must list the exercises that can
// violate the failed property. It must omit exercises that the learner hasn't reached.
func TestFailedExamNamesTheStepsOfItsProperty(t *testing.T) {
	r := exerciseReport{c: &Commands{Session: &session.Session{}}, files: steps.Folder(24, "en"), exercise: steps.All()[23], hintLevel: 1}
	failure := &grader.Failure{Violation: grader.Violation{Property: "Apply Order"}}
	r.blameExam(&grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{{Part: "agreement", Failure: failure}}}}})

	var b strings.Builder
	r.writeUnsolved(&b)

	for _, want := range []string{"- Step 16: Never wait", "- Step 22: ", "The task of step 16", "Hint: "} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("no %q in:\n%s", want, &b)
		}
	}
	if strings.Contains(b.String(), "Step 26") {
		t.Errorf("a later step is named:\n%s", &b)
	}
}
