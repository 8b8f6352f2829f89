package explain

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
)

func TestBatchSuggestsTheReferenceRaft(t *testing.T) {
	for _, c := range []struct {
		name    string
		raft    grader.Raft
		servers int
		code    string
		notes   int
	}{
		{"the student's Raft", "", 3, "kv/server.go:7", 1},
		{"no quoted code", "", 3, "", 0},
		{"the reference Raft", grader.ReferenceRaft, 3, "kv/server.go:7", 0},
		{"no Raft", "", 1, "kv/server.go:7", 0},
	} {
		f := &grader.Failure{
			Violation: grader.Violation{Property: string(check.NoPanic), Servers: c.servers},
			Facts:     grader.Facts{Code: c.code},
		}
		res := Alone(&grader.TestResult{Failure: f})
		res.Raft = c.raft
		suggestComparison(&grader.Lab{Lab: new(script.Lab)}, res)
		if len(f.KeyEvidence) != c.notes {
			t.Errorf("%s: got %v, want %d notes", c.name, f.KeyEvidence, c.notes)
		}
	}
}

func TestRaftIsNamedOnlyWithEvidence(t *testing.T) {
	panics := string(check.NoPanic)
	for _, c := range []struct {
		name    string
		failure grader.Failure
		want    bool
	}{
		{"Raft delivers nothing", grader.Failure{
			Explanation: grader.Explanation{Cause: &grader.Cause{Rule: "raft-silent"}},
		}, true},
		{"Raft delivers other commands", grader.Failure{
			Explanation: grader.Explanation{Cause: &grader.Cause{Rule: "commands-differ"}},
		}, true},
		{"a panic in Raft", grader.Failure{
			Violation: grader.Violation{Property: panics},
			Facts:     grader.Facts{Code: "src/raft1/log.go:7"},
		}, true},
		{"a panic in the service", grader.Failure{
			Violation: grader.Violation{Property: panics},
			Facts:     grader.Facts{Code: "src/kvraft1/server.go:7"},
		}, false},
		{"a stall in Raft", grader.Failure{
			Violation: grader.Violation{Property: string(check.ClientProgress)},
			Facts:     grader.Facts{Code: "src/raft1/log.go:7"},
		}, true},
		{"a busy service, stopped in Raft", grader.Failure{
			Violation: grader.Violation{Property: string(check.Work)},
			Facts:     grader.Facts{Code: "src/raft1/log.go:7"},
		}, false},
		{"a handler's mistake", grader.Failure{
			Explanation: grader.Explanation{Cause: &grader.Cause{Rule: "not-awaited"}},
		}, false},
		{"a stall without a cause", grader.Failure{Violation: grader.Violation{Property: string(check.ClientProgress)}}, false},
	} {
		result := &grader.TestResult{Failure: &c.failure}
		if got := !notePassOnReference(result, 3).Text.IsZero(); got != c.want {
			t.Errorf("%s: a pass on the reference Raft gets a note is %t, want %t", c.name, got, c.want)
		}
		if advice := comparisonAdvice(result).En; strings.Contains(advice, "your Raft") != c.want {
			t.Errorf("%s: got %q, want that it names Raft is %t", c.name, advice, c.want)
		}
	}
}

func TestOnlyTheSameFailureOnTheReferenceRaftPointsToTheService(t *testing.T) {
	slow := grader.Failure{Violation: grader.Violation{Property: string(check.ClientProgress)}}
	stuck := grader.Failure{
		Violation: grader.Violation{Property: string(check.ClientProgress)},
		Facts:     grader.Facts{StuckOperation: 1},
	}
	for onReference, want := range map[*grader.Failure]bool{&slow: true, &stuck: false} {
		note := noteFailureOnReference(&grader.TestResult{Failure: new(slow)}, onReference, false)
		if got := !note.Text.IsZero(); got != want {
			t.Errorf("stuck operation %d: there is a note is %t, want %t", onReference.StuckOperation, got, want)
		}
	}
}

func TestAFailureOfALockOnTheReferenceRaftPointsToTheLock(t *testing.T) {
	f := &grader.Failure{Violation: grader.Violation{Property: string(check.MutualExclusion)}}
	got := noteFailureOnReference(&grader.TestResult{Failure: f}, f, true).Text.En
	if want := "check package lock first"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestAPlaceInTheServiceNeedsNoComparison(t *testing.T) {
	for place, want := range map[string]bool{"src/kvraft1/server.go:7": false, "src/raft1/log.go:7": true, "": true} {
		isBuilt := false
		build := func() (*grader.Program, error) {
			isBuilt = true
			return nil, errors.ErrUnsupported
		}
		f := &grader.Failure{
			Violation: grader.Violation{Property: string(check.ClientProgress), Servers: 3},
			Facts:     grader.Facts{Code: place},
		}
		compareRafts(t.Context(), &grader.TestResult{Failure: f}, Options{OnReference: build})
		if isBuilt != want {
			t.Errorf("with the place %q, building on the reference Raft is %t, want %t", place, isBuilt, want)
		}
	}
}
