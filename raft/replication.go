package raft

import "time"

// peer is the leader's record of another server.
type peer struct {
	id ID
	// match is matchIndex: up to this index, the follower's log equals the
	// leader's. It never decreases during a term. next is nextIndex, the first
	// entry not sent yet. match < next.
	match, next uint64
	// While streaming, the leader sends entries without waiting for answers, up to
	// the configured limits. Otherwise next is a guess, and the leader probes it
	// with one message at a time. waiting is true until the answer arrives. If the
	// answer is lost, the answer to the next heartbeat replaces it.
	streaming, waiting bool
	inflight           inflight
	// sentCommit is the highest commit index sent to the follower.
	sentCommit uint64
	// heartbeatDue is true if the follower must get a message, even an empty one.
	heartbeatDue bool
	// lastContact is when the follower last sent a message in this term. round is
	// the latest Round that it echoed.
	lastContact time.Duration
	round       uint64
	// sending is the snapshot that is being sent to the follower, or nil. acked is
	// the number of bytes that the follower has received. Meanwhile, waiting is
	// true while a chunk is unanswered, and chunkRound is the round in which it was sent.
	sending    *Snapshot
	acked      uint64
	chunkRound uint64
	// backlog is nil unless the follower is receiving a snapshot, or catching up after
	// one.
	backlog *backlog
}

// inflight is a ring buffer. It holds the last index of each unanswered
// AppendEntries that carried entries, oldest first.
type inflight struct {
	limit       int
	ring        []uint64
	first, size int
}

func (f *inflight) full() bool { return f.size == f.limit }

func (f *inflight) add(last uint64) {
	if f.size == len(f.ring) { // grow up to limit
		ring := make([]uint64, min(max(4, 2*f.size), f.limit))
		for i := range f.size {
			ring[i] = f.ring[(f.first+i)%f.size]
		}
		f.ring, f.first = ring, 0
	}
	f.ring[(f.first+f.size)%len(f.ring)] = last
	f.size++
}

// free removes the messages that an answer with this match index acknowledges.
func (f *inflight) free(match uint64) {
	for f.size > 0 && f.ring[f.first] <= match {
		f.first = (f.first + 1) % len(f.ring)
		f.size--
	}
}

func (f *inflight) clear() { f.first, f.size = 0, 0 }

func (s *Server) peer(id ID) *peer {
	for _, p := range s.peers {
		if p.id == id {
			return p
		}
	}
	return nil
}

// broadcastHeartbeat makes a message due to every follower, even if there is
// nothing to send. Heartbeats prevent elections (section 5.2) and reveal lost
// messages. A leader that has not heard from a majority for an election timeout
// steps down, because another server may have been elected (dissertation, 6.2).
func (s *Server) broadcastHeartbeat() {
	if !s.cfg.Off.CheckQuorum && s.now-s.lastQuorumContact() >= s.cfg.ElectionTimeoutMax {
		s.becomeFollower(s.term, None)
		return
	}

	if s.now >= s.transferDeadline {
		s.transferee = None
	}

	s.heartbeatDeadline = s.now + s.cfg.HeartbeatInterval
	if len(s.peers) == 0 {
		s.heartbeatDeadline = Never
	}
	s.beginRound()
}

// lastQuorumContact returns the latest time at which a majority had been heard
// from.
func (s *Server) lastQuorumContact() time.Duration {
	return time.Duration(s.quorumValue(uint64(s.now), func(p *peer) uint64 { return uint64(p.lastContact) }))
}

// logFor returns the log in which to look for the entry at p.next.
//
// Sending from a backlog is safe: its entries are committed, so they are exactly the
// ones that the leader's log would hold if it had not been compacted.
func (s *Server) logFor(p *peer) *raftLog {
	if p.backlog != nil && p.next <= s.log.base.Index {
		return &p.backlog.raftLog
	}
	return &s.log
}

// replicate sends a follower everything that is pending for it (section 5.3).
func (s *Server) replicate(p *peer) {
	if p.backlog != nil && p.match >= s.log.commit {
		p.backlog = nil // the follower has caught up
	}
	if p.sending == nil && p.next <= s.logFor(p).base.Index {
		s.beginInstall(p)
	}
	if p.sending != nil {
		s.sendChunk(p)
		return
	}

	maxBytes := s.cfg.MaxMessageBytes
	if s.cfg.Off.Coalescing {
		maxBytes = 0 // sends one entry per message
	}
	for p.next <= s.log.last() && !p.waiting && !p.inflight.full() {
		entries := s.logFor(p).batch(p.next, maxBytes)
		s.sendAppendEntries(p, entries)
		if p.streaming {
			p.next += uint64(len(entries))
			p.inflight.add(p.next - 1)
		} else {
			p.waiting = true
		}
	}

	// The follower has all entries, but may not know that they are committed.
	tellCommit := !s.cfg.Off.EagerCommit && p.streaming && p.inflight.size == 0 && p.sentCommit < s.log.commit
	if p.heartbeatDue || tellCommit {
		s.sendAppendEntries(p, nil)
	}
}

func (s *Server) sendAppendEntries(p *peer, entries []Entry) {
	prev := p.next - 1
	prevTerm, _ := s.logFor(p).term(prev)
	s.out = append(s.out, Message{Kind: AppendEntries, From: s.id, To: p.id, Term: s.term,
		Index: prev, LogTerm: prevTerm, Entries: entries, Commit: s.log.commit, Round: s.round})
	p.sentCommit = s.log.commit
	p.heartbeatDue = false
}

// acceptLeader records a message from the current leader. A candidate becomes a
// follower, and the election timer restarts (section 5.2).
func (s *Server) acceptLeader(lead ID) {
	s.becomeFollower(s.term, lead)
	s.leaderContact = s.now
}

// ignoresTermOf reports whether Config.Unsafe lets any entry at prev.Index pass the
// consistency check (section 5.3). The entry must exist, or the log would get a gap.
func (s *Server) ignoresTermOf(prev position) bool {
	return s.cfg.Unsafe.ConsistencyCheck && prev.Index <= s.log.last()
}

// onAppendEntries implements the receiver's side of AppendEntries (Figure 2).
func (s *Server) onAppendEntries(m *Message) error {
	s.acceptLeader(m.From)

	// Skip entries that the snapshot covers. They are committed, so they match.
	prev, entries := position{m.Index, m.LogTerm}, m.Entries
	for prev.Index < s.log.base.Index && len(entries) > 0 {
		prev = position{entries[0].Index, entries[0].Term}
		entries = entries[1:]
	}
	if prev.Index < s.log.base.Index {
		prev = s.log.base
	}

	if !s.log.matches(prev) && !s.ignoresTermOf(prev) {
		// Tell the leader the last position at which the logs can still match.
		hint := s.log.lastAtMost(prev.Index-1, prev.Term)
		s.reply(m, Message{Kind: AppendEntriesReply, Reject: true, Index: m.Index,
			HintIndex: hint.Index, HintTerm: hint.Term, Round: m.Round})
		return nil
	}

	// Remove entries only if they conflict: a delayed message may carry fewer
	// entries than a newer one that has already arrived.
	lastNew := prev.Index + uint64(len(entries))
	if n := s.log.conflict(entries); n < len(entries) {
		if from := entries[n].Index; from <= s.log.last() {
			s.log.truncate(from)
			s.dropMembershipsFrom(from)
		}
		s.log.append(entries[n:]...)
		if err := s.adoptMemberships(entries[n:]); err != nil {
			return err
		}
	}

	// After lastNew, the log may still differ from the leader's.
	s.log.commit = max(s.log.commit, min(m.Commit, lastNew))
	s.reply(m, Message{Kind: AppendEntriesReply, Index: lastNew, Round: m.Round})
	return nil
}

// onAppendEntriesReply implements the leader's side of AppendEntries (section 5.3).
func (s *Server) onAppendEntriesReply(m *Message) {
	p := s.recordContact(m)
	if p == nil || p.sending != nil {
		return
	}
	if m.Reject {
		s.backtrack(p, m)
		return
	}
	if m.Index >= p.match {
		if !p.streaming {
			p.streaming, p.waiting, p.next = true, false, m.Index+1
		}
		p.match = m.Index
		p.next = max(p.next, p.match+1)
	}

	p.inflight.free(m.Index)
	s.advanceCommit()
	s.sendTimeoutNow(p)
}

// recordContact returns the peer that sent a reply in the leader's term, after
// recording that it is alive. It returns nil if the server does not lead or if
// the sender is not a member.
func (s *Server) recordContact(m *Message) *peer {
	if s.role != Leader {
		return nil
	}
	p := s.peer(m.From)
	if p != nil {
		p.lastContact = s.now
		p.round = max(p.round, m.Round)
		s.renewLease()
	}
	return p
}

// backtrack lowers nextIndex after the follower rejected AppendEntries (end of
// section 5.3). It ignores outdated replies.
func (s *Server) backtrack(p *peer, m *Message) {
	if s.cfg.Unsafe.Persistence {
		p.match = min(p.match, m.HintIndex) // the follower may have lost acknowledged entries
	}
	if m.Index <= p.match || (!p.streaming && m.Index != p.next-1) {
		return
	}

	p.next = m.Index
	if !s.cfg.Off.FastBackup {
		// If the hint lies before the log's base, next does too. The follower then
		// gets its backlog or the snapshot.
		p.next = min(m.HintIndex, s.log.lastAtMost(m.HintIndex, m.HintTerm).Index) + 1
	}
	p.next = max(p.match+1, min(p.next, m.Index))

	p.streaming, p.waiting = false, false
	p.inflight.clear()
}

// advanceCommit commits the entries that a majority has. The leader counts
// replicas only for entries of its own term. Earlier entries are committed along
// with them (section 5.4.2).
func (s *Server) advanceCommit() {
	for s.role == Leader {
		n := s.quorumValue(s.log.last(), func(p *peer) uint64 { return p.match })
		if n <= s.log.commit {
			return
		}
		if n > s.log.last() {
			return // only with Config.Unsafe can followers acknowledge entries that the leader lacks
		}
		if t, _ := s.log.term(n); t != s.term && !s.cfg.Unsafe.CommitCurrentTermOnly {
			return
		}
		for _, e := range s.log.slice(s.log.commit+1, n) {
			s.uncommitted -= len(e.Data)
		}
		s.log.commit = n
		s.finishMembershipChange()
	}
}
