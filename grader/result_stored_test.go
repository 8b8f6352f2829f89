package grader_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
)

// A stored result may have neither the kinds of waits nor their marks. A page would then show every ordinary wait.
func TestIdleWaitsOfAStoredResultAreMarked(t *testing.T) {
	res, _, err := grader.ParseSubmission([]byte(`{"format": 2, "parts": [{"tests": [{"failure": {"activity": [{"waits": [
		{"count": 1, "function": "ticker", "state": {"en": "sleeps"}},
		{"count": 1, "function": "applier", "state": {"en": "sends on a nil channel"}}
	]}]}}]}]}`))
	if err != nil {
		t.Fatal(err)
	}

	idle := make(map[string]bool)
	for _, w := range res.Parts[0].Tests[0].Failure.Activity[0].Waits {
		idle[w.Function] = w.Idle
	}
	if diff := cmp.Diff(map[string]bool{"ticker": true, "applier": false}, idle); diff != "" {
		t.Errorf("idle waits (-want +got):\n%s", diff)
	}
}
