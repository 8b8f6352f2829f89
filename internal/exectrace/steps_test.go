package exectrace

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/step"
)

// A trace that follows a variable has more marks than one that doesn't, and may list a statement twice.
func TestAStepHasOneIDInAllTraces(t *testing.T) {
	for _, followsTerm := range []bool{false, true} {
		r := NewRecorder(parseSource(), 1, sim.Never, 1000)
		var got []step.ID
		note := func() { got = append(got, r.Trace().StepAt(len(r.Trace().Marks)-1)) }

		note()
		r.Watch(&sim.Record{Kind: sim.RecLine, Node: -1}) // the trace omits this record
		r.Watch(&sim.Record{Kind: sim.RecTick})
		note()
		r.Execute(0, "raft.go", 3)
		if followsTerm {
			r.Write(0, map[Variable][]int64{"term": {1}})
			r.Execute(0, "raft.go", 3)
		}
		note()
		r.Execute(0, "raft.go", 4)
		note()
		r.Watch(&sim.Record{Kind: sim.RecSave})
		r.Execute(0, "raft.go", 4)
		note()

		want := []step.ID{{}, {Record: 1}, {Record: 1, Nth: 1}, {Record: 1, Nth: 2}, {Record: 2, Nth: 1}}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("following the term: %v (-want +got):\n%s", followsTerm, diff)
		}
	}
}
