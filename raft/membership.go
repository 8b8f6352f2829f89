package raft

import (
	"cmp"
	"errors"
	"slices"
	"time"
)

// Membership lists the servers of a cluster (section 6). Its slices are sorted and
// must not be modified.
type Membership struct {
	// Voters are the servers of the new configuration, C_new. Outside of a change,
	// this is the only configuration.
	Voters []ID
	// Outgoing are the servers of C_old during a change of voters. Elections and
	// commits then need a majority of Voters and a majority of Outgoing.
	Outgoing []ID
	// Learners receive the log but do not vote (dissertation, 4.2.1).
	Learners []ID
}

// Membership returns the membership that the entry sets, or an error if its Kind
// is not MembershipChange.
func (e *Entry) Membership() (Membership, error) {
	if e.Kind != MembershipChange {
		return Membership{}, errors.New("raft: the entry does not change the membership")
	}
	return decodeMembership(e.Data)
}

// Joint reports whether this is a joint configuration, C_old,new.
func (m Membership) Joint() bool { return len(m.Outgoing) > 0 }

// IsVoter reports whether id is a voter in either configuration.
func (m Membership) IsVoter(id ID) bool {
	return slices.Contains(m.Voters, id) || slices.Contains(m.Outgoing, id)
}

// Contains reports whether id is a voter or a learner.
func (m Membership) Contains(id ID) bool { return m.IsVoter(id) || slices.Contains(m.Learners, id) }

// check returns an error if the lists are unsorted or contradict each other.
func (m Membership) check() error {
	for _, list := range [][]ID{m.Voters, m.Outgoing, m.Learners} {
		for i, id := range list {
			if id == None || (i > 0 && list[i-1] >= id) {
				return errors.New("raft: membership: IDs must be positive, sorted and unique")
			}
		}
	}
	for _, id := range m.Learners {
		if slices.Contains(m.Voters, id) {
			return errors.New("raft: membership: a server is both a voter and a learner")
		}
	}
	if len(m.Voters) == 0 && len(m.Outgoing)+len(m.Learners) > 0 {
		return errors.New("raft: membership: no voters")
	}
	return nil
}

// membershipAt is a membership and the index of the entry that set it.
type membershipAt struct {
	index uint64
	Membership
}

// members returns the current membership. It is the latest one in the log, even
// if its entry is not committed (section 6).
func (s *Server) members() *membershipAt { return &s.memberships[len(s.memberships)-1] }

// membersAt returns the membership in effect at index, which must not be below
// log.base.
func (s *Server) membersAt(index uint64) Membership {
	i := len(s.memberships) - 1
	for i > 0 && s.memberships[i].index > index {
		i--
	}
	return s.memberships[i].Membership
}

// adoptMemberships applies the membership changes among entries, which were just
// appended to the log.
func (s *Server) adoptMemberships(entries []Entry) error {
	for i := range entries {
		e := &entries[i]
		if e.Kind != MembershipChange {
			continue
		}
		m, err := decodeMembership(e.Data)
		if err != nil {
			return err
		}
		s.memberships = append(s.memberships, membershipAt{e.Index, m})
		s.onMembershipChange()
	}
	return nil
}

// dropMembershipsFrom reverts the changes at index and later, after the log was
// truncated there.
func (s *Server) dropMembershipsFrom(index uint64) {
	for n := len(s.memberships); n > 1 && s.memberships[n-1].index >= index; n-- {
		s.memberships = s.memberships[:n-1]
		s.onMembershipChange()
	}
}

// onMembershipChange updates a leader's peers, or a follower's election timer.
func (s *Server) onMembershipChange() {
	m := s.members()
	if s.role != Leader {
		s.resetElectionTimer()
		return
	}
	s.peers = slices.DeleteFunc(s.peers, func(p *peer) bool { return !m.Contains(p.id) })
	for _, list := range [][]ID{m.Voters, m.Outgoing, m.Learners} {
		for _, id := range list {
			if id != s.id && s.peer(id) == nil {
				s.peers = append(s.peers, &peer{id: id, next: s.log.last() + 1, lastContact: s.now,
					inflight: inflight{limit: s.cfg.MaxInflight}})
			}
		}
	}
	slices.SortFunc(s.peers, func(a, b *peer) int { return cmp.Compare(a.id, b.id) })

	s.heartbeatDeadline = min(s.heartbeatDeadline, s.now+s.cfg.HeartbeatInterval)
	if len(s.peers) == 0 {
		s.heartbeatDeadline = Never
	}
}

// ChangeMembership starts a change to the given voters and learners (section 6).
// If the voters change, the cluster first enters the joint configuration
// C_old,new. The leader appends C_new on its own once C_old,new is committed.
//
// The change is complete when Members has the requested voters and learners, is not
// joint, and Status.MembersIndex is committed. Check all three: a new leader can
// overwrite the change, and the old membership then meets the last two conditions.
// In that case, ask the new leader for the change.
//
// It returns ErrChanging while an earlier change is incomplete, and ErrNotReady
// until the leader has committed an entry of its term. Retry later in both cases.
func (s *Server) ChangeMembership(now time.Duration, voters, learners []ID) error {
	s.advance(now)
	next := Membership{Voters: sorted(voters), Learners: sorted(learners)}
	if len(next.Voters) == 0 {
		return errors.New("raft: membership: no voters")
	}
	if err := next.check(); err != nil {
		return err
	}

	current := s.members()
	switch {
	case s.role != Leader:
		return ErrNotLeader
	case s.transferee != None:
		return ErrTransferring
	case current.Joint() || current.index > s.log.commit:
		return ErrChanging
	case !s.committedInTerm():
		// Without this rule, two successive leaders could commit with majorities that
		// do not overlap. The dissertation's single-server changes had this bug.
		return ErrNotReady
	}

	if !slices.Equal(next.Voters, current.Voters) && !s.cfg.Unsafe.JointConsensus {
		next.Outgoing = current.Voters
	}
	s.appendMembership(next)
	return nil
}

func (s *Server) appendMembership(m Membership) {
	index := s.appendOwn(MembershipChange, encodeMembership(nil, m))
	s.memberships = append(s.memberships, membershipAt{index, m})
	s.onMembershipChange()
}

// finishMembershipChange runs after the commit index has advanced. It appends
// C_new once C_old,new is committed. A leader that is not part of C_new steps down
// once C_new is committed (section 6).
func (s *Server) finishMembershipChange() {
	m := s.members()
	if m.index > s.log.commit {
		return
	}
	switch {
	case m.Joint():
		s.appendMembership(Membership{Voters: m.Voters, Learners: m.Learners})
	case !m.IsVoter(s.id):
		s.becomeFollower(s.term, None)
	}
}

// committedInTerm reports whether an entry of the current term is committed. Only
// then does a leader know everything that is committed (section 8).
func (s *Server) committedInTerm() bool {
	t, ok := s.log.term(s.log.commit)
	return ok && t == s.term && s.log.commit > 0
}

// quorum returns the size of the smallest majority of n voters. Config.Unsafe can
// make it one smaller.
func (s *Server) quorum(n int) int {
	if s.cfg.Unsafe.MajorityQuorum {
		return max(1, n/2)
	}
	return n/2 + 1
}

// hasQuorum reports whether the servers for which has returns true form a
// majority. A joint configuration needs a majority of both.
func (s *Server) hasQuorum(has func(ID) bool) bool {
	count := func(ids []ID) bool {
		n := 0
		for _, id := range ids {
			if has(id) {
				n++
			}
		}
		return n >= s.quorum(len(ids))
	}
	m := s.members()
	return count(m.Voters) && (!m.Joint() || count(m.Outgoing))
}

// quorumValue returns the highest value that a majority has reached. A joint
// configuration needs a majority of both. own is this server's value, and of
// returns a peer's.
func (s *Server) quorumValue(own uint64, of func(*peer) uint64) uint64 {
	m := s.members()
	v := s.majorityValue(m.Voters, own, of)
	if m.Joint() {
		v = min(v, s.majorityValue(m.Outgoing, own, of))
	}
	return v
}

// majorityValue is quorumValue for one configuration.
func (s *Server) majorityValue(ids []ID, own uint64, of func(*peer) uint64) uint64 {
	if len(ids) == 0 {
		return 0
	}
	var few [9]uint64
	values := few[:0]
	for _, id := range ids {
		v := own
		if id != s.id {
			v = of(s.peer(id))
		}
		values = append(values, v)
	}
	slices.Sort(values)
	return values[len(values)-s.quorum(len(values))]
}

func sorted(ids []ID) []ID {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return ids
}
