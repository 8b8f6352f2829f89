package raft

import (
	"slices"
	"time"
)

// TransferLeadership makes another voter the leader (dissertation, 3.10). Once
// that server has the whole log, the leader tells it to start an election. Until
// then, but at most for an election timeout, the leader rejects proposals.
func (s *Server) TransferLeadership(now time.Duration, to ID) error {
	s.advance(now)
	switch {
	case s.role != Leader:
		return ErrNotLeader
	case s.transferee != None:
		return ErrTransferring
	case to == s.id || !slices.Contains(s.members().Voters, to):
		return ErrNoVoter
	}
	s.transferee = to
	s.transferDeadline = s.now + s.cfg.ElectionTimeoutMax
	s.sendTimeoutNow(s.peer(to))
	return nil
}

// sendTimeoutNow sends TimeoutNow to the transferee once its log is complete.
func (s *Server) sendTimeoutNow(p *peer) {
	if s.role != Leader || p.id != s.transferee || p.match != s.log.last() {
		return
	}
	// The transferee can win votes from servers that promised this leader to wait.
	s.noLease = true
	s.out = append(s.out, Message{Kind: TimeoutNow, From: s.id, To: p.id, Term: s.term})
}

// onTimeoutNow starts an election because the leader asked for it.
func (s *Server) onTimeoutNow(*Message) {
	if s.role != Leader && s.mayCampaign() {
		s.becomeCandidate(true)
	}
}
