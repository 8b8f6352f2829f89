package pins

import "github.com/raftlab/raftlab/internal/sim"

// A RunHash is a sim.Watcher that hashes a run like its trace, but without line numbers, which a comment can move.
type RunHash struct{ recorder *sim.Recorder }

// NewRunHash returns the hash of a run without records.
func NewRunHash() RunHash { return RunHash{sim.NewRecorder(false)} }

// Watch adds a record.
func (h RunHash) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecLine:
	case sim.RecBusy, sim.RecFault:
		withoutStack := *r
		withoutStack.Data = nil
		h.recorder.Watch(&withoutStack)
	default:
		h.recorder.Watch(r)
	}
}

func (h RunHash) String() string { return short(h.recorder.Hash()) }
