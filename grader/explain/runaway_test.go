package explain

import (
	"errors"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

func TestAStoppedGradingRepeatsNoRunawayOnTheReference(t *testing.T) {
	lab, err := grader.OpenLab("kvraft")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name     string
		fuel     uint64
		rest     grader.Status // of the next test
		compares bool
	}{
		{"a busy stall in a stopped grading", 100_000_000, grader.Skipped, false},
		{"an idle stall in a stopped grading", 10_000_000, grader.Skipped, true},
		{"a busy stall in a whole grading", 100_000_000, grader.Passed, true},
	} {
		f := &grader.Failure{
			Violation: grader.Violation{Property: string(check.ClientProgress), Seed: 1, Servers: 3},
			Facts:     grader.Facts{KeyHistory: new(grader.KeyHistory)},
		}
		res := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{
			{Part: "snapshots", Name: "install", Status: grader.Failed, Failure: f, Runs: []grader.RunResult{{Seed: 1, Fuel: c.fuel}}},
			{Part: "snapshots", Name: "size", Status: c.rest},
		}}}}

		compares := false
		o := Options{OnReference: func() (*grader.Program, error) {
			compares = true
			return nil, errors.New("no build")
		}}
		if err := Failures(t.Context(), grader.Reference(lab), res, o); err != nil {
			t.Fatal(err)
		}
		if compares != c.compares {
			t.Errorf("%s: built on the reference Raft is %t, want %t", c.name, compares, c.compares)
		}
		if suggests := len(f.KeyEvidence) > 0; suggests == c.compares {
			t.Errorf("%s: suggests --raft reference is %t, want %t", c.name, suggests, !c.compares)
		}
	}
}
