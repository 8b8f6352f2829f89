package grader_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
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

// IsProven reports whether a cause is an action that Raft forbids. It must decide by the Kind, and may use the
// title only if there is no Kind.
func TestWrongStepsAreRecognizedInAnyWording(t *testing.T) {
	for _, c := range []struct {
		kind, title string
		want        bool
	}{
		{"wrong", "The first mistake", true},
		{"stall", "First wrong step", false},
		{"", "First wrong step", true}, // earlier releases stored no Kind
		{"", "Where progress stops", false},
	} {
		var stored grader.Cause
		err := json.Unmarshal([]byte(`{"kind": "`+c.kind+`", "title": {"en": "`+c.title+`"}}`), &stored)
		if got := stored.IsProven(); err != nil || got != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestAStoredCauseGetsTheCurrentHeadingOfItsKind(t *testing.T) {
	for kind, want := range map[string]string{"wrong": "A rule is broken", "": "First wrong step"} {
		var c grader.Cause
		err := json.Unmarshal([]byte(`{"kind": "`+kind+`", "title": {"en": "First wrong step"}}`), &c)
		if err != nil || c.Title.En != want {
			t.Errorf("kind %q: got %q, %v", kind, c.Title.En, err)
		}
	}
}

func TestAStoredPanicIsMarkedOnlyAtAStatementThatCanPanic(t *testing.T) {
	for text, want := range map[string]bool{
		"x := log[i]": true, "return log[i]": true, "}": false, "return": false, "return a, b // done": false,
		"func (rf *Raft) deep() {": false,
	} {
		cause := &grader.Cause{Kind: grader.CauseStop, Lines: []grader.CauseLine{{File: "a.go", Line: 1, Text: text}}}
		test := grader.TestResult{Failure: &grader.Failure{
			Violation: grader.Violation{Property: string(check.NoPanic)}, Facts: grader.Facts{Code: "a.go:1"},
			Explanation: grader.Explanation{Cause: cause},
		}}
		test.Upgrade()
		if got := cause.Place != nil; got != want {
			t.Errorf("%q: has a place is %t, want %t", text, got, want)
		}
	}
}
