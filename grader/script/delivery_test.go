package script

import (
	"testing"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/sim"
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
