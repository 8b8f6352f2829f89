package observer

import (
	"slices"

	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// This file checks the rules about terms, which are the same for all three RPCs.

// longestLease is an upper bound on how long a server may disregard candidates after it has heard from a leader (§6).
const longestLease = 2 * sim.Second

// quickReply is shorter than any sensible timeout for an RPC. After a longer wait, the caller may have stopped listening.
const quickReply = 20 * sim.Millisecond

// A higherTerm is a term above its own that a server has seen in the request or the reply of a call.
type higherTerm struct {
	term int64
	call *schema.Call
	time sim.Time
}

// A ballot counts the replies that a candidate has received in a term.
type ballot struct {
	term    int64
	replies int
}

// checkReplyTerm checks how a server has treated the term of a request.
func (o *Observer) checkReplyTerm(c *schema.Call, a arrival) {
	n := c.To
	s := &o.servers[n]
	q := c.Request()
	term := q.Term.Or(0)
	if a.time == o.now && c.Reply().Term.Above(0) {
		o.checkTermAdopted(n, o.now) // the handler didn't wait for a lock, so neither did GetState
	}

	// A handler that took long may have given up waiting for the server's main loop.
	mayDisregard := o.now-a.time > quickReply || (q.Kind == schema.Vote && a.leaderSilence < longestLease)
	switch {
	case term <= 0: // the request may not have been filled in
	case term < a.term && c.SaysYes() && q.Kind != schema.Snapshot:
		o.report(OldRequest, n, nil, Evidence{Call: c}, sentence.New("accepts-outdated-request",
			"Server %d has reached term %d, but it accepts server %d's %s of term %d.",
			"服务器 %d 已经进入任期 %d，却接受了服务器 %d 在任期 %[5]d 发出的 %[4]s。", n, a.term, c.From, c.Method, term))
	case term < a.term && hidesTerm(c) && (!mayDisregard || c.Reply().Term.Above(0)):
		o.report(TermHidden, n, nil, Evidence{Call: c}, sentence.New("hides-term",
			"Server %d has reached term %d, but its reply to an outdated %s says term %d.",
			"服务器 %d 已经进入任期 %d，它对过期的 %s 的回复里却写着任期 %d。", n, a.term, c.Method, c.Reply().Term.Or(0)))
	case mayDisregard && !c.SaysYes(), c.Reply().Term.Above(term - 1):
	case term > s.term && !q.Chunk && (q.Kind != schema.Vote || o.message(c.ID).election):
		o.expectTerm(n, term, c)
	}

	overdue := a.term == term && o.now-s.termSince > longestSaveDelay
	if overdue && c.Confirmed() && c.Reply().Term.Is(term) && s.disk.LacksTerm(term) {
		o.report(TermUnsaved, n, nil, Evidence{Call: c}, sentence.New("accepts-in-unsaved-term",
			"Server %d accepts %s in term %d, but it has not saved that term.",
			"服务器 %d 在任期 %[3]d 接受了 %[2]s，却还没有保存该任期。", n, c.Method, term))
	}
}

// hidesTerm reports whether nothing in a reply can tell the caller that its term is over.
func hidesTerm(c *schema.Call) bool {
	r := c.Reply()
	mayTell := slices.ContainsFunc(r.Others, func(f schema.Field) bool { return f.Value > 0 })
	return r.Term.Below(c.Request().Term.Or(0)+1) && !r.Qualified && !mayTell
}

// noteReplyTerm records a higher term in a reply, unless the caller has a reason to discard that reply.
func (o *Observer) noteReplyTerm(c *schema.Call) {
	s := &o.servers[c.From]
	q := c.Request()
	if !q.Term.Is(s.term) {
		return
	}

	listens := s.leads && q.Kind.FromLeader()
	if q.Kind == schema.Vote {
		if s.ballot.term != s.term {
			s.ballot = ballot{term: s.term}
		}
		// A candidate may stop listening as soon as the election can have been decided.
		listens = !s.leads && s.highestLeader < s.term && s.ballot.replies < len(o.servers)/2
		s.ballot.replies++
	}

	if term := adoptableTerm(c); listens && term.Above(s.term) && o.now-o.message(c.ID).sent <= quickReply {
		o.expectTerm(c.From, term.Or(0), c)
	}
}

func (o *Observer) expectTerm(n int, term int64, c *schema.Call) {
	if s := &o.servers[n]; s.higher == nil && s.observed && !s.paused {
		s.higher = &higherTerm{term, c, o.now}
	}
}

// noteSavedTerm accepts a save as proof that the server has adopted a higher term, in case GetState lags behind.
func (s *server) noteSavedTerm() {
	if s.higher != nil && s.disk.MayHaveTerm(s.higher.term) {
		s.higher = nil
	}
}

// checkTermAdopted reports server n if it has ignored a higher term. A blocked server can neither adopt a term nor
// report it, so the caller passes a time at which the server was not blocked.
func (o *Observer) checkTermAdopted(n int, running sim.Time) {
	s := &o.servers[n]
	h := s.higher
	if h == nil || s.killed || running-max(h.time, s.appliedAt) <= longestPause {
		return
	}

	s.higher = nil
	what := sentence.New("lags-behind-request",
		"Server %d is still in term %d, although it has answered %s of term %d.",
		"服务器 %d 仍停留在任期 %d，尽管它已经回复过任期 %[4]d 的 %[3]s。", n, s.term, h.call.Method, h.term)
	if h.call.Returned > 0 {
		what = sentence.New("lags-behind-reply",
			"Server %d is still in term %d, although a reply to its %s had term %d.",
			"服务器 %d 仍停留在任期 %d，尽管它的 %s 收到过任期为 %d 的回复。", n, s.term, h.call.Method, h.term)
	}
	o.report(TermIgnored, n, nil, Evidence{Call: h.call}, what)
}

// noteSnapshotTerm updates s.oldSnapshots for an arriving InstallSnapshot.
func (s *server) noteSnapshotTerm(c *schema.Call, a arrival) {
	index, known := c.Request().StartIndex().Get()
	if !known {
		return
	}
	if !c.Request().Term.Below(a.term) {
		s.oldSnapshots[index] = nil
	} else if _, seen := s.oldSnapshots[index]; !seen {
		s.oldSnapshots[index] = c
	}
}

// checkSnapshotTerm reports server n if it has just saved a snapshot that only an outdated leader has sent. The reply to
// InstallSnapshot doesn't show whether the request was accepted.
func (o *Observer) checkSnapshotTerm(n int) {
	s := &o.servers[n]
	if c := s.oldSnapshots[s.disk.snapshot]; c != nil {
		o.report(OldRequest, n, nil, Evidence{Call: c}, sentence.New("installs-outdated-snapshot",
			"Server %d has reached term %d, but it installs the snapshot that server %d sent in term %d.",
			"服务器 %d 已经进入任期 %d，却安装了服务器 %d 在任期 %d 发出的快照。", n, s.term, c.From, c.Request().Term.Or(0)))
	}
}
