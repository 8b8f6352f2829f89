package debug

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
)

func TestSimultaneousStopsAreSortedByServer(t *testing.T) {
	r := histories{}
	for node := range 20 {
		r[incarnationID{node, 0}] = &history{steps: []step{{place: "raft/raft.go:42", busy: true}}}
	}

	stops, _ := r.setBreakpoints(&grader.Failure{Violation: grader.Violation{Server: -1}})
	if len(stops) != len(r) {
		t.Fatalf("got %d stops, want %d", len(stops), len(r))
	}
	for i, stop := range stops {
		if stop.Event.Server != i {
			t.Errorf("stop %d is on server %d", i, stop.Event.Server)
		}
	}
}
