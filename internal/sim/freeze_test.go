package sim_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestFrozenNodeGetsItsEventsInOneStep(t *testing.T) {
	var got moreFlags
	c := sim.New(sim.Config{Servers: 2, New: func(int, int, uint64) sim.Server { return &got }})
	c.Boot(0)
	c.RunUntil(sim.Second)

	c.Freeze(0, sim.Second)
	c.Request(0, "get", 0, nil, nil)
	c.DeliverCopy(1, 0, sim.Message{Kind: sim.MsgOneWay})
	c.Gather(0)
	c.RunUntil(2*sim.Second - 1)
	if len(got) != 1 {
		t.Fatalf("the frozen node took %d steps", len(got)-1)
	}

	// The events are the boot, the request, the message, and the tick that runs the goroutines.
	c.RunUntil(2 * sim.Second)
	if want := (moreFlags{false, true, true, false}); !slices.Equal(got, want) {
		t.Errorf("More was %v, expected %v", got, want)
	}
}

func TestCallsToAFrozenNodeWaitAndThenReturn(t *testing.T) {
	for _, x := range []struct {
		name    string
		end     func(c *sim.Cluster, n int)
		replies uint64
	}{
		{"thaw", (*sim.Cluster).Thaw, 4},
		{"crash", (*sim.Cluster).Crash, 0},
	} {
		var servers []*echo
		c := sim.New(sim.Config{Servers: 2, New: newEcho(&servers), Exact: true})
		c.BootAll()
		c.RunUntil(0)

		// Each server calls the other every 10 ms.
		c.Freeze(1, 60*sim.Second)
		c.RunUntil(45 * sim.Millisecond)
		caller := servers[0]
		caller.stop = true
		c.RunUntil(10 * sim.Second)
		if len(caller.outcomes) > 0 || servers[1].calls > 0 {
			t.Errorf("%s: %d calls returned, and %d timers fired", x.name, len(caller.outcomes), servers[1].calls)
		}

		x.end(c, 1)
		c.RunUntil(20 * sim.Second)
		type calls struct {
			Outcomes   int
			Replies    uint64
			LastFrozen sim.Time
		}
		want := calls{Outcomes: 4, Replies: x.replies, LastFrozen: 10 * sim.Second}
		if d := cmp.Diff(want, calls{len(caller.outcomes), caller.replies, c.LastFrozen()}); d != "" {
			t.Errorf("%s: the calls (-want +got):\n%s", x.name, d)
		}
	}
}
