package check

import (
	"bytes"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// hiddenEntries detects leaders that append log entries without a call of Start.
//
// Some implementations begin each term with a no-op entry, and hide it from the service. Committing that entry also
// commits the entries of earlier terms. Checker.checkCommit would mistake that for a violation of the commit rule
// (§5.4.2). The only sign of a hidden entry is an "unexplained save": the leader's saved state changes without a call
// of Start or a new snapshot.
type hiddenEntries struct {
	servers []saveHistory
	found   bool // there is evidence of a hidden entry
	anySave bool // at least one server saved its state
}

// A saveHistory matches one server's saves with its calls of Start.
type saveHistory struct {
	state             []byte // the most recently saved state
	unsavedStarts     int    // number of Start calls whose entries are not saved yet
	unexplainedInStep bool   // during the current event, the saved state changed without a Start or a snapshot

	lastCall             *sentCall // the server's latest RPC request, or nil
	unexplainedSinceCall bool      // since that request, the saved state changed without a Start or a snapshot
}

// mayExist reports whether a leader may have appended an entry without a call of Start. Such entries show only in the
// saved state, so the result is also true for a program that never saves.
func (h *hiddenEntries) mayExist() bool { return h.found || !h.anySave }

// boot resets the history of server n, except for its saved state.
func (h *hiddenEntries) boot(n int) { h.servers[n] = saveHistory{state: h.servers[n].state} }

// beginStep is called when a server receives an event, and looks back at the server's previous event. If the saved
// state changed then without a Start or a snapshot, the server may have appended an entry on its own, such as a no-op.
// That counts only if the server is still leader (the parameter `leads`), because a leader that stepped down had a new
// term to save.
func (h *hiddenEntries) beginStep(r *sim.Record, leads bool) {
	s := &h.servers[r.Node]
	h.found = h.found || (s.unexplainedInStep && leads)
	s.unexplainedInStep = false

	if !leads {
		s.unsavedStarts = 0 // a server that is not leader rejects Start, and saves nothing for it
	}
	if request.Start.Is(r.Name) {
		s.unsavedStarts++
	}
}

// call records that server n sends an RPC request. It detects entries that were appended without a Start, even if
// GetState doesn't show n as leader in time. Between two requests with the same term, a server is candidate or leader,
// so its only reason to save is a new entry.
//
// Equal terms can mislead: requests that cannot be decoded all have term 0, and a PreVote request can have the same
// term as the RequestVote after it. Wrongly setting `found` fails no program, because it only turns checkCommit off.
func (h *hiddenEntries) call(n int, sent sentCall, termOf func(sentCall) uint64) {
	s := &h.servers[n]
	if s.unexplainedSinceCall && s.lastCall != nil && !h.found {
		h.found = termOf(*s.lastCall) == termOf(sent)
	}
	s.lastCall = &sent
	s.unexplainedSinceCall = false
}

// save records that a server saved its state. It marks the save as unexplained if the state changed, and neither a
// call of Start nor a new snapshot accounts for the change. The parameter `snapshot` is true if the save contains a
// new snapshot.
func (h *hiddenEntries) save(r *sim.Record, snapshot bool) {
	s := &h.servers[r.Node]
	switch {
	case bytes.Equal(s.state, r.Data) || snapshot:
	case s.unsavedStarts > 0:
		s.unsavedStarts--
	default:
		s.unexplainedInStep = true
		s.unexplainedSinceCall = true
	}

	s.state = r.Data
	h.anySave = true
}
