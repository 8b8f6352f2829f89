package keyhistory

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// The clients of partitionedRun. Both send their requests to server 0.
const isolated, sticky = 3, 4

// partitionedRun has one group of three servers. One client can reach none of them, and the other only server 2.
func partitionedRun(end sim.Time) *run {
	r := exectrace.NewRecorder(exectrace.Parse(nil), 5, sim.Never, 1000)
	for server := range 3 {
		r.Watch(&sim.Record{Kind: sim.RecCut, Node: isolated, Peer: server})
		r.Watch(&sim.Record{Kind: sim.RecCut, Node: sticky, Peer: server})
	}
	r.Watch(&sim.Record{Kind: sim.RecHeal, Node: sticky, Peer: 2, T: end})
	return &run{Trace: r.Trace(), failure: Failure{Servers: 3, Groups: 1}}
}

func TestWhyARequestHasNoAnswer(t *testing.T) {
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name   string
		sender int
		fate   exectrace.Fate
	}{
		{"in flight", sticky, exectrace.InFlight},
		{"cut off from all servers", isolated, exectrace.CutOff},
		{"cut off from some servers", sticky, exectrace.CutOff},
		{"dropped", isolated, exectrace.Dropped},
	} {
		tries := []*call{{request: &sim.Record{Node: c.sender}, fate: c.fate}}
		g.Add(c.name, partitionedRun(sim.Second).describeSilence(tries).En)
	}
}

func TestTheStuckRequestIsOneThatCanHoldUpTheFailure(t *testing.T) {
	const end = 10 * sim.Second
	failed, other := new(operation), new(operation)
	sentBy := func(node int, o *operation, fate exectrace.Fate) *row {
		r := new(row)
		for i := range sim.Time(manyTimes) {
			r.call = &call{request: &sim.Record{Node: node, T: end - (manyTimes-1-i)*sim.Second}, operation: o, fate: fate}
			r.tries = append(r.tries, r.call)
		}
		return r
	}
	repeated := func(o *operation, fate exectrace.Fate) *row { return sentBy(isolated, o, fate) }

	for _, c := range []struct {
		name string
		rows []*row
		want int // index into rows, or -1
	}{
		{"the earlier of two", []*row{repeated(other, exectrace.Answered), repeated(nil, exectrace.Answered)}, 0},
		{"the failing operation's own", []*row{repeated(other, exectrace.Answered), repeated(failed, exectrace.CutOff)}, 1},
		{"a sender is cut off", []*row{repeated(other, exectrace.CutOff), repeated(nil, exectrace.Answered)}, 1},
		{"the only sender is cut off", []*row{repeated(other, exectrace.CutOff)}, -1},
		{"a sender sticks to an unreachable server", []*row{sentBy(sticky, nil, exectrace.CutOff)}, 0},
		{"the receiver is down", []*row{repeated(other, exectrace.Crashed)}, 0},
	} {
		b := &builder{scope: &scope{run: partitionedRun(end)}, rows: c.rows}
		b.failed = failed
		if got := slices.Index(c.rows, b.stuckRow()); got != c.want {
			t.Errorf("%s: got row %d, want %d", c.name, got, c.want)
		}
	}
}
