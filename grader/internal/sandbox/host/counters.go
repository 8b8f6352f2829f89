package host

// This file shares counters between the nodes of a run. A counter is an integer package variable, outside of package
// raft, that the student's code only adds to, for example to hand out client IDs. That works in MIT's tests, whose
// nodes share a process. In the sandbox, each node has separate memory, so the host passes the latest values to a node
// before each step. Package globals decides which variables are counters.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Counters holds the latest values of the counters of one run. The values survive a crash, as in MIT's tests, where a
// crashed server is only an object that is no longer used. They stay empty if the program has no counters.
type Counters struct {
	values         []byte // as encoded by the kit
	includeServers bool   // whether servers share the counters; clients always do
}

// A CounterCopy keeps the counters of one incarnation of a node in sync with the shared values.
type CounterCopy struct {
	Shared *Counters
	Client bool // whether the node is a client

	values []byte // the values in the node's own memory
}

// Before returns the encoded event to pass to the node's next step. Usually that is the unchanged argument, which is
// empty for a tick. But if another node has changed the counters, Before wraps the argument in an EvCounters event
// with the new values.
func (c *CounterCopy) Before(frame []byte) []byte {
	if bytes.Equal(c.values, c.Shared.values) || !(c.Client || c.Shared.includeServers) {
		return frame
	}

	c.values = c.Shared.values
	f := wire.Frame{Kind: wire.EvCounters, X: c.values, Y: frame}
	return f.Append(nil)
}

// After updates the shared values if the effects of a step report changed counters. It returns the effects without
// that report, which must not appear in the trace.
func (c *CounterCopy) After(fx []sim.Effect) []sim.Effect {
	i := slices.IndexFunc(fx, func(e sim.Effect) bool { return e.Kind == sim.Note && e.Text == wire.NoteCounters })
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
