package raft_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// contracts checks the snapshots, memberships and leases of TestRandomFaults. Unlike the invariants, these checks
// depend on the run's configuration and service. They must see each record after the invariants.
type contracts struct {
	v       *invariants
	cfg     raft.Config
	servers []serverFacts
	forced  map[uint64]bool // the terms whose election a leader asked for
}

type serverFacts struct {
	baseMembers raft.Membership // the membership at the start of the server's log
	// heardAt and heardTerm describe the server's last answer to a leader.
	heardAt   sim.Time
	heardTerm uint64
	// chunkBytes counts the snapshot data that was sent to the server, and installs the snapshots that it restored.
	chunkBytes, installs int
	installed            uint64 // the index of the last of these snapshots
}

// stateAt returns server n's snapshot of the given size, which must be at least 8. Any two snapshots differ
// throughout, so that a mix of their chunks is noticed.
func stateAt(n int, index uint64, size int) []byte {
	word := fmt.Appendf(nil, "%d@%d ", n, index)
	return bytes.Repeat(word, size/len(word)+1)[:size]
}

// decodeMembers returns the membership that an entry sets. ok is false for a no-op, or a command such as "c7".
func decodeMembers(e sim.LogEntry) (m raft.Membership, ok bool) {
	if len(e.Data) == 0 || e.Data[0] == 'c' {
		return m, false
	}
	m, err := (&raft.Entry{Kind: raft.MembershipChange, Data: e.Data}).Membership()
	must(err)
	return m, true
}

// membersAfter returns the membership that is in effect after entries, if `before` was in effect before them.
func membersAfter(before raft.Membership, entries []sim.LogEntry) raft.Membership {
	for _, e := range slices.Backward(entries) {
		if m, ok := decodeMembers(e); ok {
			return m
		}
	}
	return before
}

// initialMembers returns server n's Config.Members, which is empty for a server that joins later.
func (c *contracts) initialMembers(n int) raft.Membership {
	if c.cfg.Members.Contains(raft.ID(n + 1)) {
		return c.cfg.Members
	}
	return raft.Membership{}
}

func (c *contracts) Watch(r *sim.Record) {
	if r.Node < 0 || c.v.violation != "" {
		return
	}
	s := &c.servers[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		s.baseMembers = c.cfg.Members
	case sim.RecLogCompact:
		s.baseMembers = membersAfter(c.cfg.Members, c.v.committed[:r.Index])
	case sim.RecObserve:
		if role := r.Status.Role; role == sim.Follower || role == sim.Learner {
			want := membersAfter(s.baseMembers, c.v.nodes[r.Node].log)
			if voter := role == sim.Follower; voter != want.IsVoter(raft.ID(r.Node+1)) {
				c.v.violate(r, "Status.Voter is %v, but the last membership in its log is %v", voter, want)
			}
		}
	case sim.RecSave:
		c.checkSnapshot(r)
	case sim.RecApplySnapshot:
		s.installs++
		s.installed = r.Index
	case sim.RecSend:
		c.checkMessage(s, r)
	}
}

// checkSnapshot checks the data and the members of a snapshot that a server saves.
func (c *contracts) checkSnapshot(r *sim.Record) {
	disk, err := raft.ReadDisk(r.Data, r.More, nil)
	must(err)
	s := disk.Snapshot
	if author := int(s.Data[0] - '0'); !bytes.Equal(s.Data, stateAt(author, s.Index, len(s.Data))) {
		c.v.violate(r, "snapshot %d has damaged data: %.60q", s.Index, s.Data)
	}

	// Only a server that joins later may leave out the members, and only before the first change.
	initial := c.cfg.Members
	if len(s.Members.Voters) == 0 {
		initial = c.initialMembers(r.Node)
	}
	if want := membersAfter(initial, c.v.committed[:s.Index]); !reflect.DeepEqual(s.Members, want) {
		c.v.violate(r, "snapshot %d has the members %v, want %v", s.Index, s.Members, want)
	}
}

// checkMessage counts snapshot data, and checks that a server elects no new leader while the old one may hold a lease.
// Such a vote is far more likely than the stale read that it allows.
func (c *contracts) checkMessage(s *serverFacts, r *sim.Record) {
	var m raft.Message
	must(raft.DecodeMessage(r.Data, &m))
	switch {
	case m.Kind == raft.InstallSnapshot:
		c.servers[r.Peer].chunkBytes += len(m.Data)
	case m.Force:
		c.forced[m.Term] = true
	case m.Kind.IsReply() && m.Round > 0:
		s.heardAt, s.heardTerm = r.T, m.Term
	case m.Kind == raft.RequestVoteReply && !m.Reject && c.cfg.LeaseReads && !c.forced[m.Term]:
		lease := sim.Time(c.cfg.ElectionTimeoutMin) * 9 / 10
		if s.heardTerm > 0 && m.Term > s.heardTerm && r.T < s.heardAt+lease {
			c.v.violate(r, "voted in term %d during the lease of term %d", m.Term, s.heardTerm)
		}
	}
}
