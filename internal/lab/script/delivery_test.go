package script

import (
	"slices"
	"testing"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestInvalidTargetTouchesNoLink(t *testing.T) {
	neverBooted := func(int, int, uint64) sim.Server { return nil }
	r := &runner{cluster: sim.New(sim.Config{Servers: 3, Link: sim.Reliable, New: neverBooted})}
	defer r.cluster.Close()

	block := call{name: "block", args: starlark.Tuple{starlark.MakeInt(0), starlark.MakeInt(99)}}
	err := r.eachLink(block, func(from, to int) { t.Errorf("acted on the link from %d to %d", from, to) })
	if err == nil {
		t.Error("server 99 was accepted")
	}
}

// A program may use one struct for all its RPCs, so that a heartbeat has the same body as a request for a vote.
func TestRequestsWithTheSameBodyDifferByMethod(t *testing.T) {
	sent := sentRequests{}
	for _, method := range []string{"Vote", "Append", "Append", "Vote"} {
		sent.Watch(&sim.Record{Kind: sim.RecSend, Node: 0, Peer: 1, Name: method, Data: []byte("same")})
	}

	var got []string
	for _, m := range sent[[2]int{0, 1}] {
		got = append(got, m.Method)
	}
	if want := []string{"Vote", "Append", "Vote"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
