package debug

import "testing"

// A service refers to its Raft through the field rf, so a change to a Raft variable is recorded twice, for example as
// "applied" and as "KV.rf.applied". Only the second name counts as a duplicate.
func TestOnlyRaftsVariablesCountAsRepeated(t *testing.T) {
	inRaft := []string{"applied", "Raft.log.first"}
	for field, want := range map[string]bool{
		"KV.rf.applied":     true,
		"KV.rsm.rf.applied": true,
		"rf.log.first":      true,
		"KV.applied":        false,
		"KV.rf.term":        false,
		"applied":           false,
		"Raft.old.applied":  false,
	} {
		if got := repeatsRaft(field, inRaft); got != want {
			t.Errorf("%s: got %v, want %v", field, got, want)
		}
	}
}
