package observer

import (
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// This file follows each request from its arrival to its reply, and decides which checks apply.

// An incarnation is the part of the Observer's view of a server that a restart resets.
type incarnation struct {
	observed bool // GetState has reported a term
	killed   bool // the test has called Kill, so the server may answer anything
	paused   bool // the service doesn't read applyCh, so the server may be blocked

	handling      map[*schema.Call]arrival // the unanswered requests
	pendingStarts int
	startTerm     int64  // a lower bound on the term in which the pending calls of Start began
	inputs        int    // the number of requests and calls of Start so far
	newestID      uint64 // the highest message ID of a leader's request

	highestHeard  int64       // the highest term in any request
	highestLeader int64       // the highest term in a leader's request
	leaderSeenAt  sim.Time    // when the server last booted, led, or got a request that may be from a leader
	higher        *higherTerm // a term that the server must adopt, or nil
	ballot        ballot
	timer         timer

	unsaved  position // the newest entry that may be only in memory, or the zero value
	mayBeCut bool     // the server has found a conflict since its last save, and may have truncated its log in memory
	// oldSnapshots has an element for the index of each snapshot that arrived. It is the request if its term was
	// outdated, and nil if the server had any right to install that snapshot.
	oldSnapshots map[int64]*schema.Call
	installedAt  sim.Time // when the server last saved a leader's snapshot

	ledTerm int64    // the last term in which the server sent a leader's request
	ledLog  savedLog // its log in that term

	appliedAt                 sim.Time // the time of the last message on applyCh
	lastCommand, lastSnapshot int64    // the last index of each kind on applyCh
}

// An arrival describes a server at the moment at which a request reached it.
type arrival struct {
	at            int // the position of the event
	time          sim.Time
	term          int64    // a lower bound on the server's term
	inputs        int      // incarnation.inputs, including this request
	firstOfTerm   bool     // no earlier request had this term or a higher one
	overtaken     bool     // a leader's request that was sent no earlier has already arrived
	leaderSilence sim.Time // how long the server had been without a leader
	log           savedLog // unknown unless the handler certainly saw this log
}

func (s *server) handleTestCall(r *sim.Record) {
	switch {
	case request.Start.Is(r.Name):
		s.inputs++
		if s.pendingStarts == 0 {
			s.startTerm = s.term
		}
		s.pendingStarts++
	case request.Kill.Is(r.Name):
		s.killed = true
	case request.Pause.Is(r.Name), request.Resume.Is(r.Name):
		s.paused = request.Pause.Is(r.Name)
		s.higher = nil
	}
}

// handleArrival records the state in which a request finds its receiver.
func (o *Observer) handleArrival(c *schema.Call) {
	s := &o.servers[c.To]
	q := c.Request()
	s.noteSavedTerm()
	s.inputs++
	a := arrival{
		at: c.Arrived, time: o.now, inputs: s.inputs, log: s.settledLog(),
		firstOfTerm: q.Term.Above(s.highestHeard), overtaken: c.ID <= s.newestID,
	}
	if s.observed {
		a.term = s.term
	}
	if !s.leads {
		a.leaderSilence = o.now - s.leaderSeenAt
	}
	if s.handling == nil {
		s.handling = map[*schema.Call]arrival{}
		s.oldSnapshots = map[int64]*schema.Call{}
	}
	s.handling[c] = a

	s.highestHeard = max(s.highestHeard, q.Term.Or(0))
	if !q.Kind.AsksForVotes() {
		if !q.Term.Below(a.term) {
			s.leaderSeenAt = o.now
		}
		s.highestLeader = max(s.highestLeader, q.Term.Or(0))
		s.newestID = max(s.newestID, c.ID)
	}
	if q.Kind == schema.Unknown && !q.Empty {
		o.hiddenEntries = true
	}
	if q.Kind == schema.Snapshot {
		s.noteSnapshotTerm(c, a)
	}

	// The sender was running when it sent this request, and GetState has had time to report its term since.
	if q.Kind != schema.Unknown && q.Kind != schema.Poll && q.Term.Is(o.servers[c.From].term) {
		o.servers[c.From].noteSavedTerm()
		o.checkTermAdopted(c.From, o.message(c.ID).sent)
	}
}

// checkReply checks a reply at the moment at which it is sent.
func (o *Observer) checkReply(c *schema.Call) {
	s := &o.servers[c.To]
	a, found := s.handling[c]
	delete(s.handling, c)
	if a.inputs != s.inputs {
		a.log = savedLog{} // a later request or command may have changed the log first
	}

	// If two copies of a request were being handled, c.Arrived is the earlier arrival, and the reply may belong to it.
	kind := c.Request().Kind
	if found && a.at == c.Arrived && !s.killed && c.From != c.To && kind != schema.Unknown && kind != schema.Poll {
		o.checkReplyTerm(c, a)
		switch {
		case kind == schema.Append:
			o.checkAppendReply(c, a)
		case kind == schema.Vote && c.Refused():
			o.checkRefusedVote(c, a)
		case c.Granted() && a.term > 0 && a.term == s.highestLeader:
			o.leaseBound = min(o.leaseBound, a.leaderSilence)
		}
	}

	switch {
	case c.Granted():
		o.checkGrantedVote(c)
	case c.Confirmed():
		o.checkConfirmation(c)
	}
	if kind.FromLeader() {
		o.noteUnsavedChanges(c)
	}
}
