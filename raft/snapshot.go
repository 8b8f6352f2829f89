package raft

// incoming is a partly received snapshot from the leader of term.
type incoming struct {
	term uint64
	at   position
	data []byte // the chunks received so far, without gaps
}

// Compact replaces the log up to index by data, the service's state (section 7).
// data must be the state right after the entry at index was applied. Once the
// service has applied all that Effects returned, that index is Status.Applied. The
// caller must not modify data afterwards.
func (s *Server) Compact(index uint64, data []byte) error {
	if index <= s.log.base.Index || index > min(s.log.applied, s.log.commit) {
		return ErrNotApplied
	}
	term, _ := s.log.term(index)
	s.snapshot = Snapshot{Index: index, Term: term, Members: s.membersAt(index), Data: data}
	s.log.compact(position{index, term})
	s.dropCompactedMemberships()
	s.saveSnapshot = true
	return nil
}

// dropCompactedMemberships removes memberships that the snapshot makes obsolete.
func (s *Server) dropCompactedMemberships() {
	for len(s.memberships) > 1 && s.memberships[1].index <= s.log.base.Index {
		s.memberships = s.memberships[1:]
	}
}

// beginInstall starts sending the snapshot to a follower that needs entries which
// the log no longer has (section 7).
func (s *Server) beginInstall(p *peer) {
	snapshot := s.snapshot
	p.sending, p.acked = &snapshot, 0
	p.streaming, p.waiting = false, false
	p.inflight.clear()
}

// sendChunk sends the next chunk unless the previous one is unanswered. In that
// case, a heartbeat carries no data, and its answer says what the follower has.
func (s *Server) sendChunk(p *peer) {
	data := p.sending.Data[p.acked:]
	switch {
	case p.waiting && !p.heartbeatDue:
		return
	case p.waiting:
		data = nil
	case !s.cfg.Off.ChunkedInstall:
		data = data[:min(len(data), s.cfg.MaxChunkBytes)]
	}
	done := !p.waiting && p.acked+uint64(len(data)) == uint64(len(p.sending.Data))
	s.out = append(s.out, Message{
		Kind: InstallSnapshot, From: s.id, To: p.id, Term: s.term, Round: s.round,
		Index: p.sending.Index, LogTerm: p.sending.Term, Members: &p.sending.Members,
		Offset: p.acked, Data: data, Done: done,
	})
	p.waiting, p.heartbeatDue = true, false
}

// onInstallSnapshot implements the receiver's side of InstallSnapshot (Figure 13).
func (s *Server) onInstallSnapshot(m *Message) {
	s.acceptLeader(m.From)
	r := Message{Kind: InstallSnapshotReply, Index: m.Index, LogTerm: m.LogTerm, Round: m.Round}
	at := position{m.Index, m.LogTerm}
	if at.Index <= s.log.commit {
		// The log already covers the snapshot. Installing it would undo commits.
		r.Done = true
		s.reply(m, r)
		return
	}

	in := &s.incoming
	if in.term != m.Term || in.at != at {
		*in = incoming{term: m.Term, at: at}
	}
	if m.Offset == uint64(len(in.data)) {
		in.data = append(in.data, m.Data...)
		if m.Done && m.Members != nil {
			s.install(Snapshot{Index: m.Index, Term: m.LogTerm, Members: *m.Members, Data: in.data})
			*in = incoming{}
			r.Done = true
		}
	}
	r.Offset = uint64(len(in.data))
	s.reply(m, r)
}

// install replaces the server's snapshot by a received one. It keeps the log
// entries that follow the snapshot if the log matches it, and discards the whole
// log otherwise (Figure 13, rules 6 and 7).
func (s *Server) install(snapshot Snapshot) {
	at := position{snapshot.Index, snapshot.Term}
	memberships := []membershipAt{{at.Index, snapshot.Members}}
	if s.log.matches(at) {
		s.log.compact(at)
		s.log.commit, s.log.applied = at.Index, at.Index
		for _, m := range s.memberships {
			if m.index > at.Index {
				memberships = append(memberships, m)
			}
		}
	} else {
		s.log.reset(at)
	}

	s.memberships = memberships
	s.snapshot = snapshot
	s.saveSnapshot, s.restoreSnapshot = true, true
	s.onMembershipChange()
}

// onInstallSnapshotReply implements the leader's side of InstallSnapshot.
func (s *Server) onInstallSnapshotReply(m *Message) {
	p := s.recordContact(m)
	if p == nil || p.sending == nil || m.Index != p.sending.Index {
		return
	}
	if !m.Done {
		// If the follower restarted and lost the first chunks, Offset tells where to
		// continue.
		p.acked = min(m.Offset, uint64(len(p.sending.Data)))
		p.waiting = false
		return
	}
	p.match = max(p.match, m.Index)
	p.next = p.match + 1
	p.sending, p.waiting, p.streaming = nil, false, true
	s.advanceCommit()
	s.sendTimeoutNow(p)
}
