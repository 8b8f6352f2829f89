package recording

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

// The nodes 0 and 1 are servers of one group, 2 and 3 of another, and node 4 is a client.
func TestRowsOfFaultsAndOperations(t *testing.T) {
	const ms = sim.Millisecond
	send := func(from, to int) sim.Record {
		return sim.Record{Kind: sim.RecSend, Node: from, Peer: to, ID: 1, Name: "KV.Move", Term: uint64(sim.MsgCall)}
	}
	arrive := func(at sim.Time) sim.Record { return sim.Record{T: at, Kind: sim.RecReceive, ID: 1} }
	drop := func(at sim.Time, why string) sim.Record {
		return sim.Record{T: at, Kind: sim.RecDrop, ID: 1, Name: why}
	}
	operation := func(op, call string) []sim.Record {
		return []sim.Record{
			{Kind: sim.RecInvoke, Node: -1, Peer: 4, ID: 1, Name: op, Data: []byte(call)},
			{Kind: sim.RecReturn, Node: -1, Peer: 4, ID: 1, Data: []byte("OK")},
		}
	}

	for name, c := range map[string]struct {
		records []sim.Record
		want    []string
	}{
		"in time":          {[]sim.Record{send(4, 0), arrive(ms)}, nil},
		"delayed":          {[]sim.Record{send(2, 0), arrive(20 * ms)}, []string{"→ S0 Move (delayed by the test)", "← S2 Move (sent at 0.000 s)"}},
		"still held":       {[]sim.Record{send(4, 0), {T: 20 * ms, Kind: sim.RecTick}}, []string{"→ S0 Move (delayed by the test)"}},
		"delayed and lost": {[]sim.Record{send(4, 0), drop(20*ms, sim.DropAsked)}, []string{"→ S0 Move (delayed by the test, then lost)"}},
		"dropped":          {[]sim.Record{send(1, 0), drop(0, sim.DropAsked)}, []string{"→ S0 Move (dropped by the test)"}},
		"lost by chance":   {[]sim.Record{send(4, 0), drop(0, sim.DropLoss)}, []string{"→ S0 Move (lost)"}},
		"lost in a group":  {[]sim.Record{send(1, 0), drop(0, sim.DropLoss)}, nil},
		"sent to a server that is down": {
			[]sim.Record{{Kind: sim.RecCrash}, send(4, 0), drop(ms, sim.DropDown)}, []string{"crashes"},
		},
		"repeated": {
			[]sim.Record{send(1, 0), arrive(ms), {T: 2 * ms, Kind: sim.RecDup, ID: 1}, arrive(2 * ms)},
			[]string{"← S1 Move (sent at 0.000 s)"},
		},

		"bookkeeping":           {operation("ask", "Key2Shard(k0)"), nil},
		"a controller's call":   {operation("ask", "Query()"), []string{"calls Query()", "Query returns"}},
		"a call with a result":  {operation("put", "Put()"), []string{"calls Put()", "gets OK"}},
		"a call with no result": {operation("append", "Append()"), []string{"calls Append()", "Append returns"}},
	} {
		seen := newCollector(4, 1, nil)
		seen.groupSize, seen.isVoid = 2, map[string]bool{"Append": true}
		seen.network.setDelays(-1, -1, sim.Reliable)
		for _, r := range c.records {
			seen.watch(&r)
		}
		seen.finish()

		entries := slices.DeleteFunc(seen.entries, func(e entry) bool { return e.isBookkeeping })
		entries, _ = selectMessages(entries, seen.messageFilter(false), nil)
		if diff := cmp.Diff(c.want, texts(entries)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
