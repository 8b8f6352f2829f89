package check

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// If a leader saves a longer log without a call of Start, it must have appended a hidden entry, such as a no-op.
//
// The boolean arguments are beginStep(event, isLeader) and save(event, hasNewSnapshot).
func TestOwnEntriesAreNoticed(t *testing.T) {
	for _, c := range []struct {
		name string
		run  func(o *hiddenEntries)
		want bool
	}{
		{"an entry at the start of a term", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecReceive}, false)
			o.save(&sim.Record{Data: []byte("term 1, entry")}, false)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, true)
		}, true},
		{"the same after a refused command", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecRequest, Name: "start"}, false)
			o.beginStep(&sim.Record{Kind: sim.RecReceive}, false)
			o.save(&sim.Record{Data: []byte("term 1, entry")}, false)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, true)
		}, true},
		{"a command", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecRequest, Name: "start"}, true)
			o.save(&sim.Record{Data: []byte("term 1, command")}, false)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, true)
		}, false},
		{"a new term", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecReceive}, true)
			o.save(&sim.Record{Data: []byte("term 2")}, false)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, false)
		}, false},
		{"a snapshot", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecRequest, Name: "snapshot"}, true)
			o.save(&sim.Record{Data: []byte("term 1, no entries")}, true)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, true)
		}, false},
		{"the same again", func(o *hiddenEntries) {
			o.beginStep(&sim.Record{Kind: sim.RecReceive}, true)
			o.save(&sim.Record{Data: []byte("term 1")}, false)
			o.beginStep(&sim.Record{Kind: sim.RecTick}, true)
		}, false},
	} {
		o := &hiddenEntries{servers: []saveHistory{{state: []byte("term 1")}}}
		c.run(o)
		if o.found != c.want {
			t.Errorf("%s: found is %v", c.name, o.found)
		}
	}
}

// If a server saves new data between sending two RPCs of the same term, it must have appended an entry without Start.
// That must be noticed even if GetState never reports the server as leader.
func TestOwnEntriesShowBetweenCalls(t *testing.T) {
	for _, c := range []struct {
		name          string
		before, after uint64 // the terms of the RPCs before and after the save
		want          bool
	}{
		{"it has won the term", 1, 1, true},
		{"it has begun another term", 1, 2, false},
		{"the calls can't be read", 0, 0, true},
	} {
		o := &hiddenEntries{servers: make([]saveHistory, 1)}
		termOf := func(q sentCall) uint64 { return q.id } // in this test, a request's ID doubles as its term
		o.call(0, sentCall{id: c.before}, termOf)
		o.save(&sim.Record{Data: []byte("more")}, false)
		o.call(0, sentCall{id: c.after}, termOf)
		if o.found != c.want {
			t.Errorf("%s: found is %v", c.name, o.found)
		}
	}
}
