package session

// This file keeps the links of earlier releases valid. A link contains a script and the hash of its run, so a script
// must always produce the same hash.
//
// For the same reason, a script without the line "fromZero" numbers its servers from S1, as all scripts once did. The
// names appear in its actions, and in messages that affect the hash.

import (
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/toys"
)

// hashFilter forwards the records that count toward a run's hash. It drops only the notes that display a server's
// key/value store, which add no information to the other records. Early releases computed the hash without these
// notes, and their shared links must stay valid.
type hashFilter struct{ *sim.Recorder }

func (h hashFilter) Watch(r *sim.Record) {
	if r.Kind != sim.RecNote || r.Name != toys.NoteValue {
		h.Recorder.Watch(r)
	}
}
