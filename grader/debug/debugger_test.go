package debug

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
)

func TestOnlyRaftsVariablesCountAsRepeated(t *testing.T) {
	inRaft := []grader.Change{{Field: "applied"}, {Field: "Raft.log.first"}}
	for field, want := range map[string]bool{
		"KV.rf.applied":     true,
		"KV.rsm.rf.applied": true,
		"rf.log.first":      true,
		"rsm.rf":            true,
		"KV.applied":        false,
		"KV.rf.term":        false,
		"applied":           false,
		"Raft.old.applied":  false,
	} {
		if got := repeatsRaft(grader.Change{Field: field, After: "{2}"}, inRaft); got != want {
			t.Errorf("%s: got %v, want %v", field, got, want)
		}
	}
}
