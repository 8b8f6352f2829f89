package exectrace

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// A Freeze is a period in which the test kept a server from running. To is sim.Never if it lasts until the trace ends.
type Freeze struct {
	Server   int
	From, To sim.Time
}

// WasFrozen reports whether a server was frozen at any time in an interval. A rule must ask that before it concludes
// that the server has had enough time for something.
func (t *Trace) WasFrozen(server int, from, to sim.Time) bool {
	return slices.ContainsFunc(t.Freezes, func(f Freeze) bool { return f.Server == server && f.From <= to && from <= f.To })
}

func (t *Trace) trackFreezes(rec *sim.Record) {
	switch rec.Kind {
	case sim.RecFreeze:
		t.Freezes = append(t.Freezes, Freeze{rec.Node, rec.T, sim.Never})
	case sim.RecThaw, sim.RecCrash:
		for i := range t.Freezes {
			if f := &t.Freezes[i]; f.Server == rec.Node {
				f.To = min(f.To, rec.T)
			}
		}
	}
}
