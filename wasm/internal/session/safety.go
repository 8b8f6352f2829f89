package session

import (
	"bytes"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// A safetyChecker watches the simulator's records. It checks the properties in Figure 3 of the Raft paper, and that
// each server votes at most once per term. The servers must report their full status and every change to their logs.
// Each property is reported only once, because later violations usually follow from the first one.
type safetyChecker struct {
	servers []serverState
	leaders map[uint64]int           // the leader of each term
	votes   map[ballot]int           // the candidate that each server voted for in each term
	entries map[position]loggedEntry // every entry ever seen in a log
	// committed lists the entries that any server committed. committed[0] has log index 1.
	committed []committedEntry
	applied   map[uint64]appliedEntry // the first entry that any server applied at each index
	maxTerm   uint64                  // the highest term that any server reported

	reported map[check.Property]bool
	pending  []sim.Record // violations that takeViolations has not returned yet
}

// serverState is the checker's copy of one server's state.
type serverState struct {
	role   sim.Role
	term   uint64
	commit uint64
	log    []entry // log[0] has index 1; entries that a snapshot replaced are kept
	// overwrittenIndex is the first log index that a leader replaced or deleted while it handled its current event, or
	// 0. That is not yet a violation, because the server may no longer be the leader. If one event makes it step down
	// and truncate its log, it reports the log change before its new role.
	overwrittenIndex uint64
}

type entry struct {
	term uint64
	data []byte
}

// A ballot identifies one server's vote in one term.
type ballot struct {
	node int
	term uint64
}

type position struct{ index, term uint64 }

// A loggedEntry is the first entry seen with a given index and term. By Log Matching, all entries with that index and
// term must agree on the data and on the term of the preceding entry.
type loggedEntry struct {
	node     int // the server that wrote the entry first
	prevTerm uint64
	data     []byte
}

// A committedEntry contains the term of a committed entry, and the cluster's highest term at the time of the commit.
// Every leader of a term above maxTerm must have the entry.
type committedEntry struct {
	term, maxTerm uint64
}

type appliedEntry struct {
	node int
	data []byte
}

func newSafetyChecker(servers int) *safetyChecker {
	return &safetyChecker{servers: make([]serverState, servers), leaders: map[uint64]int{}, votes: map[ballot]int{},
		entries: map[position]loggedEntry{}, applied: map[uint64]appliedEntry{}, reported: map[check.Property]bool{}}
}

// takeViolations returns the violations since the last call.
func (c *safetyChecker) takeViolations() []sim.Record {
	violations := c.pending
	c.pending = nil
	return violations
}

// report queues a violation of the property p by the given node, unless p was reported before. peer is the other
// server involved, or -1.
func (c *safetyChecker) report(p check.Property, node, peer int, index, term uint64) {
	if c.reported[p] {
		return
	}
	c.reported[p] = true
	c.pending = append(c.pending, sim.Record{Kind: sim.RecViolation, Node: node, Peer: peer, Index: index, Term: term,
		Name: string(p)})
}

// Watch implements sim.Watcher.
func (c *safetyChecker) Watch(r *sim.Record) {
	if r.Node < 0 || r.Node >= len(c.servers) {
		return
	}

	s := &c.servers[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		*s = serverState{}
	case sim.RecTick, sim.RecReceive, sim.RecRequest:
		// A new event begins, so the server has finished handling the previous event.
		c.checkAppendOnly(r.Node, s)
	case sim.RecLogWrite:
		c.onLogWrite(r, s)
	case sim.RecLogCompact:
		c.onLogCompact(r, s)
	case sim.RecObserve:
		if r.Status.Full {
			c.onStatus(r, s)
		}
	case sim.RecApply:
		c.onApply(r)
	}
}

// checkAppendOnly reports a violation if a leader overwrote its own entries while it handled its last event, and is
// still leader.
func (c *safetyChecker) checkAppendOnly(node int, s *serverState) {
	if s.overwrittenIndex > 0 && s.role == sim.Leader {
		c.report(check.LeaderAppendOnly, node, -1, s.overwrittenIndex, s.term)
	}
	s.overwrittenIndex = 0
}

// onLogWrite replaces the log from r.Index on with r.Entries, and checks Log Matching.
func (c *safetyChecker) onLogWrite(r *sim.Record, s *serverState) {
	n := int(r.Index) - 1
	if n < 0 || n > len(s.log) {
		return
	}

	for i, e := range s.log[n:] {
		if s.role == sim.Leader && (i >= len(r.Entries) || r.Entries[i].Term != e.term) {
			s.overwrittenIndex = r.Index + uint64(i)
			break
		}
	}

	s.log = s.log[:n]
	for i, e := range r.Entries {
		prev := uint64(0)
		if len(s.log) > 0 {
			prev = s.log[len(s.log)-1].term
		}
		at := position{r.Index + uint64(i), e.Term}
		if h, ok := c.entries[at]; !ok {
			c.entries[at] = loggedEntry{node: r.Node, prevTerm: prev, data: e.Data}
		} else if h.prevTerm != prev || !bytes.Equal(h.data, e.Data) {
			c.report(check.LogMatching, r.Node, h.node, at.index, at.term)
		}
		s.log = append(s.log, entry{e.Term, e.Data})
	}
}

// onLogCompact updates s.log, the checker's copy of a server's log, for a snapshot up to r.Index. If s.log contains
// the snapshot's last entry, nothing changes. Otherwise the snapshot came from the leader or from disk, and s.log is
// rebuilt from the committed entries.
func (c *safetyChecker) onLogCompact(r *sim.Record, s *serverState) {
	n := int(r.Index)
	if n <= len(s.log) && s.log[n-1].term == r.Term {
		return
	}

	s.log = make([]entry, n)
	for i := range s.log {
		if i < len(c.committed) {
			at := position{uint64(i) + 1, c.committed[i].term}
			s.log[i] = entry{at.term, c.entries[at].data}
		}
	}
}

// onStatus checks the vote, role and commit index that a server reports.
func (c *safetyChecker) onStatus(r *sim.Record, s *serverState) {
	st := r.Status
	becameLeader := st.Role == sim.Leader && (s.role != sim.Leader || s.term != st.Term)
	if st.Role != sim.Leader || st.Term != s.term {
		s.overwrittenIndex = 0
	}
	s.role = st.Role
	s.term = st.Term
	c.maxTerm = max(c.maxTerm, st.Term)

	if st.Vote >= 0 {
		b := ballot{r.Node, st.Term}
		if before, ok := c.votes[b]; !ok {
			c.votes[b] = st.Vote
		} else if before != st.Vote {
			c.report(check.VoteOnce, r.Node, st.Vote, 0, st.Term)
		}
	}

	if becameLeader {
		c.checkNewLeader(r.Node, s)
	}

	// Compare the entries that this server newly committed with those committed before. The commit index is volatile,
	// so a restarted server commits its entries again.
	for i := s.commit + 1; i <= st.Commit && i <= uint64(len(s.log)); i++ {
		e := s.log[i-1]
		switch {
		case i == uint64(len(c.committed))+1:
			c.committed = append(c.committed, committedEntry{e.term, c.maxTerm})
		case i <= uint64(len(c.committed)) && c.committed[i-1].term != e.term:
			c.report(check.StateMachineSafety, r.Node, -1, i, e.term)
		}
	}
	s.commit = st.Commit
}

// checkNewLeader checks that a new leader is the only one in its term and has all committed
// entries.
func (c *safetyChecker) checkNewLeader(node int, s *serverState) {
	if other, ok := c.leaders[s.term]; ok && other != node {
		c.report(check.ElectionSafety, node, other, 0, s.term)
	}
	c.leaders[s.term] = node

	for i, f := range c.committed {
		if f.maxTerm >= s.term {
			continue
		}
		if i >= len(s.log) || s.log[i].term != f.term {
			c.report(check.LeaderCompleteness, node, -1, uint64(i+1), s.term)
			return
		}
	}
}

// onApply checks that all servers apply the same command at each index.
func (c *safetyChecker) onApply(r *sim.Record) {
	if a, ok := c.applied[r.Index]; !ok {
		c.applied[r.Index] = appliedEntry{r.Node, r.Data}
	} else if !bytes.Equal(a.data, r.Data) {
		c.report(check.StateMachineSafety, r.Node, a.node, r.Index, r.Term)
	}
}
