package instructor

import (
	"bytes"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestAnswersOfVerify(t *testing.T) {
	half, full := batch.Sum{Points: 5, Max: 10}, batch.Sum{Points: 10, Max: 10}
	other := []string{"Go: the record says go1.26.8, this is go1.27.5"}
	releases := &batch.Releases{Setup: []string{"export GOTOOLCHAIN=go1.26.8; go version"}, Command: "grade"}

	transcript := golden.NewTranscript(t)
	for _, c := range []struct {
		heading string
		v       batch.Verification
	}{
		{"the same releases", batch.Verification{Answer: batch.Identical, Same: true, Is: "5e1f", ComparedTexts: true}},
		{"an honest result after an upgrade", batch.Verification{
			Answer: batch.SameGrade, Same: true, Stored: half, Regraded: half, Other: other, Releases: releases}},
		{"an edited run", batch.Verification{Answer: batch.SameGrade, Stored: half, Regraded: half,
			Differences: []string{"one/leader, seed 1: trace hash: the record says 0, graded again it is 5e1f"}}},
		{"a forged pass, which must not be called harmless", batch.Verification{
			Answer: batch.AnotherGrade, Stored: full, Regraded: half, Other: other, Releases: releases,
			ChangedTests: []batch.ChangedTest{{Name: "one/last", Was: grader.Passed, Is: grader.Failed}},
			Differences: []string{
				"one/last: status: the record says passed, graded again it is failed",
				"one/last: points: the record says 5, graded again it is 0"}}},
		{"an escaped cap, from a release that nobody can install", batch.Verification{
			Answer: batch.AnotherGrade, Stored: half, Regraded: half, Releases: &batch.Releases{},
			Other:       []string{"grader: the record says devel, this is v0.16.0"},
			Differences: []string{"one/last: violates safety: the record says false, graded again it is true"}}},
	} {
		var out bytes.Buffer
		(&Commands{&session.Session{Stdout: &out, Lang: "en"}}).printVerification(&c.v, "batch verify result.json")
		(&Commands{&session.Session{Stdout: &out, Lang: "zh"}}).printVerification(&c.v, "batch verify result.json")
		transcript.Add(c.heading, out.String())
	}
}
