package sim_test

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestBlockedMessagesWait(t *testing.T) {
	var servers []*echo
	var calls []uint64 // numbers of the calls that server 1 receives, in order
	var first sim.Message
	c := sim.New(sim.Config{Servers: 3, New: newEcho(&servers), Exact: true}, watchFunc(func(r *sim.Record) {
		switch {
		case r.Kind == sim.RecSend && r.Node == 0 && first.ID == 0:
			first = sim.Message{Kind: sim.MsgCall, Call: r.Call, ID: r.ID}
		case r.Kind == sim.RecReceive && r.Node == 1 && r.Peer == 0:
			calls = append(calls, r.Call)
		}
	}))

	c.BootAll()
	c.RunUntil(10 * sim.Millisecond) // the first call is in flight

	// Server 0 calls server 1 every 10 ms, so calls 1 to 4 are held back. Deliver the newest, and then the oldest.
	c.Block(0, 1, sim.MsgCall)
	c.RunUntil(45 * sim.Millisecond)
	if c.Deliver(0, 1, sim.MsgReply, false) || !c.Deliver(0, 1, 0, true) || !c.Deliver(0, 1, 0, false) {
		t.Error("expected only calls to wait")
	}

	// Duplicate call 1, and release calls 2 and 3. Call 5 is sent after the link is unblocked.
	c.DeliverCopy(0, 1, first)
	c.Unblock(-1, 1)
	c.RunUntil(55 * sim.Millisecond)
	if want := []uint64{4, 1, 1, 2, 3, 5}; !slices.Equal(calls, want) {
		t.Errorf("the calls arrived in the order %v, expected %v", calls, want)
	}
	if s := servers[0]; s.replies != 5 || len(s.outcomes) != 5 {
		t.Errorf("expected one reply to each call, got %v", s.outcomes)
	}
}

// moreFlags is a server that records Event.More for each event. That flag announces another event that must be handled
// concurrently with this one.
type moreFlags []bool

func (m *moreFlags) Close() {}

func (m *moreFlags) Step(_ sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	*m = append(*m, ev.More)
	return fx, sim.Never
}

func TestGatherEndsWithATick(t *testing.T) {
	var got moreFlags
	c := sim.New(sim.Config{Servers: 2, New: func(int, int, uint64) sim.Server { return &got }})
	c.Boot(0)
	c.RunUntil(sim.Second)

	c.Gather(0)
	c.Request(0, "start", 0, nil, nil)
	c.DeliverCopy(1, 0, sim.Message{Kind: sim.MsgOneWay})
	c.RunUntil(sim.Second)
	c.Request(0, "start", 0, nil, nil)

	// The events are the boot, the two gathered events, the tick that ends the gathering, and the last request.
	if want := (moreFlags{false, true, true, false, false}); !slices.Equal(got, want) {
		t.Errorf("More was %v, expected %v", got, want)
	}
}
