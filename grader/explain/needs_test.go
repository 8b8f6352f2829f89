package explain

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// The trace would find a shard that was never deleted, which is legal in a test without snapshots.
func TestAnUnwantedSnapshotIsNotExplainedByItsSize(t *testing.T) {
	lab, err := grader.OpenLab("shardkv")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"join_leave": false, "walk": true} {
		if _, err := lab.Test("shards", name); err != nil {
			t.Fatal(err)
		}
		f := &grader.Failure{Violation: grader.Violation{Property: string(check.LogSize), Time: 1}}
		if got := needsServiceTrace(grader.Reference(lab), &grader.TestResult{Part: "shards", Name: name, Failure: f}); got != want {
			t.Errorf("shards/%s: needsServiceTrace is %t, want %t", name, got, want)
		}
	}
}
