package host

// This file shares counters between the nodes of a run. A counter is an integer package variable, outside of package
// raft, that the student's code only adds to, for example to hand out client IDs. That works in MIT's tests, whose
// nodes share a process. In the sandbox, each node has separate memory, so the host passes the latest values to a node
// before each step. Package globals decides which variables are counters. The types that are registered with labgob
// are shared in the same way.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Counters holds the latest values of the student's global counters, such as a nextClientID, during one run. The
// values survive a crash, as in MIT's tests, where a crashed server is only an object that is no longer used. They
// stay empty if the program has no counters.
type Counters struct {
	values         []byte // as encoded by our support code in the student's program
	includeServers bool   // whether servers share the counters; clients always do
	registry       []byte // labgob's registrations; empty unless the test shares them
}

// A CounterCopy keeps one node's copy of the global counters in sync with the shared values, until the node crashes.
type CounterCopy struct {
	Shared *Counters
	Client bool // whether the node is a client

	values       []byte // the values in the node's own memory
	registrySize int    // the length of the registrations that the node knows, which only grow
}

// Before is called before the node handles an event. `frame` is the encoded event, and is empty for a timer tick.
// Before usually returns it unchanged. But if another node has changed the counters, Before wraps it in an EvCounters
// event that carries the new values.
func (c *CounterCopy) Before(frame []byte) []byte {
	if c.registrySize != len(c.Shared.registry) {
		c.registrySize = len(c.Shared.registry)
		f := wire.Frame{Kind: wire.EvRegistry, X: c.Shared.registry, Y: frame}
		frame = f.Append(nil)
	}

	if bytes.Equal(c.values, c.Shared.values) || !(c.Client || c.Shared.includeServers) {
		return frame
	}

	c.values = c.Shared.values
	f := wire.Frame{Kind: wire.EvCounters, X: c.values, Y: frame}
	return f.Append(nil)
}

// After is called with the node's outputs after it handled an event. If they include a report of changed counters,
// After updates the shared values. It returns fx without that report, which must not appear in the trace.
func (c *CounterCopy) After(fx []sim.Effect) []sim.Effect {
	if i := indexOfNote(fx, wire.NoteRegistry); i >= 0 {
		c.Shared.registry = fx[i].Data
		c.registrySize = len(fx[i].Data)
		fx = slices.Delete(fx, i, i+1)
	}

	i := indexOfNote(fx, wire.NoteCounters)
	if i < 0 {
		return fx
	}

	// The report's Flag is set if servers share the counters too.
	if report := fx[i]; c.Client || report.Flag {
		c.values = report.Data
		c.Shared.values = report.Data
		c.Shared.includeServers = report.Flag
	}
	return slices.Delete(fx, i, i+1)
}

func indexOfNote(fx []sim.Effect, name string) int {
	return slices.IndexFunc(fx, func(e sim.Effect) bool { return e.Kind == sim.Note && e.Text == name })
}
