package debug

import (
	"strings"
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

func TestAStopCallsAClientByItsName(t *testing.T) {
	r := histories{{node: 3}: {steps: []step{{place: "kv/client.go:7", caller: -1, busy: true}}}}
	f := &grader.Failure{Violation: grader.Violation{Server: -1, Servers: 3}}
	f.Cause = &grader.Cause{Lines: []grader.CauseLine{{File: "lock/lock.go", Breakpoint: 9, Server: 3}}}

	stops, _ := r.setBreakpoints(f)
	if len(stops) != 2 {
		t.Fatalf("got %d stops, want one for the cause and one for the loop", len(stops))
	}
	for _, stop := range stops {
		if what := stop.Event.What.En; !strings.Contains(what, "client 0") {
			t.Errorf("got %q, want client 0", what)
		}
	}
}
