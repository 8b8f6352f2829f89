package roles

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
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

func TestALogWithUnusedElementsIsNotRead(t *testing.T) {
	for _, c := range []struct {
		initial, later []int64
		want           bool
	}{
		{[]int64{0}, []int64{0, 7}, true},
		{[]int64{0, 0, 0, 0}, []int64{0, 7, 0, 0}, false},
	} {
		var sent []entrySample
		for range 2 {
			recorder := exectrace.NewRecorder(exectrace.Parse(nil), 1, sim.Never, 1000)
			for _, values := range [][]int64{c.initial, c.later} {
				recorder.Write(0, map[variable][]int64{"log[].Term": values, "log[].Command": values})
			}
			trace := recorder.Trace()
			sent = append(sent, entrySample{sample{Trace: trace, at: len(trace.Marks) - 1, value: 1}, 7})
		}
		layout := inferLayout(variables{"log[].Command", "log[].Term"}, sent, "Term")
		if got := layout.Read(sent[0].Trace, 0, sent[0].at, false).Known; got != c.want {
			t.Errorf("a log that begins as %v: Known = %v, want %v", c.initial, got, c.want)
		}
	}
}
