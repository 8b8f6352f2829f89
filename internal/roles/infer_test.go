package roles

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// Infer is also covered by the tests of package diagnosis, which infer all roles from handwritten execution traces.

func TestThePersisterHasNoRole(t *testing.T) {
	const source = "package raft\ntype Raft struct { disk *Persister; raftState int; snapshot []byte }"
	trace := &exectrace.Trace{
		Code:      exectrace.Parse([]exectrace.File{{Path: "raft.go", Data: []byte(source)}}),
		Variables: []variable{"disk.raftstate", "disk.snapshot", "raftState", "snapshot"},
	}
	named := Infer([]*exectrace.Trace{trace}, nil).Named
	if named.Role != "raftState" || named.Snapshot != "snapshot" {
		t.Errorf("got the role %s and the snapshot %s, want Raft's own fields", named.Role, named.Snapshot)
	}
}

func TestOneRunConfirmsNoRole(t *testing.T) {
	// a and b are samples from two different runs.
	a := sample{Trace: new(exectrace.Trace)}
	b := sample{Trace: new(exectrace.Trace)}
	holds := func(s sample) bool { return s.value == 0 }

	// The calls ask whether 90% of the samples have the value 0. They cover one run, two runs, and two runs with too
	// many other values.
	if agree([]sample{a, a, a}, 90, holds) {
		t.Error("one run: agree = true, want false, because a role needs two runs")
	}
	if !agree([]sample{a, b}, 90, holds) {
		t.Error("two runs: agree = false, want true")
	}
	if agree([]sample{a, b, {value: 1}}, 90, holds) {
		t.Error("too many other values: agree = true, want false, because a role needs most of the samples")
	}
}
