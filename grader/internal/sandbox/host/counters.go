package host

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Counters has the latest values of the package variables that the nodes of one run share. They outlive a crash, as in
// the course, where a crashed server is only an object that the tests no longer use. Package globals says which
// variables these are. A program without any never reports values, and so never gets any.
type Counters struct {
	values         []byte
	includeServers bool // servers share them too, and not only clients
}

// A CounterCopy keeps the counters of one start of a node up to date.
type CounterCopy struct {
	Shared *Counters
	Client bool

	values []byte // that the node has
}

// Before returns the frame for a step. If another node has changed the counters, that is an EvCounters around the
// given frame, which is empty for a tick.
func (c *CounterCopy) Before(frame []byte) []byte {
	if bytes.Equal(c.values, c.Shared.values) || !(c.Client || c.Shared.includeServers) {
		return frame
	}
	c.values = c.Shared.values
	f := wire.Frame{Kind: wire.EvCounters, X: c.values, Y: frame}
	return f.Append(nil)
}

// After removes the node's report of its counters from the effects of a step, so that it is not a part of the trace.
func (c *CounterCopy) After(fx []sim.Effect) []sim.Effect {
	i := slices.IndexFunc(fx, func(e sim.Effect) bool { return e.Kind == sim.Note && e.Text == wire.NoteCounters })
	if i < 0 {
		return fx
	}
	if report := fx[i]; c.Client || report.Flag {
		c.values = report.Data
		c.Shared.values = report.Data
		c.Shared.includeServers = report.Flag
	}
	return slices.Delete(fx, i, i+1)
}
