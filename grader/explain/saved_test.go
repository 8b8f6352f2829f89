package explain

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestAFailureIsExplainedFromTheRecordsAlone(t *testing.T) {
	boot := sim.Record{Kind: sim.RecBoot, Node: 0, Peer: -1, ID: 1}
	apply := func(index uint64) sim.Record {
		return sim.Record{T: 3, Kind: sim.RecApply, Node: 1, Peer: -1, Index: index, Data: []byte("7")}
	}
	order := sim.Record{T: 3, Kind: sim.RecViolation, Node: 1, Peer: -1, Name: "Apply Order"}
	trace := &sim.Trace{Header: sim.Header{Lab: "raft", Servers: 3}, Records: []sim.Record{boot, apply(1), apply(3), order}}
	got, _, err := ReadTrace(trace)
	if err != nil {
		t.Fatal(err)
	}

	steps := got.Failure.Steps
	if len(steps) != 2 {
		t.Fatalf("Steps = %+v, want 2", steps)
	}
	if want := `server 1 applies "7" at index 3`; steps[1].What.En != want {
		t.Errorf("Steps[1].What = %q, want %q", steps[1].What.En, want)
	}
	if len(got.Failure.Hints) == 0 {
		t.Error("the failure has no Hints, want some")
	}
}
