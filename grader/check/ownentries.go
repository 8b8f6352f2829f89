package check

import (
	"bytes"

	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
)

// ownEntries notices that leaders add entries that no Start has asked for. Some servers begin their term
// with one, and hide it from the service. Then a commit can rest on an entry that the checks don't know.
type ownEntries struct {
	servers []saves
	found   bool // a leader has saved something that no Start explains
	saved   bool // some server has saved something
}

type saves struct {
	state  []byte
	starts int  // calls of Start that are not saved yet
	other  bool // in this step, the state has changed for another reason

	last      *sentCall // its latest call
	sinceLast bool      // like other, but since that call
}

// possible reports whether a leader may have added an entry. That doesn't show in servers that save
// nothing yet.
func (o *ownEntries) possible() bool { return o.found || !o.saved }

// boot forgets what happened before a restart.
func (o *ownEntries) boot(n int) { o.servers[n] = saves{state: o.servers[n].state} }

// step begins a step of a server. leads tells whether it was leader at the end of its last one. A server
// that has stepped down only saved a new term.
func (o *ownEntries) step(r *sim.Record, leads bool) {
	s := &o.servers[r.Node]
	o.found = o.found || (s.other && leads)
	s.other = false
	if !leads {
		s.starts = 0 // it has refused them
	}
	if request.Start.Is(r.Name) {
		s.starts++
	}
}

// call notes a call of server n. GetState may be too late to show who has led in a step. But a server that
// makes two calls in one term is a candidate or leader between them, so it has no other reason to save. Calls
// that can't be read all have the term 0. A PreVote poll and the request that follows it can also have one term.
// Such a mistake only turns a check off.
func (o *ownEntries) call(n int, q sentCall, termOf func(sentCall) uint64) {
	s := &o.servers[n]
	if s.sinceLast && s.last != nil && !o.found {
		o.found = termOf(*s.last) == termOf(q)
	}
	s.last, s.sinceLast = &q, false
}

// save notes a save. snapshot tells whether it contains another snapshot, which shortens the log.
func (o *ownEntries) save(r *sim.Record, snapshot bool) {
	s := &o.servers[r.Node]
	switch {
	case bytes.Equal(s.state, r.Data) || snapshot:
	case s.starts > 0:
		s.starts--
	default:
		s.other = true
		s.sinceLast = true
	}
	s.state, o.saved = r.Data, true
}
