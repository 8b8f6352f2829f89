package raft

import (
	"math/bits"
	"slices"
	"time"
)

// rng is a splitmix64 generator. The same seed gives the same run on every machine.
type rng uint64

func newRNG(seed, id uint64) rng {
	r := rng(seed)
	r = rng(r.next() ^ bits.RotateLeft64(id*0x9e3779b97f4a7c15, 31))
	r.next()
	return r
}

func (r *rng) next() uint64 {
	*r += 0x9e3779b97f4a7c15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// below returns a random number in [0, n).
func (r *rng) below(n uint64) uint64 {
	hi, _ := bits.Mul64(r.next(), n)
	return hi
}

// resetElectionTimer chooses a new random election timeout. Randomness makes split
// votes rare (section 5.2). Leaders and servers that cannot campaign have none.
func (s *Server) resetElectionTimer() {
	if s.role == Leader || !s.mayCampaign() {
		s.electionDeadline = Never
		return
	}
	timeout := s.cfg.ElectionTimeoutMin
	if spread := s.cfg.ElectionTimeoutMax - timeout; !s.cfg.Unsafe.RandomTimeouts {
		timeout += time.Duration(s.rng.below(uint64(spread) + 1))
	}
	s.electionDeadline = s.now + timeout
}

// ballot is one voter's answer to a (pre-)candidate.
type ballot struct {
	from    ID
	granted bool
}

// mayCampaign reports whether the server can become a candidate. Voters can. So
// can a server that an uncommitted C_new removes, because it may be the only one
// with an up-to-date log (dissertation, 4.2.2).
func (s *Server) mayCampaign() bool {
	m := s.members()
	if m.IsVoter(s.id) {
		return true
	}
	n := len(s.memberships)
	return m.index > s.log.commit && n > 1 && s.memberships[n-2].IsVoter(s.id)
}

// campaign starts an election after the election timeout (section 5.2).
func (s *Server) campaign() {
	if !s.mayCampaign() { // the server was removed since the timer was set
		s.electionDeadline = Never
		return
	}
	if s.cfg.Off.PreVote {
		s.becomeCandidate(false)
	} else {
		s.becomePreCandidate()
	}
}

// becomePreCandidate asks the voters whether the server could win an election,
// without raising the term. A server that returns from a partition therefore
// does not depose a working leader (dissertation, 9.6).
func (s *Server) becomePreCandidate() {
	s.role, s.lead = PreCandidate, None
	s.askForVotes(PreVote, s.term+1, false)
}

// becomeCandidate starts an election: it raises the term, votes for itself and
// requests votes (section 5.2). force is true if the leader asked for the election.
func (s *Server) becomeCandidate(force bool) {
	s.role, s.lead = Candidate, None
	s.term++
	s.vote = s.id
	s.askForVotes(RequestVote, s.term, force)
}

func (s *Server) askForVotes(kind MessageKind, term uint64, force bool) {
	s.resetElectionTimer()
	s.ballots = s.ballots[:0]

	end := s.log.end()
	m := s.members()
	ask := func(id ID) {
		if id != s.id {
			s.out = append(s.out, Message{Kind: kind, From: s.id, To: id, Term: term,
				Index: end.Index, LogTerm: end.Term, Force: force})
		}
	}
	for _, id := range m.Voters {
		ask(id)
	}
	for _, id := range m.Outgoing {
		if !slices.Contains(m.Voters, id) {
			ask(id)
		}
	}

	s.countBallot(s.id, true)
}

// countBallot records a vote and ends the election if the server has won. It
// counts each voter once, even if the network duplicates the answer.
func (s *Server) countBallot(from ID, granted bool) {
	for i := range s.ballots {
		if s.ballots[i].from == from {
			return
		}
	}
	s.ballots = append(s.ballots, ballot{from, granted})
	if !s.hasQuorum(s.votedForMe) {
		return
	}
	if s.role == PreCandidate {
		s.becomeCandidate(false)
	} else {
		s.becomeLeader()
	}
}

func (s *Server) votedForMe(id ID) bool {
	for _, b := range s.ballots {
		if b.from == id {
			return b.granted
		}
	}
	return false
}

// sticky reports whether a leader was heard from within the minimum election
// timeout. The server then grants no votes, so that removed or returning servers
// cannot disturb the cluster (end of section 6; dissertation, 4.2.3 and 9.6).
func (s *Server) sticky() bool {
	return !s.cfg.Off.Stickiness && (s.role == Leader || s.now < s.leaderContact+s.cfg.ElectionTimeoutMin)
}

// protectsLeader reports whether the server must refuse a RequestVote, without
// adopting its term, because a leader is active.
func (s *Server) protectsLeader(m *Message) bool {
	if m.Force || !s.sticky() {
		return false
	}
	// To keep the leader undisturbed, it is enough to refuse higher terms. A lease
	// needs more. Another message, such as a late rejection, may already have raised
	// this server's term to the candidate's. The leader does not know that, and still
	// relies on the promise not to vote.
	return m.Term > s.term || s.cfg.LeaseReads
}

// mayElect implements the election restriction: the candidate's log must be at
// least as up-to-date as the voter's (section 5.4.1).
func (s *Server) mayElect(m *Message) bool {
	return s.cfg.Unsafe.ElectionRestriction || position{m.Index, m.LogTerm}.upToDate(s.log.end())
}

// onPreVote answers whether the server would grant its vote. The answer is not a
// promise, so nothing is saved.
func (s *Server) onPreVote(m *Message) {
	if m.Term > s.term && s.mayElect(m) && !s.sticky() {
		s.reply(m, Message{Kind: PreVoteReply, Term: m.Term})
		return
	}
	s.refuse(m)
}

func (s *Server) onPreVoteGranted(m *Message) {
	if s.role == PreCandidate && m.Term == s.term+1 {
		s.countBallot(m.From, true)
	}
}

// onRequestVote votes for at most one candidate per term, and only if its log is
// up-to-date (sections 5.2 and 5.4.1). The election timer restarts only if the
// vote is granted.
func (s *Server) onRequestVote(m *Message) {
	votedForOther := s.vote != None && s.vote != m.From
	if (votedForOther && !s.cfg.Unsafe.OneVotePerTerm) || !s.mayElect(m) {
		s.refuse(m)
		return
	}
	s.vote = m.From
	s.resetElectionTimer()
	s.reply(m, Message{Kind: RequestVoteReply})
}

func (s *Server) onRequestVoteReply(m *Message) {
	if s.role == Candidate {
		s.countBallot(m.From, !m.Reject)
	}
}

// becomeLeader initialises the leader's state (Figure 2) and appends an empty
// entry. Committing that entry tells the leader what is committed (section 8).
func (s *Server) becomeLeader() {
	s.role, s.lead = Leader, s.id
	s.electionDeadline = Never
	s.peers = s.peers[:0]
	s.firstOfTerm, s.uncommitted, s.transferee = 0, 0, None

	for _, e := range s.log.slice(s.log.commit+1, s.log.last()) {
		s.uncommitted += len(e.Data)
	}

	s.readState.begin(s.now)
	s.onMembershipChange()
	if !s.cfg.Off.NoOp {
		s.appendOwn(NoOp, nil)
	}
	s.broadcastHeartbeat()
}
