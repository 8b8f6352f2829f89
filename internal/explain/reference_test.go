package explain

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

func TestBatchNamesBothLayers(t *testing.T) {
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
		f := &grader.Failure{Property: string(check.NoPanic), Servers: c.servers, Code: c.code}
		res := Alone(&grader.TestResult{Failure: f})
		res.Raft = c.raft
		suggestComparison(res)
		if len(f.KeyEvidence) != c.notes {
			t.Errorf("%s: got %v, want %d notes", c.name, f.KeyEvidence, c.notes)
		}
	}
}

func TestRaftComesFirstOnlyIfTheCauseIsThere(t *testing.T) {
	for rule, want := range map[string]bool{"raft-silent": true, "commands-differ": true, "not-awaited": false} {
		f := &grader.Failure{Cause: &grader.Cause{Rule: rule}}
		notePassOnReference(&grader.TestResult{Failure: f}, 3)
		if note := f.KeyEvidence[0].En; strings.Contains(note, "check your Raft first") != want {
			t.Errorf("%s: %s", rule, note)
		}
	}
}
