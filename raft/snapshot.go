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
//
// A follower that lacks one of the replaced entries gets the leader's newest
// snapshot. It is fine to compact again during that transfer: the leader keeps the
// later entries for the follower until it has caught up. Only if they outgrow the
// snapshot by 64 MiB does the follower need another snapshot. This paragraph does not
// apply if Config.Off.ChunkedInstall is set: see [Features].
func (s *Server) Compact(index uint64, data []byte) error {
	if index <= s.log.base.Index || index > min(s.log.applied, s.log.commit) {
		return ErrNotApplied
	}
	term, _ := s.log.term(index)
	s.snapshot = Snapshot{Index: index, Term: term, Members: s.membersAt(index), Data: data}
	for _, p := range s.peers {
		s.extendBacklog(p)
	}
	s.log.compact(position{index, term})
	s.dropCompactedMemberships()
	s.saveSnapshot = true
	return nil
}

// membersOr returns the snapshot's membership, or initial if it has none.
//
// The initial membership is in no log entry, so a server that was added later knows
// none until it reaches the first change. A snapshot that it takes before then has no
// members. Every change names at least one voter, so such a snapshot covers no
// change, and the initial membership is still in effect at its index.
//
// If this server was added later too, initial may be empty as well. That is harmless:
// the server is not a member at that index, and the entry that adds it lists all members.
func (s *Snapshot) membersOr(initial Membership) Membership {
	if len(s.Members.Voters) == 0 {
		return initial
	}
	return s.Members
}

// backlog holds the compacted entries that one follower needs after its snapshot. It
// ends at the base of the leader's log.
type backlog struct {
	raftLog
	bytes int // memoryOf(entries)
}

// memoryOf estimates the number of bytes that entries occupy.
func memoryOf(entries []Entry) int {
	const entrySize = 48
	n := entrySize * len(entries)
	for i := range entries {
		n += len(entries[i].Data)
	}
	return n
}

// backlogSlack is the number of bytes by which a backlog may outgrow the snapshot.
const backlogSlack = 64 << 20

// extendBacklog keeps the entries that a new snapshot is about to replace, if p is
// still catching up from an earlier one. Without them, a follower whose transfer
// takes longer than the time between two compactions would never get past snapshots.
func (s *Server) extendBacklog(p *peer) {
	b := p.backlog
	if b == nil {
		return
	}

	replaced := s.log.slice(b.last()+1, s.snapshot.Index)
	b.append(replaced...)
	b.bytes += memoryOf(replaced)

	// Drop the entries that the follower has acknowledged.
	if term, ok := b.term(p.match); ok && p.match > b.base.Index {
		b.bytes -= memoryOf(b.slice(b.base.Index+1, p.match))
		b.compact(position{p.match, term})
	}

	// A follower that is down, or slower than the clients, must not exhaust the
	// leader's memory. By now, the snapshot is also cheaper to send than the entries.
	if b.bytes > len(s.snapshot.Data)+backlogSlack {
		p.backlog = nil
	}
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
	if !s.cfg.Off.ChunkedInstall {
		p.backlog = &backlog{raftLog: raftLog{base: s.log.base}}
	}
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
	if !p.waiting {
		p.chunkRound = s.round
	}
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
	if in.term == m.Term && at.Index < in.at.Index && len(in.data) > 0 {
		// A leader never goes back to an older snapshot, so this message was delayed.
		// It must not discard the chunks of the newer one.
		s.reply(m, r)
		return
	}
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
	// The oldest membership was set at or before log.base, which the snapshot covers.
	// So if the snapshot covers no change, that membership is the initial one.
	snapshot.Members = snapshot.membersOr(s.memberships[0].Membership)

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
		s.continueInstall(p, m)
		return
	}
	p.match = max(p.match, m.Index)
	p.next = p.match + 1
	p.sending, p.waiting, p.streaming = nil, false, true
	s.advanceCommit()
	s.sendTimeoutNow(p)
}

// continueInstall chooses the next chunk after the follower reported that it has only
// m.Offset bytes of the snapshot.
func (s *Server) continueInstall(p *peer, m *Message) {
	if !s.cfg.Off.ChunkedInstall && m.Offset <= p.acked {
		// A reply without progress suggests a loss only if it answers a heartbeat that
		// was sent after the chunk. Otherwise the chunk is still on its way. A second
		// copy would cause a second reply, and so a second copy of every later chunk.
		// Waiting cannot stall the transfer, because each heartbeat has a new round.
		if !p.waiting || m.Round <= p.chunkRound {
			return
		}

		// The follower has nothing, perhaps because it was down. So starting over costs
		// nothing, and picks up any snapshot that was taken meanwhile.
		if m.Offset == 0 {
			s.beginInstall(p)
			return
		}
	}
	p.acked = min(m.Offset, uint64(len(p.sending.Data)))
	p.waiting = false
}
