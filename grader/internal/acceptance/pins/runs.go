package pins

import (
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// A RunHash is a sim.Watcher that hashes a run like its trace. It leaves out the lines of the test and all stack traces,
// because a new comment moves their line numbers.
type RunHash struct {
	recorder *sim.Recorder
	dumps    map[uint64]bool // the IDs of the requests for a server's goroutines
}

// NewRunHash returns the hash of a run without records.
func NewRunHash() RunHash { return RunHash{sim.NewRecorder(false), make(map[uint64]bool)} }

// Watch adds a record.
func (h RunHash) Watch(r *sim.Record) {
	if r.Kind == sim.RecRequest && r.Name == string(request.Dump) {
		h.dumps[r.ID] = true
	}

	switch {
	case r.Kind == sim.RecLine:
	case r.Kind == sim.RecBusy, r.Kind == sim.RecFault, r.Kind == sim.RecRespond && h.dumps[r.ID]:
		withoutStack := *r
		withoutStack.Data = nil
		h.recorder.Watch(&withoutStack)
	default:
		h.recorder.Watch(r)
	}
}

func (h RunHash) String() string { return short(h.recorder.Hash()) }
