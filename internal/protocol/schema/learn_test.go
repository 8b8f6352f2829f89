package schema

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// This file runs Learn on fake servers that don't work at all. The acceptance tests run it on real servers.

// A serverFunc is a sim.Server that ignores its events. It returns its effects and its next deadline.
type serverFunc func(now sim.Time) ([]sim.Effect, sim.Time)

func (f serverFunc) Step(now sim.Time, _ *sim.Event, _ []sim.Effect) ([]sim.Effect, sim.Time) {
	return f(now)
}
func (serverFunc) Close() {}

func learnFrom(f serverFunc) *Schema {
	return Learn(func(int, int, uint64) sim.Server { return f })
}

// If the experiments reveal nothing, the schema still decodes messages by their usual method and field names.
func TestUselessServersLeaveTheNamesInForce(t *testing.T) {
	panicsEndTests = false
	defer func() { panicsEndTests = true }()

	send := func(to int) sim.Effect {
		return sim.Effect{Kind: sim.Send, To: to, Msg: sim.Message{Kind: sim.MsgOneWay, Method: "Raft.Noise", Body: []byte{255}}}
	}
	for _, x := range []struct {
		name   string
		server serverFunc
		gap    string // a text that Schema.Limitations must contain, or "" if there are no limitations
	}{
		{"idle", func(sim.Time) ([]sim.Effect, sim.Time) { return nil, sim.Never }, ""},
		{"dead", func(sim.Time) ([]sim.Effect, sim.Time) {
			return []sim.Effect{{Kind: sim.Fault, Text: sim.FaultPanic}}, sim.Never
		}, ""},
		{"restless", func(now sim.Time) ([]sim.Effect, sim.Time) { return nil, now + 1 }, ""},
		{"flooding", func(now sim.Time) ([]sim.Effect, sim.Time) { return []sim.Effect{send(0), send(1), send(2)}, now + 1 }, "what Noise means"},
		{"a mistake of ours", func(sim.Time) ([]sim.Effect, sim.Time) { panic("oops") }, "A bug in raftlab stopped the experiments on the messages (oops)"},
	} {
		v := learnFrom(x.server)
		gaps := ""
		for _, gap := range v.Limitations() {
			gaps += gap.En
		}
		if (gaps == "") != (x.gap == "") || !strings.Contains(gaps, x.gap) {
			t.Errorf("%s: the gaps are %q, want %q", x.name, gaps, x.gap)
		}

		if q := v.Request("Raft.RequestVote", mustEncode(voteArgs{Term: 1})); q.Kind != Vote {
			t.Errorf("%s: a usual request reads as %+v", x.name, q)
		}
	}
}

func TestFaultOfTheEngineIsAnError(t *testing.T) {
	for fault, want := range map[string]bool{sim.FaultEngine: true, sim.FaultPanic: false} {
		v := learnFrom(func(sim.Time) ([]sim.Effect, sim.Time) {
			return []sim.Effect{{Kind: sim.Fault, Text: fault, Data: []byte("no memory")}}, sim.Never
		})
		if got := v.Err() != nil; got != want {
			t.Errorf("after the fault %q, the error is %v", fault, v.Err())
		}
	}
}
