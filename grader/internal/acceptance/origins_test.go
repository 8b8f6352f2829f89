package acceptance

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// briefFailure returns the short report of a test that a program fails.
func briefFailure(t *testing.T, program, lab, test string) string {
	t.Helper()
	p := setup{Dir: ".", Files: programNamed(t, program), Lab: labNamed(t, lab).Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + test + "$"), FailFast: true}))
	if failed == nil {
		t.Fatalf("%s passes %s", program, test)
	}
	findCauses(t, p, *failed)

	var text strings.Builder
	report.New(&text, report.Options{}).Brief(failed)
	return text.String()
}

func TestOriginOfAFieldIsNotAnotherRequest(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "heartbeat-lacks-previous-term", "raft", "agreement/basic"),
		`with PrevLogTerm 0`, `beat, .* sends the request`, `!sets PrevLogTerm`)
}

func TestOriginOfAnAnswerEndsAtItsRead(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "kv-reads-before-waiting", "kv", "(service|faults)/.*"),
		`Where the answer comes from, at \S+ s \S+ early := \S+ // reads data`, `!sends on a channel`)
}
