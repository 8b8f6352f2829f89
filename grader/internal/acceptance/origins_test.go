package acceptance

// This file tests how a report traces a wrong value back to the source line that produced it.

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// briefFailure grades a buggy program with one of the lab's tests, which must fail. It returns the short form of the
// report. The callers pass the report to checkText, where a pattern that starts with "!" must not match.
func briefFailure(t *testing.T, program, lab, test string) string {
	t.Helper()
	return briefText(explainedFailure(t, program, lab, test))
}

// explainedFailure grades a buggy program with one of the lab's tests, which must fail, and searches for the cause.
func explainedFailure(t *testing.T, program, lab, test string) *grader.TestResult {
	t.Helper()
	return explainedFailureOf(t, programNamed(t, program), lab, test)
}

// explainedFailureOf is like explainedFailure, for a program without a name.
func explainedFailureOf(t *testing.T, files fs.FS, lab, test string) *grader.TestResult {
	t.Helper()
	p := setup{Dir: ".", Files: files, Lab: labNamed(t, lab).Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + test + "$"), FailFast: true}))
	if failed == nil {
		t.Fatalf("the program passes %s", test)
	}
	findCauses(t, p, *failed)
	return failed
}

func briefText(failed *grader.TestResult) string {
	var text strings.Builder
	report.New(&text, report.Options{}).Brief(failed)
	return text.String()
}

// This server's heartbeats omit PrevLogTerm. The report must not blame the line that sets the field in other requests.
func TestOriginOfAFieldIsNotAnotherRequest(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "heartbeat-lacks-previous-term", "raft", "agreement/basic"),
		`with PrevLogTerm 0`, `beat, .* sends AppendEntries`, `!sets PrevLogTerm`)
}

// This service reads a value before it waits for Raft. The report must point at that read.
func TestOriginOfAnAnswerEndsAtItsRead(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "kv-reads-before-waiting", "kv", "(service|faults)/.*"),
		`History of key.* early := \S+`, `!Before the check fails`)
}
