package check

import (
	"bytes"

	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
)

// hiddenEntries notices that leaders add entries that no Start has asked for. Some servers begin their term
// with one, and hide it from the service. Then a commit can rest on an entry that the checks don't know.
type hiddenEntries struct {
	servers []saveHistory
	found   bool // a leader has saved something that no Start explains
	anySave bool // some server has saved something
}

type saveHistory struct {
	state             []byte
	unsavedStarts     int  // calls of Start that are not saved yet
	unexplainedInStep bool // in this step, the state has changed for another reason

	lastCall             *sentCall // its latest call
	unexplainedSinceCall bool      // like other, but since that call
}

// mayExist reports whether a leader may have added an entry. That doesn't show in servers that save
// nothing yet.
func (o *hiddenEntries) mayExist() bool { return o.found || !o.anySave }

// boot forgets what happened before a restart.
func (o *hiddenEntries) boot(n int) { o.servers[n] = saveHistory{state: o.servers[n].state} }

// beginStep begins a step of a server. leads tells whether it was leader at the end of its last one. A server
// that has stepped down only saved a new term.
func (o *hiddenEntries) beginStep(r *sim.Record, leads bool) {
	s := &o.servers[r.Node]
	o.found = o.found || (s.unexplainedInStep && leads)
	s.unexplainedInStep = false
	if !leads {
		s.unsavedStarts = 0 // it has refused them
	}
	if request.Start.Is(r.Name) {
		s.unsavedStarts++
	}
}

// call notes a call of server n. GetState may be too late to show who has led in a step. But a server that
// makes two calls in one term is a candidate or leader between them, so it has no other reason to save. Calls
// that can't be read all have the term 0. A PreVote poll and the request that follows it can also have one term.
// Such a mistake only turns a check off.
func (o *hiddenEntries) call(n int, q sentCall, termOf func(sentCall) uint64) {
	s := &o.servers[n]
	if s.unexplainedSinceCall && s.lastCall != nil && !o.found {
		o.found = termOf(*s.lastCall) == termOf(q)
	}
	s.lastCall, s.unexplainedSinceCall = &q, false
}

// save notes a save. snapshot tells whether it contains another snapshot, which shortens the log.
func (o *hiddenEntries) save(r *sim.Record, snapshot bool) {
	s := &o.servers[r.Node]
	switch {
	case bytes.Equal(s.state, r.Data) || snapshot:
	case s.unsavedStarts > 0:
		s.unsavedStarts--
	default:
		s.unexplainedInStep = true
		s.unexplainedSinceCall = true
	}
	s.state, o.anySave = r.Data, true
}
